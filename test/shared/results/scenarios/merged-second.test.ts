import { expect, test } from 'vitest'
import { RunAggregate } from '../../../../src/shared/results/counting/aggregate.ts'
import { ScenarioResults } from '../../../../src/shared/results/scenarios/scenario-results.ts'
import { compileLoad } from '../../../../src/shared/task/load/load.ts'
import { sample, spec, times } from '../../samples.ts'

test('only the time before the first measured scenario is warm-up, not a pause between scenarios', () => {
  const loads = {
    early: { rate: 10, duration: '1s', warmup: '1s' },
    late: { rate: 10, duration: '1s', startAfter: '3s' },
  }
  const scenarios = Object.entries(loads).map(([name, load]) => ({
    name,
    aggregate: new RunAggregate(spec(load), compileLoad(load)),
  }))
  const results = new ScenarioResults(spec(loads.early), scenarios)
  const [early, late] = scenarios.map(({ aggregate }) => aggregate)
  early.add('a', sample(1, { response: times(10, 1000) }))
  late.add('a', sample(3, { response: times(10, 1000) }))
  for (const second of [0, 1]) early.closeSecond(second)
  early.end(2000)
  for (const second of [0, 1, 2, 3]) late.closeSecond(second)
  late.end(4000)
  const points = results.closeSeconds()
  expect(points.map(({ warmup, completed }) => [warmup, completed])).toEqual([
    [true, 0],
    [false, 10],
    [false, 0],
    [false, 10],
  ])
})
