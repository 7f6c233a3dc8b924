import { write } from '../../../shared/messages/message.ts'
import { chartsOfFinding } from './series-rows.ts'
import { card, html, type Markup } from './markup.ts'
import { chartId, targetCharts } from './monitored.ts'
import type { ReportView } from './view.ts'

/** Each finding links to the chart of its first series, or else to the load curve. */
export function findingsCard(view: ReportView): Markup | null {
  const { data, words, language } = view
  const { curve, findings = [] } = data.summary.diagnosis ?? {}
  if (findings.length === 0) return null
  const charts = targetCharts(view)
  const items = findings.map((finding) => {
    const [id = curve === undefined ? 'latency' : 'curve'] = chartsOfFinding(finding, charts).map(chartId)
    return html`<li>${write(data.texts[language], finding.sentence, finding.text)} <a href="#chart-${id}">${words('findings.chart')}</a></li>`
  })
  return card('findings', words('findings.title'), html`<ol class="findings">${items}</ol>`)
}
