import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import { createServer as createHttp2Server } from 'node:http2'
import { createServer as createTcpServer } from 'node:net'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { describe, expect, onTestFinished, test } from 'vitest'
import { ModelEvents } from '../../../../../src/main/engine/transport/streams/model-events.ts'
import { english } from '../../../../../src/shared/messages/message.ts'
import { TallyTotal } from '../../../../../src/shared/results/counting/totals/tally-total.ts'
import { figuresOf } from '../../../../../src/shared/results/counting/figures/threshold-watch.ts'
import { parseThreshold } from '../../../../../src/shared/task/thresholds/threshold-parser.ts'
import { formatThreshold, holdsUnmeasured, judge } from '../../../../../src/shared/task/thresholds/threshold.ts'
import { StreamTotal } from '../../../../../src/shared/results/counting/totals/stream-total.ts'
import { tryOnce } from '../../../../../src/main/engine/try/try-once.ts'
import { requireTaskSpec } from '../../../../../src/shared/task/schema/task-schema.ts'
import { runCode } from '../../../../support/code-run.ts'
import { portOf } from '../../../../support/closing.ts'
import { runFlow } from '../../../../support/flow-run.ts'
import { manualExample } from '../../../../support/manual-example.ts'

/** An event without text, one with text, and one that reports 21 tokens. */
const ANSWERS = {
  'OpenAI chat': [
    { id: 'c7', choices: [{ delta: { role: 'assistant', content: '' } }], usage: null },
    { choices: [{ delta: { content: 'Hi' } }] },
    { choices: [], usage: { completion_tokens: 21 } },
  ],
  'OpenAI responses': [
    { type: 'response.created', response: { error: null } },
    { type: 'response.output_text.delta', delta: 'Hi' },
    { type: 'response.completed', response: { usage: { output_tokens: 21 } } },
  ],
  Anthropic: [
    { type: 'message_start', message: { usage: { output_tokens: 1 } } },
    { type: 'content_block_delta', delta: { text: 'Hi' } },
    { type: 'message_delta', usage: { output_tokens: 21 } },
  ],
  Gemini: [
    { usageMetadata: { promptTokenCount: 3 } },
    { candidates: [{ content: { parts: [{ text: 'Hi' }] } }] },
    { usageMetadata: { candidatesTokenCount: 21 } },
  ],
  Ollama: [
    { model: 'm', message: { content: '' }, done: false },
    { model: 'm', message: { content: 'Hi' }, done: false },
    { model: 'm', done: true, eval_count: 21 },
  ],
}
const CHAT = [...ANSWERS['OpenAI chat'].map((event) => JSON.stringify(event)), '[DONE]'].map(
  (data) => `data: ${data}\n\n`,
)

test.for(Object.entries(ANSWERS))('measures the first text and the tokens of %s', ([, events]) => {
  const model = new ModelEvents(1000)
  const [start, text, end] = events
  const errors = [start, text, text, end].map((event, i) =>
    model.read(JSON.stringify(event), [1064, 3000, 3500, 3600][i]!),
  )
  expect(errors).toEqual([null, null, null, null])
  expect(model.answer).toMatchObject({ firstText: 2000, tokens: 21, tokenGap: 25, tokensPerSecond: 40 })
})

test.for<[string, ...object[]]>([
  [
    'OpenAI completions',
    {
      choices: [{ text: 'Hi' }],
      usage: { prompt_tokens: 9, completion_tokens: 2, prompt_tokens_details: { cached_tokens: 4 } },
    },
  ],
  [
    'OpenAI responses',
    { type: 'response.function_call_arguments.delta', delta: '{' },
    { type: 'response.output_text.done', text: 'Hi' },
    {
      type: 'response.completed',
      response: { usage: { input_tokens: 9, output_tokens: 2, input_tokens_details: { cached_tokens: 4 } } },
    },
  ],
  [
    'Anthropic',
    {
      type: 'message_start',
      message: {
        usage: { input_tokens: 3, cache_creation_input_tokens: 2, cache_read_input_tokens: 4, output_tokens: 1 },
      },
    },
    { type: 'content_block_start', content_block: { type: 'tool_use' } },
    { type: 'message_delta', usage: { output_tokens: 2 } },
  ],
  [
    'Gemini',
    {
      candidates: [{ content: { parts: [{}, { functionCall: { name: 'a' } }] } }],
      usageMetadata: { promptTokenCount: 9, cachedContentTokenCount: 4, thoughtsTokenCount: 2 },
    },
  ],
  [
    "llama.cpp's chat",
    { choices: [{ delta: { tool_calls: [{ index: 0 }] } }] },
    { choices: [{ delta: {} }], timings: { cache_n: 4, prompt_n: 5, predicted_n: 2 } },
  ],
  [
    "llama.cpp's completion",
    { content: 'Hi', stop: false, tokens_predicted: 1 },
    { content: '', stop: true, tokens_predicted: 2, tokens_evaluated: 9, timings: { cache_n: 4 } },
  ],
])('finds the one text, the prompt and its cached part in %s', ([, ...events]) => {
  const total = new StreamTotal()
  const model = new ModelEvents(0, [total])
  for (const event of events) model.read(JSON.stringify(event), 100)
  expect(model.answer).toMatchObject({ firstText: 100, tokens: 2, promptTokens: 9, cachedTokens: 4 })
  expect(total.arrivedTokens).toBe(1)
})

test.for([
  ['{"type":"error","error":{"message":"Overloaded"}}', 'Overloaded'],
  ['{"type":"response.failed","response":{"error":{"message":"no"}}}', 'no'],
  ['{"error":"bad key sk-1234567890abcdef"}', 'bad key …'],
  ['{"job":7,"error":"disk full"}', null],
  ['{"error":null}', null],
] as const)('the error in %s is %s', ([data, reason]) => {
  const error = new ModelEvents(0).read(data, 1)
  expect(error && english(error)).toBe(reason && `error event in the stream: ${reason}`)
})

test.for([
  ['stream.firstChunk.p95<200ms', true],
  ['stream.firstText.p95<1s', false],
  ['stream.gap.max<2s', true],
  ['stream.tokensPerSecond.p5>30', true],
  ['stream.tokens>=10/s', true],
  ['stream.chunks>2', false],
] as const)('judges %s, and does not pass it without data', ([text, ok]) => {
  const parsed = parseThreshold(text)
  if (!parsed.ok) throw new Error(parsed.problem.message)
  const total = new TallyTotal()
  const rates = { ofTarget: null, achieved: 1, seconds: 2 }
  expect(formatThreshold(parsed.threshold)).toBe(text)
  expect(judge(parsed.threshold, figuresOf(total, rates)).ok).toBe(false)
  expect(holdsUnmeasured(parsed.threshold, figuresOf(total, rates))).toBe(false)
  total.counts.completed = 1
  total.stream = new StreamTotal()
  total.stream.recordPiece(true, 64)
  total.stream.recordPiece(false, 1936)
  total.stream.recordText(true, 2000)
  const unknown = { firstText: null, tokenGap: null, textGap: null, promptTokens: null, cachedTokens: null }
  total.stream.recordAnswer({ ...unknown, tokens: 20, tokensPerSecond: 38 }, 1)
  expect(judge(parsed.threshold, figuresOf(TallyTotal.restore(total.save()), rates))).toMatchObject({
    ok,
    value: expect.any(Number),
  })
})

test('no request is lost to a server that closes its connection after each answer without saying so', async () => {
  const body = CHAT.join('')
  const response = `HTTP/1.1 200 OK\r\nContent-Length: ${body.length}\r\n\r\n${body}`
  const server = createTcpServer((socket) => socket.on('error', () => {}).once('data', () => socket.end(response)))
  onTestFinished(() => void server.close())
  const request = { method: 'POST', url: `http://127.0.0.1:${await portOf(server)}/`, stream: 'sse' }
  const { aggregate } = await runFlow({ load: { connections: 2, requests: 4 }, request })
  expect(aggregate.ledger()).toMatchObject({ completed: 4, failed: 0 })
})

test('a check of an answer is refused without a stream', () => {
  const [request, checks] = [{ url: 'http://127.0.0.1/' }, ['stream.firstText < 1s']]
  for (const task of [{ request }, { steps: [{ name: 'a', request }] }])
    expect(() => requireTaskSpec({ load: { users: 1, iterations: 1 }, ...task, checks })).toThrow('streamed answer')
})

describe.for(['http1', 'http2'])('over %s', (protocol) => {
  const base = { load: { connections: 1, requests: 4 }, transport: { protocol } }

  async function serve(pieces: string[], ends = true): Promise<{ url: string; ports: Set<unknown>; seen: string[] }> {
    const [ports, seen] = [new Set<unknown>(), [] as string[]]
    const answer = async (request: IncomingMessage, response: ServerResponse): Promise<unknown> => {
      ports.add(request.resume().socket.remotePort)
      seen.push(`${request.url} ${request.headers.authorization}`)
      if (!request.url!.endsWith('/chat')) return response.end(`{"token":"t${seen.length}"}`)
      for (const piece of pieces) {
        await nextTurn()
        response.write(piece.replace('TOKEN', request.headers.authorization!))
      }
      return ends && response.end()
    }
    const server = protocol === 'http1' ? createServer(answer as never) : createHttp2Server(answer as never)
    onTestFinished(() => void server.close())
    return { url: `http://127.0.0.1:${await portOf(server)}`, ports, seen }
  }

  test.for(['data: {"error":{"message":"out of memory"}}', 'event: error\ndata: out of memory'])(
    'an error event fails the request, and the connection is reused: %j',
    async (event) => {
      const { url, ports } = await serve([`${event}\n\n${CHAT[3]}`])
      const { samples } = await runFlow({
        ...base,
        request: { url: `${url}/chat`, stream: 'sse', expect: 'contains "[DONE]"' },
      })
      const errors = samples
        .flatMap(({ tally }) => tally.errors)
        .flatMap(({ message, count }) => Array(count).fill(message))
      expect(errors).toEqual(Array(4).fill('error event in the stream: out of memory'))
      expect(samples.filter(({ tally }) => tally.unanswered)).toEqual([])
      expect(ports.size).toBe(1)
    },
  )

  test('a stream with an error event has its status and its time, also in a step', async () => {
    const { url } = await serve(['event: error\ndata: out of memory\n\n'])
    const request = { url: `${url}/chat`, stream: 'sse' }
    const thresholds = ['requests{status:200} >= 4', 'max{status:200} < 600s']
    for (const task of [
      { request },
      { request, transport: { protocol, follow: true } },
      {
        steps: [
          { name: 'a', request },
          { name: 'b', request },
        ],
      },
    ]) {
      const { aggregate } = await runFlow({ ...base, ...task, thresholds })
      expect([aggregate.ledger().failed, aggregate.statusCodes()]).toEqual([4, { 200: 4 }])
      expect(aggregate.thresholds().map(({ ok }) => ok)).toEqual([true, true])
    }
  })

  test('without a usage, no check or threshold on the time between tokens passes', async () => {
    const { url } = await serve([CHAT[1]!, CHAT[1]!, CHAT[3]!])
    const limits = { checks: ['stream.tokenGap < 600s'], thresholds: ['stream.tokenGap.max < 600s'] }
    const { aggregate } = await runFlow({ ...base, request: { url: `${url}/chat`, stream: 'sse' }, ...limits })
    expect([aggregate.checks()[0]!.failed, aggregate.thresholds()[0]!.ok]).toEqual([4, false])
  })

  test('an answer that ends early fails, unless its start is all that is expected', async () => {
    const { url } = await serve(['data: {"choices":[{"delta":{"content":"Hi"},"finish_reason":null}]}\n\n'])
    const errorsWith = async (more: object): Promise<string[]> => {
      const { samples } = await runFlow({ ...base, request: { url: `${url}/chat`, stream: 'sse', ...more } })
      return samples.flatMap(({ tally }) => tally.errors).flatMap(({ kind, count }) => Array<string>(count).fill(kind))
    }
    expect(await errorsWith({})).toEqual(Array(4).fill('eof'))
    expect(await errorsWith({ expect: 'events 1' })).toEqual([])
  })

  test('the example of the manual streams after a login', async () => {
    const { url, seen } = await serve(CHAT)
    const { aggregate } = await runFlow({ ...manualExample('language-models.md', 'stream.firstText', url), ...base })
    expect(aggregate.stream()).toMatchObject({ chunks: 16, tokens: 84, firstText: { unit: 'ms' } })
    expect(aggregate.thresholds().map(({ value }) => typeof value)).toEqual(['number', 'number'])
    expect(seen.slice(1, 3)).toEqual(['/v1/chat Bearer t1', '/answers/c7 undefined'])
    expect(seen).toHaveLength(9)
  })

  test('checks judge each answer, and each step has its own figures', async () => {
    const { url } = await serve(CHAT)
    const request = { url: `${url}/chat`, stream: 'sse' }
    const checks = ['stream.firstText < 600s', 'stream.tokenGap < 600s', 'stream.tokens == 21']
    const steps = [
      { name: 'login', request: { url } },
      { name: 'good', request, extract: { text: '$.choices[0].delta.content all joined' } },
      { name: 'bad', request, checks: ['stream.promptTokens > 0'] },
    ]
    const { aggregate } = await runFlow({ ...base, steps, checks })
    expect(aggregate.errors()).toMatchObject([
      { count: 4, message: 'bad: stream.promptTokens > 0 (the response has no such figure)' },
    ])
    expect(aggregate.steps().map(({ stream }) => stream?.tokens)).toEqual([undefined, 84, 84])
    const single = await runFlow({ ...base, request, checks: [...checks, 'stream.tokens > 21'] })
    expect(single.aggregate.checks().map(({ failed }) => failed)).toEqual([0, 0, 0, 4, 0])
  })

  test('code and Try once have the figures of an answer', async () => {
    const { url } = await serve(CHAT)
    const task = { ...base, request: { url: `${url}/chat`, stream: 'sse' }, checks: ['stream.tokens > 30'] }
    const steps = [{ name: 'chat', request: task.request }]
    const tried = { ok: false, answer: { tokens: 21 }, checks: [{ ok: false, actual: '21' }, { ok: true }] }
    expect(await tryOnce(requireTaskSpec(task))).toMatchObject(tried)
    expect(await tryOnce(requireTaskSpec({ ...base, steps, checks: task.checks }))).toMatchObject(tried)
    if (protocol === 'http2') return
    const { log } = await runCode({ steps: [{ ...steps[0], after: 'console.log(pm.response.answer.tokens)' }] })
    expect(log).toEqual([expect.stringContaining('21')])
  })

  test('expect waits for the value of its own iteration in an endless stream', async () => {
    const { url } = await serve(['data: other\n\n', 'data: [DONE]\n\n', 'data: for TOKEN\n\n'], false)
    const request = {
      url: `${url}/chat`,
      headers: { authorization: '{{step.token}}' },
      stream: 'sse',
      expect: 'matches "^for {{step.token}}$"',
    }
    const { aggregate, samples } = await runFlow({
      ...base,
      steps: [
        { name: 'login', request: { url }, extract: { token: '$.token' } },
        { name: 'wait', request },
      ],
    })
    expect(samples.flatMap(({ tally }) => tally.errors)).toEqual([])
    expect(aggregate.stream()?.chunks).toBe(12)
  })

  test('finds tokens and values in JSON lines that are cut anywhere', async () => {
    const { url } = await serve(
      ANSWERS.Ollama.map((event) => JSON.stringify(event))
        .join('\n')
        .match(/[^]{1,40}/g)!,
    )
    const { aggregate, samples } = await runFlow({
      ...base,
      request: { url: `${url}/chat`, stream: 'chunks' },
      checks: ['$.eval_count == 21'],
    })
    expect(samples.flatMap(({ tally }) => tally.errors)).toEqual([])
    expect(aggregate.stream()?.tokens).toBe(84)
  })
})
