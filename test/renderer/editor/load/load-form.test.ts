import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { fieldPath, loadForm, loadInput } from '../../../../src/renderer/src/editor/load/load-form.ts'
import { formatDuration } from '../../../../src/shared/duration.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import type { LoadSpec } from '../../../../src/shared/task/task.ts'

const specOf = (load: unknown) => requireTaskSpec({ load, request: { url: 'http://localhost/' } })

describe('load form', () => {
  const duration = fc.integer({ min: 1, max: 7200 }).map((s) => formatDuration(s * 1000))
  const rate = fc.integer({ min: 1, max: 50_000 })
  const stages = fc.array(fc.record({ duration, target: rate }), { minLength: 1, maxLength: 6 })
  const anyLoad: fc.Arbitrary<LoadSpec> = fc.oneof(
    fc.record({ rate, duration }),
    fc.record({ rate, requests: fc.integer({ min: 1, max: 1e6 }) }),
    fc.record({ rate, duration: fc.constant('2h'), ramp: duration }),
    fc.record({ stages, maxInFlight: fc.integer({ min: 1, max: 9999 }), warmup: duration }),
    fc.record({ connections: rate, duration: fc.constant('2h'), ramp: duration }),
    fc.record({
      stages: fc.array(fc.record({ duration, users: rate }), { minLength: 1, maxLength: 6 }),
      warmup: duration,
    }),
    fc
      .record({ connections: rate, duration, arrivals: fc.constant('uniform' as const) })
      .map(({ connections, duration: length }) => ({ connections, duration: length })),
  )

  test('keeps a load unchanged, for every shape', async () => {
    await fc.assert(
      fc.property(anyLoad, (load) => {
        const spec = specOf(load)
        expect(specOf(loadInput(loadForm(spec.load))).load).toEqual(spec.load)
      }),
    )
  })

  test('recognises steps and spikes', () => {
    const hold = (target: number, length: string) => [
      { duration: '0s', target },
      { duration: length, target },
    ]
    expect(loadForm({ stages: [...hold(10, '5s'), ...hold(20, '5s')] }).shape).toBe('steps')
    expect(loadForm({ stages: [...hold(10, '5s'), ...hold(90, '1s'), ...hold(10, '5s')] }).shape).toBe('spike')
    expect(loadForm({ stages: [{ duration: '5s', target: 10 }] }).shape).toBe('custom')
  })

  test('creates a valid load for every shape', () => {
    for (const shape of ['constant', 'ramp', 'steps', 'spike', 'custom'] as const) {
      expect(() => specOf(loadInput({ ...loadForm({ rate: 100, duration: '30s' }), shape }))).not.toThrow()
    }
    for (const userShape of ['constant', 'ramp', 'custom'] as const) {
      expect(() => specOf(loadInput({ ...loadForm({ connections: 5, duration: '30s' }), userShape }))).not.toThrow()
    }
  })

  test('does not limit the connections of a rate to the number of virtual users set before', () => {
    const form = loadForm({ connections: 5, duration: '30s' })
    expect(loadInput({ ...form, model: 'open', shape: 'constant' })).not.toHaveProperty('connections')
    expect(loadInput(loadForm({ rate: 5, duration: '30s', connections: 7 }))).toMatchObject({ connections: '7' })
  })

  test('shows the problem of a stage at the field that represents it', () => {
    const steps = { model: 'open', shape: 'steps' } as const
    const spike = { model: 'open', shape: 'spike' } as const
    expect(fieldPath('load.stages[3].duration', steps)).toBe('load.steps[1].hold')
    expect(fieldPath('load.stages[2].target', spike)).toBe('load.spike.peak')
    expect(fieldPath('load.stages[5].duration', spike)).toBe('load.spike.after')
    expect(fieldPath('load.stages[1].target', { model: 'open', shape: 'custom' })).toBe('load.stages[1].target')
    expect(fieldPath('load.rate', steps)).toBe('load.rate')
  })
})
