import { comparisonsOfScenarios } from '../../../shared/compare/scenario-comparisons.ts'
import { count, percent, rate } from '../../../shared/format.ts'
import type { ScenarioSummary } from '../../../shared/results/summary.ts'
import { card, html, table, type Markup } from './markup.ts'
import { errors, metrics, responses } from './results.ts'
import { sorted } from './times.ts'
import { thresholdSection, tiles, verdictMark, warningList } from './verdict.ts'
import type { ReportView } from './view.ts'
import { unitOfSummary } from '../../../shared/results/counting/iterations.ts'

/** The main results of all scenarios. */
export function scenarioTable({ data: { summary }, words }: ReportView): Markup | null {
  if (summary.scenarios === undefined) return null
  const title = words('report.scenarios')
  const heads = [
    words('report.scenario'),
    words('report.meanRate'),
    words('report.target'),
    words('report.iterations'),
    words('report.errors'),
    'p50',
    'p95',
    'p99',
    'max',
  ]
  const rows = summary.scenarios.map((scenario, i) => {
    const { name, rate: rates, ledger, responseTime: time } = scenario
    const unit = unitOfSummary(scenario)
    const failed = ledger.completed === 0 ? null : ledger.failed / ledger.completed
    return [
      html`${verdictMark(scenario, words)}<a href="#${idOf(i)}">${name}</a>`,
      { shown: rate(rates.achieved, unit), by: rates.achieved },
      { shown: rate(rates.target, unit), by: rates.target },
      { shown: count(ledger.completed), by: ledger.completed },
      { shown: percent(failed), by: failed },
      sorted(time.p50),
      sorted(time.p95),
      sorted(time.p99),
      sorted(time.max),
    ]
  })
  return card('scenarios', title, table(title, heads, rows))
}

/** A section for each scenario with its thresholds, checks and errors. */
export function scenarioSections(view: ReportView): Markup[] {
  return (view.data.summary.scenarios ?? []).map((scenario, i) => section(scenario, i, view))
}

function section(scenario: ScenarioSummary, place: number, whole: ReportView): Markup {
  const view = viewOf(scenario, place, whole)
  const { method, target } = scenario.run
  return html`<section aria-labelledby="${idOf(place)}">
    <h2 id="${idOf(place)}">${verdictMark(scenario, view.words)} ${scenario.name} <small class="mono">${method} ${target}</small></h2>
    <p class="note">${view.sentence(scenario.sentence)}</p>${warningList(scenario, view)}
    ${(scenario.thresholds.length > 0 || view.data.baseline !== null) && thresholdSection(view)}
    ${tiles(view)}
    ${metrics(view)}
    ${responses(view)}
    ${errors(view)}
  </section>`
}

/** A view of one scenario as if it were a whole run, so that the same functions can render it. */
function viewOf({ name, ...results }: ScenarioSummary, place: number, whole: ReportView): ReportView {
  const { schema, version, nodes } = whole.data.summary
  const comparisons = whole.data.baseline === null ? [] : comparisonsOfScenarios(whole.data.baseline)
  const baseline = comparisons.find(({ runs }) => runs[0]?.name === name) ?? null
  return {
    ...whole,
    data: { ...whole.data, summary: { schema, version, nodes, ...results }, baseline },
    seconds: [],
    section: `${idOf(place)}-`,
  }
}

function idOf(place: number): string {
  return `scenario-${place + 1}`
}
