import { AppError, type AppErrorCode } from '../../../shared/errors.ts'
import { msg as processMsg } from '../../../shared/messages/en/engine.ts'
import type { ScriptCommand, ScriptReport } from '../../engine/process/process-messages.ts'
import { restrictedProcess } from '../../system/restricted-process.ts'
import { AwakeClock } from '../../system/awake-clock.ts'
import type { TryListener } from '../../../shared/contract/try-event.ts'
import { withLocalEnv } from './local-scripts.ts'
import { initLimitMs, tookTooLong } from '../../engine/process/init-limit.ts'
import { limitWork } from '../../system/work-clock.ts'
import { shareCompiled } from '../../engine/process/share-compiled.ts'
import type { KeptProcess, ScriptProcess } from './kept-process.ts'
import type { LogLevel } from '../../../shared/contract/script-log.ts'
import { visibleLines } from '../../../shared/control-characters.ts'

/** How often the time limit is checked, ms. */
const CHECK_MS = 50

type Answer<T> = Extract<ScriptReport, { type: T }>

export interface ScriptProcessOptions {
  /**
   * For a call, the time of the function, without pauses of this machine. Otherwise the time of the init code, in which
   * waiting for a core does not count either.
   */
  limitMs: number
  /** Code of the error that is thrown when `limitMs` is exceeded. */
  lateCode?: AppErrorCode
  readable?: readonly string[]
  signal?: AbortSignal
  /** Receives lines of the request log. */
  onRequests?: ((lines: string) => void) | undefined
  listener?: TryListener | undefined
  /** Receives the log of the script, unless the command prints it. Default: standard error. */
  onLog?: ((level: LogLevel, text: string) => void) | undefined
  /** Has the process of the previous stage, if that can be used again. Gets this one if the command `isFollowed`. */
  kept?: KeptProcess
}

/**
 * Executes a part of a script outside of a run, in a restricted process. Throws AppError if it fails or takes
 * too long.
 * @param entry of the process: `child-main.ts`.
 * @param answer the report to wait for.
 */
export async function inScriptProcess<T extends 'inspected' | 'read' | 'generated' | 'called'>(
  entry: URL,
  command: ScriptCommand,
  answer: T,
  {
    limitMs,
    lateCode = 'cannot-start',
    readable = [],
    signal,
    onRequests,
    listener,
    onLog = printLog,
    kept,
  }: ScriptProcessOptions,
): Promise<Answer<T>> {
  const started = kept?.take() ?? start(entry, command, readable)
  const { process } = started
  const result = Promise.withResolvers<Answer<T>>()
  const initMs = initLimitMs(modulesOf(command), command.type === 'call' ? undefined : limitMs)
  const init = limitWork(process.pid, initMs, () => result.reject(tookTooLong(initMs)))
  let timer: NodeJS.Timeout | undefined
  started.listener = (report) => {
    if (report.type === 'calling') {
      init.clear()
      timer ??= whenAwakeFor(limitMs, () => result.reject(tookTooLong(limitMs, lateCode)))
    } else if (report.type === 'log') onLog(report.level, report.text)
    else if (report.type === 'seen') listener?.(report.event)
    else if (report.type === 'requests') onRequests?.(report.lines)
    else if (report.type === 'failed') result.reject(AppError.from(report.error))
    else if (report.type === answer) result.resolve(report as Answer<T>)
  }
  void process.ended.then((problem) =>
    result.reject(new AppError('cannot-start', processMsg('process.problem', { problem }))),
  )
  signal?.addEventListener('abort', () => result.reject(signal.reason))
  let isReusable = false
  try {
    process.send('spec' in command ? { ...command, spec: withLocalEnv(command.spec) } : command)
    const report = await result.promise
    isReusable = 'isFollowed' in command && command.isFollowed === true && Reflect.get(report, 'isReusable') === true
    return report
  } finally {
    init.clear()
    clearInterval(timer)
    started.listener = null
    if (isReusable && kept !== undefined) kept.keep(started)
    else process.kill()
  }
}

function start(entry: URL, command: ScriptCommand, readable: readonly string[]): ScriptProcess {
  // Init code cannot send requests. The process of any other command may be kept for `setup()`.
  const network = command.type !== 'read' && command.type !== 'inspect'
  const started: ScriptProcess = { process: restrictedProcess({ entry, readable, network }), listener: null }
  if ('spec' in command) shareCompiled(started.process, command.spec.script)
  started.process.onMessage((report) => started.listener?.(report))
  return started
}

function modulesOf(command: ScriptCommand): Record<string, string> {
  if (command.type === 'inspect') return command.modules
  return (command.type === 'read' ? command.script : command.spec.script).modules
}

function whenAwakeFor(ms: number, expire: () => void): NodeJS.Timeout {
  const clock = new AwakeClock()
  const deadline = clock.now() + ms
  return setInterval(() => clock.now() >= deadline && expire(), CHECK_MS)
}

/** Prints a script's `console` output to stderr, so that programs can still parse the result on stdout. */
export function printLog(level: string, text: string): void {
  process.stderr.write(visibleLines(level === 'info' ? `${text}\n` : `${level}: ${text}\n`))
}
