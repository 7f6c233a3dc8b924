import { comparisonsOfScenarios } from '../../../shared/compare/scenario-comparisons.ts'
import type { ScenarioSummary } from '../../../shared/results/summary.ts'
import { scenarioId } from '../../../shared/tables/load-tables.ts'
import { baselineTable } from './baseline.ts'
import { fold, html, type Markup } from './markup.ts'
import { errors, responses, tableCards } from './results.ts'
import type { ReportView } from './view.ts'

/** A fold for each scenario with its checks and errors. Its goals and warnings are among those of the run. */
export function scenarioSections(whole: ReportView): (Markup | null)[] {
  return (whole.data.summary.scenarios ?? []).map((scenario, i) => {
    const view = viewOf(scenario, i, whole)
    const title = html`${scenario.name} <small class="mono">${scenario.run.method} ${scenario.run.target}</small>`
    const ending = html`<p class="note">${view.sentence(scenario.sentence)}</p>`
    return fold(scenarioId(i), title, [
      ending,
      baselineTable(view),
      tableCards(view, 'metrics'),
      responses(view),
      errors(view),
    ])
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
    section: `${scenarioId(place)}-`,
  }
}
