/** What wakes the thread: its own timers, or the ticker, which is more exact and costs more. */
export type WakeUp = 'timer' | 'ticker'

/** Wakes this thread at an instant of its `performance.now()`. A new request replaces the previous one. */
export interface Ticker {
  /** False while it is no better than a timer: not yet calibrated, or the machine is too busy. */
  readonly precise: boolean
  arm(at: number): void
  /** Called at each tick. */
  onTick: () => void
  close(): void
}

/** Clock and timers, replaceable in tests. */
export interface Timers {
  now(): number
  set(callback: () => void, ms: number): unknown
  clear(handle: unknown): void
  /** Calls back in the next turn of the event loop, after the responses that have arrived are read. */
  nextTurn(callback: () => void): void
}

export const SYSTEM_TIMERS: Timers = {
  now: () => performance.now(),
  // After a stall, an instant can be over already. Node prints a warning for a negative delay.
  set: (callback, ms) => setTimeout(callback, Math.max(0, ms)),
  clear: (handle) => clearTimeout(handle as NodeJS.Timeout),
  nextTurn: (callback) => void setImmediate(callback),
}

/** Caps the delay of a timer, because setTimeout accepts at most 2^31 ms. */
const LONGEST_TIMER_MS = 60_000

/**
 * Wakes the engine thread at the right instants with as little CPU as possible. The thread itself never sleeps in a
 * blocking call, because responses would have to wait. A helper thread, the ticker (`ticker.ts`), sleeps instead and
 * sends it a message.
 *
 * In measurements, 1-ms timers are 0.5 ms late on average. The ticker is only 10–30 µs late, but each wake-up costs
 * about 30 µs of CPU time across both threads. So the minimum time between wake-ups grows with the arrival rate, and
 * timers replace the ticker when the thread is short of CPU or sends batches (`batches.ts`).
 */
export class Pacer {
  readonly #work: (now: number) => number
  readonly #ticker: Ticker | null
  readonly #timers: Timers
  #wakeUp: WakeUp = 'ticker'
  #quantumMs = 0.05
  #timer: unknown = undefined
  #armedFor = 0
  #running = false

  /** @param work does what is due and returns the next instant to wake up at (Infinity: none). */
  constructor(work: (now: number) => number, ticker: Ticker | null, timers: Timers = SYSTEM_TIMERS) {
    this.#work = work
    this.#ticker = ticker
    this.#timers = timers
    if (ticker !== null) ticker.onTick = this.wake
  }

  get wakeUp(): WakeUp {
    return this.#ticker?.precise === true ? this.#wakeUp : 'timer'
  }

  /** Adapts the pacing to the arrivals per second of this thread and to its CPU use in % of a core. */
  tune(rate: number, cpuPercent: number, sendsBatches = false): void {
    this.#wakeUp = sendsBatches ? 'timer' : wakeUpFor(cpuPercent, this.#wakeUp)
    this.#quantumMs = quantumFor(rate)
  }

  start(): void {
    this.#running = true
    this.wake()
  }

  stop(): void {
    this.#running = false
    this.#timers.clear(this.#timer)
  }

  /** Does what is due and schedules the next wake-up; to be called whenever the next instant may have changed. */
  readonly wake = (): void => {
    if (!this.#running) return
    const next = this.#work(this.#timers.now())
    this.#sleepUntil(next)
  }

  #sleepUntil(next: number): void {
    if (!this.#running || next === Infinity) return
    const now = this.#timers.now()
    if (this.wakeUp === 'timer') return this.#setTimer(next - now)
    // Keeps at least `#quantumMs` between ticks, counted from the previous tick: the ticker handles regular steps best.
    this.#armedFor = Math.max(next, Math.min(now + this.#quantumMs, Math.max(now, this.#armedFor + this.#quantumMs)))
    this.#ticker?.arm(this.#armedFor)
  }

  #setTimer(ms: number): void {
    this.#timers.clear(this.#timer)
    this.#timer = this.#timers.set(this.wake, Math.min(LONGEST_TIMER_MS, Math.max(1, Math.floor(ms))))
  }
}

/** Minimum time between two ticks, ms. At up to 2,000 arrivals per second, nearly every arrival gets its own tick. */
export function quantumFor(rate: number): number {
  if (rate <= 2000) return 0.05
  return rate <= 10_000 ? 0.3 : 0.5
}

/** Switches to timers above 80 % CPU, and back to the ticker only at 60 % or less, so the choice does not flap. */
export function wakeUpFor(cpuPercent: number, current: WakeUp): WakeUp {
  return cpuPercent > (current === 'timer' ? 60 : 80) ? 'timer' : 'ticker'
}
