import { createHash } from 'node:crypto'
import type { ScriptSpec } from '../../shared/task/script.ts'

/** What a script gets only from the process that has read it from disk. It is never stored or sent to other nodes. */
export interface LocalParts {
  /** The environment variables that are not part of the task. */
  env: Record<string, string>
  /** The folder of its project, if it has one. */
  project: string | null
}

const known = new Map<string, LocalParts>()

export function keepLocalParts(script: ScriptSpec, parts: LocalParts): void {
  known.set(keyOf(script), parts)
}

export function localPartsOf(script: ScriptSpec): LocalParts | undefined {
  return known.size === 0 ? undefined : known.get(keyOf(script))
}

/** Adds the withheld variables to a task that is about to be executed, if this process has them. */
export function withLocalEnv<T extends { script?: ScriptSpec }>(spec: T): T {
  const localEnv = spec.script?.withheldEnv === undefined ? undefined : localPartsOf(spec.script)?.env
  return localEnv === undefined ? spec : { ...spec, script: { ...spec.script, localEnv } }
}

/** Includes the source, because this process may also execute the tasks of other people in a cluster. */
function keyOf({ file, modules, withheldEnv }: ScriptSpec): string {
  return createHash('sha256')
    .update(JSON.stringify([file, withheldEnv, modules]))
    .digest('base64')
}
