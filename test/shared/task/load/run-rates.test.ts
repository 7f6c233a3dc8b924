import { describe, expect, it } from 'vitest'
import { compileLoad } from '../../../../src/shared/task/load/load.ts'
import {
  achievedRate,
  plannedRate,
  sendingEndMs,
  targetRate,
  type RateBasis,
} from '../../../../src/shared/task/load/run-rates.ts'

const load = compileLoad({ rate: 1000, duration: '10s' })
const basis = (more: Partial<RateBasis>): RateBasis => ({
  load,
  stopAtMs: null,
  atMs: 10_003,
  ended: true,
  planned: 10_000,
  answered: 10_000,
  missed: 0,
  trend: null,
  late: 3,
  cancelled: 0,
  minMs: 1,
  ...more,
})

describe('rates of a run', () => {
  it('reach the target if all responses are fast', () => {
    expect(achievedRate(basis({}))).toBeCloseTo(1000, 0)
    expect(targetRate(basis({}))).toBe(1000)
  })

  it('are measured from the beginning of the load', () => {
    const later = compileLoad({ rate: 1000, duration: '10s', startAfter: '1m' })
    expect(achievedRate(basis({ load: later, atMs: 70_003 }))).toBeCloseTo(1000, 0)
    expect(targetRate(basis({ load: later, atMs: 70_003 }))).toBe(1000)
  })

  it('are not reduced by the response time of a slow but steady target', () => {
    expect(achievedRate(basis({ atMs: 11_000, late: 1000, minMs: 990 }))).toBeGreaterThan(980)
  })

  it('are not reduced by long iterations while the rate rises', () => {
    // There are 3,000 iterations that take 10 s each; 917 of them are due in the last 10 s.
    const rising = { load: compileLoad({ stages: [{ duration: '60s', target: 100 }] }), minMs: 10_000 }
    expect(achievedRate(basis({ ...rising, atMs: 70_000, answered: 3000, late: 917 }))).toBeCloseTo(50, 1)
    expect(achievedRate(basis({ ...rising, atMs: 60_000, answered: 2083, ended: false }))).toBeCloseTo(50, 1)
  })

  it.each([10_000, 10_025])('are not reduced by iterations that a gracefulStop of 0 cancels at %d ms', (atMs) => {
    const cut = { atMs, late: 0, minMs: 3000 }
    expect(achievedRate(basis({ ...cut, answered: 7000, cancelled: 3000 }))).toBeCloseTo(1000, 0)
    expect(achievedRate(basis({ ...cut, answered: 3500, cancelled: 6500 }))).toBeCloseTo(500, 0)
  })

  it('are hardly reduced by a single late response', () => {
    expect(achievedRate(basis({ atMs: 15_000, late: 1 }))).toBeGreaterThan(999)
  })

  it('include the time that a target needs to catch up after the end: 800 of 1,000 per second', () => {
    expect(achievedRate(basis({ atMs: 12_500, late: 2000 }))).toBeCloseTo(800, 0)
  })

  it('refer to the elapsed time during the run', () => {
    expect(achievedRate(basis({ atMs: 4000, answered: 3000, late: 0, minMs: 1000, ended: false }))).toBe(1000)
    expect(achievedRate(basis({ atMs: 0, answered: 0, late: 0 }))).toBe(0)
    expect(targetRate(basis({ atMs: 4000 }))).toBe(1000)
  })

  it('are reduced by requests without a response', () => {
    expect(achievedRate(basis({ atMs: 10_000, answered: 7000, late: 0, minMs: 4000 }))).toBe(700)
  })

  it('exclude the warm-up', () => {
    const warm = compileLoad({ stages: [{ duration: '10s', target: 100 }], warmup: '5s' })
    expect(targetRate(basis({ load: warm, atMs: 15_000 }))).toBeCloseTo(50)
    expect(plannedRate(warm, null, 0, 1000)).toBe(100)
    expect(plannedRate(warm, null, 2000, 2000)).toBe(0)
  })

  it('refer to the time until the run was stopped', () => {
    expect(sendingEndMs(load, 4000)).toBe(4000)
    expect(targetRate(basis({ stopAtMs: 4000, atMs: 4100 }))).toBe(1000)
    expect(plannedRate(load, 4500, 4000, 5000)).toBe(500)
  })

  it('have no target in the closed model', () => {
    const closed = compileLoad({ connections: 5, requests: 100 })
    expect(sendingEndMs(closed, null)).toBe(Infinity)
    expect(targetRate(basis({ load: closed }))).toBeNull()
    expect(achievedRate(basis({ load: closed, atMs: 4000, answered: 100, late: 0, minMs: 1000 }))).toBe(25)
  })
})
