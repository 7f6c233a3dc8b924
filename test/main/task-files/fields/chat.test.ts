import { expect, it } from 'vitest'
import { applyRequestFlags } from '../../../../src/main/task-files/fields/request.ts'
import type { RunFlags } from '../../../../src/main/task-files/sources/run-flags.ts'
import type { Problem } from '../../../../src/shared/errors.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'

const load = { users: 1, iterations: 1 }

async function taskWith(flags: RunFlags, url = 'http://127.0.0.1:1', more: object = {}) {
  const [raw, problems] = [{ load, request: { url }, ...more }, [] as Problem[]]
  await applyRequestFlags(raw, flags, {}, problems)
  return { spec: () => requireTaskSpec(raw), refused: problems.map(({ path }) => path) }
}

it('--chat asks for a streamed answer with its usage, and waits long enough', async () => {
  const { request, transport } = (await taskWith({ chat: 'tiny' })).spec()
  expect(request).toMatchObject({ method: 'POST', stream: 'sse', headers: { 'content-type': 'application/json' } })
  expect(transport).toMatchObject({ timeout: '2m' })
  expect(JSON.parse(request.body!)).toEqual({
    model: 'tiny',
    messages: [{ role: 'user', content: '{{words 250}}' }],
    max_tokens: 128,
    stream: true,
    stream_options: { include_usage: true },
  })
})

it('--chat takes a prompt, a length and further fields', async () => {
  const flags = { chat: 'tiny', prompt: 'Say "{{words 5}}"\n', maxTokens: '9', data: '{"ignore_eos":true}' }
  expect(JSON.parse((await taskWith(flags)).spec().request.body!)).toMatchObject({
    messages: [{ content: flags.prompt }],
    max_tokens: 9,
    ignore_eos: true,
  })
})

it.each([
  ['', '/v1/chat/completions'],
  ['/', '/v1/chat/completions'],
  ['/openai/v1/?a=1', '/openai/v1/chat/completions?a=1'],
  ['/v1/chat/completions', '/v1/chat/completions'],
  ['/ask?to=/v1', '/ask?to=/v1'],
])('--chat sends "%s" to %s', async (path, expected) => {
  const { spec } = await taskWith({ chat: 'tiny' }, `http://127.0.0.1:1${path}`)
  expect(spec().request.url).toBe(`http://127.0.0.1:1${expected}`)
})

it.each<[RunFlags, string, object?]>([
  [{ prompt: 'Hi' }, '--prompt'],
  [{ maxTokens: '5' }, '--max-tokens'],
  [{ chat: 'tiny', maxTokens: '0' }, '--max-tokens'],
  [{ chat: 'tiny', data: 'Hi' }, '--data'],
  [{ chat: 'tiny' }, '--chat', { steps: [] }],
])('refuses %j at %s', async (flags, path, more) => {
  expect((await taskWith(flags, undefined, more)).refused).toEqual([path])
})
