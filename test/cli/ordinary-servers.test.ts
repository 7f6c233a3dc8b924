import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { responseOf, startRawServer } from '../support/raw-server.ts'
import type { RawServer } from '../support/raw-server.ts'
import { runCli, summaryOf, WITHOUT_NAME_SERVER } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { runCommand } from '../support/command.ts'
import { compileRequest } from '../../src/main/engine/request/compile-request.ts'
import { taskCommand } from '../../src/shared/task/commands/task-command.ts'
import { requireTaskSpec } from '../../src/shared/task/schema/task-schema.ts'
import type { Summary } from '../../src/shared/results/summary.ts'

/** Runs the real command line against responses and redirects as common servers send them. */

const folder = temporaryFolder()
/** One request, after 25 ms. */
const ONCE = ['-n', '1', '-r', '20']
let server: RawServer

beforeAll(async () => {
  server = await startRawServer((path, request) => {
    switch (path) {
      case '/wall':
        return request.includes('seen=1')
          ? responseOf('welcome')
          : responseOf('', ['Location: /wall', 'Set-Cookie: seen=1; Path=/'], '302 Found')
      case '/gzip':
        return responseOf(gzipSync('{"ok":true,"n":1}'), ['Content-Type: application/json', 'Content-Encoding: gzip'])
      case '/away':
        return responseOf('', [`Location: http://shop.invalid:${server.port}/landed`], '302 Found')
      case '/umlaut':
        return responseOf('', ['Location: /täglich'], '302 Found')
      case '/dates':
        return responseOf('', [
          'Set-Cookie: zero=1; Expires=0',
          `Set-Cookie: asc=1; Expires=${asctime(Date.now() + 3_600_000)}`,
          'Set-Cookie: plain=1',
        ])
      default:
        return responseOf('ok')
    }
  })
})
afterAll(async () => {
  await server.close()
  folder.remove()
})
beforeEach(() => void (server.requests.length = 0))

/** @param start pass `runCli` if the test sets variables that Node itself reads at startup. */
async function run(
  args: string[],
  env: NodeJS.ProcessEnv = {},
  start = runCommand,
): Promise<{ summary: Summary; code: number | null }> {
  const ended = await start(['run', ...args, '--json', '-Q'], { dataDir: folder.path, env })
  return { summary: summaryOf(ended), code: ended.code }
}

function taskFile(text: string): string {
  const path = join(folder.path, 'task.yaml')
  writeFileSync(path, `schema: stampede.task/1\nname: ordinary\nload: { rate: 20/s, requests: 1 }\n${text}`)
  return path
}

function asctime(at: number): string {
  const [day, date, month, year, time] = new Date(at).toUTCString().replace(',', '').split(' ')
  return `${day} ${month} ${String(Number(date)).padStart(2)} ${time} ${year}`
}

test('a header given twice is sent twice, and replaces the header of the task file regardless of case', async () => {
  await run([server.url, ...ONCE, '-H', 'X-D: a', '-H', 'x-d: b'])
  expect(server.requests[0]).toMatch(/\r\nX-D: a\r\nX-D: b\r\n/)
  await run([taskFile(`request: { url: '${server.url}', headers: { x-d: file, x-e: file } }`), '-H', 'X-D: flag'])
  expect(server.requests[1]?.match(/x-[de]: \w+/gi)).toEqual(['x-e: file', 'X-D: flag'])
})

test('a redirect to a path in raw UTF-8 is followed, for single requests and in steps', async () => {
  await run([`${server.url}/umlaut`, ...ONCE, '--follow'])
  await run([taskFile(`steps: [ { name: a, request: { url: '${server.url}/umlaut' } } ]\ntransport: { follow: true }`)])
  expect(server.requests.map((request) => request.split('\r\n')[0])).toEqual([
    'GET /umlaut HTTP/1.1',
    'GET /t%C3%A4glich HTTP/1.1',
    'GET /umlaut HTTP/1.1',
    'GET /t%C3%A4glich HTTP/1.1',
  ])
})

test('a page that redirects to itself after setting a cookie is reached, for single requests and in steps', async () => {
  const alone = await run([`${server.url}/wall`, '-c', '1', '-n', '2', '--follow', '--check', 'body == "welcome"'])
  const inSteps = await run([
    taskFile(
      `steps: [ { name: home, request: { url: '${server.url}/wall' }, checks: ['body == "welcome"'] } ]\ntransport: { follow: true }`,
    ),
  ])
  expect([alone, inSteps].map(({ summary, code }) => [summary.ledger.completed, summary.ledger.failed, code])).toEqual([
    [2, 0, 0],
    [1, 0, 0],
  ])
  expect(server.requests).toHaveLength(6)
})

test('a redirect to a public host needs --allow-host, as a target does', async () => {
  const unknown = { NODE_OPTIONS: WITHOUT_NAME_SERVER }
  const refused = await run([`${server.url}/away`, ...ONCE, '--follow'], unknown, runCli)
  const allowed = await run(
    [`${server.url}/away`, ...ONCE, '--follow', '--allow-host', 'shop.invalid'],
    unknown,
    runCli,
  )
  const leadsHere = await run([
    `${server.url}/away`,
    ...ONCE,
    '--follow',
    '--resolve',
    `shop.invalid:${server.port}:127.0.0.1`,
  ])
  expect(refused.summary.errors).toMatchObject([
    {
      kind: 'other',
      message: 'redirect to shop.invalid, a public host that is not allowed (--allow-host shop.invalid)',
    },
  ])
  expect(allowed.summary.errors).toMatchObject([{ kind: 'dns' }])
  expect(leadsHere.summary.errors).toEqual([])
  expect(server.requests.map((request) => request.split(' ')[1])).toEqual(['/away', '/away', '/away', '/landed'])
})

test('checks and extractions read a compressed response, even if compression was not requested', async () => {
  const alone = await run([`${server.url}/gzip`, ...ONCE, '--check', '$.ok == true'])
  await run([
    taskFile(
      `steps: [ { name: a, request: { url: '${server.url}/gzip' }, extract: { n: $.n } }, { name: b, request: { url: '${server.url}/n/{{step.n}}' } } ]`,
    ),
  ])
  expect([alone.summary.ledger.failed, alone.summary.run.lane]).toEqual([0, 'http1'])
  expect(server.requests.at(-1)).toMatch(/^GET \/n\/1 /)
})

test('cookies expire as in browsers, in every time zone', async () => {
  const task = taskFile(
    `steps: [ { name: set, request: { url: '${server.url}/dates' } }, { name: use, request: { url: '${server.url}/use' } } ]`,
  )
  for (const TZ of ['UTC', 'America/Los_Angeles', 'Asia/Shanghai']) await run([task], { TZ }, runCli)
  expect(
    server.requests
      .filter((request) => request.startsWith('GET /use'))
      .map((request) => /\r\nCookie: (.*)\r\n/.exec(request)?.[1]),
  ).toEqual(Array(3).fill('zero=1; asc=1; plain=1'))
})

test('thresholds in k6 syntax are accepted as a flag and in a task file', async () => {
  const byFlag = await run([server.url, ...ONCE, '--threshold', 'p(95)<5000'])
  const byFile = await run([
    taskFile(`request: { url: '${server.url}' }\nthresholds: ['p(95)<5000', 'http_req_failed: rate<0.01']`),
  ])
  expect(byFlag.summary.thresholds.map(({ expression }) => expression)).toEqual(['p95<5s'])
  expect(byFile.summary.thresholds.map(({ expression }) => expression)).toEqual(['p95<5s', 'errors<1%'])
  expect([byFlag.code, byFile.code]).toEqual([0, 0])
})

test('a proxy from the environment causes a warning, and is used only with --proxy env; NO_PROXY exempts hosts', async () => {
  const env = { HTTP_PROXY: server.url, http_proxy: undefined, NO_PROXY: 'inner.test', no_proxy: undefined }
  const here = ['--connect-to', `::127.0.0.1:${server.port}`]
  const direct = await runCommand(['run', 'http://shop.test/direct', ...ONCE, ...here], { dataDir: folder.path, env })
  const exempt = await runCommand(['run', 'http://a.inner.test/exempt', ...ONCE, ...here], {
    dataDir: folder.path,
    env,
  })
  expect(direct.stderr.match(/^.*HTTP_PROXY.*$/gm)).toEqual([
    'warning: HTTP_PROXY: This proxy is not used: requests are sent directly to the target. To use it, add --proxy env.',
  ])
  expect(exempt.stderr).not.toContain('HTTP_PROXY')
  const { summary } = await run(['http://shop.test/used', ...ONCE, '--proxy', 'env'], env)
  expect(summary.ledger).toMatchObject({ completed: 1, failed: 0 })
  expect(server.requests.map((request) => request.split('\r\n')[0])).toEqual([
    'GET /direct HTTP/1.1',
    'GET /exempt HTTP/1.1',
    'GET http://shop.test/used HTTP/1.1',
  ])
})

test('a task copied as a command sends the same bytes as the task', async () => {
  const tasks = [
    {
      request: {
        url: `${server.url}/a?b={x}&c='`,
        method: 'PUT',
        headers: { 'X-A': ['1', "it's"], 'x-empty': '', 'Content-Type': 'application/json' },
        body: '{"a":"$HOME `id` \\n ä"}\n',
      },
      transport: { keepAlive: false, timeout: '5s' },
    },
    {
      request: { url: `${server.url}/form`, form: { 'a b': 'x y', tag: ['1', '&2'] } },
      transport: { resolve: ['a.example:80:127.0.0.1'] },
    },
    {
      request: {
        url: `${server.url}/parts`,
        multipart: [
          { name: 'title', value: '@x;"y"\\' },
          { name: 'b', value: '<c', contentType: 'text/plain', filename: 'a;b.txt' },
        ],
      },
      transport: { insecure: true },
    },
  ]
  for (const task of tasks) {
    const spec = requireTaskSpec({ load: { rate: 20, requests: 1 }, ...task })
    const command = taskCommand(spec) ?? ''
    const words = execFileSync('bash', ['--norc', '-c', `stampede() { printf '%s\\0' "$@"; }; ${command}`])
      .toString('utf8')
      .split('\0')
      .slice(0, -1)
    await run(words.slice(1))
    // Each run generates a different multipart boundary.
    const unbound = (text: string): string => text.replaceAll(/stampede-[0-9a-f]{16}/g, 'BOUNDARY')
    expect(unbound(server.requests.at(-1) ?? '')).toBe(unbound(compileRequest(spec).wire.toString('latin1')))
  }
})
