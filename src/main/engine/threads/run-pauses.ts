import type { Pause } from '../../../shared/results/sample.ts'
import type { ClockPause } from '../../system/awake-clock.ts'
import type { ThreadSecond } from './thread-messages.ts'

/** The pauses of an engine thread, from when its clock notices them until the seconds of the run have reported them. */
export class RunPauses {
  #waiting: ClockPause[] = []
  #latest: Pause | null = null
  #sleptMs = 0

  get isWaiting(): boolean {
    return this.#waiting.length > 0
  }

  /** How long the monotonic clock has stood still since the start of the run. */
  get sleptMs(): number {
    return this.#sleptMs
  }

  /** For a thread that is added: the sleep that the others have seen. */
  set sleptMs(ms: number) {
    this.#sleptMs = ms
  }

  add(pause: ClockPause): void {
    this.#waiting.push(pause)
  }

  /** Leaves out the time in which the monotonic clock stood still, if the start of the run allows for it already. */
  ignoreSleep(): void {
    this.#waiting = this.#waiting
      .map(({ at, ms, sleptMs }) => ({ at, ms: ms - sleptMs, sleptMs: 0 }))
      .filter(({ ms }) => ms > 0)
  }

  take(): ClockPause[] {
    for (const { sleptMs } of this.#waiting) this.#sleptMs += sleptMs
    return this.#waiting.splice(0)
  }

  /** Sets the period of the run that the next seconds report. */
  report(atMs: number, untilMs: number): void {
    this.#latest = { atMs: Math.round(atMs), untilMs: Math.round(untilMs) }
  }

  of(second: number): Pick<ThreadSecond, 'pause' | 'sleptMs'> {
    return {
      ...(this.#latest !== null && second * 1000 <= this.#latest.untilMs ? { pause: this.#latest } : {}),
      ...(this.#sleptMs > 0 ? { sleptMs: this.#sleptMs } : {}),
    }
  }
}
