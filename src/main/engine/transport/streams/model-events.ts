import { jsonIfValid } from '../../../../shared/if-valid.ts'
import type { Text } from '../../../../shared/messages/message.ts'
import type { StreamCounter } from '../../../../shared/results/counting/totals/stream-total.ts'
import { shownMs } from '../../../../shared/results/counting/totals/time-figures.ts'
import { Histogram } from '../../../../shared/results/histogram.ts'
import type { ModelAnswer } from '../../../../shared/results/model-answer.ts'
import type { RpcError } from '../../../../shared/task/expressions/json-rpc.ts'
import { fields, type Fields } from './event-fields.ts'
import { FINISHED, hidesReasoning, isLast, MORE_REASONING, MORE_TEXT, NOTABLE, OF_MODEL } from './model-formats.ts'
import { endsIn, promisesEnd, textIn, usageIn, type TextKind } from './model-formats.ts'
import { errorInEvent } from './reported-errors.ts'

/** An answer that arrives within this time was buffered on its way, so the time says nothing about the model. */
const MIN_GENERATION_MS = 5
/** With more tokens of reasoning for each of its events, a gateway has passed on a summary as if it were the whole. */
const MAX_TOKENS_PER_EVENT = 16

/** What the answers of one server have shown about its events with text, which may each carry several tokens. */
export class EventSizes {
  /** In thousandths, one value for each answer. */
  readonly #tokensPerEvent = new Histogram('sparse')

  add(tokens: number, events: number): void {
    this.#tokensPerEvent.record(Math.round((1000 * tokens) / events))
  }

  /** The tokens that so many events have in the median answer; null if none has told. */
  tokensOf(events: number): number | null {
    const each = shownMs(this.#tokensPerEvent, 50)
    return each && each * events
  }
}

/** Follows the events of one response, and measures the answer of a language model. Times are `performance.now()` ms. */
export class ModelEvents {
  /** The model has sent its last event, so the end of the response is near. */
  isOver = false
  readonly #sentAt: number
  readonly #counters: readonly StreamCounter[]
  readonly #rpcErrors: readonly RpcError[] | undefined
  readonly #sizes: EventSizes
  /** Events with text, and those of them that came before the first one without reasoning. */
  #texts = 0
  #reasoningTexts = 0
  #firstTextAt = NaN
  #lastTextAt = NaN
  /** The first text that is not reasoning. */
  #answerAt = NaN
  #longestGap = 0
  #firstKind: TextKind | 'hidden' | null = null
  #progress: 'unknown' | 'begun' | 'finished' = 'unknown'
  #hasChoices = false
  #tokens: number | null = null
  #reasoningTokens = 0
  /** A request with `n` gets several answers side by side. Its usage counts all of them, but each has its own speed. */
  readonly #endedChoices = new Set<unknown>()
  #promptTokens: number | null = null
  #cachedTokens: number | null = null
  #usageAt = NaN
  /** A timeout has ended the wait for the next text. */
  #expiredAt = NaN
  /** The figures, until the next event changes them. */
  #answer: ModelAnswer | null = null

  /** @param rpcErrors the errors of JSON-RPC that count; by default all. */
  constructor(
    sentAt: number,
    counters: readonly StreamCounter[] = [],
    rpcErrors?: readonly RpcError[],
    sizes = new EventSizes(),
  ) {
    this.#sizes = sizes
    this.#sentAt = sentAt
    this.#counters = counters
    this.#rpcErrors = rpcErrors
  }

  /** Returns the error that the event reports, or null. @param isError the event has the name `error`. */
  read(data: string, now: number, isError = false): Text | null {
    this.#answer = null
    if (isError || NOTABLE.test(data)) {
      const json = jsonIfValid(data)
      this.#readEvent(fields(json), now)
      if (this.isKnown && FINISHED.test(data)) this.#progress = 'finished'
      return errorInEvent(json, data, isError, this.#rpcErrors)
    }
    if (!OF_MODEL.test(data)) this.isOver ||= data === '[DONE]'
    else if (this.#texts > this.#reasoningTexts && MORE_TEXT.test(data)) this.#addText('text', now)
    else if (this.#texts > 0 && MORE_REASONING.test(data) && !MORE_TEXT.test(data)) this.#addText('reasoning', now)
    else this.#readEvent(fields(jsonIfValid(data)), now)
    return null
  }

  /** The response has shown that it comes from a language model. */
  get isKnown(): boolean {
    return this.#progress !== 'unknown' || this.#texts > 0 || this.#tokens !== null
  }

  /** Like {@link isKnown}, but an opening such as Azure's, which has only an empty list of choices, is enough. */
  get isLikely(): boolean {
    return this.isKnown || this.#hasChoices
  }

  /** A model has begun an answer, in a format that marks its end, and has not finished it. */
  get isUnfinished(): boolean {
    return this.#progress === 'begun'
  }

  /** Records the answer, which has ended without a failure. */
  record(): void {
    const { answer } = this
    if (answer === null) return
    for (const counter of this.#counters) counter.recordAnswer(answer, this.#texts)
    if (answer.tokens === null || answer.tokenGap === null) return
    const skipped = this.#unseenTokens
    this.#sizes.add(answer.tokens - skipped, this.#texts - (skipped > 0 ? this.#reasoningTexts : 0))
  }

  /** Records the wait that a timeout has ended, as if the next token had come at that instant. */
  expire(now: number): void {
    if (this.#progress === 'finished') return
    const isFirst = this.#texts === 0
    const ms = now - (isFirst ? this.#sentAt : this.#lastTextAt)
    for (const counter of this.#counters) counter.recordTextWait(isFirst, ms)
    if (isFirst) return
    this.#longestGap = Math.max(this.#longestGap, ms)
    this.#expiredAt = now
    this.#answer = null
    // The answer has no length, although some servers report a usage with each event.
    const answer = { ...this.answer!, tokens: null, promptTokens: null, cachedTokens: null }
    for (const counter of this.#counters) counter.recordAnswer(answer, this.#texts)
  }

  /** The figures so far; null if the response is not known to come from a model. */
  get answer(): ModelAnswer | null {
    if (this.#answer !== null || !this.isKnown) return this.#answer
    const tokenGap = this.#tokenGap()
    return (this.#answer = {
      firstText: this.#texts > 0 ? this.#firstTextAt - this.#sentAt : null,
      tokenGap,
      textGap: this.#texts > 0 ? this.#longestGap : null,
      tokensPerSecond: this.#speed(tokenGap),
      tokens: this.#tokens,
      promptTokens: this.#promptTokens,
      cachedTokens: this.#cachedTokens,
    })
  }

  get #choices(): number {
    return Math.max(1, this.#endedChoices.size)
  }

  #speed(tokenGap: number | null): number | null {
    const tokens = this.#tokens
    if (tokenGap !== null) return 1000 / tokenGap
    const wholeMs = this.#usageAt - this.#sentAt
    return tokens && wholeMs > 0 ? (1000 * tokens) / this.#choices / wholeMs : null
  }

  /** Reasoning that is hidden or summed up was generated at unknown times, so only the text after it is measured. */
  get #unseenTokens(): number {
    const reasoning = this.#reasoningTokens
    return this.#firstKind === 'reasoning' && reasoning <= MAX_TOKENS_PER_EVENT * this.#reasoningTexts ? 0 : reasoning
  }

  /** The mean time between the tokens whose arrival was seen; null if their number is unknown. */
  #tokenGap(): number | null {
    const [skipped, isExpired] = [this.#unseenTokens, !Number.isNaN(this.#expiredAt)]
    if (this.#firstKind === 'hidden' && skipped === 0 && this.#tokens !== null) return null
    // A timeout comes before the usage. Without figures for such answers, the slowest would be missing.
    const tokens = this.#tokens ?? (isExpired ? this.#sizes.tokensOf(this.#texts) : null)
    if (tokens === null) return null
    const ms = (isExpired ? this.#expiredAt : this.#lastTextAt) - (skipped > 0 ? this.#answerAt : this.#firstTextAt)
    // The first token was generated before it arrived.
    const later = (tokens - skipped) / this.#choices - (isExpired ? 0 : 1)
    return later > 0 && ms >= MIN_GENERATION_MS ? ms / later : null
  }

  #readEvent(event: Fields, now: number): void {
    if (this.#progress === 'unknown' && promisesEnd(event)) this.#progress = 'begun'
    this.#hasChoices ||= Array.isArray(event['choices'])
    for (const { index } of endsIn(event)) this.#endedChoices.add(index)
    const kind = textIn(event)
    if (kind !== null) this.#addText(kind, now)
    else if (hidesReasoning(event)) this.#firstKind ??= 'hidden'
    const { tokens, reasoning, prompt, cached } = usageIn(event)
    if (tokens !== null) this.#usageAt = now
    this.#tokens = tokens ?? this.#tokens
    this.#reasoningTokens = reasoning ?? this.#reasoningTokens
    this.#promptTokens = prompt ?? this.#promptTokens
    this.#cachedTokens = cached ?? this.#cachedTokens
    this.isOver ||= isLast(event)
  }

  /** Recorded at once, so that it also counts if the stream fails later. */
  #addText(kind: TextKind, now: number): void {
    const isFirst = this.#texts === 0
    const ms = now - (isFirst ? this.#sentAt : this.#lastTextAt)
    if (this.#texts++ === this.#reasoningTexts) {
      if (kind === 'text') this.#answerAt = now
      else this.#reasoningTexts++
    }
    if (isFirst) this.#firstTextAt = now
    else if (ms > this.#longestGap) this.#longestGap = ms
    this.#firstKind ??= kind
    this.#lastTextAt = now
    for (const counter of this.#counters) counter.recordText(isFirst, ms)
  }
}
