import { fields, first, isFilled, NONE, type Fields } from './event-fields.ts'

/**
 * Understands the JSON events of language models: OpenAI (completions, chat and responses; also as vLLM sends them),
 * Anthropic, Gemini, Ollama and llama.cpp. Their fields do not clash, so the format need not be named.
 *
 * The patterns spare most events the parsing. A name with both its quotes cannot be part of a text, where quotes are
 * escaped.
 */

/** Events that may come from a model. */
export const OF_MODEL: RegExp =
  /"(?:choices|delta|candidates|done|tokens_predicted|message_start|content_block|response\.created)"/
/** Events that may have more than a piece of text: an error, the usage, an end, or a text that has been sent before. */
export const NOTABLE: RegExp =
  /"(?:error"|isError"|usage"\s*:\s*\{|usageMetadata"|promptFeedback"|eval_count"|predicted_n"|message_stop"|(?:finish_reason|stop_reason|finishReason)"\s*:\s*"[^"]|(?:done|stop)"\s*:\s*true|response\.(?![\w.]+\.delta"))/
/** Enough to tell the text of the other events, once {@link textIn} has found some in the same response. */
export const MORE_TEXT: RegExp = /"(?:content|text|delta|response|arguments|partial_json)"\s*:\s*"[^"]/
export const MORE_REASONING: RegExp = /"(?:reasoning_content|reasoning|thinking)"\s*:\s*"[^"]/
/**
 * Any sign that the model has finished, as many servers leave out one of them. It is found in the text, because a last
 * event that repeats the whole answer can be too large to parse.
 */
export const FINISHED: RegExp =
  /"(?:finish_reason|stop_reason|finishReason)"\s*:\s*"[^"]|"(?:done|stop)"\s*:\s*true|"(?:message_stop|response\.(?:completed|incomplete|failed|cancelled|done))"/

const LAST_TYPES: ReadonlySet<unknown> = new Set(['message_stop', 'response.completed', 'response.incomplete'])
/** Ends by a fault. An answer that a limit of tokens or a filter of content ends is not among them. */
const FAILED_ENDS: ReadonlySet<unknown> = new Set([
  // vLLM, SGLang and OpenRouter
  'error',
  'abort',
  // DeepSeek
  'aborted',
  'insufficient_system_resource',
  // Gemini
  'OTHER',
  'MALFORMED_FUNCTION_CALL',
  'MALFORMED_RESPONSE',
  'UNEXPECTED_TOOL_CALL',
  'TOO_MANY_TOOL_CALLS',
  'MISSING_THOUGHT_SIGNATURE',
  'IMAGE_OTHER',
  'NO_IMAGE',
  'PUP_LIMITED_DISABLED',
  // Anthropic
  'schema_enforcement_failed',
])

/**
 * Whether the event is from a server that will mark the end of its answer. Applications that pass on only the text in
 * a model's format never do, so it takes a field that they would leave out.
 */
export function promisesEnd(event: Fields): boolean {
  const { type, choices, candidates, done, stop } = event
  if (type === 'message_start') return 'usage' in fields(event['message'])
  if (type === 'response.created') return fields(event['response']) !== NONE
  if ('content' in first(candidates)) return 'usageMetadata' in event || 'modelVersion' in event
  return 'finish_reason' in first(choices) || (done === false && 'model' in event) || (stop === false && isLlama(event))
}

/** Whether only the end of the response follows. */
export function isLast(event: Fields): boolean {
  const { type, done, stop, candidates } = event
  return (
    LAST_TYPES.has(type) || done === true || (stop === true && isLlama(event)) || 'finishReason' in first(candidates)
  )
}

/** The reason for which the server has given up the answer; null if it has not. */
export function failedEndIn(event: Fields): string | null {
  const { type, promptFeedback, delta } = event
  if (type === 'response.cancelled') return 'cancelled'
  const { blockReason } = fields(promptFeedback)
  if (typeof blockReason === 'string') return blockReason
  const reasons = [...endsIn(event).map(({ reason }) => reason), fields(delta)['stop_reason']]
  return (reasons.find((reason) => FAILED_ENDS.has(reason)) as string | undefined) ?? null
}

/** The alternative answers that end with this event. */
export function endsIn({ choices, candidates }: Fields): { index: unknown; reason: unknown }[] {
  const answers = choices ?? candidates
  return (Array.isArray(answers) ? answers.map(fields) : []).flatMap((one) => {
    const reason = one['finish_reason'] ?? one['finishReason']
    return reason ? { index: one['index'] ?? 0, reason } : []
  })
}

/** `summary`: of reasoning. It may come long after the tokens that it sums up. Calls of tools count as `text`. */
export type TextKind = 'text' | 'reasoning' | 'summary'

const REASONING_FIELDS = ['reasoning_content', 'reasoning', 'thinking']
const TEXT_FIELDS = [
  'content',
  'text',
  'response',
  'refusal',
  'tool_calls',
  'function_call',
  'partial_json',
  'functionCall',
]

/** What the event contains of the generated output. */
export function textIn(event: Fields): TextKind | null {
  const { type, delta, choices, candidates, done, message } = event
  if (typeof type === 'string' && /^response\..+\.delta$/.test(type) && isFilled(delta))
    return type.includes('reasoning_summary') ? 'summary' : type.includes('reasoning') ? 'reasoning' : 'text'
  if (type === 'content_block_delta') return kindOf(fields(delta), 'summary')
  if (type === 'content_block_start') return fields(event['content_block'])['type'] === 'tool_use' ? 'text' : null
  if (choices !== undefined) return kindOf(fields(first(choices)['delta'])) ?? kindOf(first(choices))
  if (isLlama(event) || (typeof done === 'boolean' && 'model' in event)) return kindOf(event) ?? kindOf(fields(message))
  const { parts } = fields(first(candidates)['content'])
  const filled = Array.isArray(parts) ? parts.map(fields).filter((part) => kindOf(part) !== null) : []
  if (filled.length === 0) return null
  return filled.every(({ thought }) => thought === true) ? 'summary' : 'text'
}

function kindOf(holder: Fields, ofReasoning: TextKind = 'reasoning'): TextKind | null {
  for (const name of TEXT_FIELDS) if (isFilled(holder[name])) return 'text'
  for (const name of REASONING_FIELDS) if (isFilled(holder[name])) return ofReasoning
  return null
}

/** Anthropic sends only a signature for thinking that it omits. */
export function hidesReasoning({ delta, content_block: block }: Fields): boolean {
  return fields(delta)['type'] === 'signature_delta' || fields(block)['type'] === 'redacted_thinking'
}

/** The counts of an answer so far. Null: not told. */
export interface Usage {
  /** All generated tokens, including those of `reasoning`. */
  tokens: number | null
  reasoning: number | null
  /** All tokens of the prompt, including the `cached` ones. */
  prompt: number | null
  cached: number | null
}

export function usageIn(event: Fields): Usage {
  const { usageMetadata, timings, type } = event
  if (usageMetadata !== undefined) {
    const { candidatesTokenCount, thoughtsTokenCount, promptTokenCount, cachedContentTokenCount } =
      fields(usageMetadata)
    return usageOf(
      sumOf(candidatesTokenCount, thoughtsTokenCount),
      thoughtsTokenCount,
      promptTokenCount,
      cachedContentTokenCount,
    )
  }
  const usage = fields(event['usage'] ?? fields(event['response'] ?? event['message'])['usage'])
  if (usage !== NONE) {
    const ofAnswer = fields(usage['completion_tokens_details'] ?? usage['output_tokens_details'])
    const ofPrompt = fields(usage['prompt_tokens_details'] ?? usage['input_tokens_details'])
    const { cache_read_input_tokens: read, cache_creation_input_tokens: written } = usage
    return usageOf(
      // At the start, Anthropic reports a token or two, whatever follows.
      type === 'message_start' ? null : (usage['completion_tokens'] ?? usage['output_tokens']),
      ofAnswer['reasoning_tokens'] ?? ofAnswer['thinking_tokens'],
      // Only Anthropic's `input_tokens` leave out the cache.
      usage['prompt_tokens'] ??
        (countOf(usage['input_tokens']) === null ? null : sumOf(usage['input_tokens'], read, written)),
      ofPrompt['cached_tokens'] ?? read,
    )
  }
  // llama.cpp has these even without `include_usage`.
  const { predicted_n: predicted, prompt_n: evaluated, cache_n: cached } = fields(timings)
  const prompt = event['prompt_eval_count'] ?? event['tokens_evaluated'] ?? sumOf(evaluated, cached)
  // Its earlier events have a running count, but most of them are not parsed.
  const atStop = event['stop'] === true ? event['tokens_predicted'] : null
  return usageOf(event['eval_count'] ?? predicted ?? atStop, null, prompt, cached)
}

function usageOf(tokens: unknown, reasoning: unknown, prompt: unknown, cached: unknown): Usage {
  return { tokens: countOf(tokens), reasoning: countOf(reasoning), prompt: countOf(prompt), cached: countOf(cached) }
}

/** Whether the event is from llama.cpp's own `/completion`. */
function isLlama(event: Fields): boolean {
  return 'tokens_predicted' in event
}

/** Null if none of the values is a count. */
function sumOf(...values: unknown[]): number | null {
  const counts = values.map(countOf).filter((count) => count !== null)
  return counts.length === 0 ? null : counts.reduce((all, count) => all + count)
}

/** Counts that no model reaches would overflow the totals. */
function countOf(value: unknown): number | null {
  return typeof value === 'number' && Number.isInteger(value) && value >= 0 && value <= 1e9 ? value : null
}
