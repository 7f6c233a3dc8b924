import type { Symptom } from './symptoms.ts'
import type { Second } from './timeline.ts'

/** A period in which the target was slow or failed, with the seconds to compare it with. */
export interface Slowdown {
  /**
   * - `knee`: from a certain load on.
   * - `episodes`: at certain times, whatever the load.
   * - `constant`: from the start, so there are no healthy seconds.
   */
  shape: 'knee' | 'episodes' | 'constant'
  symptom: Symptom
  /** Where it began. */
  at: Second
  /** Healthy seconds. For a knee they have a lower load. */
  before: Second[]
  /** The slow seconds. */
  after: Second[]
  /** Whether the step of the symptom showed it before all others. */
  isFirst?: boolean
  /** In a capacity search: the seconds of each level. */
  levels?: readonly Second[][]
  /** `after`, divided into the times at which it happened. */
  episodes?: Second[][]
}

export const MIN_OVERLOAD = 4

/** The last third, in which an overload is at its worst. */
export function lastPart(seconds: readonly Second[]): Second[] {
  return seconds.slice(-Math.max(MIN_OVERLOAD, Math.ceil(seconds.length / 3)))
}
