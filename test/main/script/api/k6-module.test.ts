import { describe, expect, test } from 'vitest'
import { execute } from './scripted-host.ts'

const URL = `'http://a.test/'`

describe('check()', () => {
  test('returns whether all checks passed, and counts each', async () => {
    const { value, host } = await execute(
      `return [check(1, { a: true, b: (v) => v === 1 }), check(0, { c: (v) => v })]`,
    )
    expect(value).toEqual([true, false])
    expect(host.events).toEqual(['check a: true', 'check b: true', 'check c: false'])
  })

  test('waits for functions that send requests', async () => {
    const { value, host } = await execute(`return await check(0, {
      a: true, b: async () => (await http.get(${URL})).status === 404, c: () => true })`)
    expect(value).toBe(false)
    expect(host.events).toEqual(['check a: true', 'GET http://a.test/', 'check b: false', 'check c: true'])
  })

  test.each(['(r) => r.x.y', 'async (r) => r.x.y'])('fails if its condition throws: %s', async (throwing) => {
    const { end, host } = await execute(`await check({}, {\n a: ${throwing}, b: true })`)
    expect(end.error).toMatch(/^tests\/shop\.js:2: TypeError: /)
    expect(host.events).toEqual(['check a: false'])
  })
})

describe('group()', () => {
  test('wraps its callback, even one that is async or throws', async () => {
    const { value, host } = await execute(`
      const inner = group('a', () => group('b', () => 7))
      await group('c', async () => { await http.get(${URL}) })
      try { group('d', () => fail('no stock')) } catch (error) { return [inner, error.message] }`)
    expect(value).toEqual([7, 'no stock'])
    expect(host.events).toEqual([
      ...['enter a', 'enter b', 'leave', 'leave'],
      ...['enter c', 'GET http://a.test/', 'leave'],
      ...['enter d', 'leave'],
    ])
  })

  test.each([`group('a')`, `group('a::b', () => 1)`])('refuses %s', async (call) => {
    expect((await execute(call)).end.error).toMatch(/^tests\/shop\.js:1: .*group/)
  })
})

test('randomSeed() makes the random numbers of a user repeatable', async () => {
  const code = `randomSeed(5); const first = Math.random(); randomSeed(5)
    return [first, Math.random(), Math.max(1, 2), Math.random()]`
  const { value } = await execute(code)
  const [first, again, most, next] = value as number[]
  expect(first).toBe(again)
  expect(next).not.toBe(first)
  expect(most).toBe(2)
  expect((await execute(code)).value).toEqual(value)
})

test('console writes values as k6 does', async () => {
  const { host } = await execute(`
    const round = {}; round.self = round
    console.log('a', 1, null, { b: 'x', c: [1, { d: undefined }], f() {} })
    console.warn(round, [], new Error('oops')); console.error(new Date(0)); console.debug(undefined, fail)
    console.log(new Uint8Array([4, 255]).buffer, { v: new Int32Array([4, -2]) }, new Uint8Array())`)
  expect(host.events).toEqual([
    'info: a 1 null { b: "x", c: [ 1, { d: null } ], f: [object Function] }',
    'warn: { self: [Circular] } [] Error: oops',
    'error: "1970-01-01T00:00:00.000Z"',
    'debug: undefined [object Function]',
    'info: ArrayBuffer { [Uint8Contents]: <04 ff>, byteLength: 2 } { v: Int32Array(2) [ 4, -2 ] } Uint8Array(0) []',
  ])
})
