import { msg } from '../../../../shared/messages/en/lanes.ts'
import type { CompiledRequest, RequestSource, StreamPlan } from '../common/compiled-request.ts'
import type { Failure } from '../common/failure.ts'
import type { Holder } from '../common/holder.ts'
import type { LaneSink } from '../common/lane.ts'
import { DelimiterFinder, INCOMPLETE } from '../common/pattern.ts'
import type { ResponseReader } from '../common/response-reader.ts'
import { EventParser, MAX_DATA_BYTES } from './event-parser.ts'
import { ModelEvents } from './model-events.ts'

export type StreamSink = Pick<LaneSink, 'pieceReceived' | 'answerMeasured' | 'holderFor'>

/** Undefined if no response of a lane is a stream. */
export function streamPlans({ stream, source }: CompiledRequest): RequestSource['streamFor'] {
  return source?.streamFor ?? (stream === undefined ? undefined : (n: number) => streamPlanFor(stream, n))
}

/** Whether an event or a message has the text that the plan expects. @param isCut only its beginning was kept. */
export function hasExpectedText({ expect, pattern }: StreamPlan, text: string, isCut: boolean): boolean {
  return expect.answer === 'contains' ? text.includes(expect.text) : pattern?.test(text, isCut) === true
}

/** The plan with the values of iteration `n`. */
export function streamPlanFor(plan: StreamPlan, n: number): StreamPlan {
  return plan.withValues?.(n) ?? plan
}

/** Reads the responses on a connection or HTTP/2 stream. With steps, only some of them are streams. */
export class StreamReader implements ResponseReader {
  readonly firstAt = 0
  readonly outcome = null
  readonly #planFor: (n: number) => StreamPlan | undefined
  readonly #sink: StreamSink
  #response: StreamedResponse | null = null

  constructor(planFor: (n: number) => StreamPlan | undefined, sink: StreamSink) {
    this.#planFor = planFor
    this.#sink = sink
  }

  get failure(): Failure | null {
    return this.#response?.failure ?? null
  }

  /** False for the other requests of steps, and once the status shows that no stream follows. */
  get isStream(): boolean {
    return this.#response !== null
  }

  get holder(): Holder | null {
    return this.#response?.holder ?? null
  }

  /** The last event has arrived, so the server is about to end the response. */
  get isEnding(): boolean {
    return this.#response?.model.isOver === true || this.failure !== null
  }

  start(dueAt: number, sentAt: number, n: number): void {
    const plan = this.#planFor(n)
    this.#response = plan === undefined ? null : new StreamedResponse(plan, this.#sink, dueAt, sentAt, n)
  }

  /** Only a 2xx response is a stream; any other is read to its end. */
  head(status: number): boolean {
    if (status < 200 || status >= 300) this.#response = null
    return this.#response?.head() === true
  }

  receive(bytes: Uint8Array, start: number, end: number, now: number, begins: boolean): boolean {
    return this.#response?.receive(bytes, start, end, now, begins) === true
  }

  trailers(): void {}

  end(): Failure | null {
    return this.#response?.end() ?? null
  }

  expire(timeout: Failure): Failure {
    return this.#response?.mayBeEndless === true ? withEndlessHint(timeout) : timeout
  }

  shown(): Buffer | null {
    return null
  }
}

export function withEndlessHint({ kind, message }: Failure): Failure {
  return { kind, message: msg('streamFailure.endless', { problem: message }) }
}

/** Records when the events or chunks of one response arrive, and whether the expected content is among them. */
class StreamedResponse {
  failure: Failure | null = null
  readonly model: ModelEvents
  readonly holder: Holder | null
  readonly #plan: StreamPlan
  readonly #sink: StreamSink
  readonly #dueAt: number
  readonly #n: number
  readonly #parser: EventParser | JsonLines
  /** Only for a text that is expected in chunks. */
  readonly #finder: DelimiterFinder | null
  #isSatisfied = false
  #hasHead = false
  /** An event was too large to be read to its end, where it may say that the answer is finished. */
  #hasLongEvent = false
  #pieces = 0
  #bytes = 0
  #previousAt: number
  #now = 0

  constructor(plan: StreamPlan, sink: StreamSink, dueAt: number, sentAt: number, n: number) {
    const { mode, expect } = plan
    this.model = new ModelEvents(sentAt)
    this.holder = (plan.isHeld && sink.holderFor?.(n)) ?? null
    this.#plan = plan
    this.#sink = sink
    this.#dueAt = dueAt
    this.#n = n
    this.#previousAt = sentAt
    this.#parser =
      mode === 'sse'
        ? new EventParser((data, name) => this.#event(data, name))
        : new JsonLines((line) => this.#inspect(line, false))
    this.#finder =
      mode === 'chunks' && expect.answer === 'contains' ? new DelimiterFinder(Buffer.from(expect.text)) : null
  }

  /** The answer of a language model has an end, however long it takes. */
  get mayBeEndless(): boolean {
    return this.#hasHead && this.#plan.expect.answer === 'end' && this.model.firstTextMs === null
  }

  head(): boolean {
    this.#hasHead = true
    return (this.#isSatisfied = this.#plan.expect.answer === 'any')
  }

  receive(bytes: Uint8Array, start: number, end: number, now: number, begins: boolean): boolean {
    const { mode, expect } = this.#plan
    const isHeld = this.#isSatisfied && this.holder !== null
    this.#now = now
    this.#bytes += end - start
    if (mode === 'chunks' && begins) this.#piece()
    if (isHeld) return this.#count(bytes, start, end)
    this.#parser.push(bytes, start, end)
    if (this.#finder !== null && this.#finder.find(bytes, start, end) !== INCOMPLETE) this.#isSatisfied = true
    if (expect.answer === 'bytes') this.#isSatisfied = this.#bytes >= expect.count
    if (this.#isSatisfied) this.#finish(false)
    return this.#isSatisfied || this.failure !== null
  }

  end(): Failure | null {
    if (this.holder !== null && this.#isSatisfied) return { kind: 'eof', message: msg('streamFailure.endedWhileHeld') }
    this.#finish(this.#plan.expect.answer === 'end')
    if (this.failure !== null || this.#plan.expect.answer === 'end') return this.failure
    return { kind: 'eof', message: msg('streamFailure.ended') }
  }

  /** Nobody reads the messages of a held stream. Returns true after an error event. */
  #count(bytes: Uint8Array, start: number, end: number): boolean {
    if (this.#parser instanceof JsonLines) return false
    this.#parser.keepsData = false
    this.#parser.push(bytes, start, end)
    return this.failure !== null
  }

  #finish(needsWholeAnswer: boolean): void {
    if (this.#parser instanceof JsonLines) this.#parser.endLine()
    else if (this.model.isUnfinished) this.model.readEnd(this.#parser.pending)
    if (needsWholeAnswer && this.model.isUnfinished && !this.#hasLongEvent)
      this.failure ??= { kind: 'eof', message: msg('streamFailure.unfinished') }
    const { tokens } = this.model
    if (tokens !== null && this.failure === null)
      this.#sink.answerMeasured?.(this.#dueAt, { firstTextMs: null, ...tokens }, this.#n)
  }

  #piece(): void {
    const { expect } = this.#plan
    const isFirst = this.#pieces++ === 0
    if (this.holder !== null) this.holder.message(this.#now)
    else this.#sink.pieceReceived?.(this.#dueAt, isFirst, this.#now - this.#previousAt, this.#n)
    this.#previousAt = this.#now
    if ((expect.answer === 'events' || expect.answer === 'chunks') && this.#pieces >= expect.count)
      this.#isSatisfied = true
  }

  #event(data: Buffer, name: string): boolean {
    const isHeld = this.#isSatisfied && this.holder !== null
    this.#piece()
    if (isHeld && name !== 'error') return false
    const text = data.toString('utf8')
    const isCut = data.length >= MAX_DATA_BYTES
    this.#hasLongEvent ||= isCut
    this.#inspect(text, name === 'error')
    this.#isSatisfied ||= hasExpectedText(this.#plan, text, isCut)
    return (this.#isSatisfied && this.holder === null) || this.failure !== null
  }

  /** The first text is reported at once, so that it also counts if the stream times out later. */
  #inspect(text: string, isError: boolean): void {
    const hadText = this.model.firstTextMs !== null
    const reason = this.model.read(text, this.#now, isError)
    const { firstTextMs } = this.model
    if (!hadText && firstTextMs !== null)
      this.#sink.answerMeasured?.(this.#dueAt, { firstTextMs, tokens: null, tokensPerSecond: null }, this.#n)
    if (reason === null) return
    const { expect } = this.#plan
    const isWanted = 'text' in expect && /error/i.test(expect.text) && hasExpectedText(this.#plan, text, false)
    if (!isWanted) this.failure ??= { kind: 'check', message: msg('streamFailure.error', { reason }) }
  }
}

const LF = 10
const OPEN_OBJECT = 123

/** Finds the lines of a response that has one JSON object per line. Any other response is ignored. */
class JsonLines {
  readonly #onLine: (line: string) => void
  #isJson: boolean | null = null
  #parts: Buffer[] = []
  #length = 0

  constructor(onLine: (line: string) => void) {
    this.#onLine = onLine
  }

  push(bytes: Uint8Array, start: number, end: number): void {
    if (start < end) this.#isJson ??= bytes[start] === OPEN_OBJECT
    if (this.#isJson !== true) return
    for (let rest = bytes.subarray(start, end); rest.length > 0;) {
      const at = rest.indexOf(LF)
      const part = at < 0 ? rest : rest.subarray(0, at)
      this.#length += part.length
      if (this.#length <= MAX_DATA_BYTES) this.#parts.push(Buffer.from(part))
      if (at < 0) return
      this.endLine()
      rest = rest.subarray(at + 1)
    }
  }

  endLine(): void {
    if (this.#length > 0) this.#onLine(Buffer.concat(this.#parts).toString('utf8'))
    this.#parts = []
    this.#length = 0
  }
}
