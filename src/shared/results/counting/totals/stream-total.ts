import { roundedRate } from '../../../format.ts'
import type { StreamDistribution } from '../../../task/thresholds/stream-threshold.ts'
import type { StepFigures } from '../../../task/thresholds/threshold.ts'
import { Histogram, readCells, type Cells } from '../../histogram.ts'
import type { HeldTally, StreamTally } from '../../sample.ts'
import type { StreamResult } from '../../summary.ts'
import { distributionOf, shownMs, statMs } from './time-figures.ts'

const HISTOGRAMS: readonly StreamDistribution[] = ['firstChunk', 'gap', 'firstText', 'tokensPerSecond']

/** The measurements of one answer of a language model. Null: the stream did not contain it. */
export interface ModelAnswer {
  /** From the actual send to the first generated text. */
  firstTextMs: number | null
  tokens: number | null
  tokensPerSecond: number | null
}

/** A stream tally with decoded histograms. */
export interface ReadStream {
  chunks: number
  tokens: number | null
  held: HeldTally | null
  cells: (readonly [StreamDistribution, Cells])[]
}

/** Throws AppError `bad-input` for a damaged histogram. */
export function readStream(tally: StreamTally): ReadStream {
  const cells = HISTOGRAMS.flatMap((name) =>
    tally[name] === undefined ? [] : [[name, readCells(tally[name])] as const],
  )
  return { chunks: tally.chunks, tokens: tally.tokens ?? null, held: tally.held ?? null, cells }
}

/** The measurements of streamed responses. Histograms hold thousandths: of a millisecond, or of a token per second. */
export class StreamTotal {
  chunks = 0
  /** Null until a response reports its tokens. */
  tokens: number | null = null
  /** Null unless users hold connections. `open` means something only in the total of a single second. */
  held: HeldTally | null = null
  /** Only in the total of a run, where `OpenConnections` sets them. They are neither merged nor encoded. */
  mostOpen = 0
  fromWarmup = 0
  readonly firstChunk = new Histogram('sparse')
  readonly gap = new Histogram('sparse')
  readonly firstText = new Histogram('sparse')
  readonly tokensPerSecond = new Histogram('sparse')

  recordPiece(first: boolean, ms: number): void {
    this.chunks++
    if (first) this.firstChunk.record(thousandths(ms))
    else this.recordGap(ms)
  }

  recordGap(ms: number): void {
    this.gap.record(thousandths(ms))
  }

  recordAnswer({ firstTextMs, tokens, tokensPerSecond }: ModelAnswer): void {
    if (firstTextMs !== null) this.firstText.record(thousandths(firstTextMs))
    if (tokensPerSecond !== null) this.tokensPerSecond.record(thousandths(tokensPerSecond))
    this.#addTokens(tokens)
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

  add({ chunks, tokens, held, cells }: ReadStream): void {
    this.chunks += chunks
    this.#addHeld(held)
    this.#addTokens(tokens)
    for (const [name, one] of cells) this[name].mergeCells(one)
  }

  merge(other: StreamTotal): void {
    this.chunks += other.chunks
    this.#addTokens(other.tokens)
    this.#addHeld(other.held)
    for (const name of HISTOGRAMS) this[name].merge(other[name])
  }

  encode(): StreamTally {
    const { chunks, tokens, firstChunk, gap, firstText, tokensPerSecond } = this
    return {
      chunks,
      firstChunk: firstChunk.encode(),
      gap: gap.encode(),
      ...(firstText.count === 0 ? {} : { firstText: firstText.encode() }),
      ...(tokens === null ? {} : { tokens, tokensPerSecond: tokensPerSecond.encode() }),
      ...(this.held === null ? {} : { held: { ...this.held } }),
    }
  }

  /** Returns the measurements and clears them. */
  drain(): StreamTally {
    const tally = this.encode()
    this.chunks = 0
    this.tokens = this.held = null
    for (const name of HISTOGRAMS) this[name].clear()
    return tally
  }

  /** @param seconds the duration of the run, without its warm-up. */
  result(seconds: number): StreamResult {
    const { chunks, tokens, firstChunk, gap, firstText, tokensPerSecond: speed, held, mostOpen, fromWarmup } = this
    const messagesPerSecond = seconds > 0 ? roundedRate(chunks / seconds) : 0
    const { min, p50, mean, max } = distributionOf(speed)
    return {
      chunks,
      firstChunk: distributionOf(firstChunk),
      gap: distributionOf(gap),
      ...(firstText.count === 0 ? {} : { firstText: distributionOf(firstText), answers: firstText.count }),
      ...(tokens === null ? {} : { tokens }),
      ...(speed.count === 0 ? {} : { tokensPerSecond: { min, p5: shownMs(speed, 5), p50, mean, max } }),
      ...(held && {
        held: {
          opened: held.opened,
          ...(fromWarmup > 0 && { fromWarmup }),
          lost: held.lost,
          mostOpen,
          messagesPerSecond,
        },
      }),
    }
  }

  #addHeld(held: HeldTally | null): void {
    if (held !== null) for (const what of ['opened', 'lost', 'open'] as const) this.recordHeld(what, held[what])
    if (held?.most !== undefined) this.noteOpen(held.most)
  }

  #addTokens(tokens: number | null): void {
    if (tokens !== null) this.tokens = (this.tokens ?? 0) + tokens
  }
}

/** The values for thresholds; nothing if no response was streamed. */
export function streamFigures(total: StreamTotal | null | undefined): Pick<StepFigures, 'stream'> {
  if (total == null) return {}
  const { chunks, tokens, held, mostOpen } = total
  const ofHeld = { open: held && mostOpen, lost: held && held.lost }
  return { stream: { chunks, tokens, ...ofHeld, stat: (name, stat) => statMs(total[name], stat) } }
}

function thousandths(value: number): number {
  return Math.max(0, Math.round(value * 1000))
}
