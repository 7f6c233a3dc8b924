import { roundedRate } from '../../../format.ts'
import type { StreamDistribution } from '../../../task/thresholds/stream-threshold.ts'
import type { Stat, StepFigures } from '../../../task/thresholds/threshold.ts'
import { Histogram, readCells, type Cells } from '../../histogram.ts'
import type { ModelAnswer } from '../../model-answer.ts'
import type { HeldTally, StreamTally } from '../../sample.ts'
import type { StreamResult, TokenLength } from '../../summary.ts'
import { distributionOf, shownMs, statMs } from './time-figures.ts'

/** A tally has these only if they are not empty. */
const OF_MODELS = [
  'firstText',
  'silence',
  'tokenGap',
  'textGap',
  'tokensPerSecond',
  'answerLength',
  'promptLength',
] as const
const HISTOGRAMS = ['firstChunk', 'gap', ...OF_MODELS] as const
const TOKEN_COUNTS = ['tokens', 'promptTokens', 'cachedTokens', 'arrivedTokens'] as const

type TokenCounts = Partial<Record<(typeof TOKEN_COUNTS)[number], number | null>>

/** Receives what is measured of a response while it is streamed. Times are in ms. */
export interface StreamCounter {
  /** An event, a chunk or a message has arrived, `ms` after the send or after the one before. */
  recordPiece(first: boolean, ms: number): void
  /** A timeout has ended the wait for such a piece. */
  recordWait(first: boolean, ms: number): void
  /** The same two for the events with generated text. */
  recordText(first: boolean, ms: number): void
  recordTextWait(first: boolean, ms: number): void
  /** An answer has ended. @param texts how many of its tokens {@link recordText} has counted. */
  recordAnswer(answer: ModelAnswer, texts: number): void
}

/** A stream tally with decoded histograms. */
export interface ReadStream {
  chunks: number
  counts: TokenCounts
  isPeriod: boolean
  held: HeldTally | null
  cells: (readonly [(typeof HISTOGRAMS)[number], Cells])[]
}

/** Throws AppError `bad-input` for a damaged histogram. */
export function readStream(tally: StreamTally): ReadStream {
  const cells = HISTOGRAMS.flatMap((name) =>
    tally[name] === undefined ? [] : [[name, readCells(tally[name])] as const],
  )
  return { chunks: tally.chunks, counts: tally, isPeriod: tally.isPeriod === true, held: tally.held ?? null, cells }
}

/** The measurements of streamed responses. Histograms hold thousandths: of a millisecond, a token or a token per second. */
export class StreamTotal implements StreamCounter {
  chunks = 0
  /** Each count of tokens is null until a response reports it. See {@link StreamTally}. */
  tokens: number | null = null
  promptTokens: number | null = null
  cachedTokens: number | null = null
  arrivedTokens: number | null = null
  #isPeriod = false
  /** Null unless users hold connections. `open` means something only in the total of a single second. */
  held: HeldTally | null = null
  /** Only in the total of a run, where `OpenConnections` sets them. They are neither merged nor encoded. */
  mostOpen = 0
  fromWarmup = 0
  readonly firstChunk = new Histogram('sparse')
  readonly gap = new Histogram('sparse')
  readonly firstText = new Histogram('sparse')
  readonly silence = new Histogram('sparse')
  readonly tokenGap = new Histogram('sparse')
  readonly textGap = new Histogram('sparse')
  readonly tokensPerSecond = new Histogram('sparse')
  readonly answerLength = new Histogram('sparse')
  readonly promptLength = new Histogram('sparse')

  recordPiece(first: boolean, ms: number): void {
    this.chunks++
    this.recordWait(first, ms)
  }

  recordWait(first: boolean, ms: number): void {
    ;(first ? this.firstChunk : this.gap).record(thousandths(ms))
  }

  recordText(first: boolean, ms: number): void {
    this.arrivedTokens = (this.arrivedTokens ?? 0) + 1
    ;(first ? this.firstText : this.textGap).record(thousandths(ms))
  }

  recordTextWait(first: boolean, ms: number): void {
    ;(first ? this.silence : this.textGap).record(thousandths(ms))
  }

  /** The generated tokens. A period has few whole answers, so those that end in it would give a rough rate. */
  get answerTokens(): number | null {
    return this.#isPeriod && this.tokens !== null ? this.arrivedTokens : this.tokens
  }

  /** The values of a figure. Silent responses have waited for a first text if others show that a model answers. */
  valuesOf(name: StreamDistribution): Histogram {
    if (name !== 'firstText' || this.silence.count === 0 || this.arrivedTokens === null) return this[name]
    const all = new Histogram('sparse')
    all.merge(this.firstText)
    all.merge(this.silence)
    return all
  }

  recordAnswer(answer: ModelAnswer, texts: number): void {
    const { tokenGap, tokensPerSecond, tokens, promptTokens } = answer
    if (tokenGap !== null) this.tokenGap.record(thousandths(tokenGap))
    if (tokensPerSecond !== null) this.tokensPerSecond.record(thousandths(tokensPerSecond))
    if (tokens !== null) this.answerLength.record(thousandths(tokens))
    if (promptTokens !== null) this.promptLength.record(thousandths(promptTokens))
    this.#addTokens(answer)
    this.arrivedTokens = (this.arrivedTokens ?? 0) + Math.max(0, (tokens ?? 0) - texts)
  }

  recordHeld(what: 'opened' | 'lost' | 'open', count = 1): void {
    ;(this.held ??= { opened: 0, lost: 0, open: 0 })[what] += count
  }

  noteOpen(count: number): void {
    this.recordHeld('open', 0)
    this.held!.most = Math.max(this.held!.most ?? 0, count)
  }

  setOpen(mostOpen: number, fromWarmup: number): void {
    this.recordHeld('opened', 0)
    this.mostOpen = mostOpen
    this.fromWarmup = fromWarmup
  }

  add({ chunks, counts, isPeriod, held, cells }: ReadStream): void {
    this.#isPeriod ||= isPeriod
    this.chunks += chunks
    this.#addHeld(held)
    this.#addTokens(counts)
    for (const [name, one] of cells) this[name].mergeCells(one)
  }

  merge(other: StreamTotal): void {
    this.#isPeriod ||= other.#isPeriod
    this.chunks += other.chunks
    this.#addTokens(other)
    this.#addHeld(other.held)
    for (const name of HISTOGRAMS) this[name].merge(other[name])
  }

  encode(): StreamTally {
    const tally: StreamTally = { chunks: this.chunks, firstChunk: this.firstChunk.encode(), gap: this.gap.encode() }
    for (const name of OF_MODELS) if (this[name].count > 0) tally[name] = this[name].encode()
    for (const name of TOKEN_COUNTS) if (this[name] !== null) tally[name] = this[name]
    if (this.held !== null) tally.held = { ...this.held }
    return tally
  }

  /** Returns the measurements and clears them. */
  drain(): StreamTally {
    const tally = this.encode()
    this.chunks = 0
    this.held = null
    for (const name of TOKEN_COUNTS) this[name] = null
    for (const name of HISTOGRAMS) this[name].clear()
    return tally
  }

  /** @param seconds the duration of the run, without its warm-up. */
  result(seconds: number): StreamResult {
    const {
      chunks,
      answerTokens: tokens,
      promptTokens,
      cachedTokens,
      tokenGap,
      textGap,
      held,
      mostOpen,
      fromWarmup,
    } = this
    const firstText = this.valuesOf('firstText')
    const { tokensPerSecond: speed, answerLength, promptLength } = this
    const rateOf = (count: number): number => (seconds > 0 ? roundedRate(count / seconds) : 0)
    const { min, p50, mean, max } = distributionOf(speed)
    return {
      chunks,
      firstChunk: distributionOf(this.firstChunk),
      gap: distributionOf(this.gap),
      ...(firstText.count > 0 && { firstText: distributionOf(firstText), answers: firstText.count }),
      ...(tokenGap.count > 0 && { tokenGap: distributionOf(tokenGap) }),
      ...(textGap.count > 0 && { textGap: distributionOf(textGap) }),
      ...(speed.count > 0 && { tokensPerSecond: { min, p5: shownMs(speed, 5), p50, mean, max } }),
      ...(tokens !== null && { tokens, tokenRate: rateOf(tokens) }),
      ...(promptTokens !== null && { promptTokens, promptTokenRate: rateOf(promptTokens) }),
      ...(cachedTokens !== null && { cachedTokens }),
      ...(answerLength.count > 0 && { answerLength: lengthOf(answerLength) }),
      ...(promptLength.count > 0 && { promptLength: lengthOf(promptLength) }),
      ...(held && {
        held: {
          opened: held.opened,
          ...(fromWarmup > 0 && { fromWarmup }),
          lost: held.lost,
          mostOpen,
          messagesPerSecond: rateOf(chunks),
        },
      }),
    }
  }

  #addHeld(held: HeldTally | null): void {
    if (held !== null) for (const what of ['opened', 'lost', 'open'] as const) this.recordHeld(what, held[what])
    if (held?.most !== undefined) this.noteOpen(held.most)
  }

  #addTokens(counts: TokenCounts): void {
    for (const name of TOKEN_COUNTS) if (counts[name] != null) this[name] = (this[name] ?? 0) + counts[name]
  }
}

/** The values for thresholds; nothing if no response was streamed. */
export function streamFigures(total: StreamTotal | null | undefined): Pick<StepFigures, 'stream'> {
  if (total == null) return {}
  const { chunks, answerTokens: tokens, promptTokens, held, mostOpen } = total
  const ofHeld = { open: held && mostOpen, lost: held && held.lost }
  return {
    stream: { chunks, tokens, promptTokens, ...ofHeld, stat: (name, stat) => statMs(total.valuesOf(name), stat) },
  }
}

function lengthOf(lengths: Histogram): TokenLength {
  const whole = (stat: Stat): number => Math.round(statMs(lengths, stat)!)
  const mean = Math.round(10 * statMs(lengths, 'mean')!) / 10
  return { min: whole('min'), p50: whole(50), mean, p95: whole(95), max: whole('max') }
}

function thousandths(value: number): number {
  return Math.max(0, Math.round(value * 1000))
}
