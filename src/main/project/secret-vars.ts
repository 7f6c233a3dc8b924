import { mapParts, objectFields } from '../../shared/environments/task-urls.ts'
import { withValues, withVariables } from '../../shared/environments/variables.ts'
import { isRecord } from '../../shared/records.ts'
import { mentionsOf } from '../../shared/task/code/code-mentions.ts'
import { isSystemVariable } from '../../shared/task/secrets/system-variables.ts'
import type { TaskSpec } from '../../shared/task/task.ts'
import type { Fields } from '../task-files/sources/task-source.ts'
import { isPlainSecret } from './plain-secrets.ts'
import { without } from './task-parts.ts'

/** Moves values such as a password from `vars` to `env`, which the writer of task files keeps out of the file. */

/** @param written the fields of its file so far. */
export function withSecretVars(spec: TaskSpec, written: Fields = {}): TaskSpec {
  return movedToEnv({ ...spec }, secretVarsOf(spec, written)) as unknown as TaskSpec
}

/** Without those that the user has written into the file, and those whose move could change what is sent. */
export function secretVarsOf(spec: TaskSpec, written: Fields): Record<string, string> {
  const [all, former] = [varsIn({ ...spec }), varsIn(written)]
  const added = all.filter(
    ([name, value]) => isPlainSecret(name, value) && !former.some(([other, its]) => other === name && its === value),
  )
  if (added.length === 0) return {}
  const ofCode = mentionsOf(spec)
  return Object.fromEntries(
    added.filter(
      ([name, value]) =>
        all.every(([other, its]) => other !== name || its === value) &&
        (spec.env?.[name] ?? value) === value &&
        !(isSystemVariable(name) || ofCode.names.has(name) || ofCode.readsAnyVariable),
    ),
  )
}

export function movedToEnv(task: Fields, secretValues: Record<string, string>): Fields {
  const names = Object.keys(secretValues)
  if (names.length === 0) return task
  const moved = mapParts(withVariables(task, { name: '', secrets: names, secretValues }), (part) => {
    const vars = isRecord(part['vars']) ? without(part['vars'], ...names) : {}
    return Object.keys(vars).length === 0 ? without(part, 'vars') : { ...part, vars }
  })
  return withValues(moved, { env: secretValues })
}

function varsIn(task: Fields): [name: string, value: string][] {
  return [task, ...Object.values(objectFields(task['scenarios'])).map(objectFields)].flatMap(({ vars }) =>
    Object.entries(objectFields(vars)).map(([name, value]): [string, string] => [name, String(value)]),
  )
}
