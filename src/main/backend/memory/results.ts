import type { ReportBatch } from '../../../shared/cluster/cluster.ts'
import type { RunView } from '../../../shared/results/run.ts'
import { textOfState } from '../../../shared/changes/edition.ts'
import type { AggregateCommit, LiveRun, Poll, Snapshot } from '../cluster-state.ts'
import { KeptPoints } from './kept-points.ts'

/** Maximum number of samples that one poll returns. */
const SAMPLES_AT_ONCE = 200

interface Entry {
  id: number
  result: Poll['results'][number]
}

/** Samples, counts and views of runs in memory. */
export class MemoryResults {
  /** Samples that are not part of a committed aggregate, in the order in which they were accepted. */
  readonly #entries: Entry[] = []
  /** Last accepted sample number per run, by `node#boot`. */
  readonly #accepted = new Map<string, Map<string, number>>()
  /** The last commit of each run, with the points and events of all commits. */
  readonly #aggregates = new Map<string, Omit<AggregateCommit, 'points'> & { points: KeptPoints }>()
  readonly #now: () => number
  #lastId = 0

  /** `now`: the cluster's clock. */
  constructor(now: () => number) {
    this.#now = now
  }

  /**
   * Accepts samples in order. Older numbers are ignored. At a gap in the numbers, the rest of the batch is refused,
   * unless the sender no longer has the missing samples.
   */
  report(batch: ReportBatch): number {
    const numbers = this.#numbers(batch.runId)
    const key = `${batch.nodeId}#${batch.boot}`
    let last = numbers.get(key) ?? 0
    for (const { seq, sample } of batch.entries) {
      if (seq <= last) continue
      const gapBefore = seq > last + 1
      if (gapBefore && seq !== batch.ringFrom) break
      // Ids depend on the clock, as in a Redis stream: after data loss, new ids are higher than the lost ones.
      this.#lastId = Math.max(this.#lastId + 1, Math.floor(this.#now() * 1000))
      this.#entries.push({
        id: this.#lastId,
        result: {
          runId: batch.runId,
          nodeId: batch.nodeId,
          boot: batch.boot,
          seq,
          sample,
          gapBefore,
          acceptedAt: this.#now(),
        },
      })
      last = seq
    }
    numbers.set(key, last)
    return last
  }

  accepted(nodeId: string, boot: string): Record<string, number> {
    const key = `${nodeId}#${boot}`
    return Object.fromEntries(
      [...this.#accepted].flatMap(([runId, numbers]) => (numbers.has(key) ? [[runId, numbers.get(key) ?? 0]] : [])),
    )
  }

  after(cursor: string): Pick<Poll, 'results' | 'behind' | 'cursor'> {
    // A cursor beyond the newest id means that data was lost, and new samples may have any id. Then all are returned,
    // and the caller recognises known ones by their numbers.
    const from = Number(cursor) > this.#lastId ? 0 : Number(cursor)
    const unread = this.#entries.filter((entry) => entry.id > from)
    const piece = unread.splice(0, SAMPLES_AT_ONCE)
    return {
      results: piece.map(({ result }) => result),
      behind: [...new Set(unread.map(({ result }) => result.runId))],
      cursor: String(unread.length === 0 ? this.#lastId : piece.at(-1)!.id),
    }
  }

  commit(commit: AggregateCommit): 'done' | 'conflict' {
    const known = this.#aggregates.get(commit.runId)
    if ((known?.revision ?? 0) !== commit.expectRevision) return 'conflict'
    const points = known?.points ?? new KeptPoints()
    points.add(commit.points)
    const events = known === undefined ? commit.events : known.events.concat(commit.events)
    this.#aggregates.set(commit.runId, { ...commit, points, events })
    this.#trim(commit.runId, Number(commit.cursor))
    return 'done'
  }

  live(runId: string, afterMs: number, limit: number = Infinity): LiveRun | null {
    const run = this.#aggregates.get(runId)
    if (run === undefined) return null
    return { points: run.points.after(afterMs, limit), events: run.events, view: run.view, summary: run.summary }
  }

  views(): RunView[] {
    return [...this.#aggregates.values()].map((run) => run.view)
  }

  aggregates(): Snapshot['aggregates'] {
    return [...this.#aggregates].map(([runId, { revision, cursor, state }]) => ({
      runId,
      revision,
      cursor,
      state: textOfState(state),
    }))
  }

  forget(runId: string): void {
    this.#aggregates.delete(runId)
    this.#accepted.delete(runId)
    this.#trim(runId, Infinity)
  }

  #numbers(runId: string): Map<string, number> {
    return this.#accepted.getOrInsert(runId, new Map())
  }

  #trim(runId: string, upTo: number): void {
    const kept = this.#entries.filter((entry) => entry.result.runId !== runId || entry.id > upTo)
    this.#entries.splice(0, this.#entries.length, ...kept)
  }
}
