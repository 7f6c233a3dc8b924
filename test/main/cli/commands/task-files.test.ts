import { readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { afterAll, describe, expect, test } from 'vitest'
import { summaryOf } from '../../../support/cli.ts'
import { temporaryFolder } from '../../../support/folder.ts'
import { closing, portOf } from '../../../support/closing.ts'
import { runCommand } from '../../../support/command.ts'

/** Runs task files as people write them, and checks what the server receives. */

const folder = temporaryFolder()
afterAll(() => folder.remove())

const TOKEN = 'tok-4f9a1c77e2'
const LOGIN = `{"token":"${TOKEN}","id":9007199254740993,"order":{"id":1234567890123456789012,"sum":1.5}}`

/** `URL` in the task stands for the server. It echoes the header Authorization in an error for the path `/refuse`. */
async function run(task: string, flags: string[] = [], env = {}) {
  const received: string[] = []
  const server = createServer((request, response) => {
    const { url, headers } = request
    received.push([url, headers.authorization, headers['x-version']].filter(Boolean).join(' '))
    if (url === '/hang') return
    if (url?.startsWith('/refuse')) response.writeHead(401).end(`Unknown: ${headers.authorization}`)
    else response.end(LOGIN)
  })
  const origin = `http://127.0.0.1:${await portOf(closing(server))}`
  writeFileSync(join(folder.path, 'task.yaml'), task.replaceAll('URL', origin))
  const words = ['run', 'task.yaml', '--json', ...flags]
  const ended = await runCommand(words, { dataDir: join(folder.path, 'data'), cwd: folder.path, env })
  return { ...ended, received }
}

const ONCE = 'load: { connections: 1, requests: 1 }'

describe('the server receives', () => {
  test('the token of the setup with each request, if auth uses it', async () => {
    const { received } = await run(`${ONCE}
auth: { type: bearer, token: '{{step.token}}' }
steps:
  - { name: login, once: setup, request: { url: URL/login }, extract: { token: $.token } }
  - { name: me, request: { url: URL/me } }
  - { name: logout, once: teardown, request: { url: URL/logout } }`)
    expect(received).toEqual(['/login', `/me Bearer ${TOKEN}`, `/logout Bearer ${TOKEN}`])
  })

  test.each(['$.id', '$..[?(@.id > 1 && @.sum)].id'])('all digits of the long id at %s', async (path) => {
    writeFileSync(join(folder.path, 'ids.jsonl'), '{"id":1234567890123456789}\n')
    const { received } = await run(`${ONCE}
data: { ids: { jsonl: ids.jsonl } }
steps:
  - { name: a, request: { url: 'URL/{{ids.id}}' }, extract: { id: '${path}', order: $.order } }
  - { name: b, request: { url: 'URL/{{step.id}}', headers: { x-version: '{{step.order}}' } } }`)
    const id = path === '$.id' ? '9007199254740993' : '1234567890123456789012'
    expect(received).toEqual(['/1234567890123456789', `/${id} {"id":1234567890123456789012,"sum":1.5}`])
  })

  test.each([
    ['unique', ['--csv', 'ids=two.csv']],
    ['sequential', ['--csv-mode', 'unique']],
  ])('each row once if the task says %s and the flags %j', async (mode, flags) => {
    writeFileSync(join(folder.path, 'two.csv'), 'id\na\nb\n')
    const task = `load: { connections: 1, requests: 5 }
data: { ids: { csv: two.csv, mode: ${mode} } }
request: { url: 'URL/{{ids.id}}' }`
    expect((await run(task, flags)).received).toEqual(['/a', '/b'])
  })

  test.each(['1234e56', '5e10342', '0x52908400098527886E0F70'])('the hash %s as it is written', async (hash) => {
    const { received } = await run(`${ONCE}\nvars: { id: ${hash} }\nrequest: { url: 'URL/{{vars.id}}' }`)
    expect(received).toEqual([`/${hash}`])
  })

  test('numbers without quotes as they are written', async () => {
    const ended = await run(`${ONCE}
vars: { zip: 01234, n: 1e3 }
request: { url: 'URL/{{vars.zip}}/{{vars.n}}', headers: { x-version: 2.0 } }`)
    expect(ended.received).toEqual(['/01234/1000 2.0'])
  })
})

describe('in a task with scenarios', () => {
  const LOAD = 'load: { connections: 1, requests: 1 }'

  test('--scenario keeps the thresholds that apply to it', async () => {
    const task = `scenarios:
  a: { ${LOAD}, request: { url: URL/refuse } }
  b: { load: { rate: 5, requests: 1 }, request: { url: URL/b } }
thresholds: [p99 < 1m, rate > 1%, 'a: errors < 1%', 'b: errors < 1%', requests > 1]`
    const ended = await run(task, ['--scenario', 'a'])
    expect(summaryOf(ended).thresholds).toMatchObject([{ ok: true }, { expression: 'errors<1%', ok: false }])
    expect([ended.code, ended.stderr]).toEqual([99, expect.stringContaining('counts all scenarios together')])
  })

  test('flags take precedence over the fields of a scenario', async () => {
    const own = 'vars: { v: file }, auth: { type: bearer, token: file }, transport: { timeout: 1ms }'
    const task = `transport: { timeout: 1m }
scenarios: { a: { ${LOAD}, request: { url: 'URL/{{vars.v}}' }, ${own} } }`
    const ended = await run(task, ['--var', 'v=flag', '--auth', 'bearer', '--timeout', '1m'], {
      STAMPEDE_AUTH_SECRET: 'flag',
    })
    expect([ended.received, summaryOf(ended).ledger.failed]).toEqual([['/flag Bearer flag'], 0])
  })

  test('a failed setup is followed by the teardown of earlier scenarios, with the same drawn values', async () => {
    const steps = (setup: string) => `steps:
      - { name: create, once: setup, request: { url: 'URL/${setup}/{{draw.name}}' } }
      - { name: use, request: { url: URL/use } }
      - { name: delete, once: teardown, request: { url: 'URL/delete/{{draw.name}}' } }`
    const { code, stderr, received } = await run(`draw: { name: '{{string 8}}-{{uuid}}' }
scenarios:
  a:
    ${LOAD}
    ${steps('create')}
  b:
    ${LOAD}
    ${steps('refuse')}`)
    expect([code, stderr]).toEqual([3, expect.stringContaining('The setup failed in step create (b)')])
    expect(received).toEqual([
      received[0],
      expect.stringMatching(/^\/refuse/),
      received[0]!.replace('create', 'delete'),
    ])
  })
})

test('random values outside of draw differ between setup and teardown', async () => {
  const request = "request: { url: 'URL/{{string 16}}' }"
  const { received } = await run(`${ONCE}
steps: [{ name: a, once: setup, ${request} }, { name: b, request: { url: URL/ } }, { name: c, once: teardown, ${request} }]`)
  expect(new Set(received).size).toBe(3)
})

test('--target moves the load, even if more requests of the setup go to another host', async () => {
  const login = "once: setup, request: { url: 'http://login.invalid/' }"
  const task = `${ONCE}
steps: [{ name: a, ${login} }, { name: b, ${login} }, { name: c, request: { url: 'http://shop.invalid/' } }]`
  const { stderr } = await run(task, ['--target', 'http://preview.invalid', '--explain'])
  expect(stderr).toContain('Requests go to http://login.invalid, http://preview.invalid.')
})

test('the rates in the format of k6 do not include the warm-up', async () => {
  const ended = await run('load: { rate: 10, warmup: 1s, duration: 1s }\nrequest: { url: URL/ }', ['-o', 'k6=k6.json'])
  const { count, rate } = JSON.parse(readFileSync(join(folder.path, 'k6.json'), 'utf8')).metrics.http_reqs.values
  // A late last answer makes the run longer, but not the time in which load was sent.
  const slowest = (1000 * count) / (summaryOf(ended).run.durationMs - 1000)
  expect(rate).toBeGreaterThanOrEqual(slowest - 0.005)
  expect(rate).toBeLessThanOrEqual(count + 0.005)
})

describe('no secret is shown', () => {
  test('in the result, if it is in the URL or a step has extracted it', async () => {
    const ended = await run(`${ONCE}
steps:
  - { name: login, request: { url: 'URL/login?api_key=hunter2' }, extract: { t: $.token } }
  - { name: me, request: { url: URL/refuse, headers: { authorization: 'Bearer {{step.t}}' } } }`)
    expect(ended.stdout).toContain('Unknown: Bearer •••')
    expect(ended.stdout).not.toMatch(new RegExp(`hunter2|${TOKEN}`))
  })

  test('by --explain, if --env gives it', async () => {
    const { stdout } = await run(`request: { url: 'URL/{{env.KEY}}' }`, ['--explain', '--env', 'KEY=hunter2'])
    expect(stdout).toContain('KEY=•••')
    expect(stdout).not.toContain('hunter2')
  })
})

describe('a run that passes warns of', () => {
  test('timeouts that its thresholds allow', async () => {
    const ended = await run(`${ONCE}
transport: { timeout: 2s }
thresholds: [p99 < 1m]
steps: [{ name: a, request: { url: URL/a } }, { name: b, request: { url: URL/hang } }]`)
    expect(summaryOf(ended)).toMatchObject({ verdict: 'passed', ending: { warnings: [{ kind: 'errors' }] } })
  })

  test('timeouts of a scenario, whose thresholds still count', async () => {
    const ended = await run(`transport: { timeout: 2s }
scenarios:
  one:
    ${ONCE}
    thresholds: [p99 < 1m]
    steps: [{ name: a, request: { url: URL/a } }, { name: b, request: { url: URL/hang } }]`)
    expect(summaryOf(ended)).toMatchObject({
      reason: 'The threshold one: p99<60s is met.',
      ending: { warnings: [{ kind: 'errors' }] },
    })
  })

  test('failures of steps that let their iteration continue', async () => {
    const ended = await run(`${ONCE}
thresholds: [errors < 1%]
steps: [{ name: a, request: { url: URL/refuse }, onFailure: continue }, { name: b, request: { url: URL/b } }]`)
    expect(summaryOf(ended)).toMatchObject({
      verdict: 'passed',
      ending: { warnings: [{ text: expect.stringMatching(/onFailure: continue \(1\).* threshold “a: errors<1%”/) }] },
    })
  })
})

describe('the command warns', () => {
  const request = 'request: { url: URL/ }'

  test.each<[string, string, RegExp, string[]?]>([
    [
      'that the flow repeats a step with once: user',
      `${ONCE}\nsteps: [{ name: a, once: user, ${request} }, { name: b, ${request} }]\nflow: [a, b]`,
      /The step a has "once: user", but the flow/,
    ],
    [
      'of a line break that is sent as a backslash and a letter',
      `request: { url: 'tcp://127.0.0.1:1', send: 'PING\\r\\n' }`,
      /not with a line break/,
      ['--explain'],
    ],
    [
      'that JSON has no content type',
      `${ONCE}\nrequest: { method: POST, url: URL/, body: '{"a":1}' }`,
      /looks like JSON, but the request has no Content-Type/,
    ],
    [
      'that the task overrides an environment variable',
      `${ONCE}\nenv: { SHOP: own }\nrequest: { url: 'URL/{{env.SHOP}}' }`,
      /env\.SHOP.*The value in the task overrides/,
    ],
    [
      'that --rate replaces the length of the task',
      `load: { rate: 5, duration: 5m, ramp: 20s }\n${request}`,
      /the run lasts 10s\. To keep its length, add --duration 5m/,
      ['--rate', '1', '--explain'],
    ],
  ])('%s', async (_, task, warning, flags) => {
    const { code, stderr } = await run(task, flags, { SHOP: 'other' })
    expect({ code, stderr }).toEqual({ code: 0, stderr: expect.stringMatching(warning) })
  })
})
