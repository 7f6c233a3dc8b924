import { expect, test } from 'vitest'
import { taskAtLevel } from '../../../src/renderer/src/capacity/task-at-level.ts'
import { requireMeasuredSteps } from '../../../src/shared/task/running/unmeasured-steps.ts'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'

const request = { url: 'http://shop.test/' }
const steps = [
  { name: 'login', once: 'user', request },
  { name: 'list', request, thinkTime: '3s' },
]
const users = (n: number): object => ({ load: { users: n, duration: '1m' }, steps, pacing: '36s' })
const rate = { load: { rate: '600/h', duration: '1m' }, request, thresholds: ['rate>=99%', 'p95<1s'] }

test.each([
  ['users', 'users', 48, users(6), { pacing: '36s', load: { connections: 48, ramp: '36s', duration: '5m' } }],
  ['users', 'rate', 1, users(6), { load: { rate: 1, shownPer: 'h', userPool: 7 } }],
  ['a rate', 'rate', 2, rate, { load: { rate: 2, shownPer: 'h' }, thresholds: rate.thresholds }],
  ['a rate', 'users', 8, rate, { load: { connections: 8 }, thresholds: ['p95<1s'] }],
  [
    'scenarios',
    'users',
    15,
    { scenarios: { a: users(7), b: users(3), c: rate } },
    { scenarios: { a: { load: { connections: 11 } }, b: { load: { connections: 4 } }, c: { load: { rate: 0.25 } } } },
  ],
] as const)('a task with %s, searched by %s, is saved at %d', (_, by, level, task, saved) => {
  expect(requireTaskSpec(taskAtLevel(requireTaskSpec({ name: 'shop', ...task }), by, level))).toMatchObject(saved)
})

test.each([
  ['login', undefined],
  ['list', true],
])('with a threshold on %s, the saved task can run, and excludeRamp is %s', (step, excludeRamp) => {
  const judged = { ...users(6), thresholds: [`${step}: p95<1s`] }
  for (const task of [judged, { scenarios: { a: judged, b: users(6) } }]) {
    const saved = requireTaskSpec(taskAtLevel(requireTaskSpec({ name: 'shop', ...task }), 'users', 48))
    expect(() => requireMeasuredSteps(saved)).not.toThrow()
    const { load } = saved.scenarios?.a ?? saved
    expect([load.ramp, load.excludeRamp]).toEqual(['36s', excludeRamp])
  }
})
