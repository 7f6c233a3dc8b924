import { describe, expect, it } from 'vitest'
import { compileLoad, rateAt } from '../../../../src/shared/task/load/load.ts'
import { loadInconsistencies } from '../../../../src/shared/task/schema/parts/load-schema.ts'
import type { LoadSpec } from '../../../../src/shared/task/task.ts'

const ramp = { ramp: '3s', duration: '4s' }
const loads: LoadSpec[] = [
  { rate: 12, ...ramp },
  { connections: 12, ...ramp },
  { stages: ['3s', '1s'].map((duration) => ({ duration, target: 12 })) },
  { stages: ['3s', '1s'].map((duration) => ({ duration, users: 12 })) },
]

describe('excludeRamp', () => {
  it.each(loads)('only moves the start of the measurement of %j', (load) => {
    expect(compileLoad({ ...load, excludeRamp: true })).toEqual({ ...compileLoad(load), warmupMs: 3000 })
  })

  it.each(loads)('ramps up before the warm-up of %j', (load) => {
    const plan = compileLoad({ ...load, warmup: '3s', excludeRamp: true })
    const profile = plan.model === 'open' ? plan.profile : plan.users!
    expect([500, 1500, 2500, 3500, 5500].map((ms) => rateAt(profile, ms))).toEqual([2, 6, 10, 12, 12])
    expect(plan).toMatchObject({ warmupMs: 6000, ...(plan.model === 'closed' && { durationMs: 7000 }) })
  })

  it('is refused if nothing follows the ramp', () => {
    const problems = loadInconsistencies({ rate: 10, ramp: '3s', duration: '3s', excludeRamp: true })
    expect(problems).toMatchObject([{ path: 'load.excludeRamp' }])
  })
})
