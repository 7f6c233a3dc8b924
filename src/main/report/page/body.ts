import { baselineTable } from './baseline.ts'
import { about, events, generators, task } from './details.ts'
import { firstScreen, head } from './first-screen.ts'
import { languages } from './languages.ts'
import { loadCurveCard } from './load-curve.ts'
import { fold, html, type Markup, type Part } from './markup.ts'
import { errors, responses, tableCards } from './results.ts'
import { scenarioSections } from './scenarios.ts'
import { steps } from './steps.ts'
import { latencySection, overTime, targetOverTime } from './times.ts'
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
  const zoom = html`<p class="js note">${words('report.zoomHint')} <button type="button" data-reset="" hidden="">${words('report.resetZoom')}</button></p>`
  return [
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
    fold('metrics', words('report.metrics'), tableCards(view, 'metrics')),
    fold('generators', words('report.generatorsAndEvents'), [generators(view), events(view)], matters.generator),
    fold('task', words('report.taskAndData'), [task(view), about(view)]),
  ]
}
