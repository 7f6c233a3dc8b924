import { ServerTimings } from '../../../../shared/results/counting/totals/server-timings.ts'
import { keepSlowest, unlessEmpty } from '../../../../shared/results/counting/totals/tracing-total.ts'
import type { Tally } from '../../../../shared/results/sample.ts'
import { CUT_MARK, MAX_TIMING_ENTRIES, SLOWEST_PER_STEP } from '../../../../shared/results/tracing.ts'
import type { Scrub } from '../../request/scrubber.ts'
import type { ExchangeDetails } from '../../transport/common/exchange-details.ts'
import { traceIn } from '../../transport/common/traceparent.ts'
import { LogMasking } from '../log/log-masking.ts'
import { parseServerTiming } from './server-timing.ts'
import { shortLabel, slowRequestOf, type Candidate, type EndedRequest } from './slow-request.ts'
import type { Histogram } from '../../../../shared/results/histogram.ts'

/**
 * Records Server-Timing and the slowest requests of a thread. A response without that header costs two comparisons,
 * unless it is among the slowest of its step since the run began.
 */
export class LiveTracing {
  readonly #scrub: Scrub
  readonly #timings = new ServerTimings()
  /** By the index of the step. */
  readonly #steps: { sampled: Slowest; unsampled: Slowest }[] = []
  #masking: LogMasking

  constructor(scrub: Scrub = (text) => text) {
    this.#scrub = scrub
    this.#masking = new LogMasking(scrub)
  }

  /**
   * Records a request. Returns true if it is so slow that it must be passed to {@link keep}.
   * @param place the index of the step. @param step its name; empty for a single request.
   */
  record(place: number, step: string, responseTimeMs: number, { serverTiming }: ExchangeDetails): boolean {
    if (serverTiming !== '') this.#recordTimings(step, serverTiming)
    return responseTimeMs > (this.#steps[place]?.sampled.aboveMs ?? -1)
  }

  keep(place: number, step: string, { target, message, serverTiming }: ExchangeDetails, request: EndedRequest): void {
    const lists = (this.#steps[place] ??= { sampled: new Slowest(), unsampled: new Slowest() })
    const candidate: Candidate = {
      responseTimeMs: request.endedAt - request.dueAt,
      request,
      details: { target, message, serverTiming },
    }
    if (step !== '') candidate.step = step
    if (message !== null) Object.assign(candidate, traceIn(message))
    lists[candidate.unsampled === true ? 'unsampled' : 'sampled'].add(candidate)
  }

  /** Returns what was recorded since the last call. */
  drain(): Pick<Tally, 'tracing'> {
    const candidates = this.#steps.flatMap(({ sampled, unsampled }) => [...sampled.drain(), ...unsampled.drain()])
    const slowest = keepSlowest(candidates).map((candidate) => slowRequestOf(candidate, this.#masking))
    const serverTiming = this.#timings.encode()
    this.#timings.clear()
    // A URL in its cache would keep the whole message in memory that it was cut from.
    this.#masking = new LogMasking(this.#scrub)
    return unlessEmpty({ serverTiming, slowest })
  }

  /** Metrics of a response that share a row, such as one for each query, count once with their sum. */
  #recordTimings(step: string, header: string): void {
    const entries = parseServerTiming(header)
    const mark = entries.length < MAX_TIMING_ENTRIES ? '' : CUT_MARK
    // A name that is repeated is masked only once.
    const byName = new Map<string, number>()
    for (const { name, ms } of entries) if (ms !== undefined) byName.set(name, (byName.get(name) ?? 0) + ms)
    const byRow = new Map<Histogram, number>()
    for (const [name, ms] of byName) {
      const row = this.#timings.timesOf(step, shortLabel(this.#masking.text(name, []), mark))
      byRow.set(row, (byRow.get(row) ?? 0) + ms)
    }
    for (const [row, ms] of byRow) row.record(roundedMicros(ms))
  }
}

/** With the 3 significant digits that are shown, which keeps the histograms small. */
function roundedMicros(ms: number): number {
  let unit = 1
  while (ms >= unit) unit *= 10
  return Math.round((ms * 1000) / unit) * unit
}

/** The slowest requests of a step. Of those that were already reported, only the times are kept. */
class Slowest {
  /** What a request must exceed to be added. */
  aboveMs = -1
  /** The slowest first. */
  #entries: { ms: number; candidate?: Candidate }[] = []

  add(candidate: Candidate): void {
    const entries = this.#entries
    const ms = candidate.responseTimeMs
    if (ms <= this.aboveMs) return
    let at = Math.min(entries.length, SLOWEST_PER_STEP - 1)
    for (; at > 0 && entries[at - 1]!.ms < ms; at--) entries[at] = entries[at - 1]!
    entries[at] = { ms, candidate }
    this.aboveMs = entries[SLOWEST_PER_STEP - 1]?.ms ?? -1
  }

  drain(): Candidate[] {
    const candidates = this.#entries.flatMap(({ candidate }) => candidate ?? [])
    if (candidates.length > 0) this.#entries = this.#entries.map(({ ms }) => ({ ms }))
    return candidates
  }
}
