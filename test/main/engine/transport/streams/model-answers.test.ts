import { describe, expect, test, vi } from 'vitest'
import type { StreamPlan } from '../../../../../src/main/engine/transport/common/compiled-request.ts'
import { MAX_DATA_BYTES } from '../../../../../src/main/engine/transport/streams/event-parser.ts'
import { EventSizes, ModelEvents } from '../../../../../src/main/engine/transport/streams/model-events.ts'
import { StreamReader } from '../../../../../src/main/engine/transport/streams/stream-reader.ts'
import { StreamTotal } from '../../../../../src/shared/results/counting/totals/stream-total.ts'

const anthropic = (delta: object): object => ({ type: 'content_block_delta', delta })
const chat = (delta: object, reason: string | null = null): object => ({ choices: [{ delta, finish_reason: reason }] })
const gemini = (part: object, more = {}): object => ({
  candidates: [{ content: { parts: [part] }, ...more }],
  modelVersion: 'm',
})
const responses = (kind: string): object => ({ type: `response.${kind}.delta`, delta: 'Hi' })

describe('a model that makes 100 tokens per second, 200 of reasoning and then 51 of text', () => {
  const usage = (field: string): object => ({ output_tokens: 251, output_tokens_details: { [field]: 200 } })
  const anthropicEnd = { type: 'message_delta', usage: usage('thinking_tokens') }
  const uncounted = { type: 'message_delta', usage: { output_tokens: 251 } }
  const responsesEnd = { type: 'response.completed', response: { usage: usage('reasoning_tokens') } }
  const [signature, text] = [anthropic({ type: 'signature_delta', signature: 'a' }), anthropic({ text: 'Hi' })]
  const redacted = { type: 'content_block_start', content_block: { type: 'redacted_thinking' } }

  test.each<[string, number, object, object, object]>([
    ['Anthropic omits the thinking', 2000, signature, text, anthropicEnd],
    ['Anthropic sums it up', 1900, anthropic({ thinking: 'Hm' }), text, anthropicEnd],
    ['Anthropic omits it and does not count it', 2000, signature, text, uncounted],
    ['Anthropic redacts it and does not count it', 2000, redacted, text, uncounted],
    ['OpenAI sums it up', 1900, responses('reasoning_summary_text'), responses('output_text'), responsesEnd],
    ['OpenAI streams it', 10, responses('reasoning_text'), responses('output_text'), responsesEnd],
    [
      'Gemini sums it up',
      1900,
      gemini({ text: 'Hm', thought: true }),
      gemini({ text: 'Hi' }),
      { usageMetadata: { candidatesTokenCount: 51, thoughtsTokenCount: 200 } },
    ],
    [
      'a chat streams it and does not count it',
      10,
      chat({ reasoning_content: 'Hm' }),
      chat({ content: 'Hi' }),
      { choices: [], usage: { completion_tokens: 251 } },
    ],
    [
      'the answer is a single token',
      1900,
      responses('reasoning_summary_text'),
      responses('output_text'),
      { usage: { output_tokens: 251, output_tokens_details: { reasoning_tokens: 250 } } },
    ],
    ['there is only a summary', 1900, responses('reasoning_summary_text'), {}, responsesEnd],
  ])('has that speed if %s', (_, reasoningAt, ...events) => {
    const model = new ModelEvents(0)
    const [reasoning, answer, end] = events.map((event) => JSON.stringify(event))
    model.read(reasoning!, reasoningAt)
    for (const at of [2010, 2510]) model.read(answer!, at)
    model.read(end!, 2510)
    expect(model.answer).toMatchObject({ tokens: 251, tokensPerSecond: 100 })
  })
})

describe('an answer of 10 tokens per second that is not read to its end', () => {
  /** The events, one every 100 ms, and a timeout when the next one is due. */
  function expired(events: readonly object[]): StreamTotal {
    const total = new StreamTotal()
    const [sink, sizes] = [{ streamCounters: () => [total] }, new EventSizes()]
    sizes.add(20, 20)
    const reader = new StreamReader(() => ({ mode: 'sse', expect: { answer: 'end' } }), sink, sizes)
    reader.start(0, 0, 0)
    for (const [i, event] of events.entries()) {
      const bytes = Buffer.from(`data: ${JSON.stringify(event)}\n\n`)
      reader.receive(bytes, 0, bytes.length, 100 * (i + 1), true)
    }
    using _clock = vi.spyOn(performance, 'now').mockReturnValue(100 * (events.length + 1))
    reader.expire({ kind: 'timeout', message: '' })
    return total
  }

  test.each<[string, (count: number) => object]>([
    ['OpenAI', () => chat({ content: 'Hi' })],
    ['llama.cpp', (count) => ({ content: 'Hi', stop: false, tokens_predicted: count, tokens_evaluated: 9 })],
    [
      'Gemini',
      (count) => ({ ...gemini({ text: 'Hi' }), usageMetadata: { candidatesTokenCount: count, promptTokenCount: 9 } }),
    ],
  ])('has that speed after a timeout at %s, and its usage is left out', (_, eventOf) => {
    const result = expired([1, 2, 3].map(eventOf)).result(1)
    expect(result).toMatchObject({ tokenGap: { max: 100 }, tokensPerSecond: { min: 10 } })
    expect([result.tokens, result.promptTokens, result.answerLength]).toEqual([undefined, undefined, undefined])
  })

  test.each([{ choices: [], prompt_filter_results: [] }, { choices: [{ delta: { role: 'assistant' } }] }])(
    'has waited for its first token if only %j has arrived',
    (opening) => expect(expired([opening]).silence.count).toBe(1),
  )

  test('is not the progress of a job', () => {
    expect(expired([{ job: 7, done: false }]).silence.count).toBe(0)
  })
})

test('an answer without a usage has no time between tokens, because an event may have several', () => {
  const model = new ModelEvents(0)
  for (const at of [100, 200, 300]) model.read(JSON.stringify(chat({ content: 'one two three' })), at)
  expect(model.answer).toMatchObject({ textGap: 100, tokenGap: null, tokensPerSecond: null, tokens: null })
})

describe('the end of an answer', () => {
  const sse = (...events: unknown[]): string =>
    events.map((event) => `data: ${typeof event === 'string' ? event : JSON.stringify(event)}\n\n`).join('')

  function failureOf(body: string, mode: StreamPlan['mode'] = 'sse'): string | undefined {
    const reader = new StreamReader(() => ({ mode, expect: { answer: 'end' } }) as StreamPlan, {})
    const bytes = Buffer.from(body)
    reader.start(0, 0, 0)
    reader.receive(bytes, 0, bytes.length, 1, true)
    return reader.end()?.kind
  }

  const message = sse({ type: 'message_start', message: { usage: {}, stop_reason: null } }, anthropic({ text: 'Hi' }))
  const response = sse({ type: 'response.created', response: {} }, responses('output_text'))
  const chunks = sse(chat({ content: 'Hi' }), chat({ content: '"finish_reason":"stop" [DONE]' }))
  const long = 'x'.repeat(MAX_DATA_BYTES)

  test.each([
    ['message_stop', message, sse({ type: 'message_stop' })],
    ['a stop reason', message, sse({ type: 'message_delta', delta: { stop_reason: 'max_tokens' } })],
    ['response.completed', response, sse({ type: 'response.completed' })],
    ['response.incomplete', response, sse({ type: 'response.incomplete' })],
    ['a last event without its empty line', response, 'data: {"type":"response.completed"}'],
    ['a finish reason', chunks, sse(chat({}, 'stop'), chat({}))],
    ["Gemini's finish reason", sse(gemini({ text: 'Hi' })), sse(gemini({}, { finishReason: 'STOP' }))],
    ['a very long last event', sse(gemini({ text: 'Hi' })), sse(gemini({ text: long }, { finishReason: 'STOP' }))],
  ])('is marked by %s, and missed without it', (_, start, end) => {
    expect([failureOf(start + end), failureOf(start)]).toEqual([undefined, 'eof'])
  })

  test("is marked by Ollama's done", () => {
    const line = (done: boolean): string => JSON.stringify({ model: 'm', response: 'Hi', done })
    expect(failureOf(`${line(false)}\n${line(true)}`, 'chunks')).toBeUndefined()
    expect(failureOf(`${line(false)}\n`, 'chunks')).toBe('eof')
  })

  test.each([
    ['an answer in one event', chat({ content: 'Hi' }, 'stop')],
    ['chunks without the field for it', { choices: [{ delta: { content: 'Hi' } }] }],
    ['events that only have the names of a model', { type: 'message_start', id: 7 }],
    ['the progress of a job', { job: 7, done: false }],
  ])('is not missed in %s', (_, event) => {
    expect(failureOf(sse(event))).toBeUndefined()
  })
})

test('several choices each have the speed of one answer, and their tokens add up', () => {
  const model = new ModelEvents(0)
  const send = (index, delta, reason, at) =>
    model.read(JSON.stringify({ choices: [{ index, delta, finish_reason: reason }] }), at)
  for (let at = 100; at <= 300; at += 20) for (const index of [0, 1, 2]) send(index, { content: 'Hi' }, null, at)
  for (const index of [0, 1, 2, 2]) send(index, {}, 'stop', 300)
  model.read(JSON.stringify({ choices: [], usage: { completion_tokens: 33 } }), 300)

  expect(model.answer).toMatchObject({ tokenGap: 20, tokensPerSecond: 50, tokens: 33 })
})
