import { changeText, metricValue, runName } from '../../../shared/compare/change-text.ts'
import { metricRows } from '../../../shared/compare/part-rows.ts'
import { card, html, table, type Markup } from './markup.ts'
import type { ReportView } from './view.ts'

/** All figures of a run or a scenario, compared with the baseline. */
export function baselineTable({ data: { baseline }, words, sentence, section }: ReportView): Markup | null {
  if (baseline?.comparable !== true) return null
  const rows = metricRows(baseline.metrics, words).map((metric) => {
    const [before, now] = metric.figures
    const tone = now?.verdict === 'worse' ? 'bad' : now?.verdict === 'better' ? 'ok' : ''
    return [
      metric.label,
      metricValue(metric, before?.value ?? null),
      metricValue(metric, now?.value ?? null),
      html`${now === undefined ? '–' : html`<span class="${tone}">${tone !== '' && html`<span aria-hidden="true">${tone === 'bad' ? '✕ ' : '✓ '}</span>`}${changeText(metric, now, words)}</span>`}`,
    ]
  })
  const notes = baseline.warnings.map((warning) => html`<p class="note">▲ ${sentence(warning)}</p>`)
  const heads = [
    words('report.metric'),
    words('report.baseline', { run: runName(baseline.runs[0]!) }),
    words('report.thisRun'),
    words('report.change'),
  ]
  return card(`${section}against`, words('report.compared'), [notes, table(words('report.compared'), heads, rows)])
}
