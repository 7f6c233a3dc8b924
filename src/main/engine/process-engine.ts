import { steadyNow } from '../../shared/clock.ts'
import type { Share } from '../../shared/cluster/cluster.ts'
import { AppError } from '../../shared/errors.ts'
import type { Problem } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/engine.ts'
import type { Sample, UserProgress } from '../../shared/results/sample.ts'
import type { LoadProfile } from '../../shared/task/load/load.ts'
import { memoryLimit } from '../system/container.ts'
import { restrictedProcess } from '../system/restricted-process.ts'
import type { RestrictedProcess } from '../system/restricted-process.ts'
import type { Engine, EngineRun } from './plan.ts'
import { clockLead } from './process-messages.ts'
import type { ProcessCommand, ProcessReport } from './process-messages.ts'
import { threadsFor } from './thread-plans.ts'
import { SampleStream } from './threads/thread-merger.ts'
import type { EngineEntries } from './threads/thread-supply.ts'
import { findClockAddon } from './threads/ticker-clock.ts'
import type { LaneChoice } from './transport/common/lane-choice.ts'

/** The fraction of this machine's memory that a run may use; the rest is left for the node and other programs. */
const MEMORY_SHARE = 0.5
/** Limit of the heap of an engine thread, MB. */
const MAX_HEAP_MB = 2048
/**
 * In Electron, all heaps of a process share 4 GB of addresses, and the process aborts when these run out. This leaves
 * room for the young generations, the tickers and the main thread. MB.
 */
const ELECTRON_HEAPS_MB = 3072

/** Limit of the heap of each engine thread in a process that may use `memoryMb`. */
export function threadHeapMb(memoryMb: number, threads: number): number {
  const allMb = 'electron' in process.versions ? Math.min(memoryMb, ELECTRON_HEAPS_MB) : memoryMb
  return Math.min(MAX_HEAP_MB, Math.round(allMb / threads))
}

/**
 * Executes each run in a restricted process of its own, because its script is untrusted code.
 * @param allowedHosts see `createEngine`.
 */
export function createProcessEngine(
  entries: EngineEntries,
  allowedHosts: (runId: string) => Promise<readonly string[]>,
): Engine {
  const running = new Set<ProcessRun>()
  return {
    async prepare({ requestLog, ...plan }, onNote = () => undefined, signal) {
      const hosts = await allowedHosts(plan.runId)
      signal?.throwIfAborted()
      const clockAddon = plan.load.model === 'open' ? findClockAddon(entries.ticker.href) : undefined
      const process = restrictedProcess<ProcessCommand, ProcessReport>({
        entry: entries.process,
        threads: true,
        addon: clockAddon,
      })
      process.onMessage((report) => report.type === 'requests' && requestLog?.write(report.lines))
      const run = new ProcessRun(process, onNote, running)
      // Computed here, because the restricted process cannot read the limits of its container.
      const threads = threadsFor(plan)
      const memoryMb = Math.round((memoryLimit() * MEMORY_SHARE) / 2 ** 20)
      process.send({
        type: 'plan',
        plan: { ...plan, threads },
        given: {
          thread: entries.thread.href,
          ticker: entries.ticker.href,
          clockAddon,
          allowedHosts: hosts,
          heapMb: threadHeapMb(memoryMb, threads),
          memoryMb,
          clockLead: clockLead(),
          requestLog: requestLog?.settings,
        },
      })
      const cancel = (): void => process.kill()
      signal?.addEventListener('abort', cancel)
      await run.ready.finally(() => signal?.removeEventListener('abort', cancel))
      return run
    },
  }
}

/** The node's handle on a run that executes in a restricted process. */
class ProcessRun implements EngineRun {
  /** Known when the run is ready. */
  lane!: LaneChoice
  threads!: number
  readonly ready: Promise<void>
  readonly #process: RestrictedProcess<ProcessCommand, ProcessReport>
  readonly #readiness = Promise.withResolvers<void>()
  readonly #stream = new SampleStream()
  /** All runs of this node that have begun and not ended. */
  readonly #running: Set<ProcessRun>
  #startAt = Infinity
  /** From the latest sample, % of one core. */
  #cpuPercent: number | null = null
  #prepared = false
  #over = false

  constructor(
    process: RestrictedProcess<ProcessCommand, ProcessReport>,
    onNote: (note: Problem) => void,
    running: Set<ProcessRun>,
  ) {
    this.#running = running
    this.#process = process
    this.ready = this.#readiness.promise
    process.onMessage((report) => (report.type === 'note' ? onNote(report.note) : this.#receive(report)))
    void process.ended.then((problem) =>
      this.#fail(new AppError(this.#prepared ? 'internal' : 'cannot-start', msg('process.problem', { problem }))),
    )
  }

  begin(startAt: number, fromMs?: number): void {
    this.#process.send({ type: 'begin', startAt, fromMs })
    this.#startAt = startAt + (fromMs ?? 0)
    if (!this.#over) this.#running.add(this)
    for (const run of this.#running) run.#reportSiblings()
  }

  extendLease(untilMs: number): void {
    this.#process.send({ type: 'lease', untilMs })
  }

  setProfile(profile: LoadProfile): void {
    this.#process.send({ type: 'profile', profile })
  }

  setShare(share: Share, fromMs: number, progress: UserProgress[] = []): void {
    this.#process.send({ type: 'share', share, fromMs, progress })
  }

  stop(atMs: number, graceMs: number): void {
    this.#process.send({ type: 'stop', atMs, graceMs })
  }

  samples(): AsyncIterable<Sample> {
    return this.#stream
  }

  async kill(): Promise<void> {
    this.#end()
    this.#stream.end()
    await this.#process.ended
  }

  #receive(report: Exclude<ProcessReport, { type: 'note' }>): void {
    if (this.#over || report.type === 'requests') return
    switch (report.type) {
      case 'ready':
        this.lane = report.lane
        this.threads = report.threads
        this.#prepared = true
        return this.#readiness.resolve()
      case 'sample':
        this.#stream.push(report.sample)
        this.#cpuPercent = report.sample.vitals.processCpuPercent
        return report.sample.last ? this.#end() : this.#reportSiblings()
      case 'failed':
        return this.#fail(AppError.from(report.error))
    }
  }

  /**
   * Sends a script process the expected CPU use of the other scenarios' processes for the next second. It would
   * otherwise count them as "other programs". A process without a sample is assumed to be busy.
   */
  #reportSiblings(): void {
    const secondEnd = Math.max(steadyNow(), this.#startAt) + 1000
    const cpuPercent = [...this.#running]
      .filter((run) => run !== this && run.#startAt < secondEnd)
      .reduce((sum, run) => sum + (run.#cpuPercent ?? 100 * run.threads), 0)
    this.#process.send({ type: 'siblings', cpuPercent })
  }

  #fail(error: AppError): void {
    if (this.#over) return
    this.#end()
    this.#readiness.reject(error)
    this.#stream.fail(error)
  }

  #end(): void {
    this.#over = true
    this.#running.delete(this)
    this.#process.kill()
  }
}
