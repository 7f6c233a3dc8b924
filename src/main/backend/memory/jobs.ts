import type { Lease } from '../../../shared/cluster/cluster.ts'
import type { Guarded, Job, JobStanding, JobState, PieceOutcome, Topic } from '../cluster-state.ts'

interface Entry {
  job: Job
  outcomes: Map<number, PieceOutcome>
  result: { value: unknown } | null
}

interface Hooks {
  guarded: <T>(lease: Lease, step: () => T) => Guarded<T>
  notify: (topic: Topic) => void
}

/** Implements {@link JobState} in memory. */
export class MemoryJobs implements JobState {
  readonly #hooks: Hooks
  readonly #entries = new Map<string, Entry>()

  constructor(hooks: Hooks) {
    this.#hooks = hooks
  }

  async submit(job: Job): Promise<boolean> {
    if (this.#entries.has(job.id)) return false
    this.#entries.set(job.id, { job, outcomes: new Map(), result: null })
    this.#hooks.notify('intents')
    return true
  }

  async all(): Promise<JobStanding[]> {
    return [...this.#entries.values()].map(({ job: { id, kind, pieces }, outcomes, result }) => ({
      id,
      kind,
      pieces,
      done: result === null ? outcomes.size : pieces,
      finished: result !== null,
    }))
  }

  async job(jobId: string): Promise<Job | null> {
    return this.#entries.get(jobId)?.job ?? null
  }

  async deliver(jobId: string, piece: number, outcome: PieceOutcome): Promise<boolean> {
    const entry = this.#entries.get(jobId)
    if (entry === undefined || entry.result !== null || entry.outcomes.has(piece)) return false
    entry.outcomes.set(piece, outcome)
    this.#hooks.notify('results')
    return true
  }

  async delivered(jobId: string): Promise<number[]> {
    return [...(await this.outcomes(jobId)).keys()]
  }

  async outcomes(jobId: string): Promise<Map<number, PieceOutcome>> {
    return new Map(this.#entries.get(jobId)?.outcomes)
  }

  async finish(lease: Lease, jobId: string, result: unknown): Promise<Guarded<'done' | 'over'>> {
    return this.#hooks.guarded(lease, () => {
      const entry = this.#entries.get(jobId)
      if (entry === undefined || entry.result !== null) return 'over'
      entry.result = { value: result }
      entry.outcomes.clear()
      this.#hooks.notify('live')
      return 'done'
    })
  }

  async result(jobId: string): Promise<{ value: unknown } | null> {
    return this.#entries.get(jobId)?.result ?? null
  }

  async forget(jobId: string): Promise<void> {
    this.#entries.delete(jobId)
    this.#hooks.notify('intents')
  }
}
