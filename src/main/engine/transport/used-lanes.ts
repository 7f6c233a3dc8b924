import type { Sample } from '../../../shared/results/sample.ts'
import type { LaneName } from './common/lane-choice.ts'

/** Finds out which protocols a run uses. Scripts, redirects and the files of pages choose theirs while it runs. */

/** Returns a function for `LaneOptions.noteLane` that calls `onFirstUse` once for each lane. */
export function watchLanes(onFirstUse: (lane: LaneName) => void): (lane: LaneName) => void {
  const noted = new Set<LaneName>()
  return (lane) => {
    if (!noted.has(lane)) onFirstUse(lane)
    noted.add(lane)
  }
}

/** The lanes that all threads of a run have used. */
export class UsedLanes {
  readonly #lanes: Set<LaneName>
  readonly #isSingleRequest: boolean

  /** @param known the lanes of steps or of a script that are known before the start; null for a single request. */
  constructor(known: readonly LaneName[] | null) {
    this.#lanes = new Set(known)
    this.#isSingleRequest = known === null
  }

  add(lane: LaneName): void {
    this.#lanes.add(lane)
  }

  forSample(): Pick<Sample, 'lanes'> {
    return this.#lanes.size > (this.#isSingleRequest ? 1 : 0) ? { lanes: [...this.#lanes] } : {}
  }
}
