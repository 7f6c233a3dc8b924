import { readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { WebSocketServer } from 'ws'
import { startCli } from '../support/cli.ts'
import { closing, portOf } from '../support/closing.ts'
import { temporaryFolder } from '../support/folder.ts'
import { grpcServer } from '../support/grpc-server.ts'

const IMPORTS = `import http from 'k6/http'; import exec from 'k6/execution'; import { sleep } from 'k6'`

/** `sent` has the paths that each connection has carried. */
async function run(script: string, flags: string[] = []) {
  const { path, remove } = temporaryFolder()
  onTestFinished(remove)
  const paths = new Map<unknown, string[]>()
  const server = createServer({ keepAliveTimeout: 600_000 }, ({ socket, url }, response) => {
    paths.set(socket, [...(paths.get(socket) ?? []), url!])
    response.writeHead(url === '/500' ? 500 : 200).end()
  })
  const sockets = new WebSocketServer({ server })
  onTestFinished(() => sockets.close())
  const host = `127.0.0.1:${await portOf(closing(server))}`
  const get = `const get = (...parts) => http.get('http://HOST/' + parts.join('/'))`
  writeFileSync(join(path, 'a.js'), [IMPORTS, get, script].join('\n').replaceAll('HOST', host))
  const args = ['run', 'a.js', '--summary-export', 's.json', ...flags]
  const ended = await startCli(args, { dataDir: join(path, 'data'), cwd: path }).ended
  const read = (name: string): string => readFileSync(join(path, name), 'utf8')
  return { ...ended, read, metrics: JSON.parse(read('s.json')).metrics, sent: [...paths.values()].sort() }
}

test('at a rate, all pre-allocated users log in, each on its own connection', async () => {
  const { sent } = await run(`export const options = { scenarios: {
      a: { executor: 'constant-arrival-rate', rate: 50, duration: '1s', preAllocatedVUs: 50 } } }
    export default function () { if (__ITER === 0) get('login'); get(__VU) }`)
  expect(sent).toEqual(Array.from({ length: 50 }, (_, i) => ['/login', `/${i + 1}`]).sort())
})

test('users keep variables, __ITER and connections in a later scenario, on several threads', async () => {
  const { sent, stdout, metrics } = await run(
    `const one = { executor: 'per-vu-iterations', maxDuration: '5s', gracefulStop: '0s' }
    export const options = { thresholds: { 'http_reqs{scenario:work}': ['count>0'] }, scenarios: {
      warm: { ...one, vus: 2, exec: 'warm', env: { A: 'a' } },
      work: { ...one, vus: 3, exec: 'work', env: { B: 'b' }, startTime: '5s' },
    } }
    let token
    export function warm() { get(__VU, token = 't' + __VU, __ENV.A, __ENV.B) }
    export function work() { get(__VU, token, __ENV.A, __ENV.B, __ITER, __ITER === 0, exec.vu.iterationInScenario === 0) }`,
    ['--threads', '2'],
  )
  expect(sent).toEqual([
    ['/1/t1/a/', '/1/t1//b/1/false/true'],
    ['/2/t2/a/', '/2/t2//b/1/false/true'],
    ['/3///b/0/true/true'],
  ])
  expect(metrics['http_reqs{scenario:work}'].count).toBe(3)
  expect(stdout).not.toContain('without their variables')
})

// Each stage outlasts a stall of the machine. The first visits would end during the second ones.
test('a user that a ramp has interrupted returns with its variables and its connection', async () => {
  const { sent } = await run(`import ws from 'k6/ws'
    const stages = [[4, 2], [0, 0], [4, 0], [0, 2], [4, 2]].map(([s, target]) => ({ duration: s + 's', target }))
    export const options = { scenarios: { a: { executor: 'ramping-vus', startVUs: 2, stages, gracefulRampDown: '0s' } } }
    let visits = 0
    export default function () {
      const visit = visits++
      get(__VU, __ITER, visit)
      if (visit > 0) sleep(4)
      else if (__VU === 1) sleep(10)
      else ws.connect('ws://HOST', (socket) => socket.setTimeout(() => get('timer'), 10000))
      get('end', visit)
    }`)
  expect(sent).toEqual([1, 2].map((user) => [`/${user}/0/0`, `/${user}/1/1`, '/end/1']))
})

test('a gRPC client stays connected in a later scenario, and its calls are no HTTP requests', async () => {
  const { port } = await grpcServer({ reflection: true })
  const { code, metrics } = await run(`import grpc from 'k6/net/grpc'
    const one = { executor: 'per-vu-iterations', maxDuration: '5s', gracefulStop: '0s' }
    export const options = { scenarios: { a: one, b: { ...one, startTime: '5s' } },
      thresholds: { http_reqs: ['count<1'], http_req_failed: ['rate<0.1'], 'grpc_req_duration{scenario:b}': ['max>0'] } }
    const client = new grpc.Client()
    export default function () {
      if (__ITER === 0) client.connect('127.0.0.1:${port}', { plaintext: true, reflect: true })
      client.invoke('shop.v1.Cart/Fail', { count: 5 })
    }`)
  expect(metrics).toMatchObject({
    http_reqs: { count: 0 },
    http_req_failed: { passes: 0, fails: 0 },
    http_req_duration: { max: 0 },
    'grpc_req_duration{scenario:b}': { count: 1 },
  })
  expect(code).toBe(0)
})

test('WebSockets are no part of the http_* metrics in thresholds, summaries and outputs', async () => {
  const { code, metrics, stdout, read } = await run(
    `import ws from 'k6/ws'
    export const options = { thresholds: { http_req_failed: ['rate<0.4'], http_reqs: ['count<3'], http_req_duration: ['p(95)<60000'] } }
    const chat = () => ws.connect('ws://HOST', (socket) => socket.on('open', () => socket.close()))
    export function setup() { get(200); chat() }
    export default function () { get(500); chat(); chat() }
    export const handleSummary = ({ metrics }) => ({ stdout: String(metrics.http_req_waiting.values.count) })`,
    ['--out', 'k6-csv=all.csv'],
  )
  expect([code, stdout, read('all.csv').match(/^http_reqs,/gm)!.length]).toEqual([99, '2', 2])
  expect(metrics).toMatchObject({
    http_req_failed: { passes: 1, fails: 1, thresholds: { 'rate<0.4': true } },
    http_reqs: { count: 2, thresholds: { 'count<3': false } },
    http_req_duration: { count: 2, thresholds: { 'p(95)<60000': false } },
  })
  expect(Object.keys(metrics).join()).not.toContain('101')
})
