import { expect, test } from 'vitest'
import { english } from '../../../../src/shared/messages/message.ts'
import { loadAmount } from '../../../../src/shared/task/scenarios/load-amount.ts'
import { shownUnit, visitLength } from '../../../../src/shared/task/workload/visit-length.ts'
import { accepted } from '../parse-spec.ts'

const request = { url: 'http://localhost/' }
const load = { users: 20, duration: '1h' }
const [a, b] = [
  { name: 'a', request, thinkTime: '20s-40s', extract: { x: '$.x' } },
  { name: 'b', request, thinkTime: '15s' },
]
const steps = [a, b]
const held = { ...request, stream: 'sse', hold: 'end' }
const script = { file: 'a.js', modules: { 'a.js': 'export default () => {}' } }

test.each([
  [{ steps: [{ ...a, once: 'user' }, b] }, 15, false],
  [{ steps: [a, { ...b, disabled: true }] }, 30, false],
  [{ steps: [a, { ...b, weight: 2 }], stepOrder: 'weighted' }, 20, false],
  [{ flow: ['a', { repeat: '2-4', do: ['b'] }] }, 75, false],
  [{ flow: [{ parallel: ['a', 'b'] }] }, 30, false],
  [{ flow: ['a', { if: 'step.x == 1', do: ['b'] }] }, 37.5, true],
  [{ flow: [{ until: 'step.x == 1', do: ['a'] }, 'b'] }, 45, true],
  [{ pacing: '35s-55s' }, 47.5, false],
])('estimates the length of a visit (%#)', (fields, seconds, isGuess) => {
  expect(visitLength(accepted({ load, steps, ...fields }))).toMatchObject({ ms: seconds * 1000, isGuess })
})

test.each([
  [
    { load, steps },
    'iter/h',
    '20 users, a visit takes about 45 s, about 1,600 visits per hour. Only pauses are counted',
  ],
  [{ load, steps, pacing: '2m' }, 'iter/h', '20 users, each starts a visit every 2m, about 600 visits per hour.'],
  [{ load, steps, pacing: '30s' }, 'iter/h', '1,600 visits per hour. The pauses take longer than the pacing'],
  [
    { load, steps: [{ ...a, rateLimit: 'api' }, b], rateLimits: { api: { rate: '6/m' } } },
    'iter/h',
    '20 users. Rate limits decide how long a visit takes, so only a run shows the visits per hour.',
  ],
  [{ load: { stages: ['1m:40users'] }, steps }, 'iter/h', 'At the peak, 40 users'],
  [
    { load: { ...load, rate: '10/m' }, steps },
    'iter/m',
    '600 visits per hour, a visit takes about 30 s, about 5 users at a time.',
  ],
  [{ load: { ...load, rate: 1 }, steps }, 'iter/s', 'need at least 30 users, but the load has only 20.'],
  [
    { load: { ...load, duration: '30s' }, steps, pacing: '2m' },
    'iter/h',
    'too short to measure this rate. All users start together',
  ],
  [{ load, request }, 'req/s', 'The rate depends on how fast the target responds.'],
  [{ load, request: held }, 'iter/s', '20 users, who can stay connected until the load ends.'],
  [{ load, steps: [a, { request: held }] }, 'iter/h', '20 users, who can stay connected until the load ends.'],
  [
    { load: { ...load, rate: 1 }, steps: [a, { request: held }] },
    'iter/s',
    '3,600 visits per hour, whose users can stay',
  ],
  [{ load, script }, 'iter/s', 'only a run shows'],
  [
    { steps, scenarios: { read: { load }, buy: { load, pacing: '2m' }, off: { load, disabled: true } } },
    'iter/h',
    'Together about 2,200 visits per hour.',
  ],
])('says what a load amounts to (%#)', (task, unit, text) => {
  const { lines, notes } = loadAmount(accepted(task))
  expect([...lines, ...notes].map(english).join(' ')).toContain(text)
  expect(shownUnit(accepted(task))).toBe(unit)
})
