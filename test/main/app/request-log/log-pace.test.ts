import { expect, test } from 'vitest'
import { LogPace } from '../../../../src/main/app/request-log/log-pace.ts'

function settled(bytesPerMs: number): { bytes: number; restMs: number } {
  const pace = new LogPace()
  let restMs = pace.measure(0, 300)
  for (let call = 0; call < 20; call++) restMs = pace.measure(pace.bytes, 300 + pace.bytes / bytesPerMs)
  return { bytes: Math.round(pace.bytes), restMs: Math.round(restMs) }
}

test('a call occupies a slow link for a fifth of a second, and leaves it free as long', () => {
  expect(settled(100)).toEqual({ bytes: 20_000, restMs: 200 })
})

test('a fast link gets large calls, however far away Redis is', () => {
  expect(settled(100_000)).toEqual({ bytes: 2 ** 20, restMs: 10 })
})
