import type { Worker } from 'node:worker_threads'
import { AppError, type AppErrorCode } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/engine.ts'
import { codePlaces } from '../../../shared/task/code.ts'
import { runningStepOf } from '../../system/running-step.ts'
import type { Workload } from '../../../shared/task/workload.ts'

/** A line of a stack trace: `at name (orders.js:12:5)`, or without a name `at Log in (before):12:5`. */
const FRAME = /^at (.+):(\d+):\d+\)?$/
/** A loop that awaits is often between two of its rounds, or at the start of its script, where it is resumed. */
const ATTEMPTS = 20
/** A report blocks this thread, and takes seconds on some systems. So none begins after this time, ms. */
const SEARCH_MS = 5000

/** The part of a report that is read. */
interface ThreadReport {
  header: { threadId: number }
  javascriptStack: { stack?: string[] }
}

type Thread = Pick<Worker, 'threadId'>

/** The error for a thread whose k6 script does not return. @param files of the script. */
export function endlessScript(thread: Thread, files: readonly string[], seconds: number): AppError {
  const [place] = linesOfBusyThread(thread, files).map(({ file, line }) => `${file}:${line}`)
  return new AppError(
    'internal',
    place === undefined ? msg('thread.endless', { seconds }) : msg('thread.endlessAt', { place, seconds }),
  )
}

/** The error for a thread in which the code of a step does not return. */
export function endlessCode(
  thread: Thread,
  spec: Workload,
  seconds: number,
  code: AppErrorCode = 'internal',
): AppError {
  const labels = codePlaces(spec).map(({ label }) => label)
  const lines = linesOfBusyThread(thread, labels)
  const [inner, outer] = [lines[0], lines.at(-1)]
  const step = runningStepOf(thread.threadId)
  if (inner === undefined || outer === undefined)
    return new AppError(
      code,
      step === '' ? msg('thread.endless', { seconds }) : msg('thread.endlessAt', { place: step, seconds }),
    )
  const [at, caller] = [inner, outer].map(({ file, line }) => `${file}:${line}`) as [string, string]
  const from = outer.file.startsWith(step) ? caller : `${caller} (${step})`
  const place = at === caller ? from : msg('thread.calledFrom', { place: at, caller: from })
  return new AppError(code, msg('thread.endlessAt', { place, seconds }))
}

/**
 * Returns the lines of the given files that a thread executes now, the innermost first. This works while the thread is in
 * an endless loop, because Node interrupts it for a report.
 */
function linesOfBusyThread({ threadId }: Thread, files: readonly string[]): { file: string; line: number }[] {
  // Looking up the names of all connections would take long.
  const report = Object.assign(process.report, { excludeNetwork: true })
  let found: { file: string; line: number }[] = []
  const untilAt = performance.now() + SEARCH_MS
  for (let attempt = 0; attempt < ATTEMPTS && performance.now() < untilAt && (found[0]?.line ?? 1) === 1; attempt++) {
    const { workers = [] } = report.getReport() as unknown as { workers?: ThreadReport[] }
    const stack = workers.find(({ header }) => header.threadId === threadId)?.javascriptStack.stack ?? []
    const lines = stack.flatMap((frame) => {
      const [, place = '', line] = FRAME.exec(frame) ?? []
      const file = files.find((one) => place === one || place.endsWith(` (${one}`))
      return file === undefined ? [] : [{ file, line: Number(line) }]
    })
    if (lines.length > 0) found = lines
  }
  return found
}
