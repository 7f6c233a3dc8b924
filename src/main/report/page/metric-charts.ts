import { answerCharts } from '../../../shared/charts/answer-charts.ts'
import { metricCharts } from '../../../shared/charts/metric-charts.ts'
import { TIME_INSET } from '../../../shared/charts/plot-box.ts'
import type { SeriesChart } from '../../../shared/charts/series-charts.ts'
import { count } from '../../../shared/format.ts'
import { seriesValue } from '../../../shared/results/views/series-text.ts'
import { html, type Markup } from './markup.ts'
import { rangeAt, type PackedSeries } from './monitored-data.ts'
import { chartCard, eventLines, plotOf, svg } from './plot.ts'
import { legend, SERIES_HEIGHT, seriesPlot } from './series-plot.ts'
import type { ChartScene, ReportView } from './view.ts'

/** The charts of custom metrics, and those of the answers of a language model. */

const COLOURS = ['p50', 'p95']
const KINDS = ['metric', 'answers'] as const

type MetricKind = (typeof KINDS)[number]

function chartsOf({ data, words }: ReportView, kind: MetricKind): (SeriesChart & PackedSeries & { id: string })[] {
  const series = kind === 'metric' ? data.metricSeries : data.answerSeries
  if (series === undefined) return []
  const charts = kind === 'metric' ? metricCharts(data.metricSeries!.metrics) : answerCharts(data.summary.stream, words)
  return charts.map((chart) => ({ ...series, ...chart, id: `${kind}-${chart.lines[0]!.index}` }))
}

/** The charts of one kind, on the time axis of the other charts. */
export function metricSection(view: ReportView, scene: ChartScene, kind: MetricKind): Markup | null {
  const charts = chartsOf(view, kind)
  if (charts.length === 0) return null
  const { spanMs } = charts[0]!
  const cards = charts.map(({ id, columns, ...chart }) => {
    const plot = plotOf(SERIES_HEIGHT, TIME_INSET, scene.window)
    const lines = chart.lines.map((line, i) => ({ ...line, colour: COLOURS[i]!, values: columns[line.index]!, spanMs }))
    const drawn = svg(plot, id, chart.title, [
      seriesPlot(plot, id, chart.unit, lines),
      eventLines(plot, scene.flags, false),
    ])
    const sub = chart.unit === '/s' ? `${chart.monitor}, ${chart.unit}` : chart.monitor
    return chartCard(id, chart.title, sub, legend(lines.length > 1 ? lines : []), drawn, chart.title)
  })
  return html`${spanMs > scene.spanMs && html`<p class="note">${view.words('report.joined', { seconds: count(spanMs / 1000) })}</p>`}${cards}`
}

/** For the tooltip of a chart: the name and value of each line. Empty if it is none of these charts. */
export function valuesOfMetric(view: ReportView, id: string, atMs: number): [string, string][] {
  const chart = KINDS.flatMap((kind) => chartsOf(view, kind)).find((one) => one.id === id)
  return (chart?.lines ?? []).map(({ index, name }) => {
    const values = rangeAt(chart!, index, atMs).map((value) => seriesValue(value, chart!.unit, view.language))
    const isStatistic = chart!.lines.length > 1 || name !== chart!.title
    return [isStatistic ? `${chart!.title} ${name}` : name, values.join(' – ') || '–']
  })
}
