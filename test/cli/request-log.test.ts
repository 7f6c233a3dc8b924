import { once } from 'node:events'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from 'vitest'
import { WebSocketServer } from 'ws'
import type { RequestLine } from '../../src/main/engine/measure/log/formats.ts'
import { execute } from '../../src/main/kit/run.ts'
import { parseCsv } from '../../src/shared/csv.ts'
import { startCli, type Ended } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { runCommand } from '../support/command.ts'
import { entries } from '../support/entries.ts'
import { grpcServer } from '../support/grpc-server.ts'
import { startRedis } from '../support/redis.ts'

const folder = temporaryFolder()
const options = { dataDir: folder.path, cwd: folder.path }
const TOKEN = 'tok-4f9a81c2d7'
let url: string
let seen: string[]

const server = createServer(({ method, url: path, socket }, response) => {
  seen.push(`${method} ${url}${path}`)
  if (path === '/old') response.writeHead(302, { location: '/page' }).end()
  else if (path === '/page') response.writeHead(200, { 'content-type': 'text/html' }).end('<img src="/a.png">')
  else if (path === '/gone') response.writeHead(404).end()
  else if (path === '/closed') socket.destroy()
  else response.end(JSON.stringify({ access_token: TOKEN }))
})
new WebSocketServer({ server }).on('connection', (socket, request) => {
  seen.push(`GET ${url.replace('http', 'ws')}${request.url}`)
  socket.on('message', (data) => socket.send(String(data as Buffer)))
})

beforeAll(async () => {
  await once(server.listen(0, '127.0.0.1'), 'listening')
  url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
})
beforeEach(() => void (seen = []))
afterAll(() => {
  server.close().closeAllConnections()
  folder.remove()
})

function file(name: string, content: string | object): string {
  writeFileSync(join(folder.path, name), typeof content === 'string' ? content : JSON.stringify(content))
  return name
}

function read(name: string): string {
  const bytes = readFileSync(join(folder.path, name))
  return String(name.endsWith('.gz') ? gunzipSync(bytes) : bytes)
}

const linesOf = (name: string): RequestLine[] =>
  read(name)
    .split('\n')
    .slice(0, -1)
    .map((line) => JSON.parse(line) as RequestLine)
const run = (...args: string[]): Promise<Ended> => runCommand(['run', ...args], options)
const step = (name: string, path: string, more = {}): object => ({ name, request: { url: url + path }, ...more })

async function logged(...args: string[]): Promise<RequestLine[]> {
  expect((await run(...args, '--request-log', 'log.jsonl')).stderr).toContain('Requests logged in log.jsonl')
  return linesOf('log.jsonl')
}

function expectAsServer(lines: RequestLine[]): void {
  expect(lines.map((line) => `${line.method} ${line.url}`).sort()).toEqual(seen.sort())
}

test('the log of steps has each request that the server saw: tokens, setup, redirects, files and resent ones', async () => {
  const steps = [
    step('prepare', '/prepare', { once: 'setup' }),
    step('visit', '/old', { embedded: true }),
    step('closed', '/closed', { onFailure: 'continue' }),
    step('clean', '/clean', { once: 'teardown' }),
  ]
  const auth = { type: 'oauth2', tokenUrl: `${url}/oauth`, clientId: 'shop', clientSecret: 'very-secret' }
  const lines = await logged(
    file('steps.json', { load: { connections: 2, requests: 4 }, auth, steps }),
    '--follow',
    '--threads',
    '2',
  )
  expectAsServer(lines)
  expect(lines.filter(({ iteration }) => iteration === 1)).toMatchObject([
    { step: 'visit', status: 302, error_kind: null },
    { step: 'visit', status: 200, url: `${url}/page` },
    { step: 'visit', status: 200, url: `${url}/a.png` },
    { step: 'closed', status: null, error_kind: 'resent' },
    { step: 'closed', status: null, error_kind: 'eof' },
  ])
  expect(new Set(lines.map(({ user }) => user))).toEqual(new Set([null, 1, 2]))
  expect(lines.find((line) => line.step === 'setup: prepare')!.connect_ms).toBeGreaterThan(0)
  expect(lines.at(-1)!.step).toBe('teardown: clean')
})

test('the log has no secrets of the task, of its rows or of responses', async () => {
  const pins = Array.from({ length: 150 }, (_, i) => `hidden ${i}/x`)
  const data = { users: { csv: file('users.csv', `pin\n${pins.join('\n')}\n`), secret: ['pin'] } }
  const steps = [
    step('login', '/{{env.KEY}}/{{users.pin}}?password=hidden', { extract: { token: '$.access_token' } }),
    step('use', '/use/{{step.token}}', { checks: ['$.access_token == "other"'] }),
  ]
  const lines = await logged(
    file('secrets.json', { load: { connections: 2, requests: 150 }, env: { KEY: 'hidden-key' }, data, steps }),
  )
  expect(new Set(lines.map((line) => line.url))).toEqual(new Set([`${url}/•••/•••?password=•••`, `${url}/use/•••`]))
  expect(read('log.jsonl')).not.toContain(TOKEN)
})

test('the commands of the manual write CSV, and the failed requests as compressed JSON lines', async () => {
  file('checkout.yaml', { load: { connections: 1, requests: 2 }, steps: [step('a, "b"', '/'), step('gone', '/gone')] })
  const manual = readFileSync(new URL('../../docs/reference/request-log.md', import.meta.url), 'utf8')
  for (const [, command] of manual.matchAll(/^stampede run (.*)/gm)) await run(...command!.split(' '))
  const [header, ...rows] = parseCsv(read('requests.csv'), ',').rows
  expect(rows.map((row) => row[header!.indexOf('step')])).toEqual(['a, "b"', 'gone', 'a, "b"', 'gone'])
  for (const field of header!) expect(manual).toContain(`\`${field}\``)
  expect(linesOf('failed.jsonl.gz')).toMatchObject(
    [1, 2].map((iteration) => ({ iteration, status: 404, error_kind: 'check' })),
  )
})

test.each([
  ['/item/{{seq}}', []],
  ['/old', ['--follow']],
])('a single request to %s is logged as it was sent, with its failed check', async (path, flags) => {
  const lines = await logged(url + path, '-c', '3', '-n', '9', '--check', 'status == 201', ...flags)
  expectAsServer(lines)
  expect(lines.filter((line) => line.error_kind === 'check').map(({ status }) => status)).toEqual(Array(9).fill(200))
})

test.each([
  ['ws', 'hello'],
  ['tcp', 'GET / HTTP/1.1\r\nHost: a\r\n\r\n'],
])('each message over %s has a line', async (scheme, message) => {
  const target = url.replace('http', scheme)
  const line = { url: expect.stringContaining(target), method: null, error_kind: null }
  expect(await logged(target, '-c', '1', '-n', '2', '--send', message)).toMatchObject([line, line])
})

test('each gRPC call has a line', async () => {
  const grpc = await grpcServer({ reflection: true })
  const lines = await logged(`${grpc.url}Add`, '-c', '2', '-n', '6')
  expect(lines.filter((line) => line.url === `${grpc.url}Add` && line.error === null)).toHaveLength(6)
})

test('each request of a script is logged, printed by --http-debug, and has its line in --console-output', async () => {
  const script = `import http from 'k6/http'
    import ws from 'k6/ws'
    export function setup() { http.get('${url}/old'); ws.connect('${url.replace('http', 'ws')}/chat', (s) => s.close()) }
    export default function () { http.get('${url}/who/' + __VU); console.log('ROW,' + __VU) }`
  const flags = '-u 20 -i 160 --console-output rows.log --http-debug --request-log script.jsonl'.split(' ')
  const { stderr } = await run(file('each.js', script), ...flags)
  const rows = readFileSync(join(folder.path, 'rows.log'), 'utf8')
  expect(rows.match(/^time="\S+" level=info msg="ROW,\d+"$/gm)).toHaveLength(160)
  expect(stderr.match(/> GET \S+\/who\//g)).toHaveLength(160)
  expect(stderr).toContain('< location: /page')
  expect(stderr).not.toMatch(/ROW|access_token/)
  const lines = linesOf('script.jsonl')
  expectAsServer(lines)
  expect(lines.filter((line) => line.url === `${url}/who/${line.user}`)).toHaveLength(160)
})

test('the command says how many lines the size limit left out', async () => {
  const { code, stderr } = await run(
    url,
    '-c',
    '2',
    '-n',
    '50',
    '--request-log',
    'cut.jsonl',
    '--request-log-limit',
    '2kb',
  )
  expect(code).toBe(0)
  expect(read('cut.jsonl').length).toBeLessThanOrEqual(2000)
  expect(stderr).toContain(`Lines left out: ${50 - linesOf('cut.jsonl').length}.`)
})

test.skipIf(!existsSync('/dev/full'))('a full disk does not stop the run, but fails the command', async () => {
  const { code, stderr } = await run(url, '-c', '1', '-n', '5', '--request-log', '/dev/full')
  expect([code, seen.length]).toEqual([5, 5])
  expect(stderr).toMatch(/ENOSPC.*Lines left out: 5\./)
})

test.each([
  ['--request-log none/log.csv', 'cannot be written'],
  ['--request-log .', 'cannot be written'],
  ['--request-log-failed', 'no file'],
  ['--request-log old.csv --request-log-limit much', 'not a valid size'],
  ['--request-log old.csv --request-log-format xml', 'csv, jsonl'],
  ['--request-log old.csv -o old.csv', 'cannot both be written'],
  ['--request-log old.csv --rate fast', 'fast'],
])('%s is refused before the start, and an earlier log stays', async (flags, message) => {
  file('old.csv', 'earlier')
  expect(await run(url, '-n', '1', ...flags.split(' '))).toMatchObject({
    code: 2,
    stderr: expect.stringContaining(message),
  })
  expect([seen, read('old.csv')]).toEqual([[], 'earlier'])
})

test('the library writes a log', async () => {
  const requestLog = join(folder.path, 'library.jsonl')
  const all = { ...entries, renderer: new URL('about:blank') }
  const summary = await execute({ url, connections: 1, requests: 1 }, { requestLog }, new AbortController().signal, all)
  expect(linesOf('library.jsonl')).toMatchObject([{ run: summary.run.id, status: 200 }])
})

test('on a cluster, one log has the requests of all nodes, and a worker can also keep its own', async () => {
  const redis = await startRedis()
  const workers = [['w1', '--request-log', 'worker.csv'], ['w2']].map(([name, ...flags]) =>
    startCli(['worker', '--redis', redis.url, '--allow-scripts', '--strategy', 'even', ...flags], {
      ...options,
      dataDir: join(folder.path, name!),
      env: { STAMPEDE_NODE_NAME: name! },
    }),
  )
  onTestFinished(async () => {
    for (const worker of workers) worker.child.kill('SIGKILL')
    await redis.stop()
  })
  const load = { users: 6, iterations: 12 }
  const login = step('login', '/visit/login', { once: 'user', extract: { token: '$.access_token' } })
  const page = step('page', '/visit/page?token={{step.token}}', { thinkTime: '50ms' })
  const scenarios = {
    visit: { load, steps: [step('prepare', '/visit/prepare', { once: 'setup' }), login, page] },
    coded: { load, steps: [step('buy', '/coded', { after: 'pm.test("ok", () => {})' })] },
  }
  const flags = `--redis ${redis.url} --workers 2 --request-log all.jsonl --out k6-json=k6.json --json`.split(' ')
  flags.push('--strategy', 'even')
  const { stdout, stderr } = await runCommand(['run', file('two.json', { scenarios }), ...flags], {
    ...options,
    env: { STAMPEDE_NODE_NAME: 'laptop' },
  })
  const lines = linesOf('all.jsonl') as (RequestLine & { node: string })[]
  seen = seen.map((request) => request.replace(TOKEN, '•••'))
  expectAsServer(lines)
  expect(stderr).toContain(`Requests logged in all.jsonl: ${seen.length}`)
  for (const line of lines) expect(line.url).toContain(`${url}/${line.scenario}`)
  const { nodes } = JSON.parse(stdout).requestLog[0]
  expect(nodes.map(({ name }) => name).sort()).toEqual(['laptop', 'w1', 'w2'])
  for (const node of nodes) {
    expect(node.missing).toEqual({})
    expect(lines.filter((line) => line.node === node.name)).toHaveLength(node.lines)
  }
  expect(read('k6.json').match(/"name":"http_reqs"/g)).toHaveLength(1)
  expect(read('k6.json').match(/^\{"metric":"http_reqs".*"node":"/gm)).toHaveLength(seen.length)

  workers[0]!.child.kill('SIGTERM')
  const own = lines.filter(({ node }) => node === 'w1').length
  expect(own).toBeGreaterThan(0)
  expect((await workers[0]!.ended).stderr).toContain(`Requests logged in worker.csv: ${own}`)
  const [header, ...rows] = parseCsv(read('worker.csv'), ',').rows
  expect([header!.includes('node'), new Set(rows.map((row) => row.length))]).toEqual([false, new Set([header!.length])])
}, 90_000)
