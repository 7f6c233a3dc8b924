import { objectFields } from '../../../shared/environments/task-urls.ts'
import { usedVariables } from '../../../shared/environments/variables.ts'
import { inputError, problem, type Problem } from '../../../shared/errors.ts'
import type { LoadPart } from '../../../shared/imports/reasons.ts'
import { isSame } from '../../../shared/plain-input.ts'
import { defined } from '../../../shared/records.ts'
import { isOfApiClient, type ImportRecord } from '../../../shared/task/import-record.ts'
import { defaultTaskSpec } from '../../../shared/task/schema/task-schema.ts'
import type { RequestSpec, StepSpec, TaskSpec } from '../../../shared/task/task.ts'
import { FLOW_LOAD } from '../../../shared/task/steps/steps.ts'
import { keepsUsers } from '../../../shared/task/users/user-rows.ts'
import type { RunFlags } from '../sources/run-flags.ts'
import type { RawTask } from '../sources/task-source.ts'
import type { ResolvedEnvironment } from '../../../shared/environments/environment.ts'
import { msg } from '../../../shared/messages/en/start.ts'
import { hasScenarios } from '../../../shared/task/parts.ts'

/** Makes an imported task run like the file that it came from, whether it was saved in between or not. */

/** A collection has no load. Users replace the rate that its import has chosen, which they would otherwise only serve. */
export function dropDefaultLoad(raw: RawTask, { users, connections, iterationsPerUser }: RunFlags): void {
  const isDefault = [FLOW_LOAD, defaultTaskSpec('').load].some((load) => isSame(load, raw.load))
  if (isOfApiClient(objectFields(raw['imported'])['from']) && isDefault && (users ?? connections ?? iterationsPerUser))
    raw.load = {}
}

/** The names in `env` that need no value. */
export function emptyNames(raw: RawTask): string[] {
  const { empty, defaults } = objectFields(raw['imported'])
  return [...(Array.isArray(empty) ? empty.map(String) : []), ...Object.keys(objectFields(defaults))]
}

/**
 * Throws AppError `bad-input` for the values of an environment or of `--env` that do not reach their properties. An import gets no secrets,
 * because the stored task would contain them.
 * @param inserted the variables of the environment that the import has got for this run, along with those of `--env`.
 * Undefined if the import was saved before.
 */
export function requireReachedProperties(
  { imported }: TaskSpec,
  environment: ResolvedEnvironment | null,
  flagged: readonly string[],
  inserted: readonly string[] | undefined,
): void {
  const { secrets = [], variables = {} } = environment ?? {}
  const isGiven = (name: string): boolean =>
    inserted === undefined
      ? Object.hasOwn(variables, name) || flagged.includes(name)
      : Object.hasOwn(variables, name) && !inserted.includes(name)
  const [first, ...others] = (imported?.fixed ?? [])
    .filter((name) => secrets.includes(name) || isGiven(name))
    .map((name) => msg(secrets.includes(name) ? 'start.secretProperty' : 'start.fixedProperty', { name }))
    .map((text) => problem('', text))
  if (first !== undefined) throw inputError([first, ...others])
}

/** The names of the gaps for unknown numbers of a load that the flags replace. */
export function replacedGaps({ imported }: TaskSpec, flags: Partial<RunFlags> = {}): string[] {
  const rate = (flags.rate ?? flags.stage) !== undefined
  const length = rate || (flags.duration ?? flags.requests ?? flags.iterationsPerUser) !== undefined
  const isReplaced: Record<LoadPart, boolean> = {
    rate,
    length,
    // An import derives the iterations and the stages from the number of users.
    users: length && (flags.users ?? flags.connections) !== undefined,
    ramp: (flags.ramp ?? flags.stage) !== undefined,
  }
  return (imported?.leftOut ?? []).flatMap(({ what, why, values }) =>
    why === 'load-unknown' && isReplaced[values?.['part'] as LoadPart] ? [what] : [],
  )
}

/** The task without the gaps that `--drop` names. */
export async function withDrops(spec: TaskSpec, names: readonly string[], warnings: Problem[]): Promise<TaskSpec> {
  if (names.length === 0) return spec
  const { skippedIn, withoutGaps } = await import('../../../shared/imports/marks.ts')
  warnings.push(...(await import('../sources/left-out.ts')).unusedDrops(names, skippedIn(spec.imported)))
  return withoutGaps(spec, names)
}

/** The task without its record of the import, which becomes settings and warnings. */
export async function withoutImportRecord(
  whole: TaskSpec,
  flags: RunFlags | undefined,
  warnings: Problem[],
): Promise<TaskSpec> {
  if (whole.imported === undefined) return whole
  const { imported, ...written } = whole
  const spec = withDefaults(written, imported)
  if (imported.leftOut !== undefined) {
    const { skippedIn } = await import('../../../shared/imports/marks.ts')
    const { openWarnings } = await import('../sources/open-notes.ts')
    warnings.unshift(...openWarnings(skippedIn(imported), spec, flags ?? {}, (name) => Boolean(written.env?.[name])))
  }
  if (!isOfApiClient(imported.from) || hasScenarios(spec)) return spec
  // Their runners keep cookies from one iteration to the next. At a rate, each iteration is a new user.
  const keepsCookies = spec.steps !== undefined && spec.cookies === undefined && keepsUsers(spec.load)
  const empty = (imported.empty ?? []).filter((name) => spec.env?.[name] === '').map((name) => `{{env.${name}}}`)
  return withoutEmptyTokens(keepsCookies ? { ...spec, cookies: 'user' } : spec, empty)
}

/** In a collection with scripts, such a variable stays undefined: they may ask for it, and requests keep its braces. */
function withDefaults(spec: TaskSpec, { from, defaults = {} }: ImportRecord): TaskSpec {
  const open = Object.entries(defaults).filter(([name]) => spec.env?.[name] === '')
  if (open.length === 0) return spec
  const { code } = spec
  const env = { ...spec.env, ...Object.fromEntries(open) }
  if (!isOfApiClient(from) || code?.variables?.environment === undefined) return { ...spec, env }
  const entries = Object.entries(code.variables.environment)
  const unset = open.map(([name]) => name).filter((name) => entries.some(([, one]) => one === `{{env.${name}}}`))
  const environment = Object.fromEntries(entries.filter(([, one]) => !unset.some((name) => one === `{{env.${name}}}`)))
  const changed = { ...spec, code: { ...code, variables: { ...code.variables, environment } } }
  const gone = unset.filter((name) => !usedVariables(changed).includes(name))
  return { ...changed, env: Object.fromEntries(Object.entries(env).filter(([name]) => !gone.includes(name))) }
}

/** Postman sends no header for an empty token. */
function withoutEmptyTokens(spec: TaskSpec, empty: readonly string[]): TaskSpec {
  if (empty.length === 0 || spec.code !== undefined) return spec
  const cleaned = (request: RequestSpec): RequestSpec => {
    const { Authorization: value, ...headers } = request.headers
    return empty.some((token) => value === `Bearer ${token}`) ? { ...request, headers } : request
  }
  return defined<TaskSpec>({
    ...spec,
    request: cleaned(spec.request),
    steps: spec.steps?.map((step): StepSpec => ({ ...step, request: cleaned(step.request) })),
    auth: spec.auth?.type === 'bearer' && empty.includes(spec.auth.token) ? undefined : spec.auth,
  })
}
