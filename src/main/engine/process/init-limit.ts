import { formatDuration } from '../../../shared/duration.ts'
import { AppError, type AppErrorCode } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/script.ts'
import type { ScriptSpec } from '../../../shared/task/script.ts'

const INIT_LIMIT_MS = 60_000
const COMPILE_MS_PER_MB = 20_000

/** The time for compiling a script and executing its init code once, on the clock of `work-clock.ts`. */
export function initLimitMs(modules: ScriptSpec['modules'] = {}, baseMs: number = INIT_LIMIT_MS): number {
  const characters = Object.values(modules).reduce((sum, text) => sum + text.length, 0)
  return baseMs + Math.round(characters / 1e6) * COMPILE_MS_PER_MB
}

/** The error for a script that has used up its time. */
export function tookTooLong(limitMs: number, code: AppErrorCode = 'cannot-start'): AppError {
  const hint = msg('script.checkLoops')
  return new AppError(code, msg('script.tooLong', { limit: formatDuration(limitMs) }), { hint })
}
