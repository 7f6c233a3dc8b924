/**
 * Whether a failure ends its iteration. `at-once`: the user does not wait out the remaining pauses either. `user`: nor does it
 * begin another iteration.
 */
export type Stop = boolean | 'at-once' | 'user'

/** A step that is executed in parallel with others. */
export interface ParallelStep {
  step: number
  /** Seeds the random values of the step. */
  seedNumber: number
}

/** Tracks the parallel requests of one iteration: which of them can be sent now, and whether any has failed. */
export class ParallelSteps {
  readonly dueAt: number
  /** When the first request was sent; 0: not yet. */
  sentAt = 0
  /** The longest think time of the steps that have ended, ms. */
  pauseMs = 0
  /** The steps take as long as the slowest, without their code and their waits at rate limits. */
  responseMs = 0
  /** A step has failed, and its failure stops the iteration. */
  stops: Stop = false
  isCancelled = false
  /** A step has got no turn at a rate limit. */
  givesUp = false
  readonly #waiting: ParallelStep[]
  #open = 0
  readonly #openTo = new Map<unknown, number>()
  readonly #serverOf: (step: number) => unknown
  readonly #maxAtOnce: (step: number) => number

  /** @param serverOf identifies the server of a step. @param maxAtOnce how many requests can be sent to it at once. */
  constructor(
    steps: readonly ParallelStep[],
    dueAt: number,
    serverOf: (step: number) => unknown,
    maxAtOnce: (step: number) => number,
  ) {
    this.dueAt = dueAt
    this.#waiting = [...steps]
    this.#serverOf = serverOf
    this.#maxAtOnce = maxAtOnce
  }

  /** Takes the next step that can be sent now; undefined if there is none. */
  next(): ParallelStep | undefined {
    const at = this.#waiting.findIndex(({ step }) => this.#openWith(step) < this.#maxAtOnce(step))
    const [next] = at < 0 ? [] : this.#waiting.splice(at, 1)
    if (next !== undefined) this.#count(next.step, 1)
    return next
  }

  took(responseMs: number): void {
    this.responseMs = Math.max(this.responseMs, responseMs)
  }

  /** For steps that have all ended by now. */
  serviceMs(now: number): number {
    return this.sentAt === 0 ? 0 : Math.min(this.responseMs, now - this.sentAt)
  }

  ended(step: number, pauseMs = 0, stops: Stop = false): void {
    this.pauseMs = Math.max(this.pauseMs, pauseMs)
    this.stops ||= stops
    this.#count(step, -1)
  }

  /** Discards the steps that have not been sent yet. */
  cancel(): void {
    this.isCancelled = true
    this.#waiting.length = 0
  }

  get isOver(): boolean {
    return this.#open === 0 && this.#waiting.length === 0
  }

  #openWith(step: number): number {
    return this.#openTo.get(this.#serverOf(step)) ?? 0
  }

  #count(step: number, change: 1 | -1): void {
    this.#open += change
    this.#openTo.set(this.#serverOf(step), this.#openWith(step) + change)
  }
}
