import { TIME_INSET, xWithin } from '../../../shared/charts/plot-box.ts'
import type { SeriesChart } from '../../../shared/charts/series-charts.ts'
import { count } from '../../../shared/format.ts'
import { chartsOfFinding, evidenceFirst, seriesRows } from './series-rows.ts'
import { seriesSource, seriesValue } from '../../../shared/results/views/series-text.ts'
import { html, table, type Markup } from './markup.ts'
import { rangeAt } from './monitored-data.ts'
import { chartCard, eventLines, plotOf, px, svg } from './plot.ts'
import { legend, SERIES_HEIGHT, seriesPlot } from './series-plot.ts'
import type { ChartScene, ReportView } from './view.ts'

/** Further charts are drawn on request, unless a finding refers to them. */
const FIRST_CHARTS = 6
const COLOURS = ['p50', 'p95', 'p99']

export function targetCharts({ data: { summary }, language }: ReportView): SeriesChart[] {
  return evidenceFirst(summary.monitoring?.series ?? [], language, summary.diagnosis?.findings)
}

export function chartId({ lines }: SeriesChart): string {
  return `series-${lines[0]?.index ?? 0}`
}

/** The series of the target, on the time axis of the other charts. */
export function monitoredSection(view: ReportView, scene: ChartScene, showsAll: boolean): Markup | null {
  const { data, words } = view
  const charts = targetCharts(view)
  if (data.monitored === undefined || charts.length === 0) return null
  const { spanMs } = data.monitored
  const evidence = new Set(data.summary.diagnosis?.findings.flatMap((finding) => chartsOfFinding(finding, charts)))
  const first = charts.slice(0, Math.max(FIRST_CHARTS, evidence.size))
  return html`${spanMs > scene.spanMs && html`<p class="note">${words('report.joined', { seconds: count(spanMs / 1000) })}</p>`}
    ${(showsAll ? charts : first).map((chart) => seriesCard(chart, view, scene))}
    ${first.length < charts.length && html`<p class="note js"><button type="button" data-all-series="">${words(showsAll ? 'monitored.fewer' : 'monitored.all', { count: charts.length })}</button></p>`}
    ${figuresTable(view)}`
}

/** For the tooltip of a chart: the name and value of each line. Empty if it is not a chart of the target. */
export function valuesOfChart(view: ReportView, id: string, atMs: number): [string, string][] {
  const { monitored } = view.data
  const chart = targetCharts(view).find((one) => chartId(one) === id)
  if (chart === undefined || monitored === undefined) return []
  return chart.lines.map(({ index, name }) => {
    const values = rangeAt(monitored, index, atMs).map((value) => seriesValue(value, chart.unit, view.language))
    return [name, values.join(' – ') || '–']
  })
}

function seriesCard(chart: SeriesChart, { data, words, language }: ReportView, scene: ChartScene): Markup {
  const { spanMs = 1000, columns = [], figures = [] } = data.monitored ?? {}
  const [id, label] = [chartId(chart), `${chart.title} (${seriesSource(chart)})`]
  const plot = plotOf(SERIES_HEIGHT, TIME_INSET, scene.window)
  const lines = chart.lines.map(({ index, name, isLimit }, i) => ({
    // A limit may be above the axis.
    name: isLimit ? `${name} ${seriesValue(figures[index]?.max, chart.unit, language)}` : name,
    colour: isLimit ? 'target' : (COLOURS[i] ?? ''),
    values: columns[index] ?? [],
    spanMs,
    isLimit,
  }))
  const xOf = (ms: number): number => xWithin(plot.box, plot.fromMs, plot.toMs, ms)
  const periods = (data.summary.diagnosis?.findings ?? [])
    .filter((finding) => chartsOfFinding(finding, [chart]).length > 0)
    .map(
      ({ fromMs, toMs }) =>
        html`<rect class="seen" x="${px(xOf(fromMs))}" y="${plot.box.top}" width="${px(xOf(toMs) - xOf(fromMs))}" height="${plot.box.height}"/>`,
    )
  const keys = [
    ...lines.filter(({ name }) => lines.length > 1 || name !== chart.title),
    ...(periods.length === 0 ? [] : [{ colour: 'seen', name: words('monitored.seen') }]),
  ]
  const drawn = svg(plot, id, label, [
    periods,
    seriesPlot(plot, id, chart.unit, lines),
    eventLines(plot, scene.flags, false),
  ])
  return chartCard(id, chart.title, seriesSource(chart), legend(keys), drawn, label)
}

function figuresTable({ data: { summary, monitored }, words, language }: ReportView): Markup {
  const rows = seriesRows(summary.monitoring?.series ?? [], language).map(({ index, label, unit }) => {
    const { mean = null, max = null } = monitored?.figures[index] ?? {}
    return [label, ...[mean, max].map((by) => ({ shown: seriesValue(by, unit, language), by }))]
  })
  const heads = [words('monitored.metric'), words('monitored.meanColumn'), words('monitored.maxColumn')]
  return html`<details class="card"><summary>${words('monitored.series', { count: rows.length })} <small>${words('monitored.meanAndMax')}</small></summary>${table(words('monitored.title'), heads, rows)}</details>`
}
