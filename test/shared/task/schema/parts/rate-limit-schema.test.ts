import { expect, test } from 'vitest'
import { applyVariant } from '../../../../../src/shared/environments/apply-variant.ts'
import { searchPlan } from '../../../../../src/shared/task/running/search-plan.ts'
import { parseTaskSpec, requireTaskSpec } from '../../../../../src/shared/task/schema/task-schema.ts'

const request = { url: 'http://shop.test/' }
const task = (rateLimits: unknown, step: object = { rateLimit: 'api' }) => ({
  load: { users: 2, duration: '1m' },
  rateLimits,
  steps: [{ request }, { request, ...step }],
})

test('a limit keeps the period of its rate', () => {
  const spec = requireTaskSpec(
    task({ api: { rate: '240/m' }, wave: { stages: ['5s:2'] } }, { rateLimit: ['api', 'wave'] }),
  )
  expect(spec.rateLimits).toEqual({ api: { rate: '240/m' }, wave: { stages: [{ duration: '5s', target: 2 }] } })
  expect(requireTaskSpec(spec)).toEqual(spec)
})

test.each([
  [task({ apis: { rate: 1 } }), 'steps[1].rateLimit', 'has no rate limit "api"'],
  [task({ api: { rate: 0 } }), 'rateLimits.api.rate', '1/h'],
  [task({ api: {} }), 'rateLimits.api', 'either rate or stages'],
  [task({ api: { stages: ['5s:0'] } }), 'rateLimits.api.stages', 'nobody would pass'],
  [task({ api: { rate: 1, per: 'user', mode: 'lenient' } }), 'rateLimits.api.mode', 'its own'],
  [task({ api: { rate: 1 } }, { rateLimit: 'api', once: 'setup' }), 'steps[1].rateLimit', 'not part of the load'],
])('a wrong limit is refused (%#)', (written, path, message) => {
  expect(parseTaskSpec(written)).toMatchObject({ problems: [{ path, message: expect.stringContaining(message) }] })
})

test('a limit that nothing names gives a warning', () => {
  expect(parseTaskSpec(task({ api: { rate: 1 } }, {})).warnings).toMatchObject([{ path: 'rateLimits.api' }])
})

const both = requireTaskSpec(
  task({ api: { rate: '30/m' }, own: { rate: 1, per: 'user' } }, { rateLimit: ['api', 'own'] }),
)

test('a factor and a profile change a shared limit like the load', () => {
  const limitsIn = (variant: object) => applyVariant({ spec: both, warnings: [] }, variant).spec.rateLimits!
  expect(limitsIn({ scale: 3 })).toEqual({ api: { rate: '90/m' }, own: { rate: 1, per: 'user' } })
  expect(limitsIn({ profile: 'spike' })['api']!.stages!.map(({ target }) => target)).toEqual([
    0.5, 0.5, 1.5, 1.5, 0.5, 0.5,
  ])
})

test('a capacity search disables the limits that would hold it back', () => {
  const disabled = (by: 'users' | 'rate') =>
    Object.values(searchPlan(both, by).spec.rateLimits!).map((one) => one.disabled)
  expect([disabled('users'), disabled('rate')]).toEqual([
    [true, undefined],
    [true, true],
  ])
})

const inTurn = (api: object) => {
  const first = { load: { users: 2, duration: '1m' }, steps: [{ request, rateLimit: 'api' }] }
  return { rateLimits: { api }, scenarios: { first, second: { ...first, load: { ...first.load, after: 'first' } } } }
}

test.each([
  [{ stages: ['1m:5'] }, 1],
  [{ rate: 5, mode: 'catch-up' }, 1],
  [{ stages: ['1m:5'], per: 'scenario' }, 0],
  [{ rate: 5 }, 0],
])('the limit %j of scenarios that begin at different times gives %i warnings', (api, count) => {
  expect(parseTaskSpec(inTurn(api)).warnings.filter(({ path }) => path === 'rateLimits.api')).toHaveLength(count)
})

test('a profile keeps such a limit at its peak, so that the later scenario gets turns, and says so', () => {
  const { spec, warnings } = applyVariant(
    { spec: requireTaskSpec(inTurn({ rate: 5 })), warnings: [] },
    { profile: 'spike' },
  )
  expect(spec.rateLimits).toEqual({ api: { rate: 15 } })
  expect(warnings.map(({ message }) => message)).toContainEqual(expect.stringContaining('stays at the peak'))
})
