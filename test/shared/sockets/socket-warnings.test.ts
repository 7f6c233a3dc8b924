import { expect, test } from 'vitest'
import type { SocketLimits } from '../../../src/shared/cluster/socket-limits.ts'
import { socketWarnings, type Sender } from '../../../src/shared/sockets/socket-warnings.ts'
import { workloadsIn } from '../../../src/shared/task/scenarios/scenarios.ts'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'
import { taskLoad } from '../../../src/shared/task/workload/task-load.ts'

const LINUX: SocketLimits = {
  platform: 'linux',
  openFiles: 2 ** 20,
  ports: 28_232,
  timeWaitMs: 60_000,
  reuse: 'loopback',
}
const MAC: SocketLimits = { platform: 'darwin', openFiles: 61_440, ports: 16_384, timeWaitMs: 30_000 }
const WINDOWS: SocketLimits = { platform: 'win32', openFiles: null, ports: 16_384, timeWaitMs: 120_000 }
const NAMES: Record<string, string[]> = { 'two.test': ['10.0.0.1', '10.0.0.2'], localhost: ['::1', '127.0.0.1'] }

async function warnings(task: object, limits: SocketLimits, senders: Partial<Sender>[] = [{}]): Promise<string> {
  const workloads = workloadsIn(requireTaskSpec(task)).map(({ spec }) => ({ spec, load: taskLoad(spec).load }))
  const all = senders.map((one) => ({ name: '', machine: '', share: 1 / senders.length, limits, ...one }))
  return (await socketWarnings(workloads, all, async (host) => NAMES[host] ?? [])).map(({ text }) => text).join('\n')
}

const step = (url: string, more = {}) => ({ name: url.replace(/\W/g, ''), request: { url }, thinkTime: '5s', ...more })
const [a, b] = [step('http://a.test/'), step('http://b.test/')]
const users = (n: number, more = {}) => ({ users: n, duration: '5m', ...more })
const rate = (n: number, more = {}) => ({ rate: n, duration: '5m', ...more })
const script = (text: string) => ({ file: 'a.js', modules: { 'a.js': text } })
const twice = (more: object) => ({
  scenarios: { one: { load: users(600), steps: [a] }, two: { load: users(600, more), steps: [a] } },
})
const shared = { connectionScope: 'shared' }
const closing = { connectionScope: 'iteration' }
const matching = (text: string | null): unknown => (text === null ? '' : expect.stringContaining(text))

test.each<[string, object, string | null]>([
  ['users that fit', { load: users(980), steps: [a] }, null],
  [
    'too many users',
    { load: users(1000), steps: [a] },
    '1,040 open files on this machine, but the limit is 1,024. Raise it (ulimit -n 65536',
  ],
  ['fewer iterations than users', { load: { users: 2000, iterations: 10 }, steps: [a] }, null],
  ['counted iterations', { load: { users: 2000, iterationsPerUser: 1 }, steps: [a] }, '2,040'],
  ['a peak at the end', { load: { stages: [{ duration: '1m', users: 2000 }] }, steps: [a] }, '2,040'],
  ['two servers', { load: users(600), steps: [a, b] }, '1,240'],
  ['a server of the setup', { load: users(600), steps: [{ ...a, thinkTime: undefined, once: 'setup' }, b] }, null],
  [
    'a server of code',
    { load: users(600), steps: [{ ...a, after: 'pm.sendRequest("http://b.test/")' }] },
    '1,240 open files on this machine if each',
  ],
  ['the files of a page', { load: users(200), steps: [{ ...a, embedded: true }] }, '1,240'],
  [
    'these over HTTP/2',
    { load: users(200), steps: [{ ...a, embedded: true }], transport: { protocol: 'http2' } },
    null,
  ],
  ['scenarios together', twice({}), '1,240'],
  ['scenarios in turn', twice({ startAfter: '5m' }), null],
  ['shared connections', { load: users(5000, { ramp: '1m' }), steps: [a], transport: shared }, null],
  ['these without a ramp', { load: users(5000), steps: [a], transport: shared }, '5,040'],
  ['shared HTTP/2', { load: users(5000), request: a.request, transport: { protocol: 'http2' } }, null],
  [
    'an unknown protocol',
    { load: users(5000), request: { url: 'https://a.test/' } },
    'if the target does not offer HTTP/2',
  ],
  ['a high rate', { load: rate(50_000), request: a.request }, null],
  ['a rate with pauses', { load: rate(150), steps: [a, b] }, '1,540'],
  ['a limit of connections', { load: rate(150, { connections: 500 }), steps: [a, b] }, null],
  ['a pool', { load: rate(10, { userPool: 2000 }), steps: [a] }, '2,040'],
  [
    'a script',
    { load: users(2000), script: script('import http from "k6/http"') },
    '2,040 open files on this machine, but',
  ],
  ['a script without requests', { load: users(2000), script: script('export default () => {}') }, null],
])('1,024 open files and %s', async (_, task, text) => {
  expect(await warnings(task, { ...LINUX, openFiles: 1024 })).toEqual(matching(text))
})

const crowd = { load: users(15_000), steps: [a, b] }
const churn = (n: number, steps = [a], more = {}) => ({ load: rate(n, more), steps, transport: closing })

test.each<[string, object, SocketLimits, string | null]>([
  ['Linux has them for each server', crowd, LINUX, null],
  [
    'a proxy is one server',
    { ...crowd, transport: { proxy: 'http://p.test:3128' } },
    LINUX,
    '30,000 local ports on this machine, but there are only 28,232. Allow',
  ],
  ['macOS has them once', crowd, MAC, 'net.inet.ip.portrange.first'],
  ['Windows has them once', crowd, WINDOWS, 'netsh'],
  ['a source address has them once', crowd, { ...LINUX, sources: 1 }, '30,000'],
  ['source addresses add up', crowd, { ...MAC, sources: 2 }, null],
  ['the addresses of a name add up', { load: users(40_000), steps: [step('http://two.test/')] }, LINUX, null],
  ['470 new connections a second fit', churn(470), LINUX, null],
  ['500 do not', churn(500), LINUX, 'keeps its port for up to 60 s'],
  ['they do on macOS', churn(500), MAC, null],
  ['150 do not on Windows', churn(150), WINDOWS, '18,000'],
  ['a short run fits', churn(500, [a], { duration: '30s' }), LINUX, null],
  ['loopback reuses them', churn(500, [step('http://localhost/')]), LINUX, null],
  ['Linux limits TIME_WAIT', churn(500), { ...LINUX, maxTimeWait: 16_384 }, null],
  ['users reconnect after their pauses', { load: users(3000), steps: [a], transport: closing }, LINUX, '39,000'],
  ['without keep-alive, the server closes', { ...churn(5000), transport: { keepAlive: false } }, LINUX, null],
  ['over TCP, it does not', { load: rate(500), request: { url: 'tcp://a.test:7' } }, LINUX, '30,000'],
])('ports: %s', async (_, task, limits, text) => {
  expect(await warnings(task, limits)).toEqual(matching(text))
})

test('workers on one machine have their own files, but the same ports', async () => {
  const [task, limits] = [
    { load: users(30_000), steps: [a] },
    { ...LINUX, openFiles: 20_000 },
  ]
  expect(await warnings(task, limits, [{ name: 'w1' }, { name: 'w2' }])).toMatch(/^.*30,000 local ports on w1, w2.*$/)
  expect(await warnings(task, limits, [{ name: 'w1' }, { name: 'w2', machine: 'other' }])).toBe('')
})
