import { subdivide } from '../../../shared/cluster/split.ts'
import { union } from '../../../shared/cluster/share.ts'
import { mergeProgress } from '../../../shared/cluster/user-progress.ts'
import { joinParts, type Part } from '../schedule/thread-parts.ts'
import { ThreadDemand, type MeasuredSecond } from './thread-demand.ts'
import type { Handover, TakeOver } from './thread-messages.ts'

/** What the growth needs of its run. Threads are known by their index. */
export interface GrowingRun {
  /** How many more threads could get a part of the load now. */
  room(): number
  /** Starts a thread without load. Rejects if it cannot start. */
  startThread(): { index: number; ready: Promise<void> }
  hasEnded(index: number): boolean
  /** Asks each working thread for a part of its load. Changes of the share wait until {@link finish}. */
  askForParts(added: readonly number[]): Promise<Handover[]>
  /** Gives the new threads their parts. Those without one end. */
  finish(parts: ReadonlyMap<number, TakeOver | null>): void
}

/** The scenarios of a run, and other runs, count on the same idle cores. So only one of them grows at a time. */
let isAnyGrowing = false
/** The second in which threads begin is not typical of them. */
const SKIPPED_SECONDS = 1
/** After an attempt that has come to nothing, because starting a thread costs up to a second of CPU time. */
const SKIPPED_AFTER_FAILURE = 10

/**
 * Adds threads to a run while its threads are busy and cores are idle. A new thread gets ready first. Then each working
 * thread gives up a part at an instant that it chooses itself, so no arrival is sent twice, however late that thread is.
 */
export class ThreadGrowth {
  readonly #run: GrowingRun
  readonly #demand = new ThreadDemand()
  #skippedSeconds = 0

  constructor(run: GrowingRun) {
    this.#run = run
  }

  measured(second: MeasuredSecond): void {
    if (isAnyGrowing || this.#skippedSeconds-- > 0) return this.#demand.reset()
    const wanted = this.#demand.next(second, Infinity)
    const count = wanted === 0 ? 0 : Math.min(second.iterations === null ? 1 : wanted, this.#run.room())
    if (count < 1) return
    isAnyGrowing = true
    void this.#add(count).finally(() => (isAnyGrowing = false))
  }

  async #add(count: number): Promise<void> {
    const started = Array.from({ length: count }, () => this.#run.startThread())
    const outcomes = await Promise.allSettled(started.map(({ ready }) => ready))
    // A thread can fail while it waits for the others.
    const ready = started
      .filter(({ index }, i) => outcomes[i]!.status === 'fulfilled' && !this.#run.hasEnded(index))
      .map(({ index }) => index)
    const handovers = ready.length > 0 && this.#run.room() > 0 ? await this.#run.askForParts(ready) : []
    const parts = takeOvers(handovers, ready.length)
    this.#run.finish(new Map(started.map(({ index }) => [index, parts[ready.indexOf(index)] ?? null])))
    this.#skippedSeconds = parts.length > 0 ? SKIPPED_SECONDS : SKIPPED_AFTER_FAILURE
  }
}

/** Divides what the working threads have given up among the new ones. Users go to one thread at a time. */
export function takeOvers(handovers: readonly Handover[], threads: number): TakeOver[] {
  if (handovers.length === 0) return []
  const inOrder = handovers.toSorted((a, b) => a.fromMs - b.fromMs)
  const pieces = inOrder.map(({ given }): Part[] =>
    subdivide(given.share, threads).map((share) => ({ ...given, share })),
  )
  return Array.from({ length: threads }, (_, thread) => {
    const own = pieces.map((all) => all[thread]!)
    return {
      part: joinParts(own),
      shares: inOrder.map(({ fromMs }, i) => ({ fromMs, share: joinParts(own.slice(0, i + 1)).share })),
      progress: mergeProgress(inOrder.flatMap(({ progress }) => progress)),
      counted: union(inOrder.map(({ counted }) => counted)),
      shareFromMs: Math.max(...inOrder.map(({ shareFromMs }) => shareFromMs)),
      sleptMs: Math.max(...inOrder.map(({ sleptMs }) => sleptMs)),
    }
  })
}
