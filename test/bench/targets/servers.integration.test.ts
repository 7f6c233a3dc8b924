import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connect } from 'node:tls'
import { promisify } from 'node:util'
import { gunzipSync } from 'node:zlib'
import { Client } from 'undici'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { WebSocket } from 'ws'
import { trusting } from '../../../bench/targets/certificates.ts'
import { startNginx, type Nginx } from '../../../bench/targets/nginx.ts'
import { REPLY_ID, startWebSocketEcho } from '../../../bench/targets/start-echo.ts'
import { startRecordingTarget } from '../../../bench/targets/start-recording.ts'

describe.runIf(process.platform === 'linux')('the servers of the benchmarks', () => {
  let folder: string
  let nginx: Nginx
  /** The first core that this process may use. */
  let core: number
  beforeAll(async () => {
    core = Number(/Cpus_allowed_list:\s*(\d+)/.exec(readFileSync('/proc/self/status', 'utf8'))![1])
    folder = mkdtempSync(join(tmpdir(), 'stampede-bench-test-'))
    nginx = await startNginx(core, folder)
  })
  afterAll(async () => {
    await nginx.stop()
    rmSync(folder, { recursive: true })
  })

  /** Two responses over one connection. */
  async function twice(origin: string, path: string, allowH2 = true) {
    const client = new Client(origin, { allowH2, connect: { ca: readFileSync(nginx.root) } })
    onTestFinished(() => client.destroy())
    const get = async () => {
      const response = await client.request({ method: 'GET', path, headers: { 'accept-encoding': 'gzip' } })
      const bytes = Buffer.from(await response.body.arrayBuffer())
      const isGzipped = response.headers['content-encoding'] === 'gzip'
      const body = isGzipped ? gunzipSync(bytes) : bytes
      return { status: response.statusCode, id: String(response.headers['x-request-id']), body, isGzipped }
    }
    return [await get(), await get()] as const
  }

  function expectOwnIds(responses: Awaited<ReturnType<typeof twice>>): void {
    expect(responses.map(({ status, id, body }) => [status, body.includes(id)])).toEqual([
      [200, true],
      [200, true],
    ])
    expect(responses[0].id).not.toBe(responses[1].id)
  }

  describe.each(['url', 'tlsUrl', 'http2Url'] as const)('nginx at its %s', (origin) => {
    test.each(['/', '/10k', '/login', '/items', '/orders', '/page', '/1m'])(
      'gives each response of %s a new id, in its head and in its body',
      async (path) => expectOwnIds(await twice(nginx[origin], path)),
    )
  })

  test('responses have the size and the encoding that the tables name', async () => {
    const first = async (path: string) => (await twice(nginx.url, path))[0]
    expect((await first('/')).body).toHaveLength(100)
    expect((await first('/10k')).body).toHaveLength(10_240)
    expect((await first('/1m')).body).toHaveLength(2 ** 20 + 32)
    const { isGzipped, body } = await first('/items')
    expect([isGzipped, JSON.parse(body.toString()).items.length]).toEqual([true, 150])
  })

  test('nginx counts requests, but not the questions for their number', async () => {
    const before = await nginx.requests()
    await twice(nginx.http2Url, '/page')
    expect((await nginx.requests()) - before).toBe(2)
  })

  test('a tool that falls back to HTTP/1.1, or keeps a connection that should be new, gets errors', async () => {
    expect((await twice(nginx.http2Url, '/', false))[0].status).toBe(505)
    for (const path of ['/new-connection', '/new-session'])
      expect((await twice(nginx.tlsUrl, path)).map(({ status }) => status)).toEqual([200, 412])
  })

  test('a tool that resumes a TLS session that should be new gets an error', async () => {
    let session: Buffer | undefined
    const statusOf = async (path: string): Promise<string> => {
      const port = Number(new URL(nginx.tlsUrl).port)
      const socket = connect({ host: '127.0.0.1', port, ca: readFileSync(nginx.root), session })
      socket.on('session', (ticket) => (session = ticket)).write(`GET ${path} HTTP/1.0\r\n\r\n`)
      return (await socket.toArray()).join('').split(' ')[1]!
    }
    const statuses = [await statusOf('/new-session'), await statusOf('/new-connection'), await statusOf('/new-session')]
    expect(statuses).toEqual(['200', '200', '412'])
  })

  test('only a program that trusts the root accepts the chain of three certificates', async () => {
    const program = `const socket = tls.connect(${new URL(nginx.tlsUrl).port}, '127.0.0.1', () => {
      const server = socket.getPeerCertificate(true), { issuerCertificate: next } = server
      console.log([server, next, next.issuerCertificate].map((one) => one.subject.CN).join())
      socket.destroy()
    }).on('error', (error) => console.log(error.code))`
    const node = [process.execPath, '--use-openssl-ca', '-e', program]
    const outputOf = async ([file, ...args]: string[]) => (await promisify(execFile)(file!, args)).stdout.trim()
    expect(await outputOf(trusting(nginx.root, node))).toBe('server,intermediate,root')
    expect(await outputOf(node)).toBe('UNABLE_TO_GET_ISSUER_CERT_LOCALLY')
  })

  test('the target that records arrivals gives each response a new id', async () => {
    const target = await startRecordingTarget(core)
    onTestFinished(() => target.stop())
    expectOwnIds(await twice(new URL(target.url).origin, '/'))
  })

  test('the WebSocket server gives each reply a new id, and counts the messages', async () => {
    const echo = await startWebSocketEcho(core)
    onTestFinished(() => echo.stop())
    const socket = new WebSocket(echo.url)
    await once(socket, 'open')
    const replies: string[] = []
    for (const message of [`<${REPLY_ID}>`, `<${REPLY_ID}>`, 'plain']) {
      socket.send(message)
      replies.push(String(await once(socket, 'message').then(([data]) => data)))
    }
    socket.terminate()
    const withId = expect.stringMatching(/^<[\da-f-]{36}>$/)
    expect(replies).toEqual([withId, withId, 'plain'])
    expect(replies[0]).not.toBe(replies[1])
    expect(await echo.requests()).toBe(3)
  })
})
