import { expect, test } from 'vitest'
import { plainLines } from '../../../../../src/main/cli/output/progress.ts'
import { RunAggregate } from '../../../../../src/shared/results/counting/aggregate.ts'
import { summarize } from '../../../../../src/shared/results/verdict/summarize.ts'
import { meanRateLines } from '../../../../../src/shared/results/counting/series/mean-rates.ts'
import { rateNumber } from '../../../../../src/shared/format.ts'
import { newRun, viewOfEnded } from '../../../../../src/shared/results/views/run-view.ts'
import { compileLoad } from '../../../../../src/shared/task/load/load.ts'
import { sample, spec } from '../../../samples.ts'

test.each([
  [600, 300],
  [1, 3600],
])('a run at %d/h shows that rate live, in its chart and in its result', (perHour, seconds) => {
  const task = spec({ rate: perHour / 3600, shownPer: 'h', duration: `${seconds}s` }, ['rate >= 99%'])
  const aggregate = new RunAggregate(task, compileLoad(task.load))
  const interval = 3600 / perHour
  const points = Array.from({ length: seconds }, (_, second) => {
    aggregate.add('a', sample(second, { response: second % interval === interval / 2 ? [1000] : [] }))
    return aggregate.closeSecond(second)
  })
  const { achievedRate, targetRate, shownPer } = aggregate.figures.recent()
  const rates = [achievedRate, targetRate, ...meanRateLines(points, shownPer)!.columns.achieved]
  expect(new Set(rates.map((rate) => rateNumber(rate, shownPer)))).toEqual(new Set([String(perHour)]))
  aggregate.end(seconds * 1000)
  const run = newRun({ id: 't', spec: task }, 'r', 0)
  const summary = summarize(aggregate, {
    version: '',
    run,
    lane: '',
    status: 'finished',
    nodes: [],
    events: [],
    points,
    complete: true,
  })
  expect(summary.verdict).toBe('passed')
  expect(plainLines(viewOfEnded(run, summary), points[0]!)[0]).toContain(` ${perHour}/${perHour} req/h`)
})

test('the live rate of users follows a change within one visit', () => {
  const plain = spec({ connections: 30, duration: '5m' })
  const task = { ...plain, steps: [{ name: 'list', request: plain.request }], pacing: '10s' }
  const aggregate = new RunAggregate(task, compileLoad(task.load))
  for (let second = 0; second < 40; second++) {
    aggregate.add('a', sample(second, { response: second < 30 ? [1000] : [1000, 1000, 1000] }))
    aggregate.closeSecond(second)
  }
  expect(aggregate.figures.recent()).toMatchObject({ achievedRate: 3, rateSeconds: 10 })
})
