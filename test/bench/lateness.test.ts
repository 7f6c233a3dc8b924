import { expect, test } from 'vitest'
import { latenessOf, percentileOf } from '../../bench/lateness.ts'

test('a login is due at its place in the ramp, the next request at once, and later ones after the pause', () => {
  const log = [
    { atMs: 5003, id: 'a', token: null },
    { atMs: 5005, id: 'x', token: 'a' },
    { atMs: 5100, id: 'b', token: null },
    { atMs: 5240, id: 'c', token: null },
    { atMs: 6012, id: 'y', token: 'a' },
  ]
  const { logins, all } = latenessOf(log, 10, 1000)
  expect({ logins, all }).toEqual({ logins: [0, 3, 40], all: [0, 2, 3, 7, 40] })
  expect([50, 99].map((percent) => percentileOf(all, percent))).toEqual([3, 40])
})

test('a token that no login has returned is an error', () => {
  expect(() => latenessOf([{ atMs: 1, id: 'x', token: 'a' }], 10, 1000)).toThrow('"a"')
})
