import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import { createServer as createHttp2Server } from 'node:http2'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { parseSummary } from '../../src/shared/result-files/summary-schema.ts'
import { temporaryFolder } from '../support/folder.ts'
import { runCommand } from '../support/command.ts'

const folder = temporaryFolder()
const options = { dataDir: folder.path, cwd: folder.path }
const OWN = `00-${'1a'.repeat(16)}-${'2b'.repeat(8)}-01`
const SECRET = 'tok-4f9a81c2d7'
const PROTO = 'syntax = "proto3"; package t; message M {} service S { rpc Call (M) returns (M); }'
const hosts = { http1: '', http2: '' }
let seen: { path: string; header: string }[]

function respond(request: IncomingMessage, response: ServerResponse): void {
  const path = request.resume().url!
  seen.push({ path, header: String(request.headers['traceparent']) })
  if (path === '/hang') return
  if (path === '/old') return void response.writeHead(302, { location: '/new' }).end()
  if (path === '/login') return void response.end(JSON.stringify({ token: SECRET }))
  response.writeHead(200, { 'server-timing': ['db;dur=12', 'cache;desc="<b>"'], 'content-type': 'application/grpc' })
  response.addTrailers({ 'server-timing': 'total;dur=20', 'grpc-status': '0' })
  response.end(Buffer.alloc(5))
}
const servers = { http1: createServer(respond), http2: createHttp2Server(respond as () => void) }

beforeAll(async () => {
  for (const name of ['http1', 'http2'] as const) {
    await once(servers[name].listen(0, '127.0.0.1'), 'listening')
    hosts[name] = `127.0.0.1:${(servers[name].address() as AddressInfo).port}`
  }
})
beforeEach(() => void (seen = []))
afterAll(() => {
  for (const server of Object.values(servers)) server.close()
  folder.remove()
})

function file(name: string, content: string | object): string {
  writeFileSync(join(folder.path, name), typeof content === 'string' ? content : JSON.stringify(content))
  return name
}
const read = (name: string): string => readFileSync(join(folder.path, name), 'utf8')
const sentTo = (traceId: string | undefined) => seen.find(({ header }) => header.slice(3, 35) === traceId)?.path

async function run(...args: string[]) {
  const { stdout, stderr } = await runCommand(['run', ...args, '-o', `json=${file('r.json', '')}`], options)
  expect(read('r.json'), stderr).not.toBe('')
  const { tracing, points } = parseSummary(read('r.json'), 'r.json')
  return { ...tracing!, points, stdout }
}

test.each([
  ['HTTP/1.1', () => [`http://${hosts.http1}/a/{{seq}}`, '--threads', '2']],
  ['redirects', () => [`http://${hosts.http1}/old`, '--follow']],
  ['HTTP/2', () => [`http://${hosts.http2}/a`, '--http2']],
  ['gRPC', () => [`grpc://${hosts.http2}/t.S/Call`, '--proto', file('t.proto', PROTO)]],
])('with %s, Server-Timing is counted, and slow requests have the trace ids that the server saw', async (_, args) => {
  const { serverTiming, slowest } = await run(...args(), '-c', '2', '-n', '20', '--traceparent')
  expect(serverTiming).toMatchObject([
    { name: 'db', count: 20, p95: 12 },
    { name: 'total', count: 20, mean: 20 },
  ])
  for (const { header } of seen) expect(header).toMatch(/^00-[\da-f]{32}-[\da-f]{16}-01$/)
  expect(new Set(seen.map(({ header }) => header.slice(3, 35))).size).toBe(seen.length)
  expect(slowest).toHaveLength(5)
  for (const { url, traceId } of slowest) expect(sentTo(traceId)).toBe(new URL(url).pathname)
})

test('without the option no traceparent is sent, and the slowest requests are kept', async () => {
  const { slowest, stdout } = await run(`http://${hosts.http1}/login?token=abc`, '-c', '1', '-n', '1')
  expect(seen[0]!.header).toBe('undefined')
  expect(slowest).toMatchObject([{ status: 200, url: expect.not.stringContaining('abc') as string }])
  expect(stdout).not.toContain('slowest')
})

test.each(['http1', 'http2'] as const)('a request that times out over %s keeps its trace', async (name) => {
  const { slowest } = await run(
    `http://${hosts[name]}/hang`,
    `--${name}`,
    ...'-c 1 -n 1 --timeout 1s --traceparent'.split(' '),
  )
  expect(slowest).toMatchObject([{ status: 0, failed: true }])
  expect(sentTo(slowest[0]!.traceId)).toBe('/hang')
})

test('steps of scenarios keep their own traceparent, hide secrets, and link to traces in every output', async () => {
  const url = `http://${hosts.http1}`
  const load = { connections: 1, requests: 2 }
  const steps = [
    { name: 'login', request: { url: `${url}/login` }, extract: { token: '$.token' } },
    // It replaces the secret that it has sent.
    {
      name: 'pay',
      request: { url: `${url}/pay/{{step.token}}`, headers: { TraceParent: OWN } },
      extract: { token: 'header content-type' },
    },
  ]
  const task = file('task.json', { scenarios: { buy: { load, steps }, look: { load, request: { url } } } })
  const { serverTiming, points, stdout } = await run(
    task,
    '--trace-link',
    'https://t.example/{traceId}',
    '-o',
    'html=r.html',
  )
  expect(seen.filter(({ path }) => path === `/pay/${SECRET}`).map(({ header }) => header)).toEqual([OWN, OWN])
  expect(serverTiming.filter(({ name }) => name === 'db')).toMatchObject([
    { scenario: 'buy', step: 'pay', count: 2 },
    { scenario: 'look', count: 2 },
  ])
  expect(points.reduce((sum, point) => sum + (point.serverTiming?.[0]?.count ?? 0), 0)).toBe(4)
  expect(stdout).toMatch(/buy › pay › db +2 +12/)
  expect(read('r.html')).toContain('cache (&lt;b&gt;)')
  for (const output of [stdout, read('r.html')]) expect(output).toContain(`https://t.example/${'1a'.repeat(16)}`)
  expect(stdout + read('r.html') + read('r.json')).not.toContain(SECRET)
})

test('requests and gRPC calls of a script are traced', async () => {
  const script = `import http from 'k6/http'
    import grpc from 'k6/net/grpc'
    const client = new grpc.Client()
    client.load([], '${file('t.proto', PROTO)}')
    export default function () {
      http.get('http://${hosts.http1}/a')
      client.connect('${hosts.http2}', { plaintext: true })
      client.invoke('t.S/Call', {})
      client.invoke('t.S/Call', {}, { metadata: { traceparent: '${OWN}' } })
    }`
  const { serverTiming, slowest } = await run(file('s.js', script), '--traceparent')
  expect(serverTiming.map(({ step, count }) => `${step} ${count}`)).toEqual([
    'GET /a 1',
    'GET /a 1',
    '/t.S/Call 2',
    '/t.S/Call 2',
  ])
  expect(slowest.map(({ traceId }) => sentTo(traceId) ?? '').sort()).toEqual(['/a', '/t.S/Call', '/t.S/Call'])
  expect(seen[2]!.header).toBe(OWN)
})

test('trying a task shows the traceparent that was sent', async () => {
  const request = { url: `http://${hosts.http1}/a` }
  for (const work of [{ request }, { steps: [{ name: 'a', request }] }]) {
    const task = file('try.json', { ...work, load: { rate: 1, duration: '1s' }, tracing: true })
    expect((await runCommand(['try', task, '--full'], options)).stdout).toContain(seen.at(-1)!.header)
  }
})

test('a link that is no web address is refused', async () => {
  const { stderr } = await runCommand(
    ['run', `http://${hosts.http1}/`, '-r', '1', '-d', '1s', '--trace-link', 'file:///{traceId}'],
    options,
  )
  expect([stderr, seen]).toEqual([expect.stringContaining('--trace-link'), []])
})
