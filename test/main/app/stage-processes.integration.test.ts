import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterEach, expect, onTestFinished, test, vi } from 'vitest'
import { ScriptLifecycle, type ScriptLifecycleParts } from '../../../src/main/app/lifecycle/script-lifecycle.ts'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'
import { entries } from '../../support/entries.ts'
import { TIMEOUT } from '../../support/until.ts'

afterEach(() => vi.useRealTimers())

interface Functions {
  init?: string
  setup?: string
  /** An expression. Its value is reported. */
  teardown?: string
  summary?: string
}

/** Each function logs its process before it executes its code. */
function stagesOf(functions: Functions, parts: Partial<ScriptLifecycleParts> = { callsSummary: true }) {
  const exported = (name: string, code?: string): string =>
    code === undefined ? '' : `export function ${name}() { console.log('pid', real.process.pid); ${code} }`
  const source = `const real = Function('return this')()
    ${functions.init ?? ''}
    ${exported('setup', functions.setup)}
    ${exported('teardown', functions.teardown && `console.log('value', String(${functions.teardown}))`)}
    ${exported('handleSummary', functions.summary)}
    export default () => {}`
  const pids: number[] = []
  const values: string[] = []
  const onLog = (_: string, text: string): void => {
    if (text.startsWith('pid ')) pids.push(Number(text.slice(4)))
    else if (text.startsWith('value ')) values.push(text.slice(6))
  }
  const scripts = new ScriptLifecycle({ entry: entries.process, allowedHosts: async () => [], onLog, ...parts })
  onTestFinished(() => scripts.cancelSetup())
  const script = { file: 'a.js', modules: { 'a.js': source } }
  const spec = requireTaskSpec({ load: { connections: 1, requests: 1 }, script })
  const setUp = (runId = 'run', options = {}) => scripts.setUp({ ...spec, script: { ...script, options } }, runId)
  return { scripts, setUp, pids, values }
}

/** True until this process has learned that its child has ended. */
function isKnown(pid: number): boolean {
  try {
    return process.kill(pid, 0)
  } catch {
    return false
  }
}

const untilEnded = (pid: number) => vi.waitUntil(() => !isKnown(pid), TIMEOUT)

test('the stages of a short run share a process, which ends with the last of them', async () => {
  const { scripts, setUp, pids } = stagesOf({
    setup: 'return { id: 1 }',
    teardown: '1',
    summary: `return { stdout: 'x' }`,
  })
  await setUp()
  expect((await scripts.tearDown('run')).error).toBeNull()
  expect(await scripts.handleSummary('run', () => ({}))).toEqual({ stdout: 'x' })
  expect(pids).toEqual([pids[0], pids[0], pids[0]])
  await untilEnded(pids[0]!)
})

test('a setup() that has sent a request leaves its process to teardown()', async () => {
  const server = createServer((_, response) => response.end('token')).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const get = `http.get('http://127.0.0.1:${(server.address() as AddressInfo).port}/').body`
  const { scripts, setUp, pids, values } = stagesOf({ init: `import http from 'k6/http'`, setup: get, teardown: get })
  await setUp()
  await scripts.tearDown('run')
  expect([values, pids[1]]).toEqual([['token'], pids[0]])
})

test('shared arrays that were generated in the process are those that setup() sees', async () => {
  const { setUp } = stagesOf({
    init: `import { SharedArray } from 'k6/data'; const ids = new SharedArray('ids', () => [Math.random(), real.process.pid])`,
    setup: 'return [ids[0], real.process.pid]',
  })
  const { script } = await setUp()
  expect(script!.setupData).toBe(script!.sharedArrays!['ids'])
})

test.each([
  ['a variable', 'own = 1', 'own', true],
  ['globalThis', 'globalThis.left = 1', 'globalThis.left', true],
  ['__ENV', `__ENV.LEFT = '1'`, '__ENV.LEFT', true],
  ['a module', 'http.left = 1', 'http.left', true],
  ['the cookie jar', `http.cookieJar().set(URL_, 'left', '1')`, 'http.cookieJar().cookiesForURL(URL_).left', true],
  ['a module of all users', 'encoding.b64encode = () => 1', `encoding.b64encode('') || undefined`, false],
  ['a class of a module', 'FormData.prototype.left = 1', 'new FormData().left', false],
  ['the real global object', 'real.left = 1', 'real.left', false],
  ['a prototype', 'Array.prototype.left = 1', '[].left', false],
  ['a built-in function', 'Date.now = () => 1', 'Date.now() === 1 || undefined', false],
  ['a hidden prototype', 'Object.getPrototypeOf(Uint8Array.prototype).left = 1', 'new Int8Array().left', false],
  ['the prototype of iterators', 'Object.getPrototypeOf([].keys()).left = 1', '[].keys().left', false],
  ['a class of Node', 'TextEncoder.prototype.left = 1', 'new TextEncoder().left', false],
  ['a timer of Node', 'real.setTimeout(() => (real.left = 1), 60_000)', 'real.left', false],
])('what setup() leaves in %s is gone in teardown()', async (_, setup, teardown, isShared) => {
  const init = `import http from 'k6/http'; import encoding from 'k6/encoding'
    import { FormData } from 'https://jslib.k6.io/formdata/0.0.2/index.js'
    let own; const URL_ = 'http://localhost/'`
  const { scripts, setUp, pids, values } = stagesOf({ init, setup, teardown })
  await setUp()
  await scripts.tearDown('run')
  expect(values).toEqual(['undefined'])
  expect(pids[0] === pids[1]).toBe(isShared)
  await Promise.all(pids.map(untilEnded))
})

test('a script that only uses built-in modules keeps its process', async () => {
  const names = 'browser crypto data encoding execution html metrics net/grpc secrets timers websockets ws'.split(' ')
  const init = `${names.map((name, i) => `import * as m${i} from 'k6/${name}'`).join('\n')}
    import { check } from 'k6'; const count = new m6.Counter('count')`
  const setup = `count.add(1); check(m5.parseHTML('<p>').find('p'), { a: () => m1.md5('a', 'hex') })`
  const { scripts, setUp, pids } = stagesOf({ init, setup, teardown: '1' })
  await setUp()
  await scripts.tearDown('run')
  expect(pids).toEqual([pids[0], pids[0]])
})

test('setup() cannot leave anything in the class of responses', async () => {
  const prototype = `Object.getPrototypeOf(http.get('no URL'))`
  const functions = {
    init: `import http from 'k6/http'`,
    setup: `${prototype}.left = 1`,
    teardown: `${prototype}.left`,
  }
  const { scripts, setUp, values } = stagesOf(functions)
  await setUp()
  await scripts.tearDown('run')
  expect(values).toEqual(['undefined'])
})

test('two runs of the same script never share a process', async () => {
  const { scripts, setUp, pids } = stagesOf({ setup: '', teardown: '1' })
  for (const runId of ['a', 'b']) await setUp(runId)
  for (const runId of ['a', 'b']) await scripts.tearDown(runId)
  expect(new Set(pids).size).toBe(2)
  expect(pids.slice(2)).toEqual(pids.slice(0, 2))
})

test('no process waits for a summary that nobody asks for', async () => {
  const { setUp, pids } = stagesOf({ setup: '', summary: '' }, {})
  await setUp()
  await untilEnded(pids[0]!)
})

test('no process is left after a setup() that has failed', async () => {
  const { setUp, pids } = stagesOf({ setup: `throw new Error('no account')`, teardown: '1' })
  await expect(setUp()).rejects.toThrow('no account')
  await untilEnded(pids[0]!)
})

test.each<[string, (scripts: ScriptLifecycle, pid: number) => unknown]>([
  ['the run is long', () => vi.advanceTimersByTime(60_000)],
  ['the app is closed', (scripts) => scripts.cancelSetup()],
  ['it is killed', (_, pid) => process.kill(pid, 'SIGKILL')],
])('the waiting process ends if %s, and teardown() gets a new one', async (_, end) => {
  const { scripts, setUp, pids, values } = stagesOf({ setup: '', teardown: '1' })
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  await setUp()
  expect(isKnown(pids[0]!)).toBe(true)
  end(scripts, pids[0]!)
  vi.useRealTimers()
  await untilEnded(pids[0]!)
  expect((await scripts.tearDown('run')).error).toBeNull()
  expect(values).toEqual(['1'])
})

test('a teardown() in the process of setup() has its own time limit, and the summary follows it', async () => {
  const { scripts, setUp, pids } = stagesOf({ setup: '', teardown: '(() => { for (;;); })()', summary: '' })
  await setUp('run', { teardownTimeout: '500ms' })
  expect((await scripts.tearDown('run')).error).toMatchObject({ code: 'teardown-timeout' })
  await untilEnded(pids[0]!)
  expect(await scripts.handleSummary('run', () => ({}))).toEqual({})
})
