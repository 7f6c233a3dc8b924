import { comparisonsOfScenarios } from '../../../shared/compare/scenario-comparisons.ts'
import { count, percent, rate } from '../../../shared/format.ts'
import type { ScenarioSummary } from '../../../shared/results/summary.ts'
import { baselineTable } from './baseline.ts'
import { card, fold, html, table, type Markup } from './markup.ts'
import { errors, metrics, responses } from './results.ts'
import { sorted } from './times.ts'
import { OUTCOME_MARKS } from '../../../shared/results/ending.ts'
import { outcomeOf } from '../../../shared/results/outcome.ts'
import { usersText } from '../../../shared/overview/load.ts'
import type { ReportView, ReportWords } from './view.ts'
import { unitOfSummary } from '../../../shared/results/counting/iterations.ts'
import { failureRate } from '../../../shared/results/failed-requests.ts'

/** The main results of all scenarios. */
export function scenarioTable({ data: { summary }, words }: ReportView): Markup | null {
  if (summary.scenarios === undefined) return null
  const title = words('report.scenarios')
  const heads = [
    words('report.scenario'),
    words('report.load'),
    words('report.meanRate'),
    words('report.iterations'),
    words('report.errors'),
    'p50',
    'p95',
    'p99',
    'max',
  ]
  const rows = summary.scenarios.map((scenario, i) => {
    const { name, run, rate: rates, ledger, responseTime: time } = scenario
    const unit = unitOfSummary(scenario)
    const failed = failureRate(ledger)
    return [
      html`${verdictMark(scenario, words)}<a href="#fold-${idOf(i)}">${name}</a>`,
      run.users === undefined
        ? { shown: rate(rates.target, unit), by: rates.target }
        : { shown: usersText(run.users, words), by: run.users },
      { shown: rate(rates.achieved, unit), by: rates.achieved },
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

function verdictMark(scenario: ScenarioSummary, words: ReportWords): Markup {
  const outcome = outcomeOf(scenario)
  const { mark, tone } = OUTCOME_MARKS[outcome]
  return html`<span class="mark ${tone}" role="img" aria-label="${words(`outcome.${outcome}`)}">${mark}</span>`
}

/** A fold for each scenario with its checks and errors. Its goals and warnings are among those of the run. */
export function scenarioSections(whole: ReportView): (Markup | null)[] {
  return (whole.data.summary.scenarios ?? []).map((scenario, i) => {
    const view = viewOf(scenario, i, whole)
    const title = html`${scenario.name} <small class="mono">${scenario.run.method} ${scenario.run.target}</small>`
    const ending = html`<p class="note">${view.sentence(scenario.sentence)}</p>`
    return fold(idOf(i), title, [ending, baselineTable(view), metrics(view), responses(view), errors(view)])
  })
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
