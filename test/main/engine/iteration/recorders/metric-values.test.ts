import { describe, expect, test } from 'vitest'
import { numberOf } from '../../../../../src/main/engine/iteration/recorders/metric-values.ts'
import { tryOnce } from '../../../../../src/main/engine/try/try-once.ts'
import { requireTaskSpec } from '../../../../../src/shared/task/schema/task-schema.ts'
import { recordedText } from '../../../../../src/shared/task/thresholds/own-metrics.ts'
import { runCode } from '../../../../support/code-run.ts'
import { serve } from '../../../../support/answering-server.ts'
import { manualExample } from '../../../../support/manual-example.ts'
import { runUsers, step } from '../../../../support/simulated-users.ts'

const load = (iterations: number) => ({ users: 1, iterations })
const header = (...values: (string | null)[]) => {
  return () => {
    const value = values.shift() ?? null
    return { fields: value === null ? [] : [`X-V: ${value}`] }
  }
}

test.each([
  ['time', { '40': 40, ' 40 ms': 40, '0.04s': 40, '250us': 0.25, '1e3': 1000, '-2': -2, '4m': null, '1,5': null }],
  ['trend', { '-1.5': -1.5, '.5': 0.5, '40ms': null, '': null, '0x10': null, Infinity: null, '1e999': null }],
  ['counter', { '0': 0, '2.5': 2.5, '-1': null, true: null }],
  ['rate', { TRUE: 1, false: 0, '1': 1, '0': 0, '2': null, yes: null }],
] as const)('reads the texts of a %s', (type, expected) => {
  expect(Object.fromEntries(Object.keys(expected).map((text) => [text, numberOf(text, type)]))).toEqual(expected)
})

describe('a step', () => {
  test.each([
    ['100ms', true],
    ['30ms', false],
  ])('records an extracted value that only a threshold of %s names', async (limit, ok) => {
    const steps = [step('home', { extract: { backend: 'header x-v' } })]
    const task = { load: load(2), steps, thresholds: [`backend: p95 < ${limit}`] }
    const { aggregate } = await runUsers(task, header('40', '0.04s'))
    expect(aggregate.figures.thresholds()).toMatchObject([{ value: 40, unit: 'ms', ok }])
  })

  test('fails for a value that is no number, and shows the first few', async () => {
    const steps = [step('a', { extract: { v: 'header x-v' }, metrics: { v: 'trend' } })]
    const { aggregate } = await runUsers({ load: load(6), steps }, header('1,5', '7', 'b', 'c', 'd', 'e'))
    const shown = aggregate.errors().map(({ message, count }) => `${count} ${message.split('but got ')[1]}`)
    expect(shown.sort()).toEqual(['1 "1,5"', '1 "b"', '1 "c"', '2 another text'])
    expect(aggregate.figures.metrics()).toContainEqual(expect.objectContaining({ name: 'v', count: 1, min: 7 }))
  })

  test('does not show a secret that is no number', async () => {
    const steps = [step('a', { extract: { token: 'header x-v', v: 'header x-v' }, metrics: { v: 'gauge' } })]
    const secret = 'open-sesame-'.repeat(9)
    const { aggregate } = await runUsers({ load: load(1), steps }, header(secret))
    expect(aggregate.errors()[0].message).toContain('the metric v needs a number')
    expect(JSON.stringify(aggregate.errors())).not.toContain('sesame')
  })

  test.each(['or "0"', 'or "none"', 'or keep'])('records nothing for a missing value with %s', async (fallback) => {
    const steps = [step('a', { extract: { v: `header x-v ${fallback}` }, metrics: { v: 'time' } })]
    const { aggregate } = await runUsers({ load: load(3), steps }, header('8', null, '0'))
    expect(aggregate.ledger().failed).toBe(0)
    expect(aggregate.figures.metrics()).toContainEqual(expect.objectContaining({ name: 'v', count: 2, mean: 4 }))
  })

  test('records each match, Server-Timing, and the values of a response that fails its check', async () => {
    const extract = { price: '$[*] all', db: 'timing db' }
    const steps = [step('a', { extract, metrics: { price: 'counter', db: 'time' } })]
    const fields = ['Server-Timing: app;dur=9, db;dur=0.1;desc="a, b"', 'Server-Timing: db;dur=0.2']
    const { aggregate } = await runUsers({ load: load(1), steps }, () => ({ status: 500, fields, body: '[1,"2.5"]' }))
    expect(aggregate.figures.metrics().slice(0, 2)).toMatchObject([
      { name: 'price', count: 3.5 },
      { name: 'db', max: 0.3 },
    ])
  })

  test('leaves out the warm-up, also a login during it', async () => {
    const measuring = (name: string) => ({ extract: { [name]: 'status' }, metrics: { [name]: 'counter' } })
    const steps = [
      step('login', { once: 'user', ...measuring('logins') }),
      step('a', { thinkTime: '990ms', ...measuring('sum') }),
    ]
    const task = { load: { users: 1, duration: '4s', warmup: '2s' }, steps, thresholds: ['logins: count < 1000'] }
    const { aggregate } = await runUsers(task)
    expect(aggregate.figures.metrics().find(({ name }) => name === 'sum')).toMatchObject({
      count: 200 * aggregate.figures.steps()[1].requests,
    })
    expect(aggregate.figures.thresholds()).toMatchObject([{ value: null }])
  })
})

test('Try once shows what a step has recorded', async () => {
  const { url } = await serve('{"hit":true}', { 'x-v': '0.04s' })
  const steps = [{ request: { url }, extract: { v: 'header x-v', hit: '$.hit' }, metrics: { v: 'time', hit: 'rate' } }]
  const tried = await tryOnce(requireTaskSpec({ load: load(1), steps }), [])
  expect(tried.steps![0].recorded!.map(recordedText)).toEqual(['v: 40 ms (time)', 'hit: true (rate)'])
})

describe('code', () => {
  test('records the example of the manual, together with its step', async () => {
    const headers = { 'x-backend-ms': '40', 'server-timing': 'db;dur=12.5', 'x-cache': 'HIT' }
    const { url } = await serve('{"total":3}', headers)
    const { recorded } = await runCode({ ...manualExample('metrics.md', 'metrics:', url), load: load(1) })
    expect(Object.fromEntries(recorded!)).toEqual({ backend: 40, db: 12.5, hits: 3, cached: 1 })
  })

  test.each([
    ["pm.metrics.counter('orders', pm.response.json().n)", 'needs a number from 0 upwards, but got undefined'],
    ["pm.metrics.time('db', NaN)", 'but got NaN'],
    ["pm.metrics.gauge('stock', null)", 'but got null'],
    ["pm.metrics.counter('ho' + 'me')", 'has the name of a step'],
    ["pm.metrics.counter('a' + ':b')", 'cannot be the name of a metric'],
    ["pm.metrics.counter('ab'); pm.metrics.gauge('a' + 'b', 1)", 'has two types: counter and gauge'],
  ])('fails the step for %s', async (after, message) => {
    const { url } = await serve('{}')
    const { steps } = await runCode({ steps: [{ name: 'home', request: { url }, after }] })
    expect(steps[0].failure).toContain(message)
  })
})
