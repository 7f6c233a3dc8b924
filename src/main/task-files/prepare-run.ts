import type { ResolvedEnvironment } from '../../shared/environments/environment.ts'
import { requestUrls, type Fields } from '../../shared/environments/task-urls.ts'
import { requireSecrets, scriptVariables, undefinedVariables } from '../../shared/environments/variables.ts'
import { AppError, inputError, changingResult, explanationOf, problem, type Problem } from '../../shared/errors.ts'
import { english, mapText } from '../../shared/messages/message.ts'
import { isSame } from '../../shared/plain-input.ts'
import { defined, isRecord, ofEach } from '../../shared/records.ts'
import { requireEnabled, withoutDisabled } from '../../shared/task/scenarios/enabled-spec.ts'
import type { ScriptSpec } from '../../shared/task/script.ts'
import type { TaskSpec } from '../../shared/task/task.ts'
import { withHosts, withServers, type RunEnvironment } from '../../shared/environments/apply-environment.ts'
import { withCurrentBases } from '../../shared/environments/postman-bases.ts'
import { withCodeEnvironment, withRemovedEnv } from '../../shared/environments/code-environment.ts'
import { hasStepCode } from '../../shared/task/code.ts'
import { loadedServers } from '../../shared/environments/loaded-servers.ts'
import type { PreparedTask, Purpose, WrittenTask } from '../../shared/task/running/prepared-task.ts'
import { scrubberOf, scrubberOfScript } from '../engine/request/scrubber.ts'
import { unusedCertificates } from '../../shared/environments/unused-certificates.ts'
import type { Text } from '../../shared/messages/message.ts'
import { requireWritable } from './fields/charsets.ts'
import { environmentOf } from './fields/environment.ts'
import { withProxy } from './fields/connection.ts'
import { flagWarnings } from './fields/flag-warnings.ts'
import { requireReachedProperties, replacedGaps, withDrops, withoutImportRecord } from './fields/imported-task.ts'
import { chosenScenario } from './fields/scenarios.ts'
import { readTask, type Reading } from './read-task.ts'
import { parsePairs, PLAN_NAMES, type RawTask } from './sources/task-source.ts'
import { copyLocalParts } from './scripts/local-scripts.ts'
import type { LoadVariant } from '../../shared/task/load/load-variant.ts'
import { readVariant, type WrittenVariant } from '../../shared/task/schema/variant-fields.ts'
import { applyVariant } from '../../shared/environments/apply-variant.ts'
import { requireMeasuredSteps } from '../../shared/task/running/unmeasured-steps.ts'
import { msg } from '../../shared/messages/en/start.ts'
import { hasVariables, ONCE, parseTemplate } from '../../shared/task/expressions/template-text.ts'
import { EXPRESSIONS } from '../../shared/task/masking.ts'
import { keepsBracesInVars, QUOTED } from '../../shared/task/schema/rules/unreplaced-braces.ts'
import { withCommonHeaders } from '../../shared/task/users/common-headers.ts'
import { withAuthColumns } from '../../shared/task/secrets/auth-columns.ts'
import { hasExecutor, highestInitialUser, usersInK6 } from '../../shared/task/scenarios/scenario-users.ts'
import { workloadsIn } from '../../shared/task/scenarios/scenarios.ts'
import { stepNamesOf } from '../../shared/contract/thrown-paths.ts'
import { variableValue } from '../engine/request/variables.ts'
import { waitingWarnings } from '../../shared/task/running/waiting-warnings.ts'
import { mentions } from '../../shared/task/script.ts'
import { mapParts, mapTaskAndScenarios, scenariosOrTask, taskAndScenarios } from '../../shared/task/parts.ts'

export interface Preparing extends Pick<Reading, 'process' | 'dataDir' | 'flags'> {
  environment?: ResolvedEnvironment | null
  /** Default: that of the flags. */
  variant?: WrittenVariant | undefined
  /** Decides which gaps of an import refuse it. Default: `run`. */
  purpose?: Purpose | undefined
  /** The names of the gaps to run without. Default: those of the flags. */
  drop?: readonly string[] | undefined
}

/**
 * The one way from a written task to a run, for the command line, the library and the screens. Flags override the
 * environment, which overrides the task. Sends nothing. Throws AppError `bad-input`.
 */
export async function prepareRun(task: WrittenTask, preparing: Preparing): Promise<PreparedTask> {
  const environment = environmentOf(preparing.environment ?? null, preparing.flags)
  const { variant, ...reading } = withVariant(preparing)
  const { spec: read, warnings, flags } = await readTask(task, { ...reading, environment })
  const dropped = [...(preparing.drop ?? flags?.drop ?? []), ...replacedGaps(read, flags)]
  const whole = await withDrops(read, dropped, warnings)
  requireEnabled(whole, flags?.scenario)
  if (hasStepCode(whole)) warnings.push(...(await import('./code-syntax.ts')).requireValidCode(whole, flags?.scenario))
  const warn = (text: Text): number => warnings.push(changingResult(problem('thresholds', text)))
  let enabled = withoutDisabled(whole, warn)
  if (whole.imported?.leftOut !== undefined) {
    const { withBlockedWrites } = await import('./fields/blocked-writes.ts')
    enabled = withoutDisabled(withBlockedWrites(enabled, { flags, purpose: preparing.purpose }, warnings), warn)
  }
  if (environment !== null) requireSecrets(enabled, environment)
  const flagged = Object.keys(parsePairs(flags?.env ?? [], '', '', []))
  const written = withCurrentBases(withCodeEnvironment(enabled, environment, flagged))
  const filled = withCommonHeaders(withHosts(written, environment))
  const placed = withProxy(environment === null ? filled : withServers(filled, environment, { ...written }), flags)
  if (placed !== whole) copyLocalParts(whole, placed)
  const spec = chosenScenario(placed, flags?.scenario, warnings)
  if (whole.imported?.leftOut !== undefined) {
    const { requireNoGaps } = await import('./sources/left-out.ts')
    const use = { purpose: preparing.purpose, scenario: flags?.scenario }
    warnings.unshift(...requireNoGaps(whole, enabled, use, scrubberOf(placed)))
  }
  const imported = (task.fields as RawTask)[PLAN_NAMES]
  requireReachedProperties(written, environment, flagged, imported)
  warnings.push(...unusedCertificates(placed, filled))
  const servers = loadedServers({ written, filled, spec, imported: imported ?? [] }, environment)
  const origin = { fields: task.fields, written, environment }
  warnings.push(...servers.warnings, ...(flags === undefined ? [] : flagWarnings(spec, flags, origin)))
  const isInPlace = filled === placed || isSame(filled, placed)
  const saved = !isInPlace
    ? spec
    : spec === placed
      ? whole
      : chosenScenario(withCommonHeaders(written), flags?.scenario, [])
  const executed = applyVariant({ spec: await withoutImportRecord(spec, flags, warnings), warnings }, variant)
  if (preparing.purpose !== 'try') requireMeasuredSteps(executed.spec)
  const valued = withRunValues(executed.spec)
  requireWritable(valued)
  if (whole.imported?.from === 'openapi') (await import('./fields/number-ids.ts')).requireNumberIds(valued)
  if (preparing.purpose !== 'try') requireUserNumbers(valued)
  return {
    ...servers,
    spec: forNodes(withAuthColumns(valued), written, environment),
    saved: withAuthColumns(withoutSecretsOf(environment, saved)),
    ...(environment?.name && { environment: environment.name }),
    ...(task.hasForeignCode === true && { hasForeignCode: true }),
    warnings: withoutSecrets([...executed.warnings, ...waitingWarnings(valued)], placed),
    ...(hasStepCode(spec) && { writtenSteps: ofEach(Object.fromEntries(scenariosOrTask(whole)), stepNamesOf) }),
  } as PreparedTask
}

/** The number of a user in a line that neither limits nor logs it. */
const UNLIMITED_NUMBER = /^(?!.*(?:%|\bconsole\.)|\s*(?:\/\/|\/?\*)).*\b(?:__VU|idIn(?:Test|Instance))\b/m

/** A script may have only as many accounts as k6 has users for it. Throws AppError `bad-input`. */
function requireUserNumbers(spec: TaskSpec): void {
  const scenarios = workloadsIn(spec).map((one) => one.spec)
  if (scenarios.length < 2 || !scenarios.every(hasExecutor) || !mentions(spec.script!, UNLIMITED_NUMBER)) return
  const [users, inK6] = [highestInitialUser(scenarios), usersInK6(scenarios)]
  if (users > inK6)
    throw inputError([
      problem('__VU', msg('start.furtherUsers', { users, inK6 }), msg('start.limitUserNumber', { inK6 })),
    ])
}

/** With a profile, `--duration` is its length, and no longer changes the task. */
function withVariant(preparing: Preparing): Preparing & { variant: LoadVariant } {
  const { flags, variant } = preparing
  if (variant !== undefined || flags?.profile === undefined)
    return { ...preparing, variant: readVariant(variant ?? { scale: flags?.scale }) }
  const { duration: _, ...others } = flags
  // The task must still be long enough for a ramp.
  const length = flags.ramp === undefined ? {} : { duration: flags.duration ?? flags.ramp }
  return { ...preparing, flags: { ...others, ...length }, variant: readVariant(flags) }
}

/** A later start of the stored task may go to another system. */
function withoutSecretsOf(environment: RunEnvironment | null, spec: TaskSpec): TaskSpec {
  const secrets = scriptVariables({ name: '', secretValues: environment?.secretValues ?? {} })
  if (Object.keys(secrets).length === 0) return spec
  const cleaned = (holder: Fields): Fields =>
    isRecord(holder['env'])
      ? {
          ...holder,
          env: Object.fromEntries(Object.entries(holder['env']).filter(([name]) => !Object.hasOwn(secrets, name))),
        }
      : holder
  return {
    ...spec,
    ...mapParts(spec, (part) =>
      cleaned(isRecord(part['script']) ? { ...part, script: cleaned(part['script']) } : part),
    ),
  }
}

/** Removes what only the preparation needs. Values of `env` are masked in results, which would hide the server's name. */
function forNodes(spec: TaskSpec, written: TaskSpec, environment: RunEnvironment | null): TaskSpec {
  if (spec.script?.overridden !== undefined)
    return { ...spec, script: defined<ScriptSpec>({ ...spec.script, overridden: undefined }) }
  if (spec.env === undefined) return spec
  const namesIn = (part: object): string[] => undefinedVariables({ ...part, env: {} }).map(([, name]) => name)
  const [inUrls, needed] = [namesIn(requestUrls({ ...written })), [...namesIn(spec), ...(environment?.secrets ?? [])]]
  const isServer = (value: string): boolean => /^(?:\w+:\/\/)?[^/?]+\/?$/.test(value)
  const env = Object.entries(spec.env).filter(
    ([name, value]) => needed.includes(name) || !inUrls.includes(name) || !isServer(value),
  )
  const removed = Object.entries(spec.env).filter(([name]) => !env.some(([kept]) => kept === name))
  return withRemovedEnv(
    defined<TaskSpec>({ ...spec, env: env.length === 0 ? undefined : Object.fromEntries(env) }),
    removed,
  )
}

/** Warnings quote parts of the task, and get into its reports. Each is kept once, those that change the result first. */
function withoutSecrets(warnings: readonly Problem[], spec: TaskSpec): Problem[] {
  const scrub = spec.script === undefined ? scrubberOf(spec) : scrubberOfScript(spec.script)
  const byText = new Map(warnings.map((one) => [`${one.path} ${one.message}`, one]))
  const sorted = [...byText.values()].toSorted(
    (a, b) => Number(b.changesResult ?? false) - Number(a.changesResult ?? false),
  )
  return sorted.map((one) => {
    const text = explanationOf(one)
    if ([one.path, english(text)].every((part) => scrub(part) === part)) return one
    const clean = problem(scrub(one.path), mapText(text, scrub))
    return one.changesResult ? changingResult(clean) : clean
  })
}

/** Replaces `{{once uuid}}` and literal braces in `vars`, so that all users, scenarios and nodes of a run get the same value. */
export function withRunValues(spec: TaskSpec): TaskSpec {
  const parts = taskAndScenarios(spec)
  if (parts.every(({ vars = {} }) => !Object.values(vars).some(hasVariables))) return spec
  const valueOf = (text: string, name: string): string =>
    text.replace(EXPRESSIONS, (braces, inner: string) => {
      if (braces.search(ONCE) === 0) return drawnValue(inner.trim().slice('once '.length), name)
      return keepsBracesInVars(spec) || !QUOTED.test(inner) ? braces : inner.trim().slice(1, -1)
    })
  const filled = <Part extends Pick<TaskSpec, 'vars'>>(part: Part): Part =>
    part.vars === undefined ? part : { ...part, vars: ofEach(part.vars, valueOf) }
  return mapTaskAndScenarios(spec, filled)
}

function drawnValue(variable: string, name: string): string {
  const parsed = parseTemplate(`{{${variable}}}`, { vars: [], env: [], data: {} })
  if (!parsed.ok)
    throw new AppError('bad-input', parsed.message, {
      problems: [problem(`vars.${name}`, parsed.message, parsed.hint)],
    })
  const sources = { vars: {}, env: {}, seed: Math.floor(Math.random() * 2 ** 32), data: new Map() }
  return parsed.parts
    .map((part) => (typeof part === 'string' ? part : variableValue(part, sources, 0).text(1)))
    .join('')
}
