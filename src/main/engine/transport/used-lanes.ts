import type { Sample } from '../../../shared/results/sample.ts'
import type { LaneName } from './common/lane-choice.ts'

/** Finds out which protocols a run uses. Scripts, redirects and the files of pages choose theirs while it runs. */

const watchers = new Map<object | undefined, { noted: Set<LaneName>; onFirstUse: (lane: LaneName) => void }>()

/**
 * Calls `onFirstUse` once for each lane that this thread uses.
 * @param task of a script, whose thread may execute other scenarios too. Only the lanes noted for it count then.
 */
export function watchLanes(onFirstUse: (lane: LaneName) => void, task?: object): void {
  watchers.set(task, { noted: new Set(), onFirstUse })
}

export function noteLane(lane: LaneName, task?: object): void {
  const watcher = watchers.get(task)
  if (watcher === undefined || watcher.noted.has(lane)) return
  watcher.noted.add(lane)
  watcher.onFirstUse(lane)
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
