import http from 'node:http'
import { createGzip } from 'node:zlib'
import { describe, expect, it } from 'vitest'
import { WebSocketServer } from 'ws'
import { tryOnce } from '../../../../src/main/engine/try/try-once.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { closing, portOf } from '../../../support/closing.ts'
import { runCode, type CodeRun } from '../../../support/code-run.ts'
import { PATIENT } from '../../../support/entries.ts'
import { runFlow } from '../../../support/flow-run.ts'

/** Streams and WebSockets behind a redirect. The stream is compressed, and never ends. */

async function site(target = '') {
  const seen = { host: '', requests: [] as string[] }
  const location = (url: string) => (url === '/loop' ? url : `${target}/feed`)
  const server = http.createServer((request, response) => {
    seen.requests.push(`${request.method} ${request.url}`)
    request.resume()
    if (request.url !== '/feed') return response.writeHead(307, { location: location(request.url!) }).end()
    const packer = closing(createGzip())
    packer.pipe(response.writeHead(200, { 'content-type': 'text/event-stream', 'content-encoding': 'gzip' }))
    packer.write('data: {"id":7}\n\ndata: [DONE]\n\n')
    packer.flush()
  })
  const sockets = new WebSocketServer({ noServer: true })
  server.on('upgrade', (request, socket, head) => {
    const { url = '', headers } = request
    seen.requests.push([url, headers.cookie, headers.authorization].filter(Boolean).join(' '))
    if (url !== '/feed') socket.end(`HTTP/1.1 307 Moved\r\nLocation: ${location(url)}\r\nSet-Cookie: a=1\r\n\r\n`)
    else sockets.handleUpgrade(request, socket, head, (one) => one.on('message', (data) => one.send(String(data))))
  })
  seen.host = `127.0.0.1:${await portOf(closing(server))}`
  return seen
}

const load = { users: 1, iterations: 2 }
const transport = { follow: true, timeout: PATIENT }
const failures = ({ steps }: CodeRun) => steps.map(({ failure }) => failure)
const stream = (host: string) => ({
  method: 'POST',
  url: `http://${host}/old`,
  stream: 'sse',
  expect: 'contains "[DONE]"',
})
const socket = (host: string) => ({ url: `ws://${host}/old`, send: 'hi', expect: 'echo' })

describe.each([
  ['stream', stream],
  ['held stream', (host: string) => ({ ...stream(host), hold: '1ms' })],
  ['WebSocket', socket],
])('the %s of a step', (_, requestTo) => {
  it.each<[object, string | null]>([
    [{}, '307 Temporary Redirect'],
    [{ after: 'pm.variables.set("a", 1)' }, '307 Temporary Redirect'],
    [{ checks: ['status == 307'] }, null],
  ])('with %j and a redirect that it does not follow ends with %s', async (more, failure) => {
    const steps = [{ request: requestTo((await site()).host), ...more }]
    expect(failures(await runCode({ steps }))).toEqual([failure])
  })

  it('follows a redirect', async () => {
    const steps = [{ request: requestTo((await site()).host), checks: ['body matches "7|hi"'] }]
    expect(failures(await runCode({ steps, transport }, { iterations: 2 }))).toEqual([null, null])
  })
})

describe('a single request for a stream', () => {
  it('fails with a redirect that it does not follow', async () => {
    const tried = await tryOnce(requireTaskSpec({ load, request: stream((await site()).host) }))
    expect(tried).toMatchObject({ ok: false, status: 307 })
  })

  it('follows it to another server, whose events are counted and checked', async () => {
    const other = await site()
    const task = { load, transport, request: stream((await site(`http://${other.host}`)).host), checks: ['$.id == 7'] }
    expect(await tryOnce(requireTaskSpec(task))).toMatchObject({ ok: true, status: 200 })
    const { aggregate } = await runFlow(task)
    expect([aggregate.ledger(), aggregate.stream()]).toMatchObject([{ completed: 2, failed: 0 }, { chunks: 4 }])
    expect(other.requests).toEqual(Array(3).fill('POST /feed'))
  })
})

describe('a WebSocket that follows a redirect', () => {
  const auth = { type: 'bearer', token: 'secret' }

  it('has the cookies of the way, and stays open for later steps and iterations', async () => {
    const { host, requests } = await site()
    const steps = [{ request: socket(host), once: 'user' }, { request: socket(host) }]
    expect(failures(await runCode({ steps, transport, auth }, { iterations: 2 }))).toEqual([null, null, null])
    expect(requests).toEqual(['/old Bearer secret', '/feed a=1 Bearer secret'])
  })

  it('takes no credentials to another server, which must be allowed', async () => {
    const other = await site()
    const task = {
      steps: [{ request: socket((await site(`ws://${other.host}`)).host) }],
      transport,
      auth,
      cookies: false,
    }
    expect(failures(await runCode(task))).toEqual([null])
    expect(failures(await runCode(task, { mayReach: async () => false }))).toEqual([
      expect.stringContaining('redirect'),
    ])
    expect(other.requests).toEqual(['/feed'])
  })

  it('gives up after ten', async () => {
    const steps = [{ request: { url: `ws://${(await site()).host}/loop` } }]
    expect(failures(await runCode({ steps, transport }))).toEqual([expect.stringContaining('10')])
  })
})
