import type { ScriptSpec } from '../script.ts'
import type { TaskSpec } from '../task.ts'
import { requireTaskSpec } from './task-schema.ts'

/** The load of a script whose options are not known: one iteration, as in k6. */
export const UNKNOWN_LOAD = { connections: 1, requests: 1 }

/** The task of a script whose init code has not been executed. Throws AppError `bad-input`. */
export function unreadScriptTask(script: ScriptSpec): TaskSpec {
  return requireTaskSpec({ name: script.file.split('/').at(-1), load: UNKNOWN_LOAD, script })
}
