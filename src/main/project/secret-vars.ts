import { objectFields } from '../../shared/environments/task-urls.ts'
import { usedVariables, withValues, withVariables } from '../../shared/environments/variables.ts'
import { isRecord, ofEach } from '../../shared/records.ts'
import { variableTextsIn, withInheritedCode } from '../../shared/task/code-parts.ts'
import { hasStepCode, type WithCode } from '../../shared/task/code.ts'
import { hasWord, mentionsOf } from '../../shared/task/code/code-mentions.ts'
import { isSystemVariable } from '../../shared/task/secrets/system-variables.ts'
import type { TaskSpec } from '../../shared/task/task.ts'
import type { Fields } from '../task-files/sources/task-source.ts'
import { isPlainSecret } from './plain-secrets.ts'
import { only, without } from './task-parts.ts'
import { mapParts } from '../../shared/task/parts.ts'

/**
 * Moves values such as a password from `vars` to where the writer of task files keeps them out of the file: to `env` for
 * templates, and to `code.variables` for code.
 */

/** @param written the fields of its file so far. */
export function withSecretVars(spec: TaskSpec, written: Fields = {}): TaskSpec {
  return withoutSecretVars({ ...spec }, spec, written) as unknown as TaskSpec
}

/**
 * Leaves those that the user has written into the file, and those whose move could change what is sent.
 * @param task the fields from which `spec` was read.
 */
export function withoutSecretVars(task: Fields, spec: TaskSpec, written: Fields): Fields {
  const [all, former] = [varsIn({ ...spec }), varsIn(written)]
  const added = all.filter(
    ([name, value]) => isPlainSecret(name, value) && !former.some(([other, its]) => other === name && its === value),
  )
  if (added.length === 0) return task
  const [ofCode, used] = [mentionsOf(spec), usedVariables(spec)]
  const declared = usedVariables(variableTextsIn(spec).map(({ text }) => text))
  const isRead = (name: string): boolean =>
    (ofCode.readsAnyVariable || ofCode.names.has(name)) && !declared.includes(name)
  const isOnlyOfCode = (name: string): boolean => isRead(name) && !used.includes(name)
  const toEnv = added.filter(
    ([name, value]) =>
      !isOnlyOfCode(name) &&
      all.every(([other, its]) => other !== name || its === value) &&
      (spec.env?.[name] ?? value) === value &&
      !(isSystemVariable(name) || hasWord(spec, `changes ${name}`)),
  )
  const secretValues = Object.fromEntries(toEnv)
  const names = [...Object.keys(secretValues), ...added.map(([name]) => name).filter(isOnlyOfCode)]
  if (names.length === 0) return task
  const valueOf = (value: unknown, name: string): string => (isOnlyOfCode(name) ? String(value) : `{{env.${name}}}`)
  const moved = withVariables(declaredForCode(task, names.filter(isRead), valueOf), {
    name: '',
    secrets: Object.keys(secretValues),
    secretValues,
  })
  const rest = mapParts(moved, (part) => {
    const vars = isRecord(part['vars']) ? without(part['vars'], ...names) : {}
    return Object.keys(vars).length === 0 ? without(part, 'vars') : { ...part, vars }
  })
  return withValues(rest, { env: secretValues })
}

/** Code finds `vars` among the variables of its collection, unless that declares the name itself. */
function declaredForCode(task: Fields, names: string[], valueOf: (value: unknown, name: string) => string): Fields {
  const changed = (part: Fields): Fields => {
    const whole = withInheritedCode(part as WithCode, task as WithCode)
    const vars = only({ ...objectFields(task['vars']), ...objectFields(part['vars']) }, ...names)
    if (Object.keys(vars).length === 0 || !hasStepCode(whole)) return part
    const { variables = {} } = whole.code ?? {}
    // A reference is from an earlier save of the same variable.
    const own = Object.entries(variables.collection ?? {}).filter(
      ([name, value]) => !(Object.hasOwn(vars, name) && typeof value === 'string' && /^\{\{env\.\w+\}\}$/.test(value)),
    )
    const collection = { ...ofEach(vars, valueOf), ...Object.fromEntries(own) }
    return { ...part, code: { ...objectFields(part['code']), variables: { ...variables, collection } } }
  }
  const { scenarios } = task
  return isRecord(scenarios)
    ? { ...task, scenarios: ofEach(scenarios, (one) => changed(objectFields(one))) }
    : changed(task)
}

function varsIn(task: Fields): [name: string, value: string][] {
  return [task, ...Object.values(objectFields(task['scenarios'])).map(objectFields)].flatMap(({ vars }) =>
    Object.entries(objectFields(vars)).map(([name, value]): [string, string] => [name, String(value)]),
  )
}
