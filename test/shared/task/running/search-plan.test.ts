import { expect, test } from 'vitest'
import { capacityThresholds, searchPlan } from '../../../../src/shared/task/running/search-plan.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'

const request = { url: 'http://a/' }
const steps = [{ name: 'list', request, thinkTime: '3s' }]
const duration = '1m'

test("starts at the task's own load, in either terms", () => {
  const paced = requireTaskSpec({ load: { users: 6, duration }, pacing: '36s', steps })
  expect(searchPlan(paced)).toMatchObject({ by: 'rate', level: 600 / 3600, isGuess: false })
  expect(searchPlan(paced, 'users')).toMatchObject({ level: 6, spec: { pacing: '36s', thresholds: ['errors<1%'] } })
  const pooled = requireTaskSpec({ load: { rate: 1, userPool: 6, duration }, steps })
  expect(searchPlan(pooled, 'users')).toMatchObject({ level: 6, spec: { pacing: '6s' } })
})

test('users who log in are searched by users, unless they make a rate', () => {
  const task = { steps: [{ name: 'login', once: 'user', request }, ...steps] }
  expect(searchPlan(requireTaskSpec({ ...task, load: { users: 4, duration } })).by).toBe('users')
  expect(searchPlan(requireTaskSpec({ ...task, load: { rate: 1, users: 4, duration } })).by).toBe('rate')
})

test('a rate keeps its limits and its spacing', () => {
  const load = { rate: 40, connections: 7, arrivals: 'poisson', maxInFlight: 50 }
  expect(searchPlan(requireTaskSpec({ load: { ...load, duration }, request })).spec.load).toEqual(load)
})

test('scenarios are searched by the total of their users, each from its peak', () => {
  const scenarios = {
    browse: { load: { stages: ['1m:14users', '1m:0users'] }, thresholds: ['p95<1s', 'succeeded>=600/h'] },
    write: { load: { users: 6, duration } },
    ping: { load: { rate: 5, duration } },
  }
  expect(searchPlan(requireTaskSpec({ steps, scenarios }))).toMatchObject({
    by: 'users',
    level: 20,
    spec: { scenarios: { browse: { thresholds: ['p95<1s'] }, ping: { load: { rate: 5 } } } },
  })
})

test("keeps thresholds on a script's metrics, but no lower limits of the throughput", () => {
  const kept = ['logins_ok: rate>0.95', 'stock: value>0', 'retries: count<5', 'errors<1%', 'rate>=95%']
  expect(
    capacityThresholds(['requests>=50/s', 'requests>1000', 'succeeded<1000', 'orders: count>100', ...kept]),
  ).toEqual(kept)
})

test('times, speeds and the share of goodput limit a search, and that share replaces the limit of errors', () => {
  const limits = ['stream.firstText.p95<1s', 'stream.tokenGap.p95<50ms', 'stream.tokensPerSecond.p5>20', 'goodput>90%']
  expect(capacityThresholds([...limits, 'stream.tokens>=500/s'], false)).toEqual(limits)
  expect(capacityThresholds(['goodput>=20/s'], false)).toEqual(['errors<1%'])
})

const other = { name: 'other', request }

test.each([
  [{ request }, []],
  [{ steps: [{ ...other, once: 'user' }, ...steps] }, []],
  [{ steps: [other, ...steps], stepOrder: 'weighted' }, []],
  [{ steps: [other, ...steps] }, ['errors<1%']],
  [{ steps, flow: [{ repeat: 3, do: ['list'] }] }, ['errors<1%']],
  [{ steps: [{ ...other, embedded: true }] }, ['errors<1%']],
  [{ steps: [{ ...other, after: 'pm.sendRequest("http://a/")' }] }, ['errors<1%']],
])('goodput replaces the limit of errors only if a visit is one request: %j', (parts, added) => {
  const task = { ...parts, thresholds: ['goodput>90%'] }
  const { spec } = searchPlan(requireTaskSpec({ ...task, load: { users: 1, duration } }), 'users')
  expect(spec.thresholds).toEqual(['goodput>90%', ...added])
})
