import type { LaneOptions } from '../transport/common/lane.ts'

export type Limits = Pick<LaneOptions, 'maxConnections' | 'maxInFlight'>

/**
 * Changes the limits of a lane when its thread gets more or less of the load. Higher limits apply at once.
 *
 * Lower limits are delayed, because the iterations in progress began under the old ones. They may still need new
 * connections, and they could fill a lower `maxInFlight`, so that new arrivals would be dropped. If 50 iterations are in
 * progress at the change, the lower limits apply after the next 50 have ended.
 */
export class ShareLimits {
  readonly #inForce: Limits
  readonly #inProgress: () => number
  #started = 0
  /** Lower limits that do not apply yet. They take effect once `ended` iterations of this run have ended. */
  #waiting: { limits: Limits; ended: number } | null = null

  /** @param inForce the object from which the lane reads its limits. It is changed in place. */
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
