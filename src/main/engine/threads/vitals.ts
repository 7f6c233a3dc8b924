import { performance } from 'node:perf_hooks'
import type { Histogram } from '../../../shared/results/histogram.ts'
import { processorTimes } from '../../system/container.ts'
import { delayPercentile, SHORTEST_WINDOW_MS } from '../measure/health.ts'
import { CodeTime } from '../measure/code-time.ts'
import type { ThreadVitals } from '../measure/health.ts'
import { threadCpu } from '../../system/awake-clock.ts'

/**
 * Measures the CPU use and event-loop delay of its own thread, second by second, at the cost of one subtraction per
 * housekeeping tick.
 */
export class VitalsMeter {
  readonly #intervalMs: number
  readonly #cpuPercent = meterOf(threadCpu, percentOfCore)
  readonly #code = new CodeTime()
  #windowStart = performance.now()
  #utilization = performance.eventLoopUtilization()
  #lastTick = performance.now()
  #blocks: number[] = []

  /**
   * @param intervalMs interval of the timer that calls {@link tick}; when the timer is late, the event loop was
   * blocked.
   */
  constructor(intervalMs: number) {
    this.#intervalMs = intervalMs
  }

  /** @param skipped how many intervals the timer has left out on purpose. */
  tick(now: number, skipped = 0): void {
    const late = now - this.#lastTick - (1 + skipped) * this.#intervalMs
    if (late > 1) this.#blocks.push(late)
    this.#lastTick = now
  }

  /** Returns the measurements since the last call. @param lateness in µs; is cleared. */
  drain(lateness: Histogram): ThreadVitals {
    const now = performance.now()
    const windowMs = now - this.#windowStart
    const utilization = performance.eventLoopUtilization()
    const vitals: ThreadVitals = {
      windowMs,
      cpuPercent: this.#cpuPercent(),
      busyPercent: 100 * performance.eventLoopUtilization(utilization, this.#utilization).utilization,
      loopLagMs: delayPercentile(this.#blocks, windowMs),
      latenessMs: (lateness.percentile(99) ?? 0) / 1000,
      ...this.#code.drain(windowMs),
    }
    this.#windowStart = now
    this.#utilization = utilization
    this.#blocks = []
    lateness.clear()
    return vitals
  }
}

/** CPU time that the processes of the desktop app's window have used so far, ms. */
let windowCpuMs = (): number => 0

/** Makes the processes of a window count as Stampede's own, and not as other programs. */
export function countWindowAsOwn(cpuMs: () => number): void {
  windowCpuMs = cpuMs
}

/** Creates a meter that returns the CPU use of the whole process since its last call, % of one core. */
export function processCpuMeter(): () => number {
  return meterOf(ownMs, percentOfCore)
}

/** Like {@link processCpuMeter}, including the window. */
export function appCpuMeter(): () => number {
  return meterOf(() => ownMs() + windowCpuMs(), percentOfCore)
}

/**
 * Creates a meter that returns how much CPU other programs have used since its last call, % of the whole machine; null
 * where the system does not report it.
 * @param siblingsPercent in the process of a script: CPU use of the node's other processes, % of one core.
 */
export function otherProgramsMeter(
  siblingsPercent = (): number => 0,
  machineTimes = processorTimes,
): () => number | null {
  return meterOf(
    () => timesOfMachine(machineTimes),
    (from, to, periodMs) => {
      const total = to.total - from.total
      const others = to.busy - from.busy - (to.own - from.own) - (siblingsPercent() / 100) * periodMs
      return total > 0 ? Math.max(0, (100 * others) / total) : null
    },
  )
}

/** The scenarios of a run all ask at once, and the system takes a millisecond to answer. So a reading lasts this long, ms. */
const READING_LASTS_MS = 100
const readings = new WeakMap<typeof processorTimes, { at: number; busy: number; total: number; own: number }>()

function timesOfMachine(machineTimes: typeof processorTimes): { busy: number; total: number; own: number } {
  const [at, last] = [performance.now(), readings.get(machineTimes)]
  if (last !== undefined && at - last.at < READING_LASTS_MS) return last
  const reading = { at, ...machineTimes(), own: ownMs() + windowCpuMs() }
  readings.set(machineTimes, reading)
  return reading
}

/**
 * Creates a meter that compares a CPU counter with its value at the last call. The system counts CPU time in steps of
 * several milliseconds, so a short window is measured together with the one before it. Windows are short at the end of
 * a run, and when several seconds are reported at once after a stall.
 */
function meterOf<T, R>(read: () => T, compare: (from: T, to: T, windowMs: number) => R): () => R {
  let last = { at: performance.now(), value: read() }
  let from = last
  return () => {
    const reading = { at: performance.now(), value: read() }
    if (reading.at - last.at >= SHORTEST_WINDOW_MS) from = last
    last = reading
    return compare(from.value, reading.value, reading.at - from.at)
  }
}

function percentOfCore(fromMs: number, toMs: number, windowMs: number): number {
  return (100 * (toMs - fromMs)) / Math.max(1, windowMs)
}

function ownMs(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1000
}
