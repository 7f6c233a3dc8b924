import { msg } from '../../../shared/messages/en/engine.ts'
import { parseDuration } from '../../../shared/duration.ts'
import { AppError } from '../../../shared/errors.ts'
import { mentions, type ScriptSpec } from '../../../shared/task/script.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import { createProgram, type ProgramInput, type ScriptProgram } from '../api/program.ts'
import type { CompiledScript } from '../compile/compiled-script.ts'
import type { ScriptHost } from '../host.ts'
import { msg as scriptMsg } from '../../../shared/messages/en/script.ts'

/**
 * Prepares the script of a task for the virtual users of a thread. Throws AppError `bad-input` if its init code fails.
 * @param log receives what the init code prints.
 * @param data of the thread, if several scenarios may use it.
 */
export async function programOf(
  task: Pick<TaskSpec, 'transport'> & { script: ScriptSpec },
  script: CompiledScript,
  log: ScriptHost['log'],
  data?: ProgramInput['data'],
): Promise<ScriptProgram> {
  const { env = {}, exec, setupData, sharedArrays = {}, options, scenario } = task.script
  const timeoutMs = parseDuration(task.transport.timeout)
  const input: Omit<ProgramInput, 'options'> = {
    readFile: fileReader(task.script),
    env,
    localEnv: task.script.localEnv,
    withheldEnv: task.script.withheldEnv,
    sharedArrays,
    plannedUsers: task.script.plannedUsers,
    data,
    usesPromises: mentions(task.script, /\b(?:async|Promise)\b|\.then\b/),
    ...(timeoutMs === null ? {} : { timeoutMs }),
    ...(exec === undefined ? {} : { exec }),
    ...(setupData === undefined ? {} : { setupData }),
    ...(scenario === undefined ? {} : { scenario }),
  }
  const exported = async (): Promise<Record<string, unknown>> =>
    (await (await createProgram(script, { ...input, options: {} })).readExports(log)).options
  return createProgram(script, { ...input, options: options ?? (await exported()) })
}

/** Returns a function that reads the files of a task. Throws AppError `bad-input` if this machine does not have them. */
export function fileReader({ files = {}, localFiles, withheldFiles }: ScriptSpec): ProgramInput['readFile'] {
  if (localFiles !== undefined) return (path) => entryOf(localFiles, path)
  if (withheldFiles === undefined) return (path) => Buffer.from(entryOf(files, path), 'base64')
  throw new AppError('bad-input', scriptMsg('script.filesWithheld'), { hint: scriptMsg('script.runAlone') })
}

/** A module or a file of a task. Throws AppError `bad-input` if the task does not have it. */
export function entryOf<T>(texts: Record<string, T>, path: string): T {
  const text = Object.hasOwn(texts, path) ? texts[path] : undefined
  if (text === undefined) throw new AppError('bad-input', msg('script.fileUnknown', { path }))
  return text
}
