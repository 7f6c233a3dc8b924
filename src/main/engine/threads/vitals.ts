import { performance } from 'node:perf_hooks'
import type { Histogram } from '../../../shared/results/histogram.ts'
import { processorTimes } from '../../system/container.ts'
import { delayPercentile, SHORTEST_WINDOW_MS } from '../measure/health.ts'
import type { ThreadVitals } from '../measure/health.ts'

/**
 * Measures the CPU use and event-loop delay of its own thread, second by second, at the cost of one subtraction per
 * housekeeping tick.
 */
export class VitalsMeter {
  readonly #intervalMs: number
  /** The time and the CPU time at the start of the current window, and at the start of the last CPU measurement. */
  #start = { at: performance.now(), cpuMs: threadCpu() }
  #earlierStart = this.#start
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

  tick(now: number): void {
    const late = now - this.#lastTick - this.#intervalMs
    if (late > 1) this.#blocks.push(late)
    this.#lastTick = now
  }

  /** Returns the measurements since the last call. @param lateness in µs; is cleared. */
  drain(lateness: Histogram): ThreadVitals {
    const now = performance.now()
    const windowMs = now - this.#start.at
    const utilization = performance.eventLoopUtilization()
    const vitals: ThreadVitals = {
      windowMs,
      cpuPercent: this.#closeWindow(now),
      busyPercent: 100 * performance.eventLoopUtilization(utilization, this.#utilization).utilization,
      loopLagMs: delayPercentile(this.#blocks, windowMs),
      latenessMs: (lateness.percentile(99) ?? 0) / 1000,
    }
    this.#utilization = utilization
    this.#blocks = []
    lateness.clear()
    return vitals
  }

  /**
   * Starts the next window, and returns the CPU use in the one that has ended, % of a core. The system counts CPU time
   * in steps of several milliseconds. So a short window, such as the last of a run, is measured together with the one
   * before it.
   */
  #closeWindow(now: number): number {
    const reading = { at: now, cpuMs: threadCpu() }
    const from = now - this.#start.at < SHORTEST_WINDOW_MS ? this.#earlierStart : this.#start
    this.#earlierStart = from
    this.#start = reading
    return (100 * (reading.cpuMs - from.cpuMs)) / Math.max(1, now - from.at)
  }
}

/** CPU time of this thread, ms. Before Node 23.9 only that of the process is available. */
function threadCpu(): number {
  const { user, system } = process.threadCpuUsage?.() ?? process.cpuUsage()
  return (user + system) / 1000
}

/** Creates a meter that returns the CPU use of the whole process since its last call, % of one core. */
export function processCpuMeter(): () => number {
  let cpu = process.cpuUsage()
  let at = performance.now()
  return () => {
    const { user, system } = process.cpuUsage(cpu)
    const now = performance.now()
    const percent = (user + system) / 10 / Math.max(1, now - at)
    cpu = process.cpuUsage()
    at = now
    return percent
  }
}

/**
 * Creates a meter that returns how much CPU other programs have used since its last call, % of the whole machine; null
 * where the system does not report it.
 */
export function otherProgramsMeter(): () => number | null {
  let machine = processorTimes()
  let own = ownMs()
  return () => {
    const [now, ownNow] = [processorTimes(), ownMs()]
    const total = now.total - machine.total
    const others = now.busy - machine.busy - (ownNow - own)
    machine = now
    own = ownNow
    return total > 0 ? Math.max(0, (100 * others) / total) : null
  }
}

function ownMs(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1000
}
