import { msg } from '../../messages/en/expressions.ts'
import { refuse } from '../../errors.ts'
import { didYouMean, show } from '../../suggest.ts'
import type { Problem } from '../../errors.ts'
import { needsBacktracking } from './backtracking.ts'
import type { Protocol } from '../protocol.ts'
import type { MapTexts } from './expression-text.ts'
import { isQuoted, plainPattern, unquote, unquotePattern } from './quotes.ts'

/**
 * An expectation: the response that completes an iteration over a WebSocket or a TCP connection, or ends the reading of
 * a stream (`stream: sse`, `stream: chunks`). It is written as one line of text:
 *
 *     any            the next message (WebSocket) or the first bytes (TCP); the default where something is sent
 *     none           no response; the iteration is complete once everything is sent
 *     echo           the data that was sent
 *     pong           the data is sent as a ping, and its pong is awaited (WebSocket)
 *     contains "id"  a message (WebSocket, gRPC) or an event (SSE) that contains this text; chunks up to this text
 *     until "\r\n"   all bytes up to and including this text (TCP)
 *     bytes 7        this number of bytes (TCP, streams)
 *     matches "^OK"  a message, an event or TCP data that matches the regular expression
 *     event "done"   an event with this name (SSE)
 *     events 10      this number of events (SSE) or messages (gRPC)
 *     chunks 10      this number of chunks (chunks)
 *     end            the end of the response; the default for streams
 *
 * {@link parseExpectation} parses it, {@link formatExpectation} writes the canonical form, which parses to the same
 * expectation.
 */
export type Expectation =
  | { answer: 'any' | 'none' | 'echo' | 'pong' | 'end' }
  | { answer: 'contains' | 'until' | 'matches' | 'event'; text: string }
  | { answer: 'bytes' | 'events' | 'chunks'; count: number }

/** `problem.path` is empty; the caller fills in the path of the expectation. */
export type ParsedExpectation = { ok: true; expectation: Expectation } | { ok: false; problem: Problem }

type Answer = Expectation['answer']
/** What an expectation applies to: a protocol, or a way of reading an HTTP response. */
export type ResponseSource = Protocol | 'sse' | 'chunks'

const SUPPORTED_BY: Record<Answer, readonly ResponseSource[]> = {
  any: ['websocket', 'tcp'],
  none: ['websocket', 'tcp', 'grpc'],
  echo: ['websocket', 'tcp'],
  pong: ['websocket'],
  contains: ['websocket', 'sse', 'chunks', 'grpc'],
  until: ['tcp'],
  bytes: ['tcp', 'sse', 'chunks'],
  matches: ['websocket', 'tcp', 'sse', 'grpc'],
  event: ['sse'],
  events: ['sse', 'grpc'],
  chunks: ['chunks'],
  end: ['sse', 'chunks', 'grpc'],
}
const ANSWERS = Object.keys(SUPPORTED_BY) as Answer[]
const EXAMPLES: Record<string, string> = {
  contains: 'contains "id"',
  until: 'until "\\r\\n"',
  bytes: 'bytes 7',
  matches: 'matches "^OK"',
  event: 'event "done"',
  events: 'events 10',
  chunks: 'chunks 10',
}
const MAX_LENGTH = 4096
const MOST = { bytes: 16_777_216, events: 1_000_000, chunks: 1_000_000 }

export function parseExpectation(written: string): ParsedExpectation {
  const text = written.trim()
  if (text.length > MAX_LENGTH) return refuse(msg('expect.tooLong', { most: MAX_LENGTH }), msg('expect.shorten'))
  const [, word = '', rest = ''] = /^([a-z]*)\s*([^]*)$/i.exec(text) ?? []
  const answer = ANSWERS.find((known) => known === word.toLowerCase())
  if (answer === undefined)
    return refuse(msg('expect.unknown', { value: show(text === '' ? written : text) }), didYouMean(word, ANSWERS))
  switch (answer) {
    case 'any':
    case 'none':
    case 'echo':
    case 'pong':
    case 'end':
      return rest === ''
        ? { ok: true, expectation: { answer } }
        : refuse(msg('expect.nothingAfter', { expectation: answer }), msg('hint.write', { text: answer }))
    case 'bytes':
    case 'events':
    case 'chunks':
      return parseCount(answer, rest)
    default:
      return parseText(answer, rest)
  }
}

/** Writes an expectation in its canonical form. */
export function formatExpectation(expectation: Expectation): string {
  if ('count' in expectation) return `${expectation.answer} ${expectation.count}`
  return 'text' in expectation ? `${expectation.answer} ${JSON.stringify(expectation.text)}` : expectation.answer
}

export const mapExpectationTexts: MapTexts<Expectation> = (expectation, change) =>
  'text' in expectation
    ? { ...expectation, text: change(expectation.text, expectation.answer === 'matches' ? 'pattern' : 'text') }
    : expectation

/** Whether a protocol or stream supports this expectation. */
export function supportsExpectation(source: ResponseSource, { answer }: Expectation): boolean {
  return SUPPORTED_BY[answer].includes(source)
}

/** Lists the expectations that a protocol or stream supports, for messages. */
export function supportedExpectations(source: ResponseSource): string {
  return ANSWERS.filter((answer) => SUPPORTED_BY[answer].includes(source))
    .map((answer) => EXAMPLES[answer] ?? answer)
    .join(', ')
}

function parseCount(answer: 'bytes' | 'events' | 'chunks', rest: string): ParsedExpectation {
  const count = /^\d{1,9}$/.test(rest) ? Number(rest) : 0
  if (count >= 1 && count <= MOST[answer]) return { ok: true, expectation: { answer, count } }
  return refuse(
    msg('expect.countInvalid', { value: show(rest), unit: answer, most: MOST[answer].toLocaleString('en') }),
    msg('hint.exampleAfterColon', { example: EXAMPLES[answer] ?? answer }),
  )
}

function parseText(answer: 'contains' | 'until' | 'matches' | 'event', rest: string): ParsedExpectation {
  const example = msg('hint.exampleAfterColon', { example: EXAMPLES[answer] ?? answer })
  const text = textOf(answer, rest)
  if (text === null || text === '')
    return refuse(
      text === '' ? msg('expect.textMissing', { expectation: answer }) : msg('check.quotesOpen', { value: show(rest) }),
      example,
    )
  if (answer !== 'matches') return { ok: true, expectation: { answer, text } }
  if (needsBacktracking(text))
    return refuse(msg('expect.lookaround', { expression: show(text) }), msg('expect.withoutLookaround'))
  try {
    new RegExp(text)
    return { ok: true, expectation: { answer, text } }
  } catch {
    return refuse(msg('expect.expressionInvalid', { expression: show(text) }), example)
  }
}

/** Bare words can begin with a single quote. Null if double quotes are not closed. */
function textOf(answer: Answer, written: string): string | null {
  const isDouble = written.startsWith('"')
  if (answer !== 'matches') return isDouble ? unquote(written) : written
  return isDouble || isQuoted(written) ? unquotePattern(written) : plainPattern(written)
}
