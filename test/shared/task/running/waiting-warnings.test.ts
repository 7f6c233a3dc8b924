import { expect, test } from 'vitest'
import { parseTaskSpec, requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { enabledSpec } from '../../../../src/shared/task/scenarios/enabled-spec.ts'
import { waitingWarnings } from '../../../../src/shared/task/running/waiting-warnings.ts'

const load = { users: 2, duration: '1m' }
const step = { name: 'a', request: { url: 'http://shop.test/' } }
const scenario = (part: object, more: object = {}) => ({ load, steps: [step], flow: [part, 'a'], ...more })
const warningsOf = (scenarios: object) =>
  waitingWarnings(enabledSpec(requireTaskSpec({ scenarios }))).map(({ path, message, changesResult }) => [
    path,
    message,
    changesResult === true,
  ])
const [giver, taker] = [scenario({ put: 'q', value: 1 }), scenario({ take: 'q', as: 'id' })]

test('a queue needs both sides, in a flow or in code', () => {
  expect(warningsOf({ giver, taker })).toEqual([])
  expect(warningsOf({ giver: { load, steps: [{ ...step, after: 'pm.queues.put("q", 1)' }] }, taker })).toEqual([])
  expect(warningsOf({ giver: { ...giver, disabled: true }, taker })).toEqual([
    ['scenarios.taker.flow', expect.stringContaining('nothing in this run puts'), true],
  ])
  expect(warningsOf({ giver })).toEqual([['scenarios.giver.flow', expect.stringContaining('takes from it'), false]])
})

test.each([
  [{ pauseUntil: '59s' }, {}, null],
  [{ pauseUntil: '1m' }, {}, 'Users pause until 1m, but their load ends at 1m'],
  [{ pauseUntil: '70s' }, { startAfter: '20s' }, null],
  [{ pauseUntil: '10s' }, { startAfter: '20s' }, 'their results begin at 20s'],
  [{ pauseUntil: '10s' }, { warmup: '20s' }, 'their results begin at 20s'],
  [{ pauseUntil: '10s', every: '10s' }, { warmup: '20s' }, null],
  [{ pauseUntil: '1h' }, { duration: undefined, iterations: 2 }, null],
])('%j with %j', (moment, more, text) => {
  const found = warningsOf({ sale: scenario(moment, { load: { ...load, ...more } }) })
  expect(found).toEqual(text === null ? [] : [['scenarios.sale.flow', expect.stringContaining(text), true]])
})

test.each([
  [{ put: 'a b', value: 1 }, 'put'],
  [{ put: 'q' }, 'value'],
  [{ put: 'q', value: '{{step.none}}' }, 'value'],
  [{ take: 'q' }, 'as'],
  [{ take: 'q', as: 'id', wait: '11m' }, 'wait'],
  [{ pauseUntil: '0s' }, 'pauseUntil'],
  [{ pauseUntil: '1s-2s' }, 'pauseUntil'],
  [{ pauseUntil: '1s', every: 0 }, 'every'],
])('%j is refused', (part, field) => {
  expect(parseTaskSpec(scenario(part))).toMatchObject({ ok: false, problems: [{ path: `flow[0].${field}` }] })
})
