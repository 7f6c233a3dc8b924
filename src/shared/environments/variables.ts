import { AppError, inputError, problem, type Problem } from '../errors.ts'
import { messageOfField } from '../messages/message.ts'
import { msg } from '../messages/en/project.ts'
import { isRecord, mapStrings } from '../records.ts'
import { EXPRESSIONS } from '../task/masking.ts'
import { ENVIRONMENT_SOURCE, secretName } from '../task/secret-sources.ts'
import { valuesOf, type ResolvedEnvironment } from './environment.ts'
import { objectFields, type Fields } from './task-urls.ts'
import { mapScripts } from '../task/code-parts.ts'
import type { WithCode } from '../task/code.ts'
import { mentionsOf } from '../task/code/code-mentions.ts'
import { mentions, type ScriptSpec } from '../task/script.ts'
import { mapParts } from '../task/parts.ts'

/** Gives a task the variables of an environment. */

export type VariableKind = 'vars' | 'env'

const NAME = /(?<![\w.$-])(vars|env)\.([A-Za-z_][\w-]*)/g
/** In these fields, variables can be written without braces. */
const CONDITIONS = new Set(['if', 'until', 'while'])
const WITHOUT_VARIABLES = new Set(['name', 'vars', 'env', 'data', 'script', 'imported'])

/** Calls `change` for each use of a variable, and writes the kind that it returns. */
export function mapVariables(task: Fields, change: (kind: VariableKind, name: string) => VariableKind): Fields {
  const inExpression = (text: string): string =>
    text.replace(NAME, (_all, kind: VariableKind, name: string) => `${change(kind, name)}.${name}`)
  const inText = (text: string, field: string): string =>
    CONDITIONS.has(field) ? inExpression(text) : text.replace(EXPRESSIONS, inExpression)
  const fields = Object.entries(task).filter(([name]) => !WITHOUT_VARIABLES.has(name))
  // Scripts have braces of their own, so they are set aside.
  const scripts: unknown[] = []
  const bare = mapScripts(Object.fromEntries(fields), (code) => scripts.push(code) - 1)
  return { ...task, ...mapScripts(mapStrings(bare, inText), (index) => scripts[index as number]) }
}

/** The variables that the task uses, but does not define at its top level. */
export function undefinedVariables(task: Fields): [VariableKind, string][] {
  const found: [VariableKind, string][] = []
  mapVariables(task, (kind, name) => {
    if (!Object.hasOwn(objectFields(task[kind]), name)) found.push([kind, name])
    return kind
  })
  return found
}

/** The names of the variables that the task uses, whether it defines them or not. */
export function usedVariables(task: object): string[] {
  return undefinedVariables({ ...task, vars: {}, env: {} }).map(([, name]) => name)
}

/** Sets the variables that the task uses. A secret always becomes a variable of `env`, because only those are masked. */
export function withVariables(task: Fields, environment: ResolvedEnvironment): Fields {
  const values = valuesOf(environment)
  const used: Record<VariableKind, Fields> = { vars: {}, env: {} }
  const renamed = mapVariables(task, (written, name) => {
    const kind = environment.secrets?.includes(name) === true ? 'env' : written
    if (Object.hasOwn(values, name)) used[kind][name] = values[name]
    return kind
  })
  // The values of scenarios would take precedence over those of the task.
  const replaced = mapParts(renamed, (part) => (isRecord(part['vars']) ? withValues(part, { vars: used.vars }) : part))
  return withValues(replaced, used)
}

/** Adds values to `vars` and `env`. Invalid fields stay, so that the parser reports them. */
export function withValues(task: Fields, values: Partial<Record<VariableKind, Fields>>): Fields {
  const changed = Object.entries(values)
    .filter(([kind, added]) => Object.keys(added).length > 0 && isRecord(task[kind] ?? {}))
    .map(([kind, added]) => [kind, { ...objectFields(task[kind]), ...added }] as const)
  return { ...task, ...Object.fromEntries(changed) }
}

/**
 * Throws AppError `bad-input` if the task uses a secret without a value. The task's own value is no substitute, because it
 * belongs to another system.
 */
export function requireSecrets(task: WithCode & { script?: ScriptSpec }, environment: ResolvedEnvironment): void {
  const [first, ...others] = secretProblems(missingSecrets(task, environment), environment)
  if (first === undefined) return
  if (others.length > 0) throw inputError([first, ...others])
  throw new AppError('bad-input', messageOfField(first, 'message'), { hint: messageOfField(first, 'hint')! })
}

export function secretProblems(secrets: readonly string[], { name }: ResolvedEnvironment): Problem[] {
  return secrets.map((secret) =>
    problem(
      `env.${secret}`,
      msg('environment.secretMissing', { name, secret }),
      msg('environment.setSecret', { secret }),
    ),
  )
}

/** The secrets of an environment that a task uses, and that have no value. */
export function missingSecrets(task: WithCode & { script?: ScriptSpec }, environment: ResolvedEnvironment): string[] {
  const { secrets = [], secretValues = {} } = environment
  const ofCode = mentionsOf(task).names
  const isUsed = (one: string): boolean =>
    (task.script !== undefined && mentions(task.script, one)) || usedVariables(task).includes(one) || ofCode.has(one)
  return secrets.filter((one) => !Object.hasOwn(secretValues, one) && isUsed(one))
}

/** The entries for `env` of a script. Secrets are also listed as a secret source, so any name is masked. */
export function scriptVariables(environment: ResolvedEnvironment): Record<string, string> {
  const secrets = Object.entries(environment.secretValues ?? {})
  return {
    ...valuesOf(environment),
    ...Object.fromEntries(secrets.map(([name, value]) => [secretName(ENVIRONMENT_SOURCE, name), value])),
  }
}
