/** What a process says about itself, in seconds. */
export interface ProcessSample {
  startedAt: number
  /** NaN if it is not reported. */
  cpu: number
}

/** A start time is computed from the time of the boot, which can move by a second. */
const TOLERANCE_SECONDS = 2

/**
 * Follows which process answers for an instance. The workers of gunicorn or of a Node.js cluster, or servers behind a
 * load balancer, each have their own counters, and the difference between those of two processes is no rate.
 */
export class Processes {
  areSeveral = false
  #last: ProcessSample
  #latestStart: number
  #changes = 0

  constructor(first: ProcessSample) {
    this.#last = first
    this.#latestStart = first.startedAt
  }

  /** Returns the `origin` of the samples. A single change may also be a restart. */
  see(sample: ProcessSample): number {
    const { startedAt, cpu } = sample
    const last = this.#last
    const isNew = startedAt > this.#latestStart
    // Workers that were forked together can have the same start time.
    if (startedAt < this.#latestStart - TOLERANCE_SECONDS || (!isNew && cpu < last.cpu)) this.areSeveral = true
    if (startedAt !== last.startedAt) this.#changes++
    if (isNew) this.#latestStart = startedAt
    this.#last = sample
    return this.areSeveral ? NaN : this.#changes
  }
}
