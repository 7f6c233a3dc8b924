import { describe, expect, it } from 'vitest'
import { RunAggregate } from '../../../../../src/shared/results/counting/aggregate.ts'
import type { Sample } from '../../../../../src/shared/results/sample.ts'
import { ScenarioResults } from '../../../../../src/shared/results/scenarios/scenario-results.ts'
import { compileLoad } from '../../../../../src/shared/task/load/load.ts'
import { sample, spec, times } from '../../../samples.ts'

const load = { rate: 100, duration: '1s' }
function answered(status: number, n: number, ms: number): Sample {
  const one = sample(0, { response: times(n, ms * 1000), statuses: status === 0 ? {} : { [status]: n } })
  return { ...one, tally: { ...one.tally, statusTimes: status } }
}

/** Each sample comes from another node, and the master changes after each. */
function runOf(samples: Sample[], thresholds: string[] = []): RunAggregate {
  const task = spec(load, thresholds)
  let run = new RunAggregate(task, compileLoad(load))
  for (const [node, one] of samples.entries()) {
    run.add(`n${node}`, one)
    run = RunAggregate.restore(task, compileLoad(load), run.serialize())
  }
  run.closeSecond(0)
  run.end(1000)
  return run
}

describe('a threshold by status', () => {
  it.each([
    ['p95<300ms', 1, true],
    ['p95{status:200}<300ms', 800, false],
    ['min{status:2xx}<300ms', 100, true],
    ['p95{status:302}<300ms', null, false],
    ['requests{status:5xx}<1', 0, true],
    ['requests{status:2xx}>3', 3, false],
    ['requests{status:429}<5%', 96, false],
  ])('%s measures %s', (expression, value, ok) => {
    const samples = [answered(429, 96, 1), answered(200, 2, 800), answered(204, 1, 100), answered(0, 1, 2000)]
    expect(runOf(samples, [expression]).figures.thresholds()).toMatchObject([{ expression, value, ok }])
  })

  it('applies to one scenario or to all', () => {
    const task = spec(load, ['max{status:200}<1s', 'read: max{status:200}<1s', 'requests{status:200}>99%'])
    const results = new ScenarioResults(task, [
      { name: 'read', aggregate: runOf([answered(200, 50, 5), answered(0, 50, 2000)]) },
      { name: 'buy', aggregate: runOf([answered(200, 100, 800)]) },
    ])
    expect(results.figures.thresholds().map(({ value }) => value)).toEqual([800, 5, 75])
  })
})
