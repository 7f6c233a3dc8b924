import { createHash } from 'node:crypto'
import { MAX_LOCAL_FILE_BYTES, type ScriptSpec } from '../../../shared/task/script.ts'
import { AppError } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/script.ts'

/** What a script gets only from the process that has read it from disk. It is never stored with the task. */
export interface LocalParts {
  /** The environment variables that are not part of the task. */
  env: Record<string, string>
  /** Its files, if they are too large for the task. */
  files?: Record<string, Uint8Array> | undefined
  /** The folder of its project, if it has one. */
  project: string | null
}

const known = new Map<string, LocalParts>()

export function keepLocalParts(script: ScriptSpec, parts: LocalParts): void {
  const key = keyOf(script)
  known.delete(key)
  known.set(key, parts)
  // A program that uses the library can read any number of scripts, so only the latest ones keep their files.
  let bytes = 0
  for (const one of [...known.values()].toReversed()) {
    for (const { length } of Object.values(one.files ?? {})) bytes += length
    if (bytes > 4 * MAX_LOCAL_FILE_BYTES) delete one.files
  }
}

export function localPartsOf(script: ScriptSpec): LocalParts | undefined {
  return known.size === 0 ? undefined : known.get(keyOf(script))
}

/** Gives the local parts of a task's script to a copy of the task, whose source text may have other addresses. */
export function copyLocalParts(from: { script?: ScriptSpec }, to: { script?: ScriptSpec }): void {
  const parts = from.script && localPartsOf(from.script)
  if (parts !== undefined && to.script !== undefined) keepLocalParts(to.script, parts)
}

/** Adds the withheld variables and files to a task that is about to be executed, if this process has them. */
export function withLocalEnv<T extends { script?: ScriptSpec }>(spec: T): T {
  const { script } = spec
  const parts =
    script !== undefined && (script.withheldEnv ?? script.withheldFiles) !== undefined
      ? localPartsOf(script)
      : undefined
  if (parts === undefined) return spec
  return { ...spec, script: { ...script, localEnv: parts.env, localFiles: parts.files ?? script?.localFiles } }
}

/** Throws AppError `bad-input` if the files of a script are neither in its task nor in this process. */
export function requireFiles({ script }: { script?: ScriptSpec }): void {
  if (script?.withheldFiles !== undefined && localPartsOf(script)?.files === undefined)
    throw new AppError('bad-input', msg('script.filesWithheld'), { hint: msg('script.runAlone') })
}

/** Includes the source, because this process may also execute the tasks of other people in a cluster. */
function keyOf({ file, modules, withheldEnv, withheldFiles }: ScriptSpec): string {
  return createHash('sha256')
    .update(JSON.stringify([file, withheldEnv, withheldFiles, modules]))
    .digest('base64')
}
