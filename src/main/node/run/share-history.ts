import { bootKey } from '../common/process.ts'
import { latestFromMs } from '../shares/assignments.ts'
import { fractionOf, type Participant } from './active-run-state.ts'

interface Change {
  /** Ms of the run. */
  fromMs: number
  fraction: number
}

/**
 * The fractions of the load that the nodes had in the seconds that are not closed yet. Seconds wait for a silent node
 * until it counts as lost, and by then the others have its share.
 */
export class ShareHistory {
  /** By boot, oldest first. */
  readonly #changes = new Map<string, Change[]>()

  note(participants: readonly Participant[]): void {
    for (const participant of participants) {
      if (participant.status !== 'in' && participant.status !== 'leaving') continue
      const [key, fromMs] = [bootKey(participant), latestFromMs(participant)]
      const earlier = this.#changes.get(key)?.filter((change) => change.fromMs < fromMs) ?? []
      this.#changes.set(key, [...earlier, { fromMs, fraction: fractionOf(participant) }])
    }
  }

  /** The largest fraction of a node in this second. Forgets the time before it. */
  fractionIn(participant: Participant, second: number): number {
    const endMs = (second + 1) * 1000
    const changes = this.#changes.get(bootKey(participant)) ?? []
    if (participant.fromMs >= endMs) return 0
    while ((changes[1]?.fromMs ?? Infinity) <= second * 1000) changes.shift()
    return Math.max(0, ...changes.filter(({ fromMs }, i) => i === 0 || fromMs < endMs).map(({ fraction }) => fraction))
  }
}
