import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { gzipSync } from 'node:zlib'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { messageMatcher } from '../../../../src/main/engine/transport/websocket/message-matcher.ts'
import { tryOnce } from '../../../../src/main/engine/try/try-once.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { runFlow } from '../../../support/flow-run.ts'

const MIB = 2 ** 20
const load = { connections: 1, requests: 1 }

/** `/2/gzip` is 2 MiB and then an error, compressed, with this Content-Encoding. Its beginning alone is valid JSON. */
const server = createServer(({ url }, response) => {
  const [, size, coding] = url!.split('/')
  const body = `{}${' '.repeat(Number(size) * MIB)}Fatal error`
  if (coding === undefined) response.end(body)
  else response.setHeader('content-encoding', coding).end(gzipSync(body))
})
const to = (path: string) => ({ url: `http://127.0.0.1:${(server.address() as AddressInfo).port}${path}` })
beforeAll(async () => void (await once(server.listen(0, '127.0.0.1'), 'listening')))
afterAll(() => server.close().closeAllConnections())

it.each([
  ['/1', 'body not contains "Fatal"', false, '{}'],
  ['/1/gzip', 'body not contains "Fatal"', false, '{}'],
  ['/1', 'body not matches "Fatal"', false, '{}'],
  ['/1', 'body not contains "Warning"', true, '{}'],
  ['/1', 'body matches "error$"', true, '{}'],
  ['/9', 'body contains "{}"', true, '{}'],
  ['/9', 'body not contains "Fatal"', false, 'first 8 MiB'],
  ['/9/gzip', 'body not contains "Fatal"', false, 'first 8 MiB'],
  ['/9', 'body matches " $"', false, 'first 8 MiB'],
  ['/1', 'body contains "Fatal"', false, 'first MiB'],
  ['/1', '$.error not exists', false, 'first MiB'],
  ['/0/compress', 'body not contains "Fatal"', false, 'cannot be decoded'],
])('%s: %s is %s', async (path, check, ok, actual) => {
  const { checks } = await tryOnce(requireTaskSpec({ load, request: to(path), checks: [check] }))
  expect(checks[0]!.ok).toBe(ok)
  expect(checks[0]!.actual).toContain(actual)
})

it.each([false, true])('a run names the limit (with steps: %s)', async (hasSteps) => {
  const step = { request: to('/9'), checks: ['body not contains "Fatal"'] }
  const { aggregate } = await runFlow({ load, ...(hasSteps ? { steps: [{ name: 'report', ...step }] } : step) })
  expect(aggregate.errors()[0]?.message).toContain('only the first 8 MiB of the body are read')
})

it('a default is not used for a value that may be in the unread part', async () => {
  const steps = [{ name: 'report', request: to('/1'), extract: { problem: 'body "Fatal" or "none"' } }]
  const { aggregate } = await runFlow({ load, steps })
  expect(aggregate.errors()[0]?.message).toContain('only the first MiB of the body is read')
})

it('the place where a message was cut is not taken for its end', () => {
  const matcher = messageMatcher({ expect: { answer: 'matches', text: 'ok$' } })!
  matcher.requestSent(Buffer.alloc(0), 1)
  const message = Buffer.from(`${' '.repeat(MIB - 2)}ok, but no`)
  matcher.part(message, 0, message.length)
  expect(matcher.end()).toBe(false)
})
