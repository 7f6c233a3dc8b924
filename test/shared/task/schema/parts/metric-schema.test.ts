import { expect, test } from 'vitest'
import { ownMetricsOf } from '../../../../../src/shared/task/thresholds/own-metrics.ts'
import { enabledSpec } from '../../../../../src/shared/task/scenarios/enabled-spec.ts'
import { parseTaskSpec, requireTaskSpec } from '../../../../../src/shared/task/schema/task-schema.ts'

const load = { users: 1, iterations: 1 }
const step = (more: object = {}, name = 'home') => ({
  name,
  request: { url: 'http://shop.test/' },
  extract: { v: 'header x-v' },
  ...more,
})
const task = (more: object, ...thresholds: string[]) => ({ load, steps: [step(more)], thresholds })

test.each([
  ['v: p95 < 100ms', 'time'],
  ['v: p(95) < 30', 'trend'],
  ['v: p95 < 30', 'trend'],
  ['v: min > 0.0004', 'trend'],
  ['v: min > -2', 'trend'],
])('%s makes the extracted value a %s, also when it is read again', (threshold, type) => {
  const spec = requireTaskSpec(task({}, threshold))
  expect(ownMetricsOf(spec)).toEqual([{ name: 'v', type }])
  expect(requireTaskSpec(spec)).toEqual(spec)
})

test.each([
  [{ metrics: { v: 'trend' } }, 'v: p99.9<30', 'v: p(99.9)<30'],
  [{ metrics: { v: 'trend' } }, { v: 'mean > -2.5' }, 'v: avg>-2.5'],
  [{ metrics: { v: 'time' } }, 'v: median <= 30', 'v: p50<=30ms'],
  [{ metrics: { v: 'rate' } }, 'v: rate > 99.9 %', 'v: rate>0.999'],
  [{ after: "pm.metrics.rate('is new', true)" }, '"is new": rate<7%', '"is new": rate<0.07'],
])('with %j, %j means %s', (more, written, same) => {
  const [spec, other] = [written, same].map((one) => requireTaskSpec({ ...task(more), thresholds: [one] }))
  expect(spec).toEqual(other)
  const scenarios = { a: { load, steps: [step(more)], thresholds: [written] } }
  expect(requireTaskSpec({ scenarios }).scenarios!.a.thresholds).toEqual(other.thresholds)
})

test('a threshold of the whole run measures the value in each scenario', () => {
  const scenarios = { a: { load, steps: [step()] }, b: { load, steps: [step()] } }
  const spec = requireTaskSpec({ scenarios, thresholds: ['v: max < 1s'] })
  expect(Object.values(spec.scenarios!).map(({ steps }) => steps![0].metrics)).toEqual([{ v: 'time' }, { v: 'time' }])
})

test('a threshold still names the step that extracts a value of its own name', () => {
  const spec = requireTaskSpec({ load, steps: [step({}, 'v')], thresholds: ['v: p95 < 1s'] })
  expect(ownMetricsOf(spec)).toEqual([])
})

test('the threshold on the metric of a disabled step is left out with it', () => {
  const steps = [step({ disabled: true }), step({ extract: {} }, 'other')]
  expect(enabledSpec(requireTaskSpec({ load, steps, thresholds: ['v: p95 < 1s'] })).thresholds).toEqual([])
})

test.each(['pm.metrics.counter(name)', 'const { metrics } = pm', 'const m = pm.metrics'])(
  'with %s, only the run shows whether a name exists',
  (after) => expect(parseTaskSpec(task({ after }, 'orders: count > 1')).ok).toBe(true),
)

test.each([
  [task({ metrics: { v: 'timer' } }), 'is not a type of metric'],
  [task({ metrics: { w: 'time' } }), 'extracts no value "w"'],
  [task({ name: 'v', metrics: { v: 'time' } }), 'has the name of a step'],
  [task({ after: "pm.metrics.counter('iterations')" }), 'built-in metric'],
  [task({ metrics: { v: 'time' }, after: "pm.metrics.gauge('v', 1)" }), 'two types: time and gauge'],
  [task({ metrics: { v: 'counter' } }, 'v: p95 < 1s'), 'does not have this figure'],
  [task({ metrics: { v: 'counter' } }, 'v: rate > 95%'), 'write v: rate>0.95'],
  [task({}, 'v: p95 < 30', 'home: p95 < 30'), 'p95<30ms'],
  [task({}, 'home: rate > 95%'), 'write home: errors<1%'],
  [task({}, 'v: count > 1'), 'is extracted, but is not a metric'],
  [task({ after: "pm.metrics.counter('orders')" }, 'ordrs: count < 5'), 'Did you mean "orders"?'],
  [task({ after: Array.from({ length: 101 }, (_, i) => `pm.metrics.counter('m${i}')`).join('\n') }), 'at most 100'],
  [{ scenarios: { v: { load, steps: [step({ metrics: { v: 'time' } })] } } }, 'transaction or scenario'],
])('refuses a task with a wrong metric or threshold (%#)', (written, text) => {
  const parsed = parseTaskSpec(written)
  expect(parsed.ok ? '' : parsed.problems.map(({ message, hint }) => `${message} ${hint}`).join()).toContain(text)
})
