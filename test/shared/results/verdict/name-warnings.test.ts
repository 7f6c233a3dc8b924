import { expect, it } from 'vitest'
import { RunAggregate } from '../../../../src/shared/results/counting/aggregate.ts'
import type { Tally } from '../../../../src/shared/results/sample.ts'
import type { Summary } from '../../../../src/shared/results/summary.ts'
import { summarize } from '../../../../src/shared/results/verdict/summarize.ts'
import { newRun } from '../../../../src/shared/results/views/run-view.ts'
import { compileLoad } from '../../../../src/shared/task/load/load.ts'
import { sample, spec, times } from '../../samples.ts'

function summaryOf(more: Partial<Tally>): Summary {
  const task = {
    ...spec({ rate: 10, duration: '1s' }, ['p95{status:200}<1s']),
    script: { file: 'a.js', modules: { 'a.js': '' } },
  }
  const aggregate = new RunAggregate(task, compileLoad(task.load))
  const one = sample(0, { response: times(10, 5000) })
  aggregate.add('a', { ...one, tally: { ...one.tally, ...more } })
  aggregate.closeSecond(0)
  aggregate.end(1000)
  const run = newRun({ id: 'T', spec: task }, 'R', 0)
  return summarize(aggregate, { version: '1', run, lane: '', status: 'finished', nodes: [], events: [], points: [] })
}

it.each([
  [1000, []],
  [1001, [{ kind: 'names-grouped' }]],
])('a script with %i checks has the warnings %j', (length, warnings) => {
  const names = { steps: [], checks: Array.from({ length }, (_, i) => `check ${i}`) }
  expect(summaryOf({ statusTimes: 200, names })).toMatchObject({
    verdict: 'passed',
    ending: { warnings },
    responseTimeByStatus: { 200: { p50: 5 } },
  })
})
