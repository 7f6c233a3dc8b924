import type { LaneOptions } from '../transport/common/lane.ts'

export type Limits = Pick<LaneOptions, 'maxConnections' | 'maxInFlight'>

/**
 * Changes the limits of a lane when the share of its thread changes. Higher limits apply at once. Lower ones wait until
 * as many iterations have ended as were in progress at the change: these may still need new connections, and must not
 * take the places of the new share's iterations.
 */
export class ShareLimits {
  readonly #inForce: Limits
  readonly #inProgress: () => number
  #started = 0
  /** Limits that apply when this many iterations have ended, counted from the start of the run. */
  #waiting: { limits: Limits; ended: number } | null = null

  /** @param inForce the lane's own object. */
  constructor(inForce: Limits, inProgress: () => number) {
    this.#inForce = inForce
    this.#inProgress = inProgress
  }

  /** To be called for each iteration that the lane has accepted. */
  countStarted(): void {
    this.#started++
  }

  change(limits: Limits): void {
    this.#set({
      maxConnections: Math.max(this.#inForce.maxConnections, limits.maxConnections),
      maxInFlight: Math.max(this.#inForce.maxInFlight, limits.maxInFlight),
    })
    this.#waiting = { limits, ended: this.#started }
    this.lowerIfDue()
  }

  lowerIfDue(): void {
    if (this.#waiting === null || this.#started - this.#inProgress() < this.#waiting.ended) return
    this.#set(this.#waiting.limits)
    this.#waiting = null
  }

  #set({ maxConnections, maxInFlight }: Limits): void {
    this.#inForce.maxConnections = maxConnections
    this.#inForce.maxInFlight = maxInFlight
  }
}
