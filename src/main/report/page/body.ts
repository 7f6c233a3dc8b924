import { comparisonsOfScenarios } from '../../../shared/compare/scenario-comparisons.ts'
import type { ScenarioSummary } from '../../../shared/results/summary.ts'
import { scenarioId } from '../../../shared/tables/load-tables.ts'
import { baselineTable } from './baseline.ts'
import { about, events, generators, task } from './details.ts'
import { firstScreen, head } from './first-screen.ts'
import { languages } from './languages.ts'
import { loadCurveCard } from './load-curve.ts'
import { fold, html, type Markup, type Part } from './markup.ts'
import { errors, responses, tableCards } from './results.ts'
import { steps } from './steps.ts'
import { answersOverTime, latencySection, metricsOverTime, overTime, targetOverTime } from './times.ts'
import type { ReportView } from './view.ts'

/**
 * Renders the whole report as markup: one screen with the answer, and the details folded below it. This function is
 * pure, so it can both create the file, which is readable without scripts, and render it again in the browser to switch
 * the language.
 */
export function reportBody(view: ReportView): Markup {
  const { words, language } = view
  return html`<main class="run" lang="${language}">
    ${languages(language, words)}
    ${head(view)}
    ${firstScreen(view)}
    <p class="js all-folds"><button type="button" data-all-folds="">${words('report.openAll')}</button></p>
    <div class="folds">${folds(view)}</div>
  </main>`
}

function folds(view: ReportView): Part {
  const { words, overview } = view
  const { matters, limit } = overview
  const curve = loadCurveCard(view)
  const series = targetOverTime(view)
  const metrics = metricsOverTime(view)
  const answers = answersOverTime(view)
  const zoom = html`<p class="js note">${words('report.zoomHint')} <button type="button" data-reset="" hidden="">${words('report.resetZoom')}</button></p>`
  return [
    fold(
      'model',
      words('answers.title'),
      [...tableCards(view, 'answers'), answers && [zoom, html`<div id="answers-over-time">${answers}</div>`]],
      true,
    ),
    fold('steps', words('stepTable.title'), [steps(view)]),
    fold('errors', words('report.errors'), errors(view)),
    fold('baseline', words('report.compared'), [baselineTable(view)]),
    fold('scenarios', words('report.scenarios'), [...tableCards(view, 'scenarios'), ...scenarioSections(view)]),
    fold('curve', words('curve.title'), [curve !== null && limit !== '' && html`<p class="limit">${limit}</p>`, curve]),
    fold(
      'time',
      words('report.overTime'),
      view.seconds.length === 0 ? [] : [zoom, html`<div id="over-time">${overTime(view)}</div>`],
    ),
    fold('series', words('monitored.title'), [series && html`<div id="target-over-time">${series}</div>`]),
    fold(
      'times',
      words('report.responseTimes'),
      [latencySection(view), ...tableCards(view, 'streams'), ...tableCards(view, 'tracing')],
      matters.serviceTime || matters.lag,
    ),
    fold('responses', words('report.responsesAndChecks'), responses(view)),
    fold('metrics', words('report.metrics'), [
      ...tableCards(view, 'metrics'),
      metrics && html`<div id="metrics-over-time">${metrics}</div>`,
    ]),
    fold('generators', words('report.generatorsAndEvents'), [generators(view), events(view)], matters.generator),
    fold('task', words('report.taskAndData'), [task(view), about(view)]),
  ]
}

/** A fold for each scenario with its checks and errors. Its goals and warnings are among those of the run. */
function scenarioSections(whole: ReportView): (Markup | null)[] {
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
