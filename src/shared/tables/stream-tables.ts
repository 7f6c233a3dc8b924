import { count, percent, plainNumber, rateNumber } from '../format.ts'
import type { StepResult, StreamResult } from '../results/summary.ts'
import {
  countCell,
  headsAndRows,
  labelCell,
  shareCell,
  timeCell,
  timeColumns,
  type Cell,
  type Reader,
  type Table,
  type TableSource,
} from './table.ts'

/** The tables of streams, of held connections, and of the answers of language models. */

const CHUNK_TIMES = ['firstChunk', 'gap'] as const
const ANSWER_TIMES = ['firstText', 'tokenGap', 'textGap'] as const

export function streamTable({ stream }: TableSource, { words }: Reader): Table | null {
  if (stream === undefined) return null
  const { chunks, held } = stream
  return {
    id: held ? 'held' : 'streams',
    title: words(held ? 'held.title' : 'streams.title'),
    sub: held
      ? words('held.counts', {
          opened: count(held.opened + (held.fromWarmup ?? 0)),
          mostOpen: count(held.mostOpen),
          lost: count(held.lost),
          messages: count(chunks),
        })
      : words('streams.chunks', { count: count(chunks) }),
    ...headsAndRows(CHUNK_TIMES, [
      [words('phases.phase'), (name) => labelCell(words(held ? `held.${name}` : `streams.${name}`))],
      ...timeColumns((name: (typeof CHUNK_TIMES)[number]) => stream[name]),
    ]),
  }
}

/** Only if several steps or scenarios hold connections. */
export function heldPartTable({ steps = [] }: TableSource, { words }: Reader): Table | null {
  const parts = steps.flatMap(({ name, stream }) => (stream?.held ? { name, ...stream, ...stream.held } : []))
  if (parts.length < 2) return null
  return {
    id: 'held-parts',
    title: words('held.parts'),
    ...headsAndRows(parts, [
      [words('held.name'), ({ name }) => ({ text: name })],
      [words('held.mostOpen'), ({ mostOpen }) => countCell(mostOpen)],
      [words('held.lost'), ({ lost }) => ({ ...countCell(lost), tone: lost > 0 ? 'bad' : undefined })],
      [words('held.messages'), ({ chunks }) => countCell(chunks)],
      [words('held.firstP95'), ({ firstChunk }) => timeCell(firstChunk.p95)],
      [words('held.gapP95'), ({ gap }) => timeCell(gap.p95)],
    ]),
  }
}

/** The steps whose streams are neither held nor answers of a language model. */
export function streamPartTable(source: TableSource, { words }: Reader): Table {
  const parts = streamingParts(source).filter(({ held, firstText }) => !held && !firstText)
  return {
    id: 'stream-parts',
    title: words('streams.parts'),
    ...headsAndRows(parts, [
      [words('held.name'), ({ name }) => ({ text: name })],
      [words('streams.count'), ({ chunks }) => countCell(chunks)],
      [words('streams.firstP95'), ({ firstChunk }) => timeCell(firstChunk.p95)],
      [words('held.gapP95'), ({ gap }) => timeCell(gap.p95)],
      [words('streams.gapMax'), ({ gap }) => timeCell(gap.max)],
    ]),
  }
}

export function answerTable({ stream }: TableSource, { words }: Reader): Table | null {
  if (stream?.firstText === undefined) return null
  const { answers, tokensPerSecond: speed } = stream
  const seen = ANSWER_TIMES.filter((name) => stream[name] !== undefined)
  // The slow answers matter, and they are at the low end.
  const speeds = (['p50', 'p5', 'min', 'max'] as const).map((name) => `${name} ${plainNumber(speed?.[name] ?? 0)}`)
  return {
    id: 'answers',
    title: words('answers.times'),
    sub: words('answers.count', { count: count(answers ?? null) }),
    ...headsAndRows(seen, [
      [words('phases.phase'), (name) => labelCell(words(`answers.${name}`))],
      ...timeColumns((name: (typeof seen)[number]) => stream[name]),
    ]),
    note: speed && words('answers.speeds', { figures: speeds.join(', ') }),
  }
}

export function tokenTable({ stream }: TableSource, { words }: Reader): Table | null {
  if (stream === undefined) return null
  const { tokens, promptTokens, cachedTokens = 0 } = stream
  const rows = [
    { name: words('tokens.ofAnswers'), total: tokens, rate: stream.tokenRate, length: stream.answerLength },
    { name: words('tokens.ofPrompts'), total: promptTokens, rate: stream.promptTokenRate, length: stream.promptLength },
  ].filter(({ total }) => total !== undefined)
  const cached = { count: count(cachedTokens), share: percent(cachedTokens / (promptTokens ?? 0)) }
  return {
    id: 'tokens',
    title: words('tokens.title'),
    ...headsAndRows(rows, [
      [words('tokens.title'), ({ name }) => ({ text: name })],
      [words('tokens.total'), ({ total }) => countCell(total!)],
      [words('tokens.rate'), ({ rate }) => numberCell(rate)],
      [words('tokens.mean'), ({ length }) => numberCell(length?.mean)],
      ['p95', ({ length }) => numberCell(length?.p95)],
      ['max', ({ length }) => numberCell(length?.max)],
    ]),
    note: cachedTokens > 0 ? words('tokens.cached', cached) : undefined,
  }
}

export function answerPartTable(source: TableSource, { words }: Reader): Table {
  const parts = streamingParts(source).filter(({ firstText }) => firstText)
  const hasTokens = parts.some(({ tokens }) => tokens !== undefined)
  return {
    id: 'answer-parts',
    title: words('answerParts.title'),
    ...headsAndRows(parts, [
      [words('held.name'), ({ name }) => ({ text: name })],
      ['TTFT p50', ({ firstText }) => timeCell(firstText!.p50)],
      ['TTFT p95', ({ firstText }) => timeCell(firstText!.p95)],
      parts.some(({ tokenGap }) => tokenGap) && ['ITL p95', ({ tokenGap }) => timeCell(tokenGap?.p95 ?? null)],
      hasTokens && [words('answerParts.speed'), ({ tokensPerSecond }) => numberCell(tokensPerSecond?.p50)],
      hasTokens && [words('answerParts.rate'), ({ tokenRate }) => numberCell(tokenRate)],
      hasTokens && [words('answerParts.prompt'), ({ promptLength }) => numberCell(promptLength?.mean)],
      hasTokens && [words('answerParts.answer'), ({ answerLength }) => numberCell(answerLength?.mean)],
      [words('goodput.title'), ({ goodput }) => shareCell(goodput?.share ?? null)],
    ]),
    note: hasTokens ? words('answerParts.note') : undefined,
  }
}

type StreamingPart = StreamResult & Pick<StepResult, 'name' | 'goodput'>

/** The steps with streams, or the scenarios that are one request. Empty for a single one, which has the figures of the run. */
function streamingParts({ steps = [], scenarios }: TableSource): StreamingPart[] {
  const parts = steps.flatMap((part, place) => {
    const own = (scenarios?.[place]?.steps ?? []).filter(({ stream }) => stream)
    return own.length === 0 ? part : own.map((step) => ({ ...step, name: `${part.name} › ${step.name}` }))
  })
  const streaming = parts.flatMap(({ name, stream, goodput }) =>
    stream ? { ...stream, name, ...(goodput && { goodput }) } : [],
  )
  return streaming.length < 2 ? [] : streaming
}

function numberCell(value: number | null = null): Cell {
  return { text: rateNumber(value), value }
}
