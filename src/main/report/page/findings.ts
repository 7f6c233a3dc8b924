import { chartsOfFinding } from './series-rows.ts'
import { html, type Markup } from './markup.ts'
import { chartId, targetCharts } from './monitored.ts'
import type { ReportView } from './view.ts'

/** Each finding links to the chart of its first series, or else to the load curve. */
export function findingItems(view: ReportView): Markup[] {
  const { data, words, overview } = view
  const charts = targetCharts(view)
  return overview.findings.map(({ text, finding }) => {
    const [id = data.summary.diagnosis?.curve === undefined ? 'latency' : 'curve'] = chartsOfFinding(
      finding,
      charts,
    ).map(chartId)
    return html`<li><b>${words('report.finding')}</b> ${text} <a href="#chart-${id}">${words('findings.chart')}</a></li>`
  })
}
