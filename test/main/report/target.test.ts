import { expect, test } from 'vitest'
import { capacityText } from '../../../src/main/cli/output/search-text.ts'
import { compareView } from '../../../src/main/cli/output/comparison.ts'
import { renderSummary } from '../../../src/main/cli/output/summary.ts'
import { shareableComparison } from '../../../src/main/report/shareable-comparison.ts'
import { renderComparison } from '../../../src/main/report/comparison-document.ts'
import { renderReport } from '../../../src/main/report/document.ts'
import { exportRun } from '../../../src/main/report/exports.ts'
import { markdownOf } from '../../../src/main/report/markdown.ts'
import { packReport, summaryIn } from '../../../src/main/report/page/data.ts'
import { packSeries, rangeAt } from '../../../src/main/report/page/monitored-data.ts'
import { csvOf } from '../../../src/main/report/tool-formats.ts'
import { compareRuns } from '../../../src/shared/compare/compare.ts'
import { translate } from '../../../src/shared/locales/translate.ts'
import type { Summary } from '../../../src/shared/results/summary.ts'
import { diagnosedRun, seriesOf, withSeries } from './monitored-run.ts'
import { reportInput, syntheticSummary } from './report-run.ts'

const RUN = diagnosedRun()
const runsOf = (...summaries: Summary[]) => summaries.map((summary) => ({ summary, spec: null }))
const bodyIn = (file: string): string => file.slice(file.indexOf('<body>'), file.indexOf('</main>'))
const terminalView = (...summaries: Summary[]): string =>
  compareView(shareableComparison(runsOf(...summaries)), 'en', { color: false, details: true })
const comparisonFile = (...summaries: Summary[]): string =>
  renderComparison(runsOf(...summaries), { language: 'en', madeAt: 0, zone: 'UTC' })
const chartIn = (body: string, id: string): string => body.split(`data-chart="${id}"`)[1]!.split('</svg>')[0]!

test.each(['en', 'zh-CN'] as const)(
  'terminal, HTML, Markdown and JSON have the same findings in %s',
  async (language) => {
    const json = JSON.parse(
      await exportRun('json', { summary: RUN, spec: null, baseline: null }, { language }),
    ) as Summary
    const [first = '', second = ''] = json.diagnosis!.findings.map(({ sentence }) => translate(language, sentence))
    expect(first).toMatch(language === 'en' ? /20 req\/s\. The queue "mail" grew/ : /队列.*mail/)
    for (const output of [
      renderSummary(RUN, language, false),
      capacityText({ ...RUN, holds: [] }, language, false),
      markdownOf(RUN, null, language),
      bodyIn(renderReport(reportInput(RUN, { language }))).replaceAll('&quot;', '"'),
    ])
      expect(output.split(first)[1]).toContain(second)
  },
)

test('the terminal shows the evidence first, with its gap, and the knee', () => {
  const text = renderSummary(RUN, 'en', false)
  expect(text).toMatch(/monitors +Queue length \(shop · mail\) +▁▂▃▄ {2}▆▇██ +mean 5\.50? +max 10\n/)
  expect(text).toContain('3 more in')
  expect(text).toMatch(/Knee at 20(\.0)? req\/s/)
})

test('each finding links to a chart that is drawn, and a gap interrupts its line', () => {
  const body = bodyIn(renderReport(reportInput(RUN)))
  const links = [...body.matchAll(/href="#(chart-[\w-]+)"/g)].map(([, id]) => id)
  expect(links).toEqual(['chart-series-8', 'chart-curve'])
  for (const id of links) expect(body).toContain(`id="${id}"`)
  expect(body).toContain('class="knee"')
  expect(chartIn(body, 'series-8')).toMatch(/class="line p50" d="M[^M"]+M[^M"]+"/)
})

test('the downloaded data and the CSV have every value, and no value in a gap', () => {
  const { points, monitoring, diagnosis } = RUN
  expect(summaryIn(packReport(reportInput(RUN)))).toMatchObject({
    monitoring,
    diagnosis,
    points: points.map(({ monitored }) => ({ monitored })),
  })
  const column = csvOf(RUN)
    .trimEnd()
    .split('\n')
    .map((line) => line.split(',').at(-1))
  expect(column.join()).toBe('monitor.queue.length (shop mail),1,2,3,4,,,7,8,9,10')
})

test('joined seconds keep the peak, the dip and the gap', () => {
  const points = [5, 90, 5, 1, null, null, 4, 6].map((value, i) => ({ atMs: (i + 1) * 1000, monitored: [value] }))
  const packed = packSeries(points, [0], 1000, 4)
  expect(packed).toEqual({ spanMs: 2000, columns: [[90, 1, null, 6]] })
  expect([1000, 5000, 8000].map((atMs) => rangeAt(packed, 0, atMs))).toEqual([[1, 90], [], [6]])
})

test('the report of one hour with 200 series has at most 1.25 MB', () => {
  const series = Array.from({ length: 200 }, (_, i) => seriesOf('process.memory', `pod-${i}`))
  const hour = withSeries(syntheticSummary(3600), series, (second, i) => 5e8 + 1e8 * Math.sin(second * i))
  expect(renderReport(reportInput(hour)).length).toBeLessThan(1_250_000)
})

test('a comparison matches series by name, leaves out the warm-up, and does not judge them', () => {
  const plain = syntheticSummary(10)
  const before = withSeries(plain, [seriesOf('pool.waiting')], (second) => (second === 1 ? 99 : 1))
  before.points[0]!.warmup = true
  const after = withSeries(plain, [seriesOf('pool.size'), seriesOf('pool.waiting')], (_, i) => (i === 0 ? 10 : 500))
  const comparison = compareRuns(runsOf(before, after))
  const { series, ...judged } = comparison
  expect(judged).toEqual(compareRuns(runsOf({ ...before, monitoring: undefined }, { ...after, monitoring: undefined })))
  expect(series?.map(({ runs }) => runs)).toEqual([
    [
      { index: 0, mean: 1, max: 1 },
      { index: 1, mean: 500, max: 500 },
    ],
    [null, { index: 0, mean: 10, max: 10 }],
  ])
  expect(terminalView(before, after)).toMatch(/1 \/ 1 +500 \/ 500\n Pool size \(shop\) +– +10 \/ 10\n/)
  const body = bodyIn(comparisonFile(before, after))
  expect(body).toContain('<td>1 / 1</td><td>500 / 500</td>')
  expect(chartIn(body, 'series-0')).toMatch(/run-a" d="M.*run-b" d="M/)
})

test('markup and control characters in a label stay text in every output', () => {
  const run = diagnosedRun('<img src=x>\u001b[2J\u009b\r\n# ",|[a](b)</script>')
  const [markdown, csv] = [markdownOf(run, null, 'en'), csvOf(run)]
  const terminal = [
    renderSummary(run, 'en', false),
    capacityText({ ...run, holds: [] }, 'en', false),
    terminalView(run, run),
  ]
  for (const text of [...terminal, markdown, csv]) {
    expect(text).not.toMatch(/(?!\n)\p{Cc}|\n# /u)
    expect(text).toContain('/script')
  }
  expect(markdown).toContain(String.raw`\<img src=x\> \[2J \# ",\|\[a\](b)\</script\>`)
  expect(csv).toContain(',"monitor.queue.length (shop <img src=x> [2J   # "",|[a](b)</script>)"\n')
  for (const file of [renderReport(reportInput(run)), comparisonFile(run, run)]) {
    expect(bodyIn(file)).toContain('&lt;img src=x&gt;\ufffd[2J')
    expect(file).not.toContain('<img src=x>')
    expect(file.split('</script>')).toHaveLength(3)
  }
})
