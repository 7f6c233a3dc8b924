import { msg } from '../../../../shared/messages/en/lanes.ts'
import type { StreamCounter } from '../../../../shared/results/counting/totals/stream-total.ts'
import type { ModelAnswer } from '../../../../shared/results/model-answer.ts'
import type { CompiledRequest, RequestSource, StreamPlan } from '../common/compiled-request.ts'
import type { Failure } from '../common/failure.ts'
import type { Holder } from '../common/holder.ts'
import type { LaneSink } from '../common/lane.ts'
import { DelimiterFinder, INCOMPLETE } from '../common/pattern.ts'
import type { ResponseReader } from '../common/response-reader.ts'
import { EventParser, MAX_NAME_BYTES } from './event-parser.ts'
import { beginningOf, JsonLines } from './json-lines.ts'
import { EventSizes, ModelEvents } from './model-events.ts'

export type StreamSink = Pick<LaneSink, 'streamCounters' | 'holderFor' | 'firstSentAt'>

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
  readonly #sizes: EventSizes
  #response: StreamedResponse | null = null
  #status = 0

  /** @param sizes shared by all readers of a lane. */
  constructor(planFor: (n: number) => StreamPlan | undefined, sink: StreamSink, sizes = new EventSizes()) {
    this.#sizes = sizes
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

  get answer(): ModelAnswer | null {
    return this.#response?.model.answer ?? null
  }

  get errorStatus(): number {
    return this.failure?.kind === 'check' ? this.#status : 0
  }

  /** The last event has arrived, so the server is about to end the response. */
  get isEnding(): boolean {
    return this.#response?.model.isOver === true || this.failure !== null
  }

  start(dueAt: number, sentAt: number, n: number): void {
    const plan = this.#planFor(n)
    this.#response =
      plan === undefined
        ? null
        : new StreamedResponse(plan, this.#sink, dueAt, this.#sink.firstSentAt?.(n) || sentAt, n, this.#sizes)
  }

  /** Only a 2xx response is a stream; any other is read to its end. */
  head(status: number): boolean {
    this.#status = status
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
    this.#response?.expire(performance.now())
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
  readonly #counters: readonly StreamCounter[]
  /** Undefined until the response has begun; null for chunks that are no JSON. */
  #parser: EventParser | JsonLines | null | undefined
  /** Only for a text that is expected in chunks. */
  readonly #finder: DelimiterFinder | null
  /** The name of the expected event, as the parser reports it. */
  readonly #eventName: string | null
  #isSatisfied = false
  #isFinished = false
  #hasHead = false
  /** HTML has come in place of events, such as a login page. */
  #isPage = false
  /** An event was too large to be read to its end, where it may say that the answer is finished. */
  #hasLongEvent = false
  #pieces = 0
  #bytes = 0
  #previousAt: number
  #now = 0

  constructor(plan: StreamPlan, sink: StreamSink, dueAt: number, sentAt: number, n: number, sizes: EventSizes) {
    const { mode, expect } = plan
    this.#counters = sink.streamCounters?.(dueAt, n) ?? []
    this.model = new ModelEvents(sentAt, this.#counters, plan.rpcErrors, sizes)
    this.holder = (plan.isHeld && sink.holderFor?.(n)) ?? null
    this.#plan = plan
    this.#previousAt = sentAt
    this.#finder =
      mode === 'chunks' && expect.answer === 'contains' ? new DelimiterFinder(Buffer.from(expect.text)) : null
    this.#eventName = expect.answer === 'event' ? Buffer.from(expect.text).toString('latin1', 0, MAX_NAME_BYTES) : null
  }

  /** The answer of a language model has an end, however long it takes. */
  get mayBeEndless(): boolean {
    return this.#hasHead && this.#plan.expect.answer === 'end' && !this.model.isKnown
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
    if (this.#parser === undefined) this.#parser = this.#parserFor(beginningOf(bytes, start, end))
    if (isHeld) return this.#count(bytes, start, end)
    this.#parser?.push(bytes, start, end)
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

  /** The wait counts with its length. Otherwise a threshold could pass because the slowest answers failed. */
  expire(now: number): void {
    if (this.holder !== null || this.#isFinished) return
    for (const counter of this.#counters) counter.recordWait(this.#pieces === 0, now - this.#previousAt)
    if (this.#pieces === 0 || this.model.isLikely) this.model.expire(now)
  }

  /** A server may send an error, or its whole answer, as JSON in place of events. */
  #parserFor(beginning: ReturnType<typeof beginningOf>): EventParser | JsonLines | null | undefined {
    if (beginning === null) return undefined
    this.#isPage = beginning === 'page' && this.#plan.mode === 'sse'
    if (beginning === 'json') return new JsonLines((json) => this.#inspect(json, ''))
    return this.#plan.mode === 'sse' ? new EventParser((data, name, isCut) => this.#event(data, name, isCut)) : null
  }

  /** Nobody reads the messages of a held stream. Returns true after an error event. */
  #count(bytes: Uint8Array, start: number, end: number): boolean {
    if (!(this.#parser instanceof EventParser)) return false
    this.#parser.keepsData = false
    this.#parser.push(bytes, start, end)
    return this.failure !== null
  }

  #finish(needsWholeAnswer: boolean): void {
    if (this.#isFinished) return
    this.#isFinished = true
    if (this.#parser instanceof JsonLines) this.#parser.end()
    // A last event without its empty line is not counted, but it may tell how the answer has ended.
    const last = this.#parser instanceof EventParser ? this.#parser.pending : null
    if (last !== null) this.#inspect(last.data, last.name)
    if (needsWholeAnswer) this.#needWholeAnswer()
    if (needsWholeAnswer && this.#pieces === 0 && !this.model.isKnown && (this.#isPage || this.#plan.asksForStream))
      this.failure ??= { kind: 'eof', message: msg(this.#isPage ? 'streamFailure.page' : 'streamFailure.none') }
    if (this.failure === null) this.model.record()
  }

  #needWholeAnswer(): void {
    if (this.model.isUnfinished && !this.#hasLongEvent)
      this.failure ??= { kind: 'eof', message: msg('streamFailure.unfinished') }
  }

  #piece(): void {
    const { expect } = this.#plan
    const isFirst = this.#pieces++ === 0
    if (this.holder !== null) this.holder.message(this.#now)
    else for (const counter of this.#counters) counter.recordPiece(isFirst, this.#now - this.#previousAt)
    this.#previousAt = this.#now
    if ((expect.answer === 'events' || expect.answer === 'chunks') && this.#pieces >= expect.count)
      this.#isSatisfied = true
  }

  #event(data: string, name: string, isCut: boolean): boolean {
    const isHeld = this.#isSatisfied && this.holder !== null
    this.#piece()
    if (isHeld && name !== 'error') return false
    this.#hasLongEvent ||= isCut
    this.#inspect(data, name)
    if (data === '[DONE]') this.#needWholeAnswer()
    this.#isSatisfied ||= this.#isExpected(data, name, isCut)
    return (this.#isSatisfied && this.holder === null) || this.failure !== null
  }

  #isExpected(data: string, name: string, isCut: boolean): boolean {
    return this.#eventName === null ? hasExpectedText(this.#plan, data, isCut) : this.#eventName === (name || 'message')
  }

  #inspect(data: string, name: string): void {
    const message = this.model.read(data, this.#now, name === 'error')
    if (message === null) return
    const { expect } = this.#plan
    const isWanted = 'text' in expect && /error/i.test(expect.text) && this.#isExpected(data, name, false)
    if (!isWanted) this.failure ??= { kind: 'check', message }
  }
}
