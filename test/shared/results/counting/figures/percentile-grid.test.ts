import { expect, test } from 'vitest'
import { RunAggregate } from '../../../../../src/shared/results/counting/aggregate.ts'
import { compileLoad } from '../../../../../src/shared/task/load/load.ts'
import { histogramOf, sample, spec, tally } from '../../../samples.ts'

test('a run that has ended has p5, p10, … p95 of each step', () => {
  const single = spec({ rate: 20, duration: '1s' })
  const task = { ...single, steps: ['login', 'cart'].map((name) => ({ name, request: single.request, checks: [] })) }
  const ms = Array.from({ length: 20 }, (_, i) => i + 1)
  const steps = [1000, 2000].map((factor) => {
    const response = histogramOf(ms.map((one) => one * factor)).encode()
    return { requests: 20, failed: 0, response, service: response }
  })
  const aggregate = new RunAggregate(task, compileLoad(task.load))
  aggregate.add('a', sample(0, {}, { tally: { ...tally({}), steps } }))
  aggregate.end(1000)
  const expected = ms.slice(0, 19)
  expect(aggregate.figures.steps().map(({ percentiles }) => percentiles)).toEqual([
    expected,
    expected.map((one) => 2 * one),
  ])
})
