import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { RunAggregate } from '../../../../src/shared/results/counting/aggregate.ts'
import { ScenarioResults } from '../../../../src/shared/results/scenarios/scenario-results.ts'
import { compileLoad } from '../../../../src/shared/task/load/load.ts'
import type { LoadSpec } from '../../../../src/shared/task/task.ts'
import { cpu, sample, spec, times } from '../../samples.ts'
import { ScenarioRun, steady } from '../../scenario-run.ts'

const aggregateOf = (load: LoadSpec): RunAggregate => new RunAggregate(spec(load), compileLoad(load))

/** Two scenarios at 10/s and 5/s for 2 s. */
function shop(thresholds: string[] = []) {
  const browse = aggregateOf({ rate: 10, duration: '2s' })
  const buy = aggregateOf({ rate: 5, duration: '2s' })
  const scenarios = [
    { name: 'browse', aggregate: browse },
    { name: 'buy', aggregate: buy },
  ]
  return { browse, buy, scenarios, results: new ScenarioResults(spec({ rate: 10 }, thresholds), scenarios) }
}

describe('ScenarioResults', () => {
  it('adds the counts of all scenarios and merges their histograms', () => {
    const { browse, buy, results } = shop()
    browse.add('a', sample(0, { response: times(10, 1000) }, { inFlight: 2, connections: 3 }))
    buy.add(
      'a',
      sample(
        0,
        {
          response: [...times(4, 900_000), 1_000_000],
          errors: [{ kind: 'check', status: 503, message: '503 Service Unavailable', count: 2 }],
          statuses: { 200: 3, 503: 2 },
        },
        { inFlight: 1, queued: 4 },
      ),
    )
    browse.closeSecond(0)
    buy.closeSecond(0)
    const points = results.closeSeconds()
    expect(points).toMatchObject([
      {
        atMs: 1000,
        target: 15,
        planned: 15,
        completed: 15,
        failed: 2,
        // 10 of 15 responses took 1 ms. The mean of the medians would be 450 ms.
        p50: 1,
        p90: 900,
        max: 1000,
        inFlight: 3,
        queued: 4,
        connections: 4,
        statuses: { 200: 13, 503: 2 },
        errors: [{ kind: 'check', status: 503, message: '503 Service Unavailable', count: 2 }],
        nodes: [{ id: 'a', started: 15, completed: 15 }],
        steps: [
          { completed: 10, failed: 0, p50: 1 },
          { completed: 5, failed: 2, p50: 900 },
        ],
      },
    ])
    expect(results.figures.totals()).toMatchObject({
      planned: 15,
      completed: 15,
      failed: 2,
      p50: 1,
      p90: 900,
      max: 1000,
    })
    expect(results.figures.recent()).toMatchObject({ targetRate: 15, achievedRate: 15, p50: 1, p90: 900 })
    expect(results.figures.statusCodes()).toEqual({ 200: 13, 503: 2 })
    expect(results.figures.errors()).toMatchObject([{ status: 503, count: 2 }])
    expect(results.figures.steps()).toMatchObject([
      { name: 'browse', requests: 10, failed: 0, responseTime: { p50: 1 } },
      { name: 'buy', requests: 5, failed: 2, responseTime: { p50: 900 } },
    ])
  })

  it('has the same percentiles and counts as one run with the samples of all scenarios', async () => {
    const responses = fc.array(fc.integer({ min: 1, max: 5_000_000 }), { maxLength: 50 })
    await fc.assert(
      fc.property(fc.array(fc.tuple(responses, responses), { minLength: 1, maxLength: 4 }), (seconds) => {
        const { browse, buy, results } = shop()
        const one = aggregateOf({ rate: 15, duration: '4s' })
        seconds.forEach(([first, second], i) => {
          browse.add('a', sample(i, { response: first }))
          buy.add('b', sample(i, { response: second }))
          one.add('a', sample(i, { response: [...first, ...second] }))
          for (const run of [browse, buy, one]) run.closeSecond(i)
        })
        results.closeSeconds()
        const { started, completed, p50, p90, p99, p999, max, lagP99, bytesReceived } = one.figures.totals()
        expect(results.figures.totals()).toMatchObject({
          started,
          completed,
          p50,
          p90,
          p99,
          p999,
          max,
          lagP99,
          bytesReceived,
        })
      }),
      { numRuns: 30 },
    )
  })

  it('closes a second when all scenarios that still run have closed it, and reads seconds that it missed', () => {
    const { browse, buy, results } = shop()
    for (let second = 0; second < 8; second++) {
      browse.add('a', sample(second, { response: times(10, 1000) }))
      browse.closeSecond(second)
    }
    expect(results.closeSeconds()).toEqual([])
    buy.add('a', sample(0, { response: times(5, 1000) }))
    buy.closeSecond(0)
    expect(results.closeSeconds().map(({ completed }) => completed)).toEqual([15])
    buy.end(1000)
    expect(results.closeSeconds().map(({ completed }) => completed)).toEqual([10, 10, 10, 10, 10, 10, 10])
  })

  it('reaches its target rate if each scenario does, also if they start and end at different times', () => {
    const run = new ScenarioRun({
      browse: { load: { rate: 10, duration: '4s' }, each: steady(10, 1) },
      buy: { load: { rate: 20, duration: '2s' }, each: (second) => (second < 2 ? steady(20, 1)() : null) },
    }).until(4)
    run.end()
    // 80 iterations in 4 s.
    expect(run.results.figures.rates()).toMatchObject({ targetRate: 20, achievedRate: 20 })
    expect(run.results.load).toMatchObject({
      model: 'open',
      profile: { startRate: 30, pieces: [{ durationMs: 2000, target: 30 }, { target: 10 }, { durationMs: 2000 }] },
    })
  })

  it('has no target rate if a scenario has virtual users', () => {
    const run = new ScenarioRun({
      browse: { load: { rate: 10, duration: '2s' }, each: steady(10, 1) },
      buy: { load: { connections: 3, duration: '2s' }, each: steady(50, 1) },
    }).until(2)
    expect(run.results.figures.rates()).toMatchObject({ targetRate: null, achievedRate: 60 })
    expect(run.points[0]).toMatchObject({ target: 0, completed: 60 })
  })

  it('evaluates thresholds on all scenarios and on a single one, and reports when they fail', () => {
    const run = new ScenarioRun(
      {
        browse: { load: { rate: 90, duration: '2s' }, each: steady(90, 10) },
        buy: { load: { rate: 10, duration: '2s' }, each: steady(10, 500) },
      },
      ['p50<20ms', 'browse: p99<20ms', 'buy: p50<100ms', 'buy: requests>=20', 'iteration_duration: max<600ms'],
    ).until(2)
    run.end()
    expect(run.results.figures.thresholds()).toMatchObject([
      { ok: true, value: 10 },
      { ok: true, value: 10 },
      { ok: false, value: 500, failingSinceMs: 1000 },
      { ok: true, value: 20 },
      { ok: true, value: 500 },
    ])
    expect(run.events).toMatchObject([
      { kind: 'threshold-crossed', atMs: 1000, detail: { expression: 'buy: p50<100ms', value: 500 } },
    ])
  })

  it('takes the request rate of a scenario over its own time, as the scenario does', () => {
    const run = new ScenarioRun(
      {
        browse: { load: { rate: 20, duration: '4s' }, each: steady(20, 10) },
        buy: { load: { rate: 10, duration: '2s' }, each: steady(10, 10) },
      },
      ['buy: requests>9/s', 'requests>9/s'],
    ).until(4)
    run.end()
    expect(run.results.figures.thresholds()).toMatchObject([
      { ok: true, value: expect.closeTo(10, 0) },
      { ok: true, value: expect.closeTo(25, 0) },
    ])
  })

  it('continues with the same results after it was saved and restored', () => {
    const { browse, buy, results } = shop(['p99<500ms'])
    const measure = (second: number): void => {
      browse.add('a', sample(second, { response: times(10, 1000) }))
      buy.add('a', sample(second, { response: times(5, 900_000) }))
      for (const run of [browse, buy]) run.closeSecond(second)
    }
    measure(0)
    results.closeSeconds()
    results.takeEvents()
    measure(1)
    const restored = new ScenarioResults(
      spec({ rate: 10 }, ['p99<500ms']),
      [
        { name: 'browse', run: browse },
        { name: 'buy', run: buy },
      ].map(({ name, run }) => ({
        name,
        aggregate: RunAggregate.restore(spec({ rate: 10 }), run.load, run.serialize()),
      })),
      results.save().toJSON(),
    )
    expect(restored.closeSeconds()).toEqual(results.closeSeconds())
    expect(restored.figures.recent()).toEqual(results.figures.recent())
    expect(restored.figures.totals()).toEqual(results.figures.totals())
    expect(restored.figures.thresholds()).toEqual(results.figures.thresholds())
    expect(restored.figures.thresholds()).toMatchObject([{ ok: false, failingSinceMs: 1000 }])
  })

  it('lists a problem of a node once, although each scenario reports it', () => {
    const { browse, buy, results } = shop()
    browse.add('a', sample(0, {}, { problems: [cpu] }))
    buy.add('a', sample(0, {}, { problems: [cpu] }))
    buy.add('a', sample(1, {}, { problems: [cpu] }))
    expect(results.figures.health()).toMatchObject([{ node: 'a', kind: 'cpu', atMs: 0, untilMs: 2000 }])
  })
})
