import { describe, expect, it } from 'vitest'
import { RunAggregate } from '../../../../../src/shared/results/counting/aggregate.ts'
import { ScenarioResults } from '../../../../../src/shared/results/scenarios/scenario-results.ts'
import { compileLoad } from '../../../../../src/shared/task/load/load.ts'
import type { TaskSpec } from '../../../../../src/shared/task/task.ts'
import { parseThreshold } from '../../../../../src/shared/task/thresholds/threshold-parser.ts'
import { heldSample, holdingTask } from '../../../held-samples.ts'
import { sample, spec, times } from '../../../samples.ts'

const LOAD = { connections: 100, duration: '10s' }
const runOf = (task: TaskSpec): RunAggregate => new RunAggregate(task, compileLoad(task.load))

describe('held connections', () => {
  it('are added over nodes, but those that are open not over seconds, also on another master', () => {
    const task = holdingTask(LOAD)
    const first = runOf(task)
    first.add('a', heldSample(0, { opened: 60, open: 60, messages: 60 }))
    first.add('b', heldSample(0, { opened: 30, open: 30, messages: 30 }))
    expect(first.closeSecond(0).held).toEqual({ open: 90, lost: 0, messages: 90 })
    first.add('a', heldSample(1, { open: 55, lost: 5, messages: 60 }))
    const run = RunAggregate.restore(task, compileLoad(task.load), first.serialize())
    run.add('b', heldSample(1, { opened: 10, open: 40, messages: 50 }))
    expect(run.closeSecond(1).held).toEqual({ open: 95, lost: 5, messages: 110 })
    const held = { opened: 100, lost: 5, mostOpen: 95, messagesPerSecond: 100 }
    expect([run.figures.stream()?.held, run.figures.steps()[0]?.stream?.held]).toEqual([held, held])
    expect(run.figures.recent().held).toEqual({ open: 95, lost: 5, messagesPerSecond: 100 })
  })

  it('count in their own second if their sample is late', () => {
    const run = runOf(holdingTask(LOAD))
    for (const second of [0, 1]) {
      run.add('a', heldSample(second, { open: 60 }))
      run.closeSecond(second)
    }
    for (const second of [0, 1]) run.add('b', heldSample(second, { open: 40 }))
    expect(run.figures.stream()?.held?.mostOpen).toBe(100)
  })

  it('are shown in the warm-up, but count only if they are still open after it', () => {
    const run = runOf(holdingTask({ ...LOAD, warmup: '2s' }))
    run.add('a', heldSample(0, {}, { opened: 100, open: 100, messages: 7 }))
    run.add('a', heldSample(1, {}, { lost: 30, open: 70 }))
    run.add('a', heldSample(2, { opened: 10, open: 10 }, { open: 70 }))
    expect([0, 1, 2].map((second) => run.closeSecond(second).held?.open)).toEqual([100, 70, 80])
    expect(run.figures.stream()?.held).toEqual({
      opened: 10,
      fromWarmup: 70,
      lost: 0,
      mostOpen: 80,
      messagesPerSecond: 0,
    })
  })

  it('are added over scenarios second by second', () => {
    const [early, late] = [runOf(holdingTask(LOAD)), runOf(holdingTask(LOAD))]
    const scenarios = Object.entries({ early, late }).map(([name, aggregate]) => ({ name, aggregate }))
    const results = new ScenarioResults(spec(LOAD), scenarios)
    for (const [second, open] of [100, 20].entries()) {
      early.add('a', heldSample(second, { open, messages: 1 }))
      late.add('a', heldSample(second, { open: 10 + 85 * second, messages: 2 }))
      for (const run of [early, late]) run.closeSecond(second)
    }
    expect(results.closeSeconds().map(({ held }) => held?.open)).toEqual([110, 115])
    expect(results.figures.stream()?.held).toMatchObject({ mostOpen: 115, messagesPerSecond: 3 })
    expect(results.figures.steps().map(({ stream }) => stream?.held?.mostOpen)).toEqual([100, 95])
  })

  it('add nothing to a run that holds none', () => {
    const run = runOf(spec(LOAD))
    run.add('a', sample(0, { response: times(2, 5000) }))
    expect(
      [run.closeSecond(0), run.figures.totals(), run.figures.recent()].filter((figures) => 'held' in figures),
    ).toEqual([])
  })
})

describe('thresholds on held connections', () => {
  const valuesOf = (run: Pick<RunAggregate, 'thresholds'>) =>
    run.figures.thresholds().map(({ value, ok }) => [value, ok])

  it('judge the run and a step, although no iteration has ended', () => {
    const limits = ['stream.open>=100', 'stream.lost<1', 'stream.chunks>80/s', 'stream.gap.max<2s']
    const run = runOf(holdingTask(LOAD, [...limits, ...limits.map((limit) => `feed: ${limit}`)]))
    run.add('a', heldSample(0, { opened: 100, open: 100, messages: 100 }))
    run.add('a', heldSample(1, { open: 100, messages: 100 }))
    for (const second of [0, 1]) run.closeSecond(second)
    const values = [100, 0, 100, 1000].map((value) => [value, true])
    expect(valuesOf(run)).toEqual([...values, ...values])
  })

  it('judge a scenario, and a step in all scenarios together', () => {
    const scenarios = ['a', 'b'].map((name) => ({ name, aggregate: runOf(holdingTask(LOAD)) }))
    const limits = ['stream.open>=90', 'a: stream.open>=90', 'feed: stream.open>=90', 'feed: stream.lost<2']
    const results = new ScenarioResults(spec(LOAD, limits), scenarios)
    for (const { aggregate } of scenarios) {
      aggregate.add('n', heldSample(0, { opened: 46, open: 45, lost: 1 }))
      aggregate.closeSecond(0)
      aggregate.end(1000)
    }
    expect(valuesOf(results)).toEqual([
      [90, true],
      [45, false],
      [90, true],
      [2, false],
    ])
  })

  it('stop the run for a loss, but not while the users still arrive', () => {
    const run = runOf({ ...holdingTask(LOAD, ['stream.open>=100', 'stream.lost<1']), abortOnFail: true })
    run.add('a', heldSample(0, { opened: 10, open: 10 }))
    run.closeSecond(0)
    expect(run.figures.failingThreshold).toBeNull()
    run.add('a', heldSample(1, { opened: 10, open: 19, lost: 1 }))
    run.closeSecond(1)
    expect(run.figures.failingThreshold).toBe('stream.lost<1')
  })

  it.each([
    [0, true],
    [2, false],
    [100, false],
  ])('count %i losses against the connections that were opened in the warm-up', (lost, ok) => {
    const run = runOf(holdingTask({ ...LOAD, warmup: '1s' }, ['feed: errors<1%']))
    run.add('a', heldSample(0, {}, { opened: 100, open: 100 }))
    run.add('a', heldSample(1, { lost, open: 100 - lost }))
    run.end(2000)
    expect(valuesOf(run)).toEqual([[lost, ok]])
  })

  it('count a loss during the run against the iterations that have held their connection since the warm-up', () => {
    const run = runOf(holdingTask({ ...LOAD, warmup: '1s' }, ['errors<5%']))
    const loss = heldSample(1, { lost: 1, open: 99 })
    const carriedOver = { started: 1, completed: 1, failed: 1, unanswered: 1, cancelled: 0 }
    Object.assign(loss.tally, { completed: 0, failed: 0, carriedOver })
    for (const one of [heldSample(0, {}, { opened: 100, open: 100 }), loss]) {
      run.add('a', one)
      run.closeSecond(one.second)
    }
    expect(valuesOf(run)).toEqual([[1, true]])
  })

  it('do not take a few losses for an outage, which would stop the run', () => {
    const run = runOf(holdingTask(LOAD))
    for (let second = 0; second < 8; second++) {
      run.add('a', heldSample(second, second === 6 ? { lost: 2, opened: 2, open: 98 } : { open: 98 }))
      run.closeSecond(second)
    }
    expect(run.figures.recentErrorRate()).toBe(0.02)
  })

  it('refuse a rate of open connections', () => {
    expect(parseThreshold('stream.open>=5/s')).toMatchObject({
      problem: { message: expect.stringContaining('not a number of connections') },
    })
  })
})
