import type { Sighting } from '../../../shared/cluster/membership.ts'
import { leadingRelease, isOwnRelease } from '../../../shared/cluster/releases.ts'
import { CHANGE_RELEASE_MS } from '../../../shared/cluster/timings.ts'
import { PROTOCOL } from '../common/process.ts'

/** Whether the release of this process should have the master. */
export function mayOwnReleaseLead(nodes: readonly Sighting[], masterId: string | null): boolean {
  if (nodes.every(({ info }) => isOwnRelease(info))) return true
  return leadingRelease(nodes, masterId, PROTOCOL.release) === PROTOCOL.release
}

/** Waits until a reason to change the release of the master has lasted for `CHANGE_RELEASE_MS`. */
export class ReleaseChange {
  #since: number | null = null

  /** @param at monotonic, ms. */
  isDue(hasReason: boolean, at: number): boolean {
    this.#since = hasReason ? (this.#since ?? at) : null
    return this.#since !== null && at - this.#since >= CHANGE_RELEASE_MS
  }
}
