import { describe, expect, test } from 'vitest'
import { TIMINGS, timingsOf } from '../../../src/shared/cluster/timings.ts'

describe('timingsOf', () => {
  test('returns the defaults with the given changes', () => {
    expect(timingsOf()).toEqual(TIMINGS)
    expect(timingsOf({ heartbeatMs: 500 })).toMatchObject({ heartbeatMs: 500, runLeaseMs: 10_000 })
  })

  test('accepts runs without a lease', () => {
    expect(timingsOf({ runLeaseMs: Infinity }).runLeaseMs).toBe(Infinity)
  })

  test.each([
    ['reassigning a share while its node may still execute it', { lostAfterMs: 10_500 }, 'lostAfterMs'],
    ['a lease that expires after one missed renewal', { leaseTtlMs: 3000 }, 'leaseTtlMs'],
    ['a run lease that expires after one missed heartbeat', { runLeaseMs: 2000 }, 'runLeaseMs'],
    ['giving up a node between two heartbeats', { goneAfterMs: 2000 }, 'goneAfterMs'],
    ['a heartbeat interval of zero', { heartbeatMs: 0 }, 'heartbeatMs'],
  ])('refuses %s', (_, changes, name) => {
    expect(() => timingsOf(changes)).toThrow(
      expect.objectContaining({ code: 'bad-input', message: expect.stringContaining(name) }),
    )
  })
})
