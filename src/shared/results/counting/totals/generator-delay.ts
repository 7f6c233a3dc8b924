import { OWN_FAULTS, type ErrorKind } from '../../../errors.ts'
import { Histogram } from '../../histogram.ts'
import type { Sample, Tally } from '../../sample.ts'

export interface SavedDelay {
  delays: Uint8Array
  unsent: number
  saturated: number
  failures: number
  byCode?: CodeDelay
}

/** How many of the delays arose while code in steps kept a generator busy, and the step whose code last did so. */
interface CodeDelay {
  count: number
  step: string
}

export interface CodeDelays {
  unsent: number
  saturated: number
  /** Set if code in steps has caused most delays: the step whose code took longest. */
  code?: string
}

interface DelayOptions {
  timeoutMs: number
  /** Planned duration of the load without the warm-up. */
  runMs: number
  /** The maximum number of times that a busy event loop can delay one request. */
  reads: number
  /** True if the load is set by virtual users (closed model), not by a target rate. */
  isClosed?: boolean
}

/**
 * How late an iteration may be sent and still count as on time: 5 % of the duration of the run, but at least 0.1 s and
 * at most 1 s. The limit is lower for short runs, so that an overloaded generator is detected there too.
 */
const IN_TIME = { part: 0.05, minMs: 100, maxMs: 1000 }
/** Shorter delays are ignored, µs. */
const NOTICEABLE_US = 1000
/** The delay added by a saturated generator has no known limit, so the maximum of the histogram is used, µs. */
const UNBOUNDED_US = 600_000_000
/** A timeout may be the generator's fault if the generator was late by at least this share of the timeout. */
const PART_OF_TIMEOUT = 0.1

const sentLate = new Histogram()

/**
 * An upper bound on the delay that the generators added to the results of a run, without the warm-up. Generators cause
 * delay when they send a request late, and when a response waits to be read by a busy event loop. Waiting for a
 * connection is blamed on the target, unless the generator was saturated or could not open more connections.
 */
export class GeneratorDelay {
  /** The largest possible delay of each request that may have been delayed by 1 ms or more, µs. */
  readonly delays = new Histogram('growing')
  /** Arrivals not sent in time because of the generator. */
  unsent = 0
  /** Arrivals due while their generator was saturated. */
  saturated = 0
  /** Failures that the generator may have caused. */
  failures = 0
  #byCode: CodeDelay | undefined
  readonly #timeoutMs: number
  readonly #reads: number
  readonly #inTimeUs: number
  /** Replaces `#inTimeUs` while the generator has no sockets left. */
  readonly #inTimeWithoutSocketsUs: number

  constructor({ timeoutMs, runMs, reads, isClosed = false }: DelayOptions) {
    this.#timeoutMs = timeoutMs
    this.#reads = reads
    this.#inTimeUs = 1000 * Math.min(IN_TIME.maxMs, Math.max(IN_TIME.minMs, IN_TIME.part * runMs))
    // Virtual users that have to share connections send less load than planned, so even a short wait counts.
    this.#inTimeWithoutSocketsUs = isClosed ? NOTICEABLE_US : this.#inTimeUs
  }

  /** Throws AppError `bad-input` for a damaged histogram, without counting any part of the sample. */
  add({ tally: all, vitals, problems, users }: Sample): void {
    // Virtual users drop iterations only when the load ends. These were never due, so they do not count as late.
    const tally = users === undefined ? all : { ...all, planned: all.planned - all.dropped, dropped: 0 }
    const ownFaults = countOf(tally, (kind) => OWN_FAULTS.has(kind))
    // Without free sockets or ports, only a few requests fail. The others wait for one of the open connections.
    const lacksSockets = ownFaults > 0
    sentLate.clear()
    sentLate.mergeEncoded(lacksSockets ? tally.lag : tally.late)
    const isSaturated = problems.some(({ kind }) => kind === 'cpu')
    const wasPaused = problems.some(({ pause }) => pause !== undefined)
    // The response times of steps and scripts are those of single requests, not of iterations.
    const requests = Math.max(
      tally.planned,
      tally.completed,
      (tally.steps ?? tally.names) === undefined ? 0 : tally.requests,
    )
    const readLateUs = vitals.loopLagMs * 1000 * this.#reads
    const before = this.delays.count
    if (isSaturated) this.delays.recordMany(UNBOUNDED_US, requests)
    else this.#addDelays(requests, readLateUs < NOTICEABLE_US ? 0 : readLateUs)
    if (vitals.busyCode !== undefined) this.#addByCode({ count: this.delays.count - before, step: vitals.busyCode })
    const timeouts = countOf(tally, (kind) => kind === 'timeout' || kind === 'connect-timeout')
    const unsent = lacksSockets
      ? sentLate.above(this.#inTimeWithoutSocketsUs) + ownFaults + timeouts + tally.dropped
      : sentLate.above(this.#inTimeUs) + (isSaturated || wasPaused ? tally.dropped : 0)
    this.unsent += Math.min(tally.planned, unsent)
    if (isSaturated) this.saturated += tally.planned
    const latestMs = Math.max(sentLate.max ?? 0, readLateUs) / 1000
    const mayHaveAnswered = isSaturated || latestMs >= PART_OF_TIMEOUT * this.#timeoutMs
    this.failures += ownFaults + (mayHaveAnswered ? timeouts : 0)
    // Servers close the connections of a client that has been silent for long.
    if (wasPaused) this.failures += countOf(tally, (kind) => kind === 'reset' || kind === 'eof')
  }

  get heldBack(): CodeDelays {
    const { unsent, saturated } = this
    const isByCode = this.#byCode !== undefined && 2 * this.#byCode.count > this.delays.count
    return { unsent, saturated, ...(isByCode && { code: this.#byCode!.step }) }
  }

  /** Adds the delays and counts of another run. */
  merge(other: GeneratorDelay): void {
    const { delays, unsent, saturated, failures } = other
    if (other.#byCode !== undefined) this.#addByCode(other.#byCode)
    this.delays.merge(delays)
    this.unsent += unsent
    this.saturated += saturated
    this.failures += failures
  }

  save(): SavedDelay {
    const { unsent, saturated, failures } = this
    return { delays: this.delays.encode(), unsent, saturated, failures, ...(this.#byCode && { byCode: this.#byCode }) }
  }

  restore({ delays, byCode, ...counts }: SavedDelay): void {
    this.#byCode = byCode
    this.delays.mergeEncoded(delays)
    Object.assign(this, counts)
  }

  #addByCode({ count, step }: CodeDelay): void {
    if (count > 0) this.#byCode = { count: count + (this.#byCode?.count ?? 0), step }
  }

  #addDelays(requests: number, readLateUs: number): void {
    sentLate.forEach((us, count) => this.delays.recordMany(us + readLateUs, count))
    if (readLateUs > 0) this.delays.recordMany(readLateUs, requests - sentLate.count)
  }
}

function countOf({ errors }: Tally, fits: (kind: ErrorKind) => boolean): number {
  return errors.reduce((sum, { kind, count }) => (fits(kind) ? sum + count : sum), 0)
}
