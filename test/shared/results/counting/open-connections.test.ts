import { describe, expect, it } from 'vitest'
import { RunAggregate } from '../../../../src/shared/results/counting/aggregate.ts'
import { ScenarioResults } from '../../../../src/shared/results/scenarios/scenario-results.ts'
import { compileLoad } from '../../../../src/shared/task/load/load.ts'
import type { TaskSpec } from '../../../../src/shared/task/task.ts'
import { heldSample, holdingTask } from '../../held-samples.ts'
import { sample, spec, times } from '../../samples.ts'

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
    expect([run.stream()?.held, run.steps()[0]?.stream?.held]).toEqual([held, held])
    expect(run.recent().held).toEqual({ open: 95, lost: 5, messagesPerSecond: 100 })
  })

  it('count in their own second if their sample is late', () => {
    const run = runOf(holdingTask(LOAD))
    for (const second of [0, 1]) {
      run.add('a', heldSample(second, { open: 60 }))
      run.closeSecond(second)
    }
    for (const second of [0, 1]) run.add('b', heldSample(second, { open: 40 }))
    expect(run.stream()?.held?.mostOpen).toBe(100)
  })

  it('are shown in the warm-up, but count only if they are still open after it', () => {
    const run = runOf(holdingTask({ ...LOAD, warmup: '2s' }))
    run.add('a', heldSample(0, {}, { opened: 100, open: 100, messages: 7 }))
    run.add('a', heldSample(1, {}, { lost: 30, open: 70 }))
    run.add('a', heldSample(2, { opened: 10, open: 10 }, { open: 70 }))
    expect([0, 1, 2].map((second) => run.closeSecond(second).held?.open)).toEqual([100, 70, 80])
    expect(run.stream()?.held).toEqual({ opened: 10, fromWarmup: 70, lost: 0, mostOpen: 80, messagesPerSecond: 0 })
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
    expect(results.stream()?.held).toMatchObject({ mostOpen: 115, messagesPerSecond: 3 })
    expect(results.steps().map(({ stream }) => stream?.held?.mostOpen)).toEqual([100, 95])
  })

  it('add nothing to a run that holds none', () => {
    const run = runOf(spec(LOAD))
    run.add('a', sample(0, { response: times(2, 5000) }))
    expect([run.closeSecond(0), run.totals(), run.recent()].filter((figures) => 'held' in figures)).toEqual([])
  })
})
