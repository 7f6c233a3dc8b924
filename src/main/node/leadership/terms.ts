import type { Lease } from '../../../shared/cluster/cluster.ts'
import { TIMINGS, type Timings } from '../../../shared/cluster/timings.ts'
import type { Acquired, ClusterState } from '../../backend/cluster-state.ts'
import type { Candidate, Term } from '../common/driver.ts'
import { rounds } from '../common/rounds.ts'

export interface TermOptions {
  cluster: ClusterState
  timings?: Pick<Timings, 'leaseTtlMs' | 'leaseMarginMs'>
  /** Monotonic clock, ms. */
  monotonic?: () => number
  /** Called if a term ends because its lease could not be renewed in time. */
  onExpired?: () => void
}

const TRY_EVERY_MS = 1000

/**
 * Yields the terms of this node one after the other until the signal is aborted. The lease is released after each term.
 */
export async function* terms(candidate: Candidate, signal: AbortSignal, options: TermOptions): AsyncGenerator<Term> {
  let remembered = 0
  while (!signal.aborted) {
    const term = await nextTerm(candidate, remembered, signal, options)
    if (term === null) return
    remembered = term.lease.epoch
    try {
      yield term
    } finally {
      await term.leave()
    }
  }
}

async function nextTerm(
  candidate: Candidate,
  remembered: number,
  signal: AbortSignal,
  { cluster, timings = TIMINGS, monotonic = () => performance.now(), onExpired = () => undefined }: TermOptions,
): Promise<HeldTerm | null> {
  const waiting = new AbortController()
  let term: HeldTerm | null = null
  await rounds(
    async () => {
      const askedAt = monotonic()
      const acquired = await candidate.tryBeMaster(remembered)
      if (acquired === null) return
      term = new HeldTerm(acquired, askedAt, signal, { cluster, timings, monotonic, onExpired })
      waiting.abort()
    },
    {
      everyMs: TRY_EVERY_MS,
      signal: AbortSignal.any([signal, waiting.signal]),
      subscribe: (wake) => candidate.onChance?.(wake) ?? cluster.watch('master', wake),
      onError: () => undefined, // cluster state unreachable: tried again in the next round
    },
  )
  return term
}

class HeldTerm implements Term {
  readonly lease: Lease
  readonly snapshot: Acquired['snapshot']
  readonly signal: AbortSignal
  readonly #over = new AbortController()
  readonly #options: Required<TermOptions>
  #deadline: NodeJS.Timeout | null = null

  constructor(acquired: Acquired, askedAt: number, outer: AbortSignal, options: Required<TermOptions>) {
    this.lease = acquired.lease
    this.snapshot = acquired.snapshot
    this.signal = AbortSignal.any([outer, this.#over.signal])
    this.#options = options
    this.#holdFrom(askedAt)
  }

  async renew(): Promise<void> {
    const askedAt = this.#options.monotonic()
    const renewed = await this.#options.cluster.renew(this.lease)
    if (!renewed.ok) this.fenced()
    else if (!this.signal.aborted) this.#holdFrom(askedAt)
  }

  fenced(): void {
    this.#over.abort()
  }

  /** Ends the term and releases the lease if this node still has it. */
  async leave(): Promise<void> {
    this.#over.abort()
    if (this.#deadline !== null) clearTimeout(this.#deadline)
    await this.#options.cluster.release(this.lease).catch(() => undefined) // on failure, the lease just expires
  }

  #holdFrom(askedAt: number): void {
    if (this.#deadline !== null) clearTimeout(this.#deadline)
    const { timings, monotonic } = this.#options
    const left = askedAt + timings.leaseTtlMs - timings.leaseMarginMs - monotonic()
    this.#deadline = setTimeout(() => this.#expire(), Math.max(0, left))
  }

  #expire(): void {
    if (!this.signal.aborted) this.#options.onExpired()
    this.#over.abort()
  }
}
