import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, describe, expect, test } from 'vitest'
import { serve } from '../support/answering-server.ts'
import { runCli, summaryOf } from '../support/cli.ts'
import { closing, portOf } from '../support/closing.ts'
import { temporaryFolder } from '../support/folder.ts'

/** What decides whether a run passes, and the limit that protects its target. */

const folder = temporaryFolder()
afterAll(() => folder.remove())
const command = (...args: string[]) =>
  runCli([...args, '--lang', 'en'], { dataDir: join(folder.path, 'data'), cwd: folder.path })

let files = 0
function written(content: object | string, ending = 'json'): string {
  const name = `task-${++files}.${ending}`
  writeFileSync(join(folder.path, name), typeof content === 'string' ? content : JSON.stringify(content))
  return name
}
const run = (file: string, ...flags: string[]) => command('run', file, '--quiet', ...flags)

describe('an error status', () => {
  const load = { users: 1, iterations: 3 }
  const withCheck = (check: string) => (url: string) => written({ load, request: { url }, checks: [check] })
  const withCode = (after: string) => (url: string) => written({ load, steps: [{ request: { url }, after }] })
  const inPostman = (line: string) => (url: string) =>
    written({
      info: { name: 'shop', schema: 'https://schema.getpostman.com/json/collection/v2.1.0/collection.json' },
      item: [{ name: 'a', request: { method: 'GET', url }, event: [{ listen: 'test', script: { exec: [line] } }] }],
    })
  const inBruno = (assertion: string) => (url: string) =>
    written(`meta {\n  name: a\n}\n\nget {\n  url: ${url}\n}\n\nassert {\n  res.status: ${assertion}\n}\n`, 'bru')
  const tested = (assertion: string) => `pm.test('status', () => pm.expect(pm.response.code).${assertion})`

  test.for([
    ['a check that rules out another', withCheck('status != 429'), 99],
    ['a test that rules out another', withCode(tested('to.not.equal(429)')), 99],
    ['a test of Postman that rules out another', inPostman(tested('to.not.equal(429)')), 99],
    ['an assertion of Bruno that rules out another', inBruno('neq 429'), 99],
    ['a check that names it', withCheck('status in 200,500'), 0],
    ['a test that names it', withCode(tested('to.be.oneOf([200, 500])')), 0],
    ['an assertion of Bruno that names it', inBruno('eq 500'), 0],
  ] as const)('with %s gives the exit code $2', async ([, fileFor, code]) => {
    const { url, seen } = await serve(() => [500, '{}'])
    const ended = await run(fileFor(url), '--users', '1', '-n', '3', '-l', 'errors<1%')
    expect([ended.code, seen.length], ended.stderr).toEqual([code, 3])
  })
})

test('a slow login fails a threshold on each transaction', async () => {
  const { url } = await serve(({ path }) => sleep(path === '/login' ? 1100 : 0, '{}'))
  const file = written({
    load: { users: 1, iterations: 2 },
    thresholds: ['each transaction: p95 < 1s'],
    steps: [
      { name: 'login', once: 'user', request: { url: `${url}login`, form: { user: 'ada', password: 'secret' } } },
      { name: 'browse', request: { url } },
    ],
    flow: [{ transaction: 'shop', do: ['browse'] }],
  })
  const ended = await run(file, '--json')
  expect([ended.code, summaryOf(ended).thresholds]).toMatchObject([99, [{ ok: false }]])
  expect(summaryOf(ended).thresholds[0]!.worst).toBeDefined()
})

describe('--fail-on worse', () => {
  const gate = (baseline: string) => ['--baseline', baseline, '--fail-on', 'worse']

  test('sends nothing if the baseline is missing or has another load', async () => {
    const { url, seen } = await serve()
    const visit = { steps: [{ request: { url }, thinkTime: '10ms' }] }
    const scenarios = {
      a: { ...visit, load: { users: 2, duration: '1s' } },
      b: { ...visit, load: { rate: 5, duration: '1s' } },
    }
    const [one, two] = [written({ name: 'one', load: { users: 2, iterations: 4 }, ...visit }), written({ scenarios })]
    await run(one, '-o', 'json=one.json')
    await run(two, '-o', 'json=two.json')
    const sent = seen.length
    for (const [args, reason] of [
      [[one, ...gate('eno.json')], /eno\.json does not exist[^]*nothing to compare with/],
      [[one, '--users', '3', ...gate('one.json')], /virtual users differ: 2 and 3/],
      [[one, '--users', '3', ...gate('last')], /virtual users differ: 2 and 3/],
      [[written({ scenarios: { ...scenarios, a: scenarios.b } }), ...gate('two.json')], /a.*has a target rate/],
    ] as const)
      expect(await run(...args)).toMatchObject({ code: 2, stderr: expect.stringMatching(reason) })
    expect(seen).toHaveLength(sent)
  })

  test('passes the first run with --baseline last, and fails if later ones have too little data', async () => {
    const { url } = await serve()
    const file = written({ name: 'tiny', load: { users: 1, iterations: 2 }, request: { url } })
    const first = await run(file, '--json', ...gate('last'))
    expect([first.code, summaryOf(first).ending.warnings]).toMatchObject([
      0,
      [{ text: expect.stringMatching(/no baseline yet/) }],
    ])
    const second = await run(file, '--json', ...gate('last'))
    expect([second.code, summaryOf(second).ending.cause]).toEqual([97, 'not-compared'])
  })

  test('names a baseline that has failed', async () => {
    let status = 500
    const { url } = await serve(() => sleep(status === 500 ? 100 : 0, [status, ''] as [number, string]))
    const file = written({ load: { users: 4, iterations: 60 }, request: { url }, thresholds: ['errors<1%'] })
    expect((await run(file, '-o', 'json=failed.json')).code).toBe(99)
    status = 200
    const { ending } = summaryOf(await run(file, '--json', ...gate('failed.json')))
    expect(ending.warnings).toContainEqual(
      expect.objectContaining({ kind: 'baseline', text: expect.stringMatching(/^The baseline had failed.*errors<1%/) }),
    )
  })

  test('fails a language model whose answers are slower and shorter', async () => {
    let tokens = 200
    const server = createServer(async (_, response) => {
      const send = (event: object) => response.write(`data: ${JSON.stringify(event)}\n\n`)
      const piece = { object: 'chat.completion.chunk', choices: [{ index: 0, delta: { content: 'a' } }] }
      response.setHeader('content-type', 'text/event-stream')
      for (let i = 0; i < 5; i++) await sleep(30, send(piece))
      send({ ...piece, choices: [], usage: { prompt_tokens: 1, completion_tokens: tokens } })
      response.end('data: [DONE]\n\n')
    })
    const url = `http://127.0.0.1:${await portOf(closing(server))}/chat`
    const file = written({ load: { users: 5, iterations: 100 }, request: { url, stream: 'sse' } })
    await run(file, '-o', 'json=fast.json')
    tokens = 10
    const { code, stdout } = await run(file, ...gate('fast.json'))
    expect([code, stdout]).toEqual([97, expect.stringMatching(/Tokens per second[^]*200 and 10 tokens/)])
  })
})

describe('--max-rate counts requests', () => {
  const step =
    (url: string, more = {}) =>
    (name: string) => ({ name, request: { url }, ...more })
  const [users, rate] = [
    { users: 3, iterations: 3 },
    { rate: 20, duration: '2s' },
  ]
  const script = (url: string, options: object) =>
    `import http from 'k6/http'\nexport const options = ${JSON.stringify(options)}\n` +
    `export default function () { for (let i = 0; i < 10; i++) http.get('${url}') }`
  const atRate = { executor: 'constant-arrival-rate', rate: 10, duration: '2s', preAllocatedVUs: 30 }
  const loop = (url: string) => ({ steps: [step(url)('a')], flow: [{ repeat: 10, do: ['a'] }] })
  const sending = (url: string) => ({
    steps: [step(url, { after: `for (let i = 0; i < 9; i++) await pm.sendRequest('${url}')` })('a')],
  })

  test.for([
    [
      'steps of users',
      (url: string) => written({ load: { ...users, iterations: 9 }, steps: ['a', 'b', 'c', 'd'].map(step(url)) }),
    ],
    ['a loop of users', (url: string) => written({ load: users, ...loop(url) })],
    ['code at a rate', (url: string) => written({ load: rate, ...sending(url) })],
    [
      'two scenarios',
      (url: string) =>
        written({ scenarios: { a: { load: users, ...loop(url) }, b: { load: users, ...sending(url) } } }),
    ],
    ['a script with users', (url: string) => written(script(url, { vus: 3, iterations: 3 }), 'js')],
    ['a script at a rate', (url: string) => written(script(url, { scenarios: { a: atRate } }), 'js')],
  ] as const)('of %s', async ([, fileFor]) => {
    const { url, seen } = await serve()
    const ended = await run(fileFor(url), '--max-rate', '20', '--json')
    const {
      run: { durationMs },
      ledger,
    } = summaryOf(ended)
    expect(ledger.failed).toBe(0)
    expect(seen.length).toBeGreaterThanOrEqual(20)
    expect(seen.length).toBeLessThanOrEqual(4 + (20 * durationMs) / 1000)
  })

  test('and refuses a rate whose requests exceed it, before the setup', async () => {
    const { url, seen } = await serve()
    const steps = [step(url, { once: 'setup' })('login'), ...['a', 'b'].map(step(url))]
    const { code, stderr } = await run(written({ load: rate, steps }), '--max-rate', '39')
    expect([code, seen, stderr]).toEqual([3, [], expect.stringMatching(/needs 40 requests per second.* only 39/)])
  })

  const once = { users: 1, iterations: 1 }
  const follows = (url: string) => ({ load: once, transport: { follow: true }, request: { url: `${url}5` } })
  const getting = (url: string) => `import http from 'k6/http'\nconst get = () => void http.get('${url}5')\n`
  const inSetup = (url: string, more = {}) => {
    const { request, ...task } = follows(url)
    return written({ ...task, steps: [{ once: 'setup', request, ...more }, step(`${url}0`)('a')] })
  }

  test.for([
    ['the redirects of a request', (url: string) => written(follows(url))],
    [
      'the redirects of a step',
      (url: string) => written({ ...follows(url), request: undefined, steps: [step(`${url}5`)('a')] }),
    ],
    ['the files of a page', (url: string) => written({ load: once, steps: [step(url, { embedded: true })('a')] })],
    ['the redirects of a script', (url: string) => written(`${getting(url)}export default get`, 'js')],
    ['a setup', (url: string) => inSetup(url)],
    ['a setup with code', (url: string) => inSetup(url, { after: "pm.variables.set('a', 1)" })],
    [
      'setup()',
      (url: string) =>
        written(`${getting(url)}export const setup = get\nexport default () => http.get('${url}0')`, 'js'),
    ],
  ] as const)('and spaces %s, outside of the response time', async ([, fileFor]) => {
    const times: number[] = []
    const page = [1, 2, 3, 4, 5].map((n) => `<img src="/0?${n}">`).join('')
    const { url } = await serve(({ path }) => {
      times.push(performance.now())
      const hops = Number.parseInt(path.slice(1))
      return hops > 0 ? [302, '', { location: `/${hops - 1}` }] : [200, page, { 'content-type': 'text/html' }]
    })
    const { ledger, responseTime } = summaryOf(await run(fileFor(url), '--max-rate', '2', '--json'))
    expect([ledger.completed, ledger.failed]).toEqual([1, 0])
    // The waits take 2.5 s.
    expect(times[5] - times[0]).toBeGreaterThan(1500)
    expect(responseTime.max).toBeLessThan(times[5] - times[0] - 500)
  })
})
