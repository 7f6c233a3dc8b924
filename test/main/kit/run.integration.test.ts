import { execFile } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, afterEach, beforeAll, beforeEach, expect, test, vi } from 'vitest'
import type { RunOptions } from '../../../src/main/kit/run-types.ts'
import { execute } from '../../../src/main/kit/run.ts'
import type { AppError } from '../../../src/shared/errors.ts'
import type { Summary } from '../../../src/shared/results/summary.ts'
import { entries as scripts } from '../../support/entries.ts'

const entries = { ...scripts, renderer: new URL('../../../src/renderer/', import.meta.url) }

let folder: string
let server: Server
let url: string
let paths: string[]

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'stampede-run-'))
  server = createServer((request, response) => {
    paths.push(request.url ?? '')
    response.end('ok')
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`
})
beforeEach(() => {
  paths = []
  vi.stubEnv('STAMPEDE_DATA_DIR', join(folder, 'data'))
})
afterEach(() => void vi.unstubAllEnvs())
afterAll(() => {
  server.closeAllConnections()
  server.close()
  rmSync(folder, { recursive: true })
})

function run(task: unknown, options: RunOptions = {}, stopped = new AbortController()): Promise<Summary> {
  return execute(task, { allowSaturated: true, ...options }, stopped.signal, entries)
}

function problemsOf(task: unknown): Promise<string> {
  return run(task).then(
    () => 'none',
    ({ message }: AppError) => message,
  )
}

test('a URL with its load runs to the end, reports each second, and leaves nothing behind', async () => {
  const listeners = (): number[] => process.eventNames().map((name) => process.listenerCount(name))
  const before = listeners()
  const seconds: number[] = []
  const summary = await run(
    { url, rate: 30, duration: '2s', thresholds: ['errors<1%'], timeout: '30s' },
    { onSecond: ({ completed }) => seconds.push(completed) },
  )
  expect(summary).toMatchObject({ schema: 'stampede.summary/1', verdict: 'passed', ledger: { completed: 60 } })
  expect(seconds.reduce((sum, completed) => sum + completed, 0)).toBe(60)
  expect(paths).toHaveLength(60)
  expect(listeners()).toEqual(before)
  expect(existsSync(join(folder, 'data'))).toBe(false)
})

test('runs at the same time do not affect each other, and a task file finds its data beside it', async () => {
  writeFileSync(join(folder, 'users.csv'), 'name\nada\n')
  const file = join(folder, 'task.yaml')
  writeFileSync(
    file,
    `load: { rate: 20, duration: 1s }\nrequest: { url: '${url}{{users.name}}' }\ndata: { users: { csv: users.csv } }\n`,
  )
  const [one, two] = await Promise.all([
    run(file, { store: join(folder, 'stored') }),
    run({ load: { connections: 2, requests: 15 }, request: { url } }),
  ])
  expect([one.ledger.completed, two.ledger.completed]).toEqual([20, 15])
  expect(paths.filter((path) => path === '/ada')).toHaveLength(20)
  expect(existsSync(join(folder, 'stored', 'stampede.db'))).toBe(true)
})

test('a stopped run resolves with its summary, also if it is stopped before its start', async () => {
  const stopped = new AbortController()
  const running = run({ url, rate: 20, duration: '1h' }, { onSecond: () => stopped.abort() }, stopped)
  expect((await running).ledger.completed).toBeGreaterThan(0)
  expect((await run({ url, rate: 20, duration: '1h' }, {}, stopped)).events).toEqual([
    expect.objectContaining({ kind: 'stop-requested' }),
  ])
})

test('an aborted signal stops the run, which rejects with its reason', async () => {
  const controller = new AbortController()
  const reason = new Error('enough')
  const running = run(
    { url, rate: 20, duration: '1h' },
    { signal: controller.signal, onSecond: () => controller.abort(reason) },
  )
  await expect(running).rejects.toBe(reason)
  const sent = paths.length
  await expect(run({ url, rate: 20, duration: '1h' }, { signal: controller.signal })).rejects.toBe(reason)
  expect(paths).toHaveLength(sent)
})

test('an error of the callback stops the run, also if it is thrown later', async () => {
  const error = new Error('too slow')
  const fail = async (): Promise<void> => {
    await Promise.resolve()
    throw error
  }
  await expect(run({ url, rate: 20, duration: '1h' }, { onSecond: fail })).rejects.toBe(error)
})

test('the message of the error lists all problems, named as they were written', async () => {
  expect(await problemsOf({ url, rat: 5, duration: 'soon', thresholds: ['p99<'] })).toMatch(
    /^Nothing was sent.*\n {2}duration: .*\n {2}rat: .*Did you mean "rate"\?\n {2}thresholds\[0\]: [^\n]*$/,
  )
  expect(await problemsOf({ request: { url, body: 5n }, load: { rate: 0, duration: '1s' } })).toMatch(
    /\n {2}load\.rate: .*\n {2}request\.body: /,
  )
  expect(await problemsOf({ url, headers: new Map() })).toContain('headers')
  expect(await problemsOf(undefined)).toContain("run({ url: 'http://127.0.0.1:8080/'")
  expect(await problemsOf(join(folder, 'none.yaml'))).toContain('there is no such file')
  expect(paths).toEqual([])
})

test('several scenarios run together', async () => {
  const load = { rate: 20, duration: '1s' }
  const { ledger, scenarios } = await run({
    scenarios: { a: { load, request: { url: `${url}a` } }, b: { load: { ...load, startAfter: 1 }, request: { url } } },
  })
  expect(ledger.completed).toBe(40)
  expect(scenarios).toMatchObject([
    { name: 'a', ledger: { completed: 20 } },
    { name: 'b', ledger: { completed: 20 } },
  ])
  expect(paths.filter((path) => path === '/a')).toHaveLength(20)
})

function scriptWith(text: string): string {
  const file = join(folder, 'stages.js')
  const start = `import http from 'k6/http'\nimport { check, sleep } from 'k6'\nconst url = '${url}'`
  writeFileSync(file, `${start}\nexport default () => check(http.get(url), { ok: () => true })\n${text}`)
  return file
}

test('a check that fails in teardown() counts for the verdict', async () => {
  const script = scriptWith(`export const options = { thresholds: { checks: ['rate==1'] } }
    export function teardown() { check(0, { clean: () => false }) }`)
  expect((await run(script)).verdict).toBe('failed')
})

test('the folder of a collection runs with the chosen environment and values', async () => {
  const top = join(folder, 'postman')
  for (const one of ['collections/Shop', 'environments']) mkdirSync(join(top, one), { recursive: true })
  writeFileSync(join(top, 'collections/Shop/a.request.yaml'), `$kind: http-request\nurl: ${url}{{stage}}/{{user}}`)
  for (const one of ['dev', 'test'])
    writeFileSync(join(top, `environments/${one}.environment.yaml`), `values: [{ key: stage, value: ${one} }]`)
  const stopped = new AbortController()
  await run(top, { env: ['test', 'user=ada'], onSecond: () => paths.length > 0 && stopped.abort() }, stopped)
  expect(new Set(paths)).toEqual(new Set(['/test/ada']))
})

test('an error of teardown() rejects the promise', async () => {
  await expect(run(scriptWith("export function teardown() { throw new Error('not clean') }"))).rejects.toThrow(
    'not clean',
  )
})

test('an aborted signal ends setup(), and no load is sent', async () => {
  const controller = new AbortController()
  const script = scriptWith("export function setup() { http.get(url + 'first'); sleep(40); http.get(url + 'second') }")
  const running = run(script, { signal: controller.signal })
  await vi.waitUntil(() => paths.length > 0, 60_000)
  controller.abort(new Error('enough'))
  await expect(running).rejects.toThrow('enough')
  expect(paths).toEqual(['/first'])
})

test('a top-level rate can be combined with a load object', async () => {
  expect((await run({ url, rate: 10, load: { duration: '0.5s' } })).ledger.planned).toBe(5)
})

test('a program that is given to Node as text can run a task', async () => {
  const program = `const { run } = await import('${new URL('../../../out/main/kit.js', import.meta.url).href}')
    await run({ url: '${url}', rate: 10, requests: 2 })`
  await promisify(execFile)(process.execPath, ['--input-type=module', '-e', program])
  expect(paths).toHaveLength(2)
})

test('a gap of an import refuses the run until the option drop names it', async () => {
  const imported = { from: 'jmeter', leftOut: [{ what: 'Checksum', why: 'unchecked' }] }
  const task = { load: { users: 1, iterations: 1 }, request: { url }, imported }
  await expect(run(task)).rejects.toThrow('Checksum')
  expect(paths).toEqual([])
  await run(task, { drop: 'Checksum' })
  expect(paths).toEqual(['/'])
})
