import { expect, test } from 'vitest'
import { metricsText } from '../../../src/main/api/http/metrics-text.ts'
import { runMetrics } from '../../../src/main/api/http/metrics.ts'
import { markdownOf } from '../../../src/main/report/markdown.ts'
import { joinSeconds, packReport, secondsIn } from '../../../src/main/report/page/data.ts'
import { csvOf } from '../../../src/main/report/tool-formats.ts'
import { packSeconds } from '../../../src/renderer/src/stores/packed-seconds.ts'
import { overviewChart } from '../../../src/shared/charts/overview-chart.ts'
import { stallParts } from '../../../src/shared/charts/stalls.ts'
import { compareRuns } from '../../../src/shared/compare/compare.ts'
import { chartText } from '../../../src/shared/locales/charts.ts'
import { wordsIn } from '../../../src/shared/locales/words.ts'
import { parseSummary } from '../../../src/shared/result-files/summary-schema.ts'
import type { Summary } from '../../../src/shared/results/summary.ts'
import { newRun, viewOfEnded } from '../../../src/shared/results/views/run-view.ts'
import { heldSummary, holdingTask, hundredHeld } from '../../shared/held-samples.ts'
import { sample, spec, times } from '../../shared/samples.ts'

const TASK = holdingTask({ connections: 100, duration: '20s' })
const summary = heldSummary(TASK, hundredHeld(40))
const heldIn = (points: readonly Pick<Summary['points'][number], 'held'>[]): unknown => points.map(({ held }) => held)

test('the Markdown report has the figures of held connections, and their course', () => {
  const text = markdownOf(summary, null, 'en', TASK)
  expect(text).toContain('Connections, peak: **100** (40 lost · 100 messages/s)')
  expect(text).toContain('140 opened · at most 100 open · 40 lost · 2,000 messages')
  expect(text).toContain('`█████████▅█████████` Open connections')
  expect(text).not.toContain('chunk')
})

test('the chart shows a loss of one second, as a share of all connections', () => {
  const input = { range: { fromMs: 0, toMs: 20_000 }, endMs: 20_000, users: [[0, 100]], unit: 'iter/s' } as const
  const chart = overviewChart({ ...input, points: summary.points, thresholds: [] }, wordsIn('en', chartText))
  expect(chart.lanes.map(({ key }) => key)).toEqual(['users', 'open', 'messages', 'time', 'errors'])
  expect(new Set(chart.lanes[1]!.lines[0]!.values)).toEqual(new Set([100, 60]))
  const rows = Object.fromEntries(chart.readingAt(9500)!.rows.map(({ name, value }) => [name, value]))
  expect(rows).toMatchObject({ 'Open connections': '60', Lost: '40', Messages: '100/s', Errors: '40%' })
  expect(chart.stalls).toEqual([])
})

test('the chart of a report, whose seconds have no count of requests, shows no stall while users hold', () => {
  const points = summary.points.map(({ requests: _, ...point }) => point)
  expect(stallParts(points, 1000, 1000)).not.toContain('silent')
})

test('the seconds keep them in a result file, in a report, on the screen and in CSV', () => {
  const input = { summary, task: null, requests: [], baseline: null, note: '', tags: {}, madeAt: 0, zone: 'UTC' }
  const inReport = secondsIn(packReport({ ...input, language: 'en' }))
  for (const points of [parseSummary(JSON.stringify(summary), 'a').points, inReport, packSeconds(summary.points)])
    expect(heldIn(points)).toEqual(heldIn(summary.points))
  const lines = csvOf(summary).split('\n')
  expect([lines[0], lines[10]]).toEqual([
    expect.stringMatching(/,held.open,held.lost,held.messages$/),
    expect.stringMatching(/,60,40,100$/),
  ])
})

test('the joined seconds of a long report keep a short loss', () => {
  const points = Array.from({ length: 5000 }, (_, i) => ({
    ...summary.points[i === 2501 ? 9 : 5]!,
    atMs: 1000 * (i + 1),
  }))
  const held = joinSeconds(points).joined.map((point) => point.held!)
  expect([Math.min(...held.map(({ open }) => open)), held.reduce((all, { lost }) => all + lost, 0)]).toEqual([60, 40])
})

test('a comparison has the times of messages', () => {
  const run = { summary, spec: TASK }
  expect(compareRuns([run, run]).metrics.map(({ metric }) => metric)).toEqual(
    expect.arrayContaining(['firstMessage.p95', 'messageGap.p50']),
  )
})

test('a comparison shows the connections and their messages', () => {
  const { metrics } = compareRuns(
    [hundredHeld(), hundredHeld(7, 50)].map((held) => ({ summary: heldSummary(TASK, held), spec: TASK })),
  )
  expect(
    Object.fromEntries(metrics.map(({ metric, figures }) => [metric, figures.map(({ value }) => value)])),
  ).toMatchObject({ openConnections: [100, 100], lostConnections: [0, 7], messagesPerSecond: [100, 50] })
  expect(metrics.find(({ metric }) => metric === 'errors')!.figures[1]!.value).toBeGreaterThan(0)
})

test('Prometheus gets their metrics only from a run that holds some', () => {
  const textOf = (task: typeof TASK, result: Summary): string =>
    metricsText(runMetrics([viewOfEnded(newRun({ id: 'T1', spec: task }, 'R1', 0), result)], '1'))
  expect(textOf(TASK, summary)).toContain('stampede_connections_lost_total{run="R1",task="shop"} 40')
  const plain = spec({ rate: 1, duration: '1s' })
  expect(textOf(plain, heldSummary(plain, [sample(0, { response: times(1, 5000) })]))).not.toMatch(
    /connections|message/,
  )
})
