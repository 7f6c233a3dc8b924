import { messageOfField, texts, type Text } from '../../../shared/messages/message.ts'
import { msg } from '../../../shared/messages/en/engine.ts'
import type { ErrorKind } from '../../../shared/errors.ts'
import type { ErrorTally, HealthProblem, HealthKind, Pause } from '../../../shared/results/sample.ts'
import { pauseProblem } from '../../../shared/results/pause-problem.ts'

/** What was measured in one second of a run. */
export interface SecondFigures {
  threads: ThreadVitals[]
  /** Median response time in the second, ms; null without a response. */
  medianResponseMs: number | null
  dropped: number
  errors: ErrorTally[]
  /** CPU used by other programs, % of the whole machine; null where it is unknown. */
  othersPercent?: number | null
  cpu?: {
    /** Those that this process may use, and how many of them nothing has used. */
    cores: number
    idleCores: number
    /** The threads of the run, also those that have ended, and whether some were added a moment ago. */
    threads: number
    hasGrown: boolean
  }
  pause?: Pause | undefined
}

/** Measurements of one engine thread in one second. */
export interface ThreadVitals {
  /** Length of the measurement. */
  windowMs: number
  /** CPU of the thread, % of a core. */
  cpuPercent: number
  /** Share of time in which its event loop was not idle, %. */
  busyPercent: number
  /** 99th percentile of event-loop delay. */
  loopLagMs: number
  /** 99th percentile of the delay in passing arrivals to the lane. */
  latenessMs: number
  /** Share of time in which it executed code of steps, %, and the step whose code took longest. Missing without any. */
  code?: { percent: number; step: string }
}

const CPU_PERCENT = 90
const CPU_PERCENT_WITH_DROPS = 80
/** An event loop that is never idle is overloaded, even if the system gives it less than a core. */
const BUSY_PERCENT = 97
/** Above this share of the whole machine, threads have to wait for a core. */
const OTHERS_PERCENT = 50
/** Code is named as a cause from this share of a thread's work on. The engine needs about as much to serve it. */
const SHARE_OF_CODE = 1 / 3
const LOOP_LAG_MS = 20
const LATENESS_MS = 5
const LATENESS_OF_MEDIAN = 0.1
/** Shorter measurements are ignored; the last second of a run can be that short. */
export const SHORTEST_WINDOW_MS = 500

/**
 * Returns the signs that the generator itself, not the target, limited the load in this second.
 *
 * - cpu: an engine thread used more than 90 % of a core, or was never idle because other programs had the core.
 * - loop-lag: the 99th percentile of the event-loop delay was above 20 ms.
 * - schedule-lag: the thread passed arrivals to the lane late: p99 > max(5 ms, 10 % of the median response time).
 *   Waiting for a free connection does not count here, because it is the target that keeps the connections busy. That
 *   wait is still part of the response time and of the published schedule lag. So a slow target with an idle generator
 *   causes no problem here, however long the queue.
 * - ports, sockets: this machine ran out of them.
 *
 * Dropped iterations alone prove nothing, because a target that does not respond causes them as well. But in a second
 * with drops the limits are stricter: 80 % of a core, or 5 ms of delay, is enough.
 *
 * Whether a problem makes the result untrustworthy is decided in `shared/results/verdict/doubt.ts`. If other programs used most
 * of the machine, the problem names them instead of blaming the generator.
 */
export function problemsOf(figures: SecondFigures): HealthProblem[] {
  // Measurements across a pause say nothing about the generator or other programs.
  if (figures.pause !== undefined) return [pauseProblem(figures.pause), ...exhaustion(figures.errors)]
  const threads = figures.threads.filter(({ windowMs }) => windowMs >= SHORTEST_WINDOW_MS)
  const own = [cpuProblem(threads, figures), loopProblem(threads), latenessProblem(threads, figures)].filter(
    (problem) => problem !== null,
  )
  return [...byOthers(byCode(own, threads), threads, figures.othersPercent ?? 0), ...exhaustion(figures.errors)]
}

/** The code of the busiest thread, if it was a large part of that thread's work. */
export function busyCodeOf(threads: readonly ThreadVitals[]): ThreadVitals['code'] {
  const most = greatest(threads.map(({ busyPercent }) => busyPercent))
  const code = threads.find(({ busyPercent }) => busyPercent === most)?.code
  return code !== undefined && code.percent >= SHARE_OF_CODE * most ? code : undefined
}

function byCode(problems: HealthProblem[], threads: ThreadVitals[]): HealthProblem[] {
  const code = busyCodeOf(threads)
  if (code === undefined) return problems
  const figures = { percent: Math.round(code.percent), step: code.step }
  return problems.map((problem) => ({
    kind: problem.kind,
    ...texts({ detail: msg('health.code', { problem: messageOfField(problem, 'detail'), ...figures }) }),
  }))
}

function byOthers(problems: HealthProblem[], threads: ThreadVitals[], othersPercent: number): HealthProblem[] {
  const cpu = greatest(threads.map(({ cpuPercent }) => cpuPercent))
  if (othersPercent < OTHERS_PERCENT || cpu > CPU_PERCENT_WITH_DROPS) return problems
  return problems.map((problem) => ({
    kind: problem.kind,
    ...texts({
      detail: msg('health.others', { problem: messageOfField(problem, 'detail'), percent: Math.round(othersPercent) }),
    }),
    others: true,
  }))
}

function cpuProblem(threads: ThreadVitals[], figures: SecondFigures): HealthProblem | null {
  const cpu = greatest(threads.map(({ cpuPercent }) => cpuPercent))
  if (cpu > (figures.dropped > 0 ? CPU_PERCENT_WITH_DROPS : CPU_PERCENT))
    return { kind: 'cpu', ...texts({ detail: limitOfBusyThread(Math.round(cpu), figures) }) }
  const busy = greatest(threads.map(({ busyPercent }) => busyPercent))
  if (busy > BUSY_PERCENT)
    return { kind: 'cpu', ...texts({ detail: msg('health.threadLimited', { percent: Math.round(cpu) }) }) }
  return null
}

/** Says whether threads or cores were the limit. */
function limitOfBusyThread(percent: number, { threads, cpu }: SecondFigures): Text {
  if (cpu === undefined) return msg('health.thread', { percent })
  const possible = Math.min(Math.ceil(cpu.cores), threads.length + Math.round(cpu.idleCores))
  if (possible > cpu.threads) return msg('health.threadWithCores', { percent, threads: possible })
  if (cpu.hasGrown) return msg('health.threadsAdded', { percent, threads: cpu.threads })
  return msg('health.threadWithoutCores', { percent })
}

function loopProblem(threads: ThreadVitals[]): HealthProblem | null {
  const lag = greatest(threads.map(({ loopLagMs }) => loopLagMs))
  return lag > LOOP_LAG_MS
    ? { kind: 'loop-lag', ...texts({ detail: msg('health.loopLag', { ms: Math.round(lag) }) }) }
    : null
}

function latenessProblem(threads: ThreadVitals[], { medianResponseMs, dropped }: SecondFigures): HealthProblem | null {
  const late = greatest(threads.map(({ latenessMs }) => latenessMs))
  const bound = dropped > 0 ? LATENESS_MS : Math.max(LATENESS_MS, LATENESS_OF_MEDIAN * (medianResponseMs ?? 0))
  return late > bound
    ? { kind: 'schedule-lag', ...texts({ detail: msg('health.sentLate', { ms: late.toFixed(1) }) }) }
    : null
}

function exhaustion(errors: ErrorTally[]): HealthProblem[] {
  const kinds: [ErrorKind, HealthKind, 'health.noPort' | 'health.noSocket'][] = [
    ['ports-exhausted', 'ports', 'health.noPort'],
    ['too-many-files', 'sockets', 'health.noSocket'],
  ]
  return kinds
    .filter(([error]) => errors.some(({ kind }) => kind === error))
    .map(([, kind, what]) => ({ kind, ...texts({ detail: msg(what) }) }))
}

/**
 * Estimates a percentile of the event-loop delay from the periods in which the loop was blocked. An event that arrives
 * during a block of B ms waits between 0 and B ms. So the percentile p is the v for which
 * Σ max(0, B − v) = (1 − p)·window.
 */
export function delayPercentile(blocksMs: readonly number[], windowMs: number, p = 0.99): number {
  const sorted = [...blocksMs].sort((a, b) => b - a)
  const allowed = (1 - p) * windowMs
  let sum = 0
  for (let k = 0; k < sorted.length; k++) {
    sum += sorted[k]!
    const v = (sum - allowed) / (k + 1)
    if (v > (sorted[k + 1] ?? 0)) return Math.max(0, v)
  }
  return 0
}

function greatest(values: number[]): number {
  return Math.max(0, ...values)
}
