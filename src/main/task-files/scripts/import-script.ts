import type { Imported } from '../../../shared/contract/contract.ts'
import { AppError } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/script.ts'
import type { GivenScript } from '../../script/load/given-script.ts'
import { requireTaskSpec } from '../../../shared/task/schema/task-schema.ts'
import type { ScriptSpec } from '../../../shared/task/script.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import { inScriptProcess } from './script-process.ts'
import { checkOptions, taskOfOptions, taskOfScript } from './script-task.ts'
import { hasScenarios } from '../../../shared/task/parts.ts'

/** The init code is executed again while the user edits the script, so it must end soon. */
const INIT_LIMIT_MS = 20_000

/**
 * Turns a script that a screen has sent, with its modules and files, into a task. The script is compiled and executed
 * in a restricted process that can read nothing else. Throws AppError `bad-input` with the locations of its errors.
 * @param process entry file of that process: `child-main.ts`.
 */
export async function importScript(process: URL, given: ScriptSpec): Promise<Imported> {
  const read = await readGiven(process, given)
  if (read.missingExports.length > 0)
    throw new AppError('bad-input', msg('script.hasErrors'), { problems: read.missingExports })
  return importedFrom(read, given)
}

/** The task of the options that were last read from a script. Null if it has none, or if a task has replaced wrong ones. */
export function formerTask(script: ScriptSpec): TaskSpec | null {
  try {
    return script.options === undefined ? null : requireTaskSpec(taskOfOptions(script).task)
  } catch (error) {
    if (error instanceof AppError) return null
    throw error
  }
}

export function readGiven(process: URL, script: ScriptSpec): Promise<GivenScript> {
  return inScriptProcess(process, { type: 'read', script }, 'read', { limitMs: INIT_LIMIT_MS })
}

export function importedFrom({ exports, script }: GivenScript, given: ScriptSpec): Imported {
  const read = { script, ...exports }
  checkOptions(read)
  const scenarios = Object.keys(Object(exports.options['scenarios']) as object)
  // The user may have renamed the scenario that was chosen before.
  const scenario = given.scenario === undefined || scenarios.includes(given.scenario) ? given.scenario : scenarios[0]
  const name = given.file.split('/').at(-1)!
  const { task, notes } = taskOfScript(read, { name, scenario })
  const spec = requireTaskSpec(task)
  notes.take('script', { name })
  if (hasScenarios(spec)) notes.take('scenarios', { n: scenarios.length })
  else notes.takeLoad(spec.load)
  return { format: 'k6', whole: true, spec, taken: notes.taken, skipped: notes.skipped }
}
