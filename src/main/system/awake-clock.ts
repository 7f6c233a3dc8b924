import { uptime } from 'node:os'
import { PAUSE_AFTER_MS } from '../../shared/results/pauses.ts'

/** What an {@link AwakeClock} reads, all in ms. */
export interface ClockSources {
  /** Continues while a process is stopped. During sleep it continues on macOS, but stands still on Linux. */
  monotonic(): number
  wall(): number
  /** Includes sleep and cannot be set, but is slow to read. */
  uptime(): number
  /** CPU time of this thread. */
  cpu(): number
}

export interface ClockPause {
  /** When it began and ended on the {@link AwakeClock}. */
  at: number
  ms: number
  /** The part of `ms` in which the monotonic clock stood still. */
  sleptMs: number
}

/** How often the clocks other than the monotonic one are read, ms. */
const COMPARE_MS = 100
/** A thread that used more than this share of a core was busy, not paused. */
const BUSY_SHARE = 0.05

/**
 * A monotonic clock that stands still while this process is paused: by sleep, a frozen VM or SIGSTOP. It takes a long
 * time without a reading for a pause, so it must be read at least once a second.
 */
export class AwakeClock {
  /** Called by the first reading after a pause, or up to 100 ms later if the monotonic clock stood still. */
  onPause: (pause: ClockPause) => void = () => {}
  readonly #sources: ClockSources
  #readAt: number
  #comparedAt: number
  #cpu: number
  /** How far the wall clock and the uptime are ahead of the monotonic clock. */
  #wallLead: number
  #uptimeLead: number
  #behindMs = 0

  constructor(sources: ClockSources = systemSources()) {
    this.#sources = sources
    this.#readAt = this.#comparedAt = sources.monotonic()
    this.#cpu = sources.cpu()
    this.#wallLead = sources.wall() - this.#readAt
    this.#uptimeLead = sources.uptime() - this.#readAt
  }

  now(): number {
    const at = this.#sources.monotonic()
    if (at - this.#comparedAt > COMPARE_MS) this.#compare(at)
    this.#readAt = at
    return at - this.#behindMs
  }

  #compare(at: number): void {
    const stoppedMs = this.#stoppedMs(at)
    const sleptMs = this.#sleptMs()
    this.#comparedAt = at
    this.#behindMs += stoppedMs
    if (stoppedMs + sleptMs > 0) this.onPause({ at: at - this.#behindMs, ms: stoppedMs + sleptMs, sleptMs })
  }

  #stoppedMs(at: number): number {
    const cpuBefore = this.#cpu
    this.#cpu = this.#sources.cpu()
    const gapMs = at - this.#readAt
    return gapMs > PAUSE_AFTER_MS && this.#cpu - cpuBefore < BUSY_SHARE * gapMs ? gapMs : 0
  }

  /** The wall clock also jumps when it is set, so the uptime has to confirm a sleep. */
  #sleptMs(): number {
    const sources = this.#sources
    const [wallLead, uptimeLead] = [this.#wallLead, this.#uptimeLead]
    this.#wallLead = sources.wall() - sources.monotonic()
    if (this.#wallLead - wallLead < COMPARE_MS) return 0
    this.#uptimeLead = sources.uptime() - sources.monotonic()
    const sleptMs = this.#uptimeLead - uptimeLead
    return sleptMs > PAUSE_AFTER_MS ? sleptMs : 0
  }
}

function systemSources(): ClockSources {
  return { monotonic: performance.now.bind(performance), wall: Date.now, uptime: () => uptime() * 1000, cpu: threadCpu }
}

/** CPU time of this thread, ms. */
export function threadCpu(): number {
  const { user, system } = process.threadCpuUsage()
  return (user + system) / 1000
}

/**
 * Makes `performance.now()` of this thread an {@link AwakeClock}. Whichever callback runs first after a pause, the pause
 * is then no part of a response time, a timeout or a think time. `performance.timeOrigin` moves forward instead, so
 * that the sum of both is still the same in all threads.
 */
export function useAwakeClock(onPause?: (pause: ClockPause) => void): void {
  const clock = new AwakeClock()
  const setOrigin = (value: number): unknown =>
    Object.defineProperty(performance, 'timeOrigin', { value, writable: true })
  setOrigin(performance.timeOrigin)
  performance.now = (): number => clock.now()
  clock.onPause = (pause): void => {
    setOrigin(performance.timeOrigin + pause.ms - pause.sleptMs)
    onPause?.(pause)
  }
}

/** `setTimeout` for a time limit in a thread that has called {@link useAwakeClock}. After a pause it starts again. */
export function setAwakeTimeout(expire: () => void, ms: number): NodeJS.Timeout {
  let origin = currentOrigin()
  const timer = setTimeout(() => {
    const before = origin
    origin = currentOrigin()
    if (origin === before) expire()
    else timer.refresh()
  }, ms)
  return timer
}

function currentOrigin(): number {
  // Only a reading notices a pause.
  performance.now()
  return performance.timeOrigin
}
