import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { dirname, join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { WebSocketServer } from 'ws'
import { grpcServer, SHOP_PROTO } from '../support/grpc-server.ts'
import { startCli, summaryOf } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { runCommand } from '../support/command.ts'

/** Starts a target that counts requests. Writes the files to a new folder, replacing `TARGET` with its address. */
async function given(files: Record<string, string>) {
  const place = temporaryFolder()
  const folder = join(place.path, 'scripts')
  const counts: Record<string, number> = {}
  const server = createServer((request, response) => {
    const place = `${request.method} ${request.url}`
    counts[place] = (counts[place] ?? 0) + 1
    if (request.url === '/closed') return request.socket.destroy()
    request.resume().on('end', () => {
      response.statusCode = request.url!.startsWith('/missing') ? 404 : 200
      response.end(JSON.stringify({ token: 'abc', authorization: request.headers.authorization ?? null }))
    })
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => {
    server.close()
    place.remove()
  })
  const target = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), text.replaceAll('TARGET', target))
  }
  const options = { dataDir: join(place.path, 'data'), cwd: folder, env: { BASE: target } }
  const start = (...args: string[]) => startCli(['run', ...args], options)
  return { folder, counts, start, run: (...args: string[]) => runCommand(['run', ...args], options) }
}

const SHOP = {
  'load/shop.js': `
import http from 'k6/http'
import { check, group, sleep } from 'k6'
import { headersOf } from '../lib/headers.ts'
const users = JSON.parse(open(import.meta.resolve('../data/users.json')))
export const options = {
  vus: 2,
  iterations: 10,
  thresholds: { http_req_duration: ['p(95)<60000'], checks: ['rate==1'], 'http_req_duration{name:order}': ['max<60000'] },
}
export function setup() {
  return { token: http.post('TARGET/login', '{}').json('token') }
}
export default function ({ token }) {
  group('checkout', () => {
    const headers = headersOf(token)
    const response = http.get(\`TARGET/orders/\${users[0]}\`, { headers, tags: { name: 'order' } })
    check(response, { 'is authorized': (r) => r.json('authorization') === 'Bearer abc' })
  })
  sleep(0.01)
}
export function teardown({ token }) {
  http.del(\`TARGET/login/\${token}\`)
}
`,
  'lib/headers.ts': 'export const headersOf = (token: string): object => ({ authorization: `Bearer ${token}` })\n',
  'data/users.json': '["ada"]',
}

describe('stampede run script.js', () => {
  test('executes setup(), the iterations of the options and teardown(), with imports and files', async () => {
    const { counts, run } = await given(SHOP)
    const ended = await run('load/shop.js', '--json')
    const { ledger, steps, checks, thresholds, verdict } = summaryOf(ended)
    expect(counts).toEqual({ 'POST /login': 1, 'GET /orders/ada': 10, 'DELETE /login/abc': 1 })
    expect(ledger).toMatchObject({ planned: 10, completed: 10, failed: 0 })
    expect(steps).toMatchObject([
      { name: 'order', requests: 10 },
      { name: 'checkout', transaction: true, requests: 10 },
    ])
    expect(checks).toMatchObject([{ expression: 'checkout: is authorized', passed: 10, failed: 0 }])
    expect(thresholds.map(({ ok }) => ok)).toEqual([true, true, true])
    expect([verdict, ended.code]).toEqual(['passed', 0])
  })

  test('both k6 flags and Stampede flags change the load', async () => {
    const { counts, run } = await given(SHOP)
    expect(summaryOf(await run('load/shop.js', '-u', '3', '-i', '6', '--json')).ledger).toMatchObject({ completed: 6 })
    expect(counts['GET /orders/ada']).toBe(6)
    expect(summaryOf(await run('load/shop.js', '-r', '20', '-d', '1s', '--json')).ledger).toMatchObject({ planned: 20 })
  })

  test('opens WebSockets, and its thresholds can limit them', async () => {
    const server = new WebSocketServer({ port: 0, host: '127.0.0.1' })
    onTestFinished(() => server.close())
    server.on('connection', (socket) => socket.on('message', (data) => socket.send(`${String(data)} too`)))
    await new Promise((resolve) => server.once('listening', resolve))
    const { run } = await given({
      'chat.js': `import ws from 'k6/ws'
import { check } from 'k6'
export const options = { iterations: 3, thresholds: { ws_sessions: ['count>=3'], ws_connecting: ['p(95)<60000'] } }
export default function () {
  const response = ws.connect('ws://127.0.0.1:${(server.address() as AddressInfo).port}/chat', (socket) => {
    socket.on('open', () => socket.send('hello'))
    socket.on('message', (text) => {
      check(text, { 'is a reply': (t) => t === 'hello too' })
      socket.close()
    })
  })
  check(response, { 'is open': (r) => r.status === 101 })
}`,
    })
    const { checks, steps, thresholds, verdict } = summaryOf(await run('chat.js', '--json'))
    expect(checks).toMatchObject([
      { expression: 'is a reply', passed: 3 },
      { expression: 'is open', passed: 3 },
    ])
    expect(steps).toMatchObject([{ name: 'WS /chat', requests: 3, failed: 0 }])
    expect(thresholds.map(({ ok }) => ok)).toEqual([true, true])
    expect(verdict).toBe('passed')
  })

  test('calls a gRPC service whose .proto file the script loads, and its thresholds can limit the calls', async () => {
    const server = await grpcServer()
    const { run } = await given({
      'protos/shop.proto': readFileSync(SHOP_PROTO, 'utf8'),
      'load/shop.js': `import grpc from 'k6/net/grpc'
import { check } from 'k6'
const client = new grpc.Client()
client.load(['../protos'], 'shop.proto')
export const options = { iterations: 3, thresholds: { grpc_req_duration: ['p(95)<60000'] } }
export default function () {
  client.connect('127.0.0.1:${server.port}', { plaintext: true })
  const response = client.invoke('shop.v1.Cart/Add', { sku: 'A1' })
  check(response, { 'is OK': ({ status }) => status === grpc.StatusOK })
  client.close()
}`,
    })
    const { checks, steps, thresholds, verdict } = summaryOf(await run('load/shop.js', '--json'))
    expect(server.calls).toEqual({ Add: 3 })
    expect(checks).toMatchObject([{ expression: 'is OK', passed: 3 }])
    expect(steps).toMatchObject([{ name: '/shop.v1.Cart/Add', requests: 3, failed: 0 }])
    expect(thresholds.map(({ ok }) => ok)).toEqual([true])
    expect(verdict).toBe('passed')
  })

  test('checks and metrics in setup() and teardown() count in the result, with their thresholds', async () => {
    const { run, folder } = await given({
      'a.js': `import { check, group } from 'k6'
import { Trend } from 'k6/metrics'
const size = new Trend('size')
export const options = {
  scenarios: { buy: { executor: 'shared-iterations', iterations: 2, tags: { kind: 'load' } } },
  thresholds: { checks: ['rate>0.9'], size: ['avg>0'], 'size{kind:load}': ['max>0'], 'size{scenario:buy}': ['min>0'] },
}
export function setup() { size.add(1); group('login', () => check(1, { works: (value) => value === 2 })) }
export default () => size.add(2) && check(1, { 'is one': (value) => value === 1 })
export function teardown() { size.add(7); check(1, { 'is clean': () => true }) }
export const handleSummary = (data) => ({ 'groups.json': JSON.stringify(data.root_group.groups.map(({ name }) => name)) })`,
    })
    const ended = await run('a.js', '--json')
    const { checks, thresholds, verdict, reason } = summaryOf(ended)
    expect(checks).toEqual([
      { expression: 'is one', passed: 2, failed: 0 },
      { expression: 'setup: login: works', passed: 0, failed: 1, groups: ['login'] },
      { expression: 'teardown: is clean', passed: 1, failed: 0, groups: [] },
    ])
    expect(thresholds).toMatchObject([{ value: 75, ok: false }, { value: 3 }, { value: 2 }, { value: 2 }])
    expect([verdict, reason, ended.code]).toEqual(['failed', expect.stringContaining('75%'), 99])
    expect(readFileSync(join(folder, 'groups.json'), 'utf8')).toBe('["setup","teardown"]')
  })

  test('ends with 99 if a threshold fails', async () => {
    const { run } = await given({
      'a.js': `import http from 'k6/http'
export const options = { iterations: 2, thresholds: { http_req_failed: ['rate<0.1'] } }
export default () => http.get(__ENV.BASE + '/missing')`,
    })
    expect((await run('a.js')).code).toBe(99)
  })

  test('passes the results to handleSummary(), which prints and writes files', async () => {
    const { folder, run } = await given({
      'a.js': `import http from 'k6/http'
export const options = { iterations: 3 }
export default () => http.get(__ENV.BASE + __ENV.PATH_OF)
export const handleSummary = (data) => ({
  stdout: data.metrics.http_reqs.values.count + ' requests',
  'summary.json': JSON.stringify(data.metrics.iterations.values.count),
  '../../outside.txt': 'x',
})`,
    })
    const { stdout, stderr, code } = await run('a.js', '-e', 'PATH_OF=/x')
    expect([stdout, code]).toEqual(['3 requests', 0])
    expect(readFileSync(join(folder, 'summary.json'), 'utf8')).toBe('3')
    expect(stderr).toContain('cannot write ../../outside.txt')
  })

  const SCENARIOS = `import http from 'k6/http'
import exec from 'k6/execution'
const executor = 'per-vu-iterations'
export const options = {
  scenarios: {
    read: { executor, vus: 2, iterations: 2, exec: 'read', tags: { kind: 'page' } },
    write: { executor, exec: 'write', env: { TO: 'b' }, startTime: '1s' },
  },
  thresholds: {
    iterations: ['count>=5'],
    'http_reqs{scenario:read}': ['count>=4'],
    'http_reqs{kind:page}': ['count>=4', 'count<5'],
  },
}
export const setup = () => http.post(__ENV.BASE + '/setup').json('token')
export const read = (token) => http.get(__ENV.BASE + '/a/' + token + '/' + exec.scenario.name)
export const write = (token) => http.post(__ENV.BASE + '/' + __ENV.TO + '/' + token)`

  test('executes all scenarios in one run, each with its function, environment and thresholds', async () => {
    const { counts, run } = await given({ 'a.js': SCENARIOS })
    const ended = await run('a.js', '--json')
    expect(counts).toEqual({ 'POST /setup': 1, 'GET /a/abc/read': 4, 'POST /b/abc': 1 })
    const { ledger, scenarios, thresholds, verdict } = summaryOf(ended)
    expect([ended.code, verdict, ledger.completed]).toEqual([0, 'passed', 5])
    expect(thresholds).toMatchObject([
      { expression: 'iterations>=5', value: 5 },
      { expression: '"http_reqs{kind:page}": count>=4', value: 4 },
      { expression: '"http_reqs{kind:page}": count<5', value: 4 },
    ])
    expect(scenarios).toMatchObject([
      { name: 'read', ledger: { completed: 4 }, thresholds: [{ expression: 'requests>=4', value: 4 }] },
      { name: 'write', ledger: { completed: 1 }, thresholds: [] },
    ])
  })

  test('executes one of several scenarios', async () => {
    const { counts, run } = await given({ 'a.js': SCENARIOS })
    const refused = await run('a.js', '--scenario', 'writes')
    expect([refused.code, refused.stderr]).toEqual([2, expect.stringContaining('Did you mean "write"?')])
    await run('a.js', '--scenario', 'write')
    expect(counts).toEqual({ 'POST /setup': 1, 'POST /b/abc': 1 })
  })

  test('Ctrl-C during setup() ends the command without a run', async () => {
    const { counts, start } = await given({
      'a.js': `import http from 'k6/http'
import { sleep } from 'k6'
export function setup() { console.log('waiting'); sleep(50) }
export default () => http.get(__ENV.BASE)`,
    })
    const { child, ended, waitForOutput } = start('a.js')
    await waitForOutput(/waiting/)
    child.kill('SIGINT')
    expect((await ended).code).toBe(130)
    expect(counts).toEqual({})
  })

  test('Ctrl-C ends the command while the init code of a user is in an endless loop', async () => {
    const { start } = await given({
      'a.js': `if (__VU === 1) { console.log('looping'); for (;;) {} }\nexport default () => {}`,
    })
    const { child, ended, waitForOutput } = start('a.js')
    await waitForOutput(/looping/)
    child.kill('SIGINT')
    expect((await ended).code).toBe(130)
  })

  test('setup(), all threads and teardown() get the same random SharedArray', async () => {
    const { counts, run } = await given({
      'a.js': `import http from 'k6/http'
import { SharedArray } from 'k6/data'
const users = new SharedArray('users', () => [crypto.randomUUID()])
const send = () => void http.get(__ENV.BASE + '/' + users[0], { tags: { name: 'user' } })
export { send as setup, send as teardown, send as default }`,
    })
    expect((await run('a.js', '-u', '2', '-i', '2', '--threads', '2')).code).toBe(0)
    expect(Object.values(counts)).toEqual([4])
  })

  test('a task file can name a script and set the load', async () => {
    const { counts, run } = await given({ ...SHOP, 'task.yaml': 'script: load/shop.js\nload: { requests: 4 }' })
    expect((await run('task.yaml')).code).toBe(0)
    expect(counts['GET /orders/ada']).toBe(4)
  })
})
