import { crc32 } from 'node:zlib'
import type { Text } from '../../../shared/messages/message.ts'
import { MAX_ANSWERS } from '../../../shared/results/counting/totals/error-groups.ts'
import { gistOf, isPage, shortBody } from '../../../shared/results/error-bodies.ts'
import type { ErrorSample } from '../../../shared/results/sample.ts'
import { maskHead, maskResponseBody } from '../../../shared/task/masking.ts'
import { scrubberFor, type Scrub } from '../request/scrubber.ts'
import type { ExchangeDetails } from '../transport/common/exchange-details.ts'
import { ERROR_BODY_BYTES } from '../transport/common/response-collector.ts'
import { SAMPLE_BODY_BYTES, type Exchange } from './checks.ts'
import { ContentDecoder } from './content-decoder.ts'
import { LogMasking } from './log/log-masking.ts'
import { requestLineOf } from './tracing/slow-request.ts'

/** Each answer is sampled anew in this time, because the master may have dropped it, and a level of a search needs its own. */
const WINDOW_MS = 10_000
/** One of many answers is sampled again at these counts. The master keeps only samples of those that are frequent so far. */
const SAMPLED_AGAIN_AT = [4, 16]
/** Limits for one window: groups, and samples beside the first of each group. */
const MAX_GROUPS = 200
const MAX_FURTHER_SAMPLES = 200
const MAX_KNOWN_BODIES = 2000

/** Bodies of a group are read at this pace, and at most a second's worth at once. It costs about 0.3 % of a core. */
const BYTES_PER_MS = 256
const BURST_MS = 1000
/** The work for any response, for a compressed one, and for masking a new one, in bytes that would cost as much. */
const COST = { plain: 512, compressed: 4096, masking: 8192 }

const MAX_CHARACTERS = 2048

export interface FailedRequest {
  /** As the task or the script has them. Used if `details` does not tell what was sent. */
  written: { method: string; url: string }
  details?: ExchangeDetails
  /** Returns those of the iteration: from its rows, and extracted ones. */
  secrets?: () => string[]
}

type Shown = Pick<ErrorSample, 'method' | 'url' | 'head' | 'body' | 'isCut' | 'isPageText'>
type Response = Pick<Exchange, 'head' | 'body' | 'unread' | 'encodedBytes'>

interface GroupWork {
  /** When the bodies that were read so far are paid for, ms of the run. */
  paidAtMs: number
  /** How often each answer has come in this window. */
  counts: Map<string | undefined, number>
}

/**
 * Tells the answers of failed requests apart, and takes a sample of each. The work for a group of failures is limited,
 * however many requests fail.
 */
export class ErrorSampler {
  readonly #scrub: Scrub
  readonly #groups = new Map<string, GroupWork>()
  /** The answer for the fingerprint of a body. Only that of the masked body is reported: the other could betray a password. */
  readonly #answers = new Map<number, string>()
  readonly #decoders = { short: new ContentDecoder(SAMPLE_BODY_BYTES), long: new ContentDecoder(ERROR_BODY_BYTES) }
  #window = -1
  #furtherSamples = 0
  #latestMs = 0

  /** @param scrub removes the secrets of the task. */
  constructor(scrub: Scrub) {
    this.#scrub = scrub
  }

  /** Whether a response that fails in this group would be read. @param atMs a recent time of the run. */
  reads(key: string, atMs: number): boolean {
    return this.#workOf(key, atMs) !== null
  }

  /**
   * Returns the answer, if the response was read, and what a sample shows, if one is due.
   * @param isSampled false: only the answer is needed.
   */
  examine(
    key: string,
    atMs: number,
    { head, body }: Response,
    request: FailedRequest,
    isSampled: boolean,
    failure: Text = '',
  ): { answer?: string; shown?: Shown } | null {
    const work = this.#workOf(key, atMs)
    if (work === null) return null
    if (head === null && body === null)
      return isSampled && this.#isDue(work) ? { shown: this.#masked(request, { head, body }) } : null
    const response = this.#decoded(head, body ?? Buffer.alloc(0))
    const cost = response.body!.length + (response.encodedBytes == null ? COST.plain : COST.compressed)
    work.paidAtMs = Math.max(work.paidAtMs, atMs) + cost / BYTES_PER_MS
    const print = fingerprint(textOf(response.body))
    let answer = this.#answers.get(print)
    let shown: Shown | undefined
    if (answer === undefined) {
      work.paidAtMs += COST.masking / BYTES_PER_MS
      if (this.#answers.size >= MAX_KNOWN_BODIES) this.#answers.clear()
      shown = this.#masked(request, response, failure)
      // The letter keeps it from being a number, which an object would not list in the order of insertion.
      this.#answers.set(print, (answer = `a${fingerprint(shown.body).toString(36)}`))
    }
    if (!isSampled || !this.#isDue(work, answer)) return { answer }
    return { answer, shown: shown ?? this.#masked(request, response, failure) }
  }

  /** Null if the group has to wait. */
  #workOf(key: string, atMs: number): GroupWork | null {
    this.#latestMs = Math.max(this.#latestMs, atMs)
    const window = Math.floor(this.#latestMs / WINDOW_MS)
    if (window > this.#window) {
      this.#window = window
      this.#furtherSamples = 0
      this.#groups.clear()
    }
    let work = this.#groups.get(key)
    if (work === undefined && this.#groups.size < MAX_GROUPS)
      this.#groups.set(key, (work = { paidAtMs: 0, counts: new Map() }))
    return work !== undefined && work.paidAtMs <= this.#latestMs + BURST_MS ? work : null
  }

  /** Counts this answer, and returns whether it gets a sample now. */
  #isDue({ counts }: GroupWork, answer?: string): boolean {
    const [isFirst, count] = [counts.size === 0, (counts.get(answer) ?? 0) + 1]
    counts.set(answer, count)
    const isWanted = count === 1 || (counts.size > MAX_ANSWERS && SAMPLED_AGAIN_AT.includes(count))
    return isFirst || (isWanted && this.#furtherSamples++ < MAX_FURTHER_SAMPLES)
  }

  /** A body that a check has decoded stays as it is. */
  #decoded(head: Buffer | null, body: Buffer): Response {
    const exchange = { status: 0, head, body, bytesReceived: 0, responseTimeMs: 0 }
    // A decoder knows a cut body by its length. Lanes cut at the shorter one unless the status is an error.
    this.#decoders[body.length === SAMPLE_BODY_BYTES ? 'short' : 'long'].decode(exchange)
    return exchange
  }

  #masked(
    { written, details, secrets = () => [] }: FailedRequest,
    { head, body, unread }: Response,
    failure: Text = '',
  ): Shown {
    const { method, url } = (details && requestLineOf(details)) ?? written
    const scrubOwn = scrubberFor(secrets)
    const scrub = (text: string): string => this.#scrub(scrubOwn(text, true), true)
    const text = textOf(body)
    // Masking is slow, so it gets only what can be shown. Of a page, that may be anywhere.
    const part = isPage(text) ? text : text.slice(0, SAMPLE_BODY_BYTES)
    const isCut = part !== text || (unread != null && unread !== 'encoded')
    const lines = head === null ? '' : scrub(head.toString('latin1'))
    return {
      method,
      url: new LogMasking(this.#scrub).url(url, secrets()).slice(0, MAX_CHARACTERS),
      head: maskHead(lines, MAX_CHARACTERS) + (lines.trimEnd().length > MAX_CHARACTERS ? '…' : ''),
      ...shortBody(maskResponseBody(scrub(part)), SAMPLE_BODY_BYTES, failure),
      ...(isCut && { isCut }),
    }
  }
}

function textOf(body: Buffer | null): string {
  return body?.toString('utf8', 0, ERROR_BODY_BYTES) ?? ''
}

/** The same number for bodies that differ only in ids and times. */
function fingerprint(body: string): number {
  // Ids of other lengths move the end of a long text, so that end is left out.
  return crc32(gistOf(body, SAMPLE_BODY_BYTES).slice(0, SAMPLE_BODY_BYTES / 4))
}
