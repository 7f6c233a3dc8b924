import { expect, test } from 'vitest'
import { runMetrics } from '../../../src/main/api/http/metrics.ts'
import { overviewIn } from '../../../src/main/cli/output/overview-rows.ts'
import { exportRun } from '../../../src/main/report/exports.ts'
import { packSeconds } from '../../../src/renderer/src/stores/packed-seconds.ts'
import { RunAggregate } from '../../../src/shared/results/counting/aggregate.ts'
import { withReportedTokens } from '../../../src/shared/results/counting/totals/answer-points.ts'
import { StreamTotal } from '../../../src/shared/results/counting/totals/stream-total.ts'
import { mergeSeconds } from '../../../src/shared/results/scenarios/merged-second.ts'
import type { Summary } from '../../../src/shared/results/summary.ts'
import { resultsSoFar, summarize } from '../../../src/shared/results/verdict/summarize.ts'
import { newRun, viewWithoutResults } from '../../../src/shared/results/views/run-view.ts'
import { compileLoad } from '../../../src/shared/task/load/load.ts'
import { sample, spec, times } from '../samples.ts'

const task = spec({ rate: 1, duration: '20s' })
const run = newRun({ id: 'task', spec: task }, 'run', 0)

/** One answer of 40 tokens in each second that has a time to its first token. */
function answering(firstMs: (number | null)[], hasUsage = true): RunAggregate {
  const aggregate = new RunAggregate(task, compileLoad(task.load))
  firstMs.forEach((firstText, second) => {
    const [made, stream] = [
      sample(second, { planned: 1, started: 1, completed: 1, requests: 1, response: times(1, 5000) }),
      new StreamTotal(),
    ]
    const usage = hasUsage
      ? { tokens: 40, promptTokens: 8, tokenGap: 20, tokensPerSecond: 50 }
      : { tokens: null, promptTokens: null, tokenGap: null, tokensPerSecond: null }
    if (firstText !== null) {
      stream.recordText(true, firstText)
      stream.recordText(false, 20)
      stream.recordAnswer({ firstText, textGap: 20, cachedTokens: null, ...usage }, 2)
    }
    aggregate.add('a', { ...made, tally: { ...made.tally, stream: stream.encode() } })
    aggregate.closeSecond(second)
  })
  return aggregate
}

function summaryOf(firstMs: (number | null)[], hasUsage = true) {
  const aggregate = answering(firstMs, hasUsage)
  const points = aggregate.recentSeconds.map(({ point }) => point)
  aggregate.end(1000 * firstMs.length)
  return summarize(aggregate, { version: '1', run, lane: 'http1', status: 'finished', nodes: [], events: [], points })
}

const figuresOf = (summary: ReturnType<typeof summaryOf>): string[] =>
  overviewIn('en', summary, null).answers.map(({ label, value }) => `${label}: ${value}`)

test('the first screen has the first token, the speed, the output of the server and the goodput', () => {
  expect(figuresOf(summaryOf([60, 60, 460, null]))).toEqual([
    'First token (TTFT), p95: 460 ms',
    'Speed of an answer, p50: 50 tokens/s',
    'Output of the server: 30 tokens/s',
    expect.stringMatching(/^Goodput: 1(\.0+)? req\/s$/),
  ])
  expect(figuresOf(summaryOf([null]))).toEqual([])
})

test('without a usage, the gap between events takes the place of the speed, and no tokens are shown', async () => {
  const summary = summaryOf([60, 60], false)
  expect(figuresOf(summary).slice(1, -1)).toEqual(['Single gaps in the text, p50: 20.0 ms'])
  const html = await exportRun('html', { summary, spec: null, baseline: null }, { language: 'en', now: 0, zone: 'UTC' })
  expect([...html.matchAll(/id="clip-(answers-\d)"/g)].map(([, id]) => id)).toEqual(['answers-0'])
})

test('without a usage, the seconds have no tokens in CSV and JSON, like the totals', async () => {
  const summary = summaryOf([60, null], false)
  const written = (format: 'csv' | 'json') =>
    exportRun(format, { summary, spec: null, baseline: null }, { language: 'en', now: 0, zone: 'UTC' })
  const rows = (await written('csv')).trim().split('\n')
  expect(rows.slice(1).map((line) => line.split(',').slice(-7).join())).toEqual(['60,60,,,,,', ',,,,,,'])
  const { stream, points } = JSON.parse(await written('json')) as Summary
  expect(stream).not.toHaveProperty('tokens')
  expect(points[0]!.answers).toMatchObject({ firstTextP50: 60, tokens: null, promptTokens: null })
})

test('a step without a usage has no tokens in its seconds, although another step has', () => {
  const [counted, uncounted] = [summaryOf([60]), summaryOf([60], false)]
  const steps = [counted, uncounted].map(({ steps, stream }) => ({ ...steps[0]!, stream }))
  const point = { ...counted.points[0]!, steps: [counted.points[0]!, uncounted.points[0]!] }
  const written = withReportedTokens(point, { ...counted, steps })
  expect([written, ...written.steps!].map(({ answers }) => answers!.tokens)).toEqual([40, 40, null])
})

test('a live run has the figures of its last seconds, also for Prometheus, and keeps them while the model is silent', () => {
  const aggregate = answering([900, 60, 60, 60, 60, null])
  expect(aggregate.figures.recent().answers).toMatchObject({ firstTextP95: 60, tokenRate: 32, promptTokenRate: 6.4 })
  const view = { ...viewWithoutResults(run), ...resultsSoFar(aggregate) }
  const values = Object.fromEntries(runMetrics([view], '1').map(({ name, values }) => [name, values[0]?.value]))
  expect(values).toMatchObject({ first_token_p95_seconds: 0.06, token_rate: 32, requests_good_total: 6 })
  expect(values).not.toHaveProperty('connections_open')
  const silent = answering([60, null, null, null, null, null])
  expect(silent.figures.recent().answers).toMatchObject({ firstTextP95: null, tokenRate: 0 })
})

test('the second of a run with scenarios keeps what its live figures need', () => {
  const parts = [60, 460].map((ms) => answering([ms]).recentSeconds[0])
  expect(mergeSeconds(0, parts, { hasTarget: true, measuredFromMs: 0 }).stream).toMatchObject({ tokens: 80 })
})

test('the seconds survive their packing for the screen, and are columns of the CSV file', async () => {
  const summary = summaryOf([60, null, 460])
  expect(packSeconds(summary.points).map(({ answers }) => answers)).toEqual(
    summary.points.map(({ answers }) => answers),
  )
  const csv = await exportRun('csv', { summary, spec: null, baseline: null }, { language: 'en', now: 0, zone: 'UTC' })
  const rows = csv
    .trim()
    .split('\n')
    .map((line) => line.split(',').slice(-7).join())
  expect(rows.slice(1)).toEqual(['60,60,20,20,50,40,8', ',,,,,0,0', '460,460,20,20,50,40,8'])
})
