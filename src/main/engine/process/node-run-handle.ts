import type { Share } from '../../../shared/cluster/cluster.ts'
import { AppError } from '../../../shared/errors.ts'
import type { Sample, UserProgress } from '../../../shared/results/sample.ts'
import type { LoadProfile, LoadGrowth } from '../../../shared/task/load/load.ts'
import type { EngineRun } from '../run/plan.ts'
import type { ProcessCommand, ProcessReport } from './process-messages.ts'
import { SampleStream } from '../threads/thread-merger.ts'
import type { LaneChoice } from '../transport/common/lane-choice.ts'
import type { QueueAnswer } from '../queues/queue-messages.ts'

export interface ProcessLink {
  send(command: ProcessCommand): void
  /** Called when the run has become ready, has begun, has a new sample or is over. */
  onChange(): void
  /** If the process has no run left, resolves when it has ended. */
  released(): Promise<unknown>
}

/** The node's handle on a run that executes in a restricted process. */
export class RunHandle implements EngineRun {
  /** Known when the run is ready. */
  lane!: LaneChoice
  threads!: number
  phase: 'preparing' | 'ready' | 'over' = 'preparing'
  startAt: number = Infinity
  /** Of the whole process, from the latest sample, % of one core. */
  cpuPercent: number | null = null
  readonly readiness: PromiseWithResolvers<void> = Promise.withResolvers()
  readonly #link: ProcessLink
  readonly #stream = new SampleStream()

  constructor(link: ProcessLink) {
    this.#link = link
  }

  begin(startAt: number, fromMs?: number): void {
    this.#link.send({ type: 'begin', startAt, fromMs })
    this.startAt = startAt + (fromMs ?? 0)
    this.#link.onChange()
  }

  extendLease(untilMs: number): void {
    this.#link.send({ type: 'lease', untilMs })
  }

  setProfile(profile: LoadProfile, growth: LoadGrowth = {}): void {
    this.#link.send({ type: 'profile', profile, growth })
  }

  limitUsers(perSecond: number | null): void {
    this.#link.send({ type: 'userLimit', perSecond })
  }

  answerTakers(thread: number, answers: QueueAnswer[]): void {
    if (this.phase !== 'over') this.#link.send({ type: 'taken', thread, answers })
  }

  setShare(share: Share, fromMs: number, progress: UserProgress[] = []): void {
    this.#link.send({ type: 'share', share, fromMs, progress })
  }

  stop(atMs: number, graceMs: number): void {
    this.#link.send({ type: 'stop', atMs, graceMs })
  }

  samples(): AsyncIterable<Sample> {
    return this.#stream
  }

  async kill(): Promise<void> {
    this.#stream.end()
    this.#end()
    await this.#link.released()
  }

  receive(report: ProcessReport): void {
    if (this.phase === 'over') return
    if (report.type === 'failed') this.fail(AppError.from(report.error))
    else if (report.type === 'ready') {
      this.lane = report.lane
      this.threads = report.threads
      this.phase = 'ready'
      this.#link.onChange()
    } else if (report.type === 'sample') {
      this.#stream.push(report.sample)
      this.threads = Math.max(this.threads, report.sample.vitals.threads)
      this.cpuPercent = report.sample.vitals.processCpuPercent
      if (report.sample.last) this.phase = 'over'
      this.#link.onChange()
    }
  }

  fail(error: AppError): void {
    if (this.phase === 'over') return
    this.readiness.reject(error)
    this.#stream.fail(error)
    this.#end()
  }

  #end(): void {
    this.phase = 'over'
    this.#link.send({ type: 'kill' })
    this.#link.onChange()
  }
}
