import { formatDuration } from '../../shared/duration.ts'
import { AppError, type AppErrorCode } from '../../shared/errors.ts'
import { msg as processMsg } from '../../shared/messages/en/engine.ts'
import { msg } from '../../shared/messages/en/script.ts'
import type { ScriptCommand, ScriptReport } from '../engine/process-messages.ts'
import { restrictedProcess } from '../system/restricted-process.ts'
import { AwakeClock } from '../system/awake-clock.ts'
import type { TryListener } from '../../shared/contract/try-event.ts'
import { withLocalEnv } from './local-scripts.ts'
import type { InspectedScript } from '../engine/script/call-script.ts'

/** How often the time limit is checked, ms. */
const CHECK_MS = 50

type Answer<T> = T extends 'inspected' ? InspectedScript : Extract<ScriptReport, { type: T }>

export interface ScriptProcessOptions {
  /** A pause of this machine does not count. */
  limitMs: number
  /** Code of the error that is thrown when `limitMs` is exceeded. */
  lateCode?: AppErrorCode
  readable?: readonly string[]
  signal?: AbortSignal
  /** Receives lines of the request log. */
  onRequests?: ((lines: string) => void) | undefined
  listener?: TryListener | undefined
}

/**
 * Executes a part of a script outside of a run, in a restricted process of its own. Throws AppError if it fails or takes
 * too long.
 * @param entry of the process: `engine-process.ts`.
 * @param answer the report to wait for.
 */
export async function inScriptProcess<T extends 'inspected' | 'read' | 'generated' | 'called'>(
  entry: URL,
  command: ScriptCommand,
  answer: T,
  { limitMs, lateCode = 'cannot-start', readable = [], signal, onRequests, listener }: ScriptProcessOptions,
): Promise<Answer<T>> {
  const process = restrictedProcess<ScriptCommand, ScriptReport>({ entry, readable })
  const result = Promise.withResolvers<Answer<T>>()
  process.onMessage((report) => {
    if (report.type === 'log') printLog(report.level, report.text)
    else if (report.type === 'seen') listener?.(report.event)
    else if (report.type === 'requests') onRequests?.(report.lines)
    else if (report.type === 'failed') result.reject(AppError.from(report.error))
    else if (report.type === answer) result.resolve(report as Answer<T>)
  })
  void process.ended.then((problem) =>
    result.reject(new AppError('cannot-start', processMsg('process.problem', { problem }))),
  )
  signal?.addEventListener('abort', () => result.reject(signal.reason))
  const tooLong = msg('script.tooLong', { limit: formatDuration(limitMs) })
  const clock = new AwakeClock()
  const deadline = clock.now() + limitMs
  const timer = setInterval(() => {
    if (clock.now() >= deadline) result.reject(new AppError(lateCode, tooLong, { hint: msg('script.checkLoops') }))
  }, CHECK_MS)
  try {
    process.send('spec' in command ? { ...command, spec: withLocalEnv(command.spec) } : command)
    return await result.promise
  } finally {
    clearInterval(timer)
    process.kill()
  }
}

/** Prints a script's `console` output to stderr, so that programs can still parse the result on stdout. */
export function printLog(level: string, text: string): void {
  process.stderr.write(level === 'info' ? `${text}\n` : `${level}: ${text}\n`)
}
