import { about, events, generators, task } from './details.ts'
import { languages } from './languages.ts'
import { html, type Markup } from './markup.ts'
import { errors, metrics, responses } from './results.ts'
import { scenarioSections, scenarioTable } from './scenarios.ts'
import { steps } from './steps.ts'
import { latencySection, overTime } from './times.ts'
import { head, thresholdSection, tiles } from './verdict.ts'
import type { ReportView } from './view.ts'
import { overview } from './overview.ts'
import { findingsCard } from './findings.ts'
import { loadCurveCard } from './load-curve.ts'
import { tracingCards } from './tracing.ts'

/**
 * Renders the whole report as markup, with the verdict before the data. This function is pure, so it can both create
 * the file, which is readable without scripts, and render it again in the browser to switch the language.
 */
export function bodyOf(view: ReportView): Markup {
  const { words, language } = view
  return html`<main lang="${language}">
    ${languages(language, words)}
    ${head(view)}
    ${overview(view)}
    ${findingsCard(view)}
    ${thresholdSection(view)}
    ${tiles(view)}
    ${loadCurveCard(view)}
    ${scenarioTable(view)}
    ${steps(view)}
    <h2>${words('report.overTime')} <button type="button" class="js quiet" data-reset="" hidden="">${words('report.resetZoom')}</button><small class="js hint">${words('report.zoomHint')}</small></h2>
    <div id="over-time">${overTime(view)}</div>
    ${latencySection(view)}
    ${tracingCards(view)}
    ${metrics(view)}
    ${responses(view)}
    ${errors(view)}
    ${scenarioSections(view)}
    ${view.data.summary.scenarios !== undefined && html`<h2>${words('report.wholeRun')}</h2>`}
    ${generators(view)}
    ${events(view)}
    ${task(view)}
    ${about(view)}
  </main>`
}
