import { describe, expect, it } from 'vitest'
import { RunAggregate } from '../../../../../src/shared/results/counting/aggregate.ts'
import { MAX_NAMES } from '../../../../../src/shared/results/counting/totals/found-names.ts'
import { Histogram } from '../../../../../src/shared/results/histogram.ts'
import { TallyTotal } from '../../../../../src/shared/results/counting/totals/tally-total.ts'
import { compileLoad } from '../../../../../src/shared/task/load/load.ts'
import { sample, spec, tally, times } from '../../../samples.ts'

const load = { rate: 10, duration: '10s' }
const script = (thresholds = []) => ({
  ...spec(load, thresholds),
  script: { file: 'shop.js', modules: { 'shop.js': '' } },
})
const encoded = (us, count) => {
  const histogram = new Histogram()
  histogram.recordMany(us, count)
  return histogram.encode()
}
const step = (requests, us = 1000, failed = 0) => ({
  requests,
  failed,
  response: encoded(us, requests),
  service: encoded(us, requests),
})
/**
 * A tally of a script.
 * @param steps tallies by step name; a name in brackets is a group
 * @param checks number of passes by check name
 */
const found = (steps, checks = {}) => ({
  ...tally({ response: times(10, 50_000) }),
  names: {
    steps: Object.keys(steps).map((name) =>
      name.startsWith('[') ? { name: name.slice(1, -1), transaction: true } : { name },
    ),
    checks: Object.keys(checks),
  },
  steps: Object.values(steps),
  checks: Object.values(checks).map((passed) => ({ passed, failed: 1 })),
})
const at = (second, own, warmup = null) => ({ ...sample(second), tally: own, warmup })
const requestsOf = (run) => Object.fromEntries(run.figures.steps().map(({ name, requests }) => [name, requests]))

describe('results with names that are only known during the run', () => {
  it('are added by name when nodes find them in another order', () => {
    const run = new RunAggregate(script(), compileLoad(load))
    run.add('a', at(0, found({ login: step(1), pay: step(2) }, { ok: 1, 'has id': 2 })))
    run.add('b', at(0, found({ pay: step(10), cart: step(20), login: step(30) }, { 'has id': 10, ok: 20 })))
    expect(requestsOf(run)).toEqual({ login: 31, pay: 12, cart: 20 })
    expect(run.checks()).toEqual([
      { expression: 'ok', passed: 21, failed: 2 },
      { expression: 'has id', passed: 12, failed: 2 },
    ])
  })

  it('have the same order in the points as in the totals, also for names found in the warm-up', () => {
    const run = new RunAggregate(script(), compileLoad(load))
    run.add('a', at(0, found({ login: step(1) }), found({ ready: step(5), login: step(2) })))
    run.add('b', at(0, found({ ready: step(10), login: step(20) })))
    expect(run.figures.steps().map(({ name }) => name)).toEqual(['login', 'ready'])
    expect(run.closeSecond(0).steps.map(({ completed }) => completed)).toEqual([23, 15])
    run.add('b', at(1, found({ ready: step(7) })))
    expect(run.closeSecond(1).steps.map(({ completed }) => completed)).toEqual([0, 7])
  })

  it('keep their order after a change of master, in the totals and in open seconds', () => {
    const first = new RunAggregate(script(), compileLoad(load))
    first.add('a', at(0, found({ login: step(1), pay: step(2) }, { ok: 1 })))
    const second = RunAggregate.restore(script(), compileLoad(load), first.serialize())
    second.add('b', at(0, found({ pay: step(10), login: step(20) }, { fast: 3, ok: 4 })))
    expect(requestsOf(second)).toEqual({ login: 21, pay: 12 })
    expect(second.checks().map(({ expression, passed }) => [expression, passed])).toEqual([
      ['ok', 5],
      ['fast', 3],
    ])
    expect(second.closeSecond(0).steps.map(({ completed }) => completed)).toEqual([21, 12])
  })

  it('keep a group separate from requests of the same name, and apply a threshold to the requests', () => {
    const task = script(['login: p50<5ms', 'checkout: p50<5ms'])
    const run = new RunAggregate(task, compileLoad(load))
    run.add('a', at(0, found({ '[login]': step(1, 9000), login: step(1, 1000), '[checkout]': step(1, 9000) })))
    expect(run.figures.steps()).toMatchObject([
      { name: 'login', transaction: true, responseTime: { p50: 9 } },
      { name: 'login', responseTime: { p50: 1 } },
      { name: 'checkout', transaction: true },
    ])
    expect(run.figures.thresholds()).toMatchObject([
      { value: 1, ok: true },
      { value: 9, ok: false },
    ])
  })

  it('keep what the thresholds of a scenario or its task name beyond the limit, also after a change of master', () => {
    const own = script(['pay: max<5ms'])
    const task = { ...own, script: { ...own.script, wholeThresholds: ['checkout: max<5ms'] } }
    const many = Array.from({ length: MAX_NAMES + 1 }, (_, i) => [
      [`get ${i}`, step(1)],
      [`[group ${i}]`, step(1)],
    ])
    const late = { pay: step(1, 9000), '[checkout]': step(1) }
    const first = new RunAggregate(task, compileLoad(load))
    first.add('a', at(0, { ...found({ ...Object.fromEntries(many.flat()), ...late }), statusTimes: 200 }))
    const second = RunAggregate.restore(task, compileLoad(load), first.serialize())
    second.add('b', at(0, { ...found(late), statusTimes: 200 }))
    expect(requestsOf(second)).toMatchObject({ pay: 2, checkout: 2, 'other requests': 1, 'other groups': 1 })
    expect(second.figures.thresholds()).toMatchObject([{ value: 9, ok: false }])
  })

  it('add up everything beyond the limit under one name', () => {
    const total = new TallyTotal()
    const names = (from, prefix) =>
      Object.fromEntries(Array.from({ length: MAX_NAMES }, (_, i) => [`${prefix}${from + i}`, step(1)]))
    total.add(found(names(0, 'get ')))
    total.add(found({ 'get 7': step(5), '[checkout]': step(1), ...names(MAX_NAMES, 'get ') }))
    expect(total.names.steps).toHaveLength(MAX_NAMES + 2)
    expect(total.steps[7].requests).toBe(6)
    expect(total.names.steps.at(-1)).toEqual({ name: 'other requests' })
    expect(total.steps.at(-1)).toMatchObject({ requests: MAX_NAMES, response: { count: MAX_NAMES } })
  })
})

it('merges what code has found by name, behind the steps and checks of the task', () => {
  const ofThread = (...names: string[]) => ({
    ...tally({ steps: [step(1), step(2), ...names.map(() => step(10))] }),
    checks: [1, ...names.map(() => 10)].map((passed) => ({ passed, failed: 0 })),
    names: {
      declared: { steps: 2, checks: 1 },
      steps: names.map((name) => ({ name: `${name} (code)` })),
      checks: names.map((name) => `${name}: ok`),
    },
  })
  const [ofNode, ofRun] = [new TallyTotal(), new TallyTotal()]
  for (const one of [ofThread('a'), ofThread('b', 'a'), ofThread()]) ofNode.add(one)
  ofRun.add(ofThread('b'))
  ofRun.add({ ...tally(), checks: ofNode.checks, ...ofNode.optional() })
  expect(ofRun.names.checks).toEqual(['b: ok', 'a: ok'])
  expect(ofRun.checks.map(({ passed }) => passed)).toEqual([4, 20, 20])
  expect(ofRun.steps.map(({ requests }) => requests)).toEqual([4, 8, 20, 20])
})
