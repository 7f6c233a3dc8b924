import { setTimeout as sleep } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import { errorReason } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/store.ts'
import type { Text } from '../../../shared/messages/message.ts'
import { archivedSpec } from '../../../shared/task/secrets/mask-spec.ts'
import type { LiveRuns } from '../live-runs.ts'
import type { LocalTaskStore, TaskStore } from '../task-store.ts'
import type { Run } from '../../../shared/results/run.ts'
import type { Summary, SummaryWithoutPoints } from '../../../shared/results/summary.ts'
import { awaitsTeardown } from '../../../shared/results/outcome.ts'

interface RunCopiesParts {
  live: LiveRuns
  /** The cluster's store. */
  tasks: TaskStore
  /** This machine's store. */
  local: LocalTaskStore
  onNotice: (text: Text) => void
  /** Called if the summary of a run has changed after its end. */
  onChanged?: (summary: SummaryWithoutPoints) => void
}

/** Interval between attempts to copy a run that could not be saved, or whose end was missed, ms. */
const RETRY_MS = 5000
/** Enough for a connection to be replaced. */
const AT_EXIT = { attempts: 5, pauseMs: 600 }
/**
 * The process that started a run adds its teardown and its baseline after the end. So a copied run is read again at each
 * interval: for half a minute, or for up to an hour while its teardown is missing.
 */
const READS = { usual: 6, withoutTeardown: 720 }

/**
 * Saves a local copy of every cluster run that ends while this process is running, so that this machine has the results
 * even without the cluster. Copying never delays a run.
 */
export class RunCopies {
  readonly #parts: RunCopiesParts
  readonly #seen = new Set<string>()
  readonly #kept = new Set<string>()
  /** Copied runs that may still change: their summaries as last seen, and how often they were read again. */
  readonly #recent = new Map<string, { summary: SummaryWithoutPoints; reads: number }>()
  /** Runs whose last read from the cluster has failed, with the error. */
  readonly #unread = new Map<string, unknown>()
  readonly #stopWatching: () => void
  readonly #timer: NodeJS.Timeout
  #work: Promise<void> = Promise.resolve()
  #hasReportedFailure = false

  constructor(parts: RunCopiesParts) {
    this.#parts = parts
    this.#stopWatching = parts.live.watch((runId) => this.#see(runId))
    this.#timer = setInterval(() => this.#checkAgain(), RETRY_MS).unref()
  }

  /** Saves the runs that have ended, and stops. If the cluster does not answer, it is asked for a few more seconds. */
  async close(): Promise<void> {
    this.#stopWatching()
    clearInterval(this.#timer)
    // A command can find the end of its run in the store, and exit before the live view shows it.
    for (const runId of this.#seen) if (!this.#hasEnded(runId)) this.#queue(runId)
    this.#checkAgain()
    await this.#work
    const ended = [...this.#unread.keys()].filter((runId) => this.#parts.live.view(runId)?.run.endedAt != null)
    for (let attempt = 0; attempt < AT_EXIT.attempts && ended.some((runId) => this.#unread.has(runId)); attempt++) {
      await sleep(AT_EXIT.pauseMs)
      for (const runId of ended) this.#queue(runId)
      await this.#work
    }
    const missing = ended.find((runId) => this.#unread.has(runId))
    if (missing !== undefined) this.#reportFailure(this.#unread.get(missing))
  }

  #see(runId: string): void {
    if (this.#kept.has(runId)) return
    this.#seen.add(runId)
    if (this.#hasEnded(runId)) this.#queue(runId)
  }

  #checkAgain(): void {
    for (const runId of this.#seen) if (this.#hasEnded(runId)) this.#queue(runId)
    this.#work = this.#work.then(() => this.#updateRecent()).catch(() => undefined) // retried at the next interval
  }

  async #updateRecent(): Promise<void> {
    const { tasks, local, onChanged } = this.#parts
    for (const [runId, copy] of this.#recent) {
      const summary = await tasks.summaryWithoutPoints(runId)
      if (summary === null || ++copy.reads >= (awaitsTeardown(summary) ? READS.withoutTeardown : READS.usual))
        this.#recent.delete(runId)
      if (summary === null || isDeepStrictEqual(asStored(summary), copy.summary)) continue
      onChanged?.(summary)
      await local.closeRun(runId, { ...summary, points: [] })
      copy.summary = asStored(summary)
    }
  }

  /** Also true if the cluster has deleted the run: it ended while this machine slept or was cut off. */
  #hasEnded(runId: string): boolean {
    const view = this.#parts.live.view(runId)
    return view === null || view.run.endedAt !== null
  }

  #queue(runId: string): void {
    this.#work = this.#work.then(() => this.#keep(runId)).catch(() => undefined) // a failed copy is retried
  }

  async #keep(runId: string): Promise<void> {
    if (this.#kept.has(runId)) return
    const { live, local } = this.#parts
    const { run, summary } = await this.#read(runId).catch((error: unknown) => {
      this.#unread.set(runId, error)
      throw error
    })
    this.#unread.delete(runId)
    if (run !== null && summary === null) return // the summary is not in the task store yet: tried again
    if (run !== null && summary !== null)
      await local.keepRun(run, summary).catch((error: unknown) => {
        this.#reportFailure(error)
        throw error
      })
    if (summary !== null) this.#recent.set(runId, { summary: asStored(live.summary(runId) ?? summary), reads: 0 })
    this.#kept.add(runId)
    this.#seen.delete(runId)
  }

  async #read(runId: string): Promise<{ run: Run | null; summary: Summary | null }> {
    const { live, tasks } = this.#parts
    // Prefer the stored run: after `--remove-task`, the view refers to large parts that no longer exist.
    const run = (await tasks.run(runId)) ?? live.view(runId)?.run ?? null
    const summary = (await tasks.summary(runId)) ?? live.summary(runId)
    return { run: run && summary ? { ...run, spec: archivedSpec(await tasks.whole(run.spec)) } : run, summary }
  }

  #reportFailure(error: unknown): void {
    if (!this.#hasReportedFailure) this.#parts.onNotice(msg('store.runsNotCopied', { reason: errorReason(error) }))
    this.#hasReportedFailure = true
  }
}

function asStored(summary: SummaryWithoutPoints): SummaryWithoutPoints {
  return JSON.parse(JSON.stringify({ ...summary, points: undefined })) as SummaryWithoutPoints
}
