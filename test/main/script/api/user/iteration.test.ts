import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { endIdleIterations, reportRejection } from '../../../../../src/main/script/api/user/watched-users.ts'
import { execute, programOf, ScriptedHost } from '../scripted-host.ts'
import { watchedDelays } from '../../../../support/watched-delays.ts'

const URL = `'http://a.test/'`

describe('an iteration', () => {
  test('runs blocking calls one at a time', async () => {
    const { host } = await execute(
      `await Promise.all([() => sleep(1), () => http.get(${URL}), () => sleep(2)].map((call) => Promise.resolve().then(call)))`,
    )
    expect(host.events).toEqual(['pause 1000', 'end of pause', 'GET http://a.test/', 'pause 2000', 'end of pause'])
  })

  test('waits for an async function that the default function calls without await', async () => {
    const code = `const later = async () => { for (let i = 0; i < 20; i++) await null; await http.get(${URL}) }
      exports.default = async () => { later() }`
    const host = new ScriptedHost()
    const user = await (await programOf(code, { usesPromises: true })).createUser(1, host)
    await user.iterate({ ofUser: 0, ofRun: 0 })
    expect(host.events).toEqual(['GET http://a.test/'])
  })

  test('goes on while http.asyncRequest() waits', async () => {
    const { host } = await execute(`const reply = http.asyncRequest('GET', ${URL}); await sleep(1); await reply`)
    expect(host.events.slice(0, 2)).toEqual(['GET http://a.test/', 'pause 1000'])
  })

  test('lasts until everything that it started has ended', async () => {
    const program = await programOf(`const later = async () => { await null; await sleep(1); await http.get(${URL}) }
      exports.default = () => { later() }`)
    const host = new ScriptedHost()
    const { end } = await program.call('default', host).then((end) => ({ end, events: host.events.push('end') }))
    expect(end.error).toBeNull()
    expect(host.events).toEqual(['pause 1000', 'end of pause', 'GET http://a.test/', 'end'])
  })

  test.each([
    [`\n fail('no stock')`, 'tests/shop.js:2: no stock'],
    [`await http.get(${URL})\n\n null.x`, /^tests\/shop\.js:3: TypeError: /],
    [`throw { code: 7 }`, 'tests/shop.js: { code: 7 }'],
    [`throw 'text'`, 'tests/shop.js: text'],
    [`setTimeout(() => {\n throw new Error('late') }, 0)`, 'tests/shop.js:2: late'],
  ])('ends with the error of %j', async (code, error) => {
    expect((await execute(code)).end.error).toMatch(error)
  })

  test('ends when the script aborts the run, even if it catches errors', async () => {
    const exec = `const exec = require('k6/execution')`
    const { end, host } = await execute(
      `${exec}; try { exec.test.abort('no stock') } catch {} await http.get(${URL}); console.log('never')`,
    )
    expect(end).toEqual({ error: null, abort: 'test aborted: no stock' })
    expect(host.events).toEqual([])
    const failed = await execute(`${exec}; exec.test.fail('slow'); await http.get(${URL})`)
    expect(failed.end).toEqual({ error: null, failsRun: 'test marked as failed: slow' })
    expect(failed.host.events).toEqual(['GET http://a.test/'])
  })

  test('ends with a reason or an error without the colours that a library has put there', async () => {
    const [test, reason] = [`require('k6/execution').test`, `'\\x1b[90mno\\x1b[0m stock'`]
    expect((await execute(`${test}.abort(${reason})`)).end.abort).toBe('test aborted: no stock')
    expect((await execute(`${test}.fail(${reason})`)).end.failsRun).toBe('test marked as failed: no stock')
    expect((await execute(`throw new Error(${reason})`)).end.error).toMatch(/: no stock$/)
  })

  test('has stacks with only the calls in the script, before and after a function has waited', async () => {
    const { value } = await execute(`
      const where = () => new Error('here').stack.replace(/\\S*shop\\.js:(\\d+):\\d+\\)?/g, '$1').split(/\\n +at /)
      return group('a', function inner() {
        const before = where()
        sleep(0)
        return [before, where()]
      })`)
    expect(value[0]).toEqual(['Error: here', 'where 2', 'inner 4', 'exports.default 3'])
    expect(value[1].slice(0, 3)).toEqual(['Error: here', 'where 2', 'inner 6'])
    expect(value[1].join()).not.toContain('.ts')
  })

  test('is not continued after stop()', async () => {
    const host = new ScriptedHost()
    const program = await programOf(`exports.default = async () => { await http.get(${URL}); console.log('never') }`)
    const user = await program.createUser(1, host)
    const end = user.iterate({ ofUser: 0, ofRun: 0 })
    user.stop()
    expect(await end).toMatchObject({ error: null })
    await new Promise((resolve) => setImmediate(resolve))
    expect(host.events).toEqual(['GET http://a.test/'])
  })

  test('fails if it waits for a promise that is never resolved', async () => {
    const program = await programOf(
      `exports.default = async () => { await http.get(${URL}); await new Promise(() => {}) }`,
    )
    const host = new ScriptedHost()
    const user = await program.createUser(1, host)
    for (const ofUser of [0, 1]) {
      const end = user.iterate({ ofUser, ofRun: ofUser })
      await new Promise((resolve) => setImmediate(resolve))
      endIdleIterations()
      endIdleIterations()
      expect((await end).error).toContain('never resolved')
    }
    expect(host.events).toEqual(['GET http://a.test/', 'GET http://a.test/'])
  })
})

describe('the init code', () => {
  test('ends only when its timers and async functions have ended', async () => {
    const program = await programOf(`let key = 'missing'
      const load = async () => {
        for (let i = 0; i < 20; i++) await null
        await new Promise((resolve) => setTimeout(resolve, 5))
        key = 'loaded'
      }
      load()
      exports.default = () => console.log(key)`)
    const host = new ScriptedHost()
    const user = await program.createUser(1, host)
    await user.iterate({ ofUser: 0, ofRun: 0 })
    expect(host.events).toEqual(['info: loaded'])
  })

  test('fails if one of its timers throws', async () => {
    const program = await programOf(`setInterval(() => {\n fail('no key') }, 1); exports.default = () => {}`)
    await expect(program.createUser(1, new ScriptedHost())).rejects.toMatchObject({
      code: 'script-failed',
      problems: [{ path: 'tests/shop.js:2', message: 'no key' }],
    })
  })
})

test('errors of async functions that nobody waited for are logged with their line', async () => {
  const { value, host } = await execute(`const f = async () => {\n fail('lost') }
    return f().catch((error) => error)`)
  reportRejection(value)
  expect(host.events).toEqual([
    expect.stringContaining(
      'error: tests/shop.js:2: lost (in an async function that was called without await)\n    at f (tests/shop.js:2)',
    ),
  ])
})

test('a timer takes a negative delay as 0, as Node would only with a warning', async () => {
  const program = await programOf(`exports.default = () => { setTimeout(() => console.log('due'), -5) }`)
  const host = new ScriptedHost()
  const user = await program.createUser(1, host)
  const delays = watchedDelays()
  await user.iterate({ ofUser: 0, ofRun: 0 })
  expect([host.events, Math.min(...delays)]).toEqual([['info: due'], 0])
})

describe('timers', () => {
  beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] }))
  afterEach(() => void vi.useRealTimers())

  test('prolong the iteration until they have ended', async () => {
    const program = await programOf(`exports.default = async () => { let n = 0
      const id = setInterval((step) => { n += step; console.log(n); if (n === 6) clearInterval(id) }, 100, 2)
      const cleared = setTimeout(() => console.log('never'), 10)
      clearTimeout(cleared)
      setTimeout(async () => { await http.get(${URL}) }, 250) }`)
    const host = new ScriptedHost()
    const done = (await program.createUser(1, host)).iterate({ ofUser: 0, ofRun: 0 })
    await vi.advanceTimersByTimeAsync(1000)
    expect((await done).error).toBeNull()
    expect(host.events).toEqual(['info: 2', 'info: 4', 'GET http://a.test/', 'info: 6'])
  })

  test('do not interrupt a pause, and can still be cleared after it', async () => {
    const program = await programOf(`exports.default = async () => {
      const watchdog = setTimeout(() => fail('too slow'), 10)
      setTimeout(() => console.log('timer'), 20)
      await sleep(1)
      console.log('after the pause')
      clearTimeout(watchdog) }`)
    const host = new ScriptedHost()
    host.pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms))
    const done = (await program.createUser(1, host)).iterate({ ofUser: 0, ofRun: 0 })
    await vi.advanceTimersByTimeAsync(1000)
    expect((await done).error).toBeNull()
    expect(host.events).toEqual(['info: after the pause', 'info: timer'])
  })

  test.each([
    [
      'repeat without waiting for an async callback',
      `const id = setInterval(async () => { n++; await new Promise((resolve) => setTimeout(resolve, 300)) }, 50)
      setTimeout(() => clearInterval(id), 525)`,
      10,
    ],
    ['do not fire at once if their delay is huge', 'setTimeout(clearTimeout, 100, setTimeout(() => n++, 2 ** 32))', 0],
    ['can be cleared with their id as text', 'clearTimeout(String(setTimeout(() => n++, 10)))', 0],
    ['are the same on globalThis', 'globalThis.setTimeout(() => n++, 800)', 1],
  ])('%s', async (_, code, calls) => {
    const program = await programOf(
      `exports.default = () => { let n = 0; ${code}; setTimeout(() => console.log(n), 900) }`,
    )
    const host = new ScriptedHost()
    const done = (await program.createUser(1, host)).iterate({ ofUser: 0, ofRun: 0 })
    for (let ms = 0; ms < 2000; ms += 5) await vi.advanceTimersByTimeAsync(5)
    await done
    expect(host.events).toEqual([`info: ${calls}`])
  })

  test('stop when the iteration fails', async () => {
    const { host, end } = await execute(`setInterval(() => console.log('never'), 100); fail('oops')`)
    await vi.advanceTimersByTimeAsync(1000)
    expect(end.error).toBe('tests/shop.js:1: oops')
    expect(host.events).toEqual([])
  })
})
