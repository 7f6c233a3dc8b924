import { isRecord } from '../../../../shared/records.ts'
import type { ModelAnswer } from '../../../../shared/results/counting/totals/stream-total.ts'

/**
 * Understands the JSON events of language models: OpenAI (completions, chat and responses), Anthropic, Gemini and
 * Ollama. Their fields do not clash, so the format need not be named.
 */

type Fields = Record<string, unknown>

const NONE: Fields = {}
/** Events that may have text. Parsing all others would slow down streams that do not come from a model. */
const MAY_HAVE_TEXT = /"(?:choices|delta|candidates|done|message_start|redacted_thinking|response\.created)"/
const MAY_HAVE_RESULT =
  /"(?:error|eval_count|usageMetadata|message_stop|response\.(?:failed|completed|incomplete))"|"usage"\s*:\s*\{/
/**
 * Any sign that the model has finished, as many servers leave out one of them. It is found in the text, because a last
 * event that repeats the whole answer can be too large to parse.
 */
const FINISHED =
  /^\s*\[DONE\]|"(?:finish_reason|stop_reason|finishReason)"\s*:\s*"[^"]|"done"\s*:\s*true|"(?:message_stop|response\.(?:completed|incomplete|failed|cancelled|done))"/
const LAST_TYPES: ReadonlySet<unknown> = new Set(['message_stop', 'response.completed', 'response.incomplete'])
/** An answer that arrives within this time was buffered on its way, so the time says nothing about the model. */
const MIN_GENERATION_MS = 5
const MAX_REASON = 200

/** Follows the events of one response. Times are `performance.now()` ms. */
export class ModelEvents {
  /** The model has sent its last event, so the end of the response is near. */
  isOver = false
  readonly #sentAt: number
  #firstTextAt: number | null = null
  /** The first text that is not reasoning. */
  #answerAt: number | null = null
  #hidesReasoning = false
  #progress: 'unknown' | 'begun' | 'finished' = 'unknown'
  #usage: Usage | null = null
  #usageAt = 0

  constructor(sentAt: number) {
    this.#sentAt = sentAt
  }

  /** Returns the reason if the event reports an error. @param isError the event has the name `error`. */
  read(data: string, now: number, isError = false): string | null {
    if (isError) return reasonOf(parsed(data), data)
    if (data === '[DONE]') this.isOver = true
    this.readEnd(data)
    if (!MAY_HAVE_RESULT.test(data) && (this.#answerAt !== null || !MAY_HAVE_TEXT.test(data))) return null
    const event = parsed(data)
    if (reportsError(event)) return reasonOf(event, data)
    if (this.#progress === 'unknown' && promisesEnd(event)) this.#progress = FINISHED.test(data) ? 'finished' : 'begun'
    if (this.#answerAt === null) this.#readText(event, now)
    const usage = usageIn(event)
    if (usage !== null) {
      this.#usage = usage
      this.#usageAt = now
    }
    this.isOver ||=
      LAST_TYPES.has(event['type']) || event['done'] === true || 'finishReason' in first(event['candidates'])
    return null
  }

  /** Looks only for the end of the answer, as in an event that lacks its empty line. */
  readEnd(data: string): void {
    if (this.#progress === 'begun' && FINISHED.test(data)) this.#progress = 'finished'
  }

  /** A model has begun an answer, in a format that marks its end, and has not finished it. */
  get isUnfinished(): boolean {
    return this.#progress === 'begun'
  }

  get firstTextMs(): number | null {
    return this.#firstTextAt === null ? null : this.#firstTextAt - this.#sentAt
  }

  /** The tokens of the whole answer; null if the stream has not reported them. */
  get tokens(): Omit<ModelAnswer, 'firstTextMs'> | null {
    if (this.#usage === null) return null
    const { tokens, reasoning } = this.#usage
    // Streamed reasoning may be a summary, which comes after the tokens that it sums up. So the speed is that of the
    // answer alone, if the usage tells the two apart.
    const since = reasoning > 0 ? this.#answerAt : this.#hidesReasoning ? null : this.#firstTextAt
    const generationMs = this.#usageAt - (since ?? this.#usageAt)
    // The first token was generated before it arrived.
    const later = tokens - 1 - reasoning
    const isAtOnce = generationMs < MIN_GENERATION_MS || (reasoning > 0 && later <= 0)
    const [count, ms] = isAtOnce ? [tokens, this.#usageAt - this.#sentAt] : [later, generationMs]
    return { tokens, tokensPerSecond: count > 0 && ms > 0 ? (1000 * count) / ms : null }
  }

  #readText(event: Fields, now: number): void {
    const text = textIn(event)
    if (text !== null) this.#firstTextAt ??= now
    if (text === 'text') this.#answerAt = now
    // Anthropic sends only a signature for thinking that it omits.
    if (this.#firstTextAt === null)
      this.#hidesReasoning ||=
        fields(event['delta'])['type'] === 'signature_delta' ||
        fields(event['content_block'])['type'] === 'redacted_thinking'
  }
}

/**
 * Whether the event is from a server that will mark the end of its answer. Applications that pass on only the text in
 * a model's format never do, so it takes a field that they would leave out.
 */
function promisesEnd(event: Fields): boolean {
  const { type, choices, candidates, done } = event
  if (type === 'message_start') return 'usage' in fields(event['message'])
  if (type === 'response.created') return isRecord(event['response'])
  if ('content' in first(candidates)) return 'usageMetadata' in event || 'modelVersion' in event
  return 'finish_reason' in first(choices) || (done === false && 'model' in event)
}

/** What the event contains of the generated output. Calls of tools count as text. */
function textIn(event: Fields): 'text' | 'reasoning' | null {
  const { type, delta, choices, candidates, done, message } = event
  if (typeof type === 'string' && /^response\..+\.delta$/.test(type) && isFilled(delta))
    return type.includes('reasoning') ? 'reasoning' : 'text'
  const part = first(fields(first(candidates)['content'])['parts'])
  const holders = [
    first(choices),
    fields(first(choices)['delta']),
    type === 'content_block_delta' ? fields(delta) : NONE,
    part,
    ...(typeof done === 'boolean' && 'model' in event ? [event, fields(message)] : []),
  ]
  const has = (...names: string[]): boolean => holders.some((holder) => names.some((name) => isFilled(holder[name])))
  if (part['thought'] === true || has('reasoning_content', 'reasoning', 'thinking')) return 'reasoning'
  return has('content', 'text', 'response', 'refusal', 'tool_calls', 'partial_json', 'functionCall') ? 'text' : null
}

interface Usage {
  /** All generated tokens so far, including those of `reasoning`. */
  tokens: number
  reasoning: number
}

function usageIn(event: Fields): Usage | null {
  const gemini = fields(event['usageMetadata'])
  const [shown, thoughts] = [countOf(gemini['candidatesTokenCount']), countOf(gemini['thoughtsTokenCount']) ?? 0]
  if (shown !== null) return { tokens: shown + thoughts, reasoning: thoughts }
  const usage = fields(event['usage'] ?? fields(event['response'])['usage'])
  const tokens = countOf(usage['completion_tokens'] ?? usage['output_tokens'] ?? event['eval_count'])
  const details = fields(usage['completion_tokens_details'] ?? usage['output_tokens_details'])
  return tokens === null
    ? null
    : { tokens, reasoning: countOf(details['reasoning_tokens'] ?? details['thinking_tokens']) ?? 0 }
}

/** An `error` among other data, as in a stream of log lines or jobs, is content and not a failure of the stream. */
function reportsError(event: Fields): boolean {
  const { type, object, error, choices } = event
  if (type === 'error' || type === 'response.failed' || object === 'error') return true
  return isFilled(error) && (choices !== undefined || Object.keys(event).every((key) => key.startsWith('error')))
}

/** Long words with digits are left out: they may be secrets, and ids of requests would make each error different. */
function reasonOf(event: Fields, data: string): string {
  const error = event['error'] ?? fields(event['response'])['error']
  const reason = [fields(error)['message'], error, event['message']].find((one) => typeof one === 'string') ?? data
  const line = reason.replace(/[\w+/=.-]{16,}/g, (word) => (/\d/.test(word) ? '…' : word)).replace(/[\s\p{Cc}]+/gu, ' ')
  return line.length <= MAX_REASON
    ? line
    : line
        .slice(0, MAX_REASON)
        .replace(/[!-~]*$/, '…')
        .toWellFormed()
}

function parsed(data: string): Fields {
  try {
    return fields(JSON.parse(data))
  } catch {
    return NONE
  }
}

function fields(value: unknown): Fields {
  return isRecord(value) ? value : NONE
}

function first(list: unknown): Fields {
  return Array.isArray(list) ? fields(list[0]) : NONE
}

function isFilled(value: unknown): boolean {
  return typeof value === 'string' ? value !== '' : typeof value === 'object' && Object.keys(value ?? NONE).length > 0
}

function countOf(value: unknown): number | null {
  return typeof value === 'number' && Number.isSafeInteger(value) && value >= 0 ? value : null
}
