import { metricCharts } from '../../../shared/charts/metric-charts.ts'
import { TIME_INSET } from '../../../shared/charts/plot-box.ts'
import type { SeriesChart } from '../../../shared/charts/series-charts.ts'
import { count } from '../../../shared/format.ts'
import { seriesValue } from '../../../shared/results/views/series-text.ts'
import { html, type Markup } from './markup.ts'
import { rangeAt } from './monitored-data.ts'
import { chartCard, eventLines, plotOf, svg } from './plot.ts'
import { legend, SERIES_HEIGHT, seriesPlot } from './series-plot.ts'
import type { ChartScene, ReportView } from './view.ts'

const COLOURS = ['p50', 'p95']

function idOf({ lines }: SeriesChart): string {
  return `metric-${lines[0]!.index}`
}

/** The custom metrics, on the time axis of the other charts. */
export function metricSection({ data: { metricSeries }, words }: ReportView, scene: ChartScene): Markup | null {
  if (metricSeries === undefined) return null
  const { metrics, spanMs, columns } = metricSeries
  const cards = metricCharts(metrics).map((chart) => {
    const [id, plot] = [idOf(chart), plotOf(SERIES_HEIGHT, TIME_INSET, scene.window)]
    const lines = chart.lines.map((line, i) => ({ ...line, colour: COLOURS[i]!, values: columns[line.index]!, spanMs }))
    const drawn = svg(plot, id, chart.title, [
      seriesPlot(plot, id, chart.unit, lines),
      eventLines(plot, scene.flags, false),
    ])
    const sub = chart.unit === '/s' ? `${chart.monitor}, ${chart.unit}` : chart.monitor
    return chartCard(id, chart.title, sub, legend(lines.length > 1 ? lines : []), drawn, chart.title)
  })
  return html`${spanMs > scene.spanMs && html`<p class="note">${words('report.joined', { seconds: count(spanMs / 1000) })}</p>`}${cards}`
}

/** For the tooltip of a chart: the name and value of each line. Empty if it is not the chart of a metric. */
export function valuesOfMetric(
  { data: { metricSeries }, language }: ReportView,
  id: string,
  atMs: number,
): [string, string][] {
  const chart = metricCharts(metricSeries?.metrics ?? []).find((one) => idOf(one) === id)
  return (chart?.lines ?? []).map(({ index, name }) => {
    const values = rangeAt(metricSeries!, index, atMs).map((value) => seriesValue(value, chart!.unit, language))
    return [chart!.lines.length > 1 ? `${chart!.title} ${name}` : name, values.join(' – ') || '–']
  })
}
