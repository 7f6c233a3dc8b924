import { describe, expect, test } from 'vitest'
import { Checks } from '../../../../../src/main/engine/measure/checks.ts'
import { compileRequest } from '../../../../../src/main/engine/request/compile-request.ts'
import { StreamReader } from '../../../../../src/main/engine/transport/streams/stream-reader.ts'
import { tryOnce } from '../../../../../src/main/engine/try/try-once.ts'
import { english } from '../../../../../src/shared/messages/message.ts'
import { checksOf } from '../../../../../src/shared/task/expressions/check.ts'
import { isRpcCall } from '../../../../../src/shared/task/expressions/json-rpc.ts'
import { requireTaskSpec } from '../../../../../src/shared/task/schema/task-schema.ts'
import { serve } from '../../../../support/answering-server.ts'
import { runCode } from '../../../../support/code-run.ts'
import { runFlow } from '../../../../support/flow-run.ts'

const sse = (...events: unknown[]): string =>
  events.map((event) => `data: ${typeof event === 'string' ? event : JSON.stringify(event)}\n\n`).join('')
const chat = (reason: string | null): object => ({ choices: [{ delta: { content: 'Hi' }, finish_reason: reason }] })
const gemini = (finishReason: string): object => ({ candidates: [{ finishReason }] })
const taskOf = (request: object, checks: string[] = []) =>
  requireTaskSpec({ load: { users: 1, iterations: 1 }, request: { url: 'http://127.0.0.1/', ...request }, checks })

/** The error of a stream, which must be the same if it arrives byte by byte. `early`: it has ended well before its last byte. */
function outcomeOf(body: string, request: object = {}, checks?: string[]): string | null {
  const { stream } = compileRequest(taskOf({ stream: 'sse', ...request }, checks))
  const bytes = Buffer.from(body)
  const [whole, inBytes] = [bytes.length, 1].map((size) => {
    const reader = new StreamReader(() => stream, {})
    reader.start(0, 0, 1)
    reader.head(200)
    let isOver = false
    for (let at = 0; at < bytes.length && !isOver; at += size) isOver = reader.receive(bytes, at, at + size, 1, true)
    const failure = isOver ? reader.failure : reader.end()
    return failure === null ? (isOver ? 'early' : null) : english(failure.message)
  })
  expect(inBytes).toBe(whole)
  return whole!
}

test.for([
  ...['error', 'abort'].map((reason) => [sse(chat(null), chat(reason), '[DONE]'), `with the reason ${reason}`]),
  [sse({ choices: [{ text: '', finish_reason: 'abort' }] }), 'abort'],
  [sse(chat(null), chat('error')).trimEnd(), 'with the reason error'],
  [`${sse(chat('stop'))}error: {"message":"no free slot"}\n`, 'no free slot'],
  [sse(gemini('MALFORMED_FUNCTION_CALL')), 'MALFORMED_FUNCTION_CALL'],
  [sse({ promptFeedback: { blockReason: 'SAFETY' } }), 'SAFETY'],
  [sse({ candidates: [{ finishReason: 'MALFORMED_RESPONSE' }] }), 'MALFORMED_RESPONSE'],
  [sse({ type: 'message_delta', delta: { stop_reason: 'schema_enforcement_failed' } }), 'schema_enforcement_failed'],
  [sse({ type: 'response.cancelled' }), 'cancelled'],
  ['{"error":{"message":"prompt too long"}}', 'prompt too long'],
  ['\n{\n  "error": {\n    "message": "prompt too long"\n  }\n}\n', 'prompt too long'],
  ['[{\n"error": {"message": "quota"}}\n]', 'quota'],
  [`${sse(chat(null))}error: {"code":500,"message":"no free slot"}\n\n${sse('[DONE]')}`, 'no free slot'],
  [sse(chat(null), '[DONE]'), 'before the model had finished'],
])('%j fails', ([body, error]) => {
  expect(outcomeOf(body!)).toContain(error)
  expect(outcomeOf(body!, { expect: 'contains "[DONE]"' })).toContain(error)
})

test.for([
  ...['stop', 'length', 'tool_calls', 'content_filter'].map((reason) => sse(chat(null), chat(reason), '[DONE]')),
  sse(gemini('MAX_TOKENS')),
  sse({ choices: [{ delta: { content: 'error' } }] }, '[DONE]'),
  'error: none\ndata: a\n\n',
  '{"job":7,"error":"disk full"}',
])('%j is a success', (body) => {
  expect(outcomeOf(body)).toBeNull()
})

test.for([
  ['event "finished"', 'event: progress\ndata: {}\n\nevent: finished\ndata: {}\n\n', 'early'],
  ['event "finished"', 'event: progress\ndata: finished\n\n', 'the stream ended before the expected data arrived'],
  ['event 完成', 'event: 完成\ndata:\n\n', 'early'],
  ['event message', 'data: a\n\n', 'early'],
  ['event error', 'event: error\ndata: wanted\n\n', 'early'],
] as const)('expect %s in %j: %s', ([expected, body, outcome]) => {
  expect(outcomeOf(body, { expect: expected })).toBe(outcome)
})

test.for([
  ['\n<!doctype html><title>Sign in</title>', '{}', 'the server sent a page instead of events'],
  ['{"detail":"try later"}', '{"stream": true}', 'the server sent neither events nor an answer'],
  ['', '{"stream":true}', 'the server sent neither events nor an answer'],
  ['{"choices":[{"message":{"content":"Hi"}}],"usage":{"completion_tokens":1}}', '{"stream":true}', null],
  ['', '{}', null],
])('the response %j to the body %s: %s', ([response, body, failure]) => {
  expect(outcomeOf(response, { body })).toBe(failure)
})

describe('JSON-RPC', () => {
  const body = '{"jsonrpc":"2.0","id":1,"method":"tools/call"}'
  const error = { jsonrpc: '2.0', id: 1, error: { code: -32602, message: 'Unknown tool' } }
  const result = (isError: boolean): object => ({
    jsonrpc: '2.0',
    id: 1,
    result: { content: [{ text: 'No tea' }], isError },
  })

  function judged(response: string, checks: string[], request: object = { body }): string | null {
    const task = taskOf(request, checks)
    const compiled = new Checks(checksOf(task), undefined, undefined, isRpcCall(task.request))
    const exchange = { status: 200, head: null, body: Buffer.from(response), bytesReceived: 0, responseTimeMs: 0 }
    const failure = compiled.judge(exchange, new Float64Array(9), new Float64Array(9))
    return failure && english(failure.message)
  }

  test.for<[object, string[], string | null]>([
    [error, [], 'JSON-RPC error -32602 Unknown tool'],
    [[result(false), error], [], 'JSON-RPC error -32602 Unknown tool'],
    [result(true), [], 'the tool has failed: No tea'],
    [result(false), [], null],
    [error, ['$.error.code == -32602'], null],
    [result(true), ['$.result.isError == true'], null],
    [error, ['$.result.isError != true'], 'JSON-RPC error -32602 Unknown tool'],
    [error, ['$.result.error not exists'], 'JSON-RPC error -32602 Unknown tool'],
    [error, ['body not contains "internal error"'], 'JSON-RPC error -32602 Unknown tool'],
    [error, ['body contains "error"'], null],
  ])('%j with the checks %j: %s', ([response, checks, failure]) => {
    for (const text of [JSON.stringify(response), `event: message\n${sse(response)}`]) {
      expect(judged(text, checks)).toBe(failure)
      expect(outcomeOf(text, { body }, checks)).toBe(failure)
    }
  })

  test('fails a request and a step, in a run and in Try once', async () => {
    const request = { url: (await serve(JSON.stringify(error))).url, body }
    const message = expect.stringContaining('JSON-RPC error -32602')
    for (const parts of [{ request }, { steps: [{ name: 'call', request }] }]) {
      const task = { load: { users: 1, iterations: 1 }, ...parts }
      expect((await runFlow(task)).aggregate.errors()).toMatchObject([{ kind: 'check', message }])
      expect(await tryOnce(requireTaskSpec(task))).toMatchObject({ ok: false, error: { message } })
    }
  })

  test.for([
    {
      steps: [
        { name: 'call', request: { body: '{}' }, before: `pm.request.body = JSON.stringify({ jsonrpc: '2.0' })` },
      ],
    },
    { steps: [{ name: 'call', request: { body: '{{step.call}}' } }], flow: [{ set: 'call', value: body }, 'call'] },
  ])('fails a call that code or a value makes: %j', async ({ steps: [step], flow }) => {
    const { url } = await serve(JSON.stringify(error))
    const { steps } = await runCode({ steps: [{ ...step, request: { ...step.request, url } }], ...(flow && { flow }) })
    expect(steps.map(({ failure }) => failure)).toEqual(['JSON-RPC error -32602 Unknown tool'])
  })

  test('the responses to other requests are not read', () => {
    expect(judged(JSON.stringify(error), [], { body: '{}' })).toBeNull()
  })
})
