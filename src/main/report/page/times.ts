import type { Band } from '../../../shared/charts/bands.ts'
import { flagText } from '../../../shared/charts/chart-words.ts'
import { count, elapsed } from '../../../shared/format.ts'
import { eventText } from '../../../shared/results/views/labels.ts'
import { distributionChart, heatChart, latencyChart } from './latency-charts.ts'
import { card, html, type Markup } from './markup.ts'
import { chartCard, hatchingLegend } from './plot.ts'
import { errorChart, rateChart, requestChart } from './rate-charts.ts'
import { tableCards } from './results.ts'
import { hasEstimates } from '../../../shared/charts/wide-points.ts'
import { sceneOf, widened, type ReportView } from './view.ts'
import { metricSection } from './metric-charts.ts'
import { monitoredSection } from './monitored.ts'
import { unitOfSummary } from '../../../shared/results/counting/figures/iterations.ts'

const EVENTS_IN_TITLE = 3

/**
 * Renders the charts of rate, percentiles, heat map and errors, stacked on the same time axis.
 * @param window the period to zoom into.
 */
export function overTime(view: ReportView, window?: Band): Markup {
  const { words, data, overview } = view
  const scene = sceneOf(view, window)
  const unit = unitOfSummary(data.summary)
  const joined =
    scene.spanMs > 1000 && html`<p class="note">${words('report.joined', { seconds: count(scene.spanMs / 1000) })}</p>`
  const estimated = hasEstimates(widened(scene, 'requests').seconds) ? ` · ${words('chart.estimated')}` : ''
  const events = html`<span class="flags">${scene.flags.slice(0, EVENTS_IN_TITLE).map(({ number, event, ...flag }) => html`<span><b>${number}</b> ${elapsed(event.atMs)} ${flagText(flag, eventText(event, words, nameIn(view), data.summary.rate.shownPer), words)}</span>`)}</span>`
  return html`${joined}${hatchingLegend(scene.bands, scene.window, overview.generator.text || words('report.lateGenerator'))}
    ${chartCard('rate', words(unit.startsWith('req') ? 'run.rate' : 'run.iterationRate'), data.meanRates === undefined ? unit : words('chart.movingMean', { unit }), events, rateChart(scene, 'rate', data.summary.rate.shownPer, data.meanRates), words(unit.startsWith('req') ? 'report.rateAlt' : 'report.iterationRateAlt'))}
    ${unit.startsWith('iter') && chartCard('requests', words('run.rate'), words('chart.requestsSub'), null, requestChart(scene), words('report.rateAlt'))}
    ${chartCard('latency', words('run.latency'), `${words('report.logScale')}${estimated}`, null, latencyChart(scene), words('report.latencyAlt'))}
    ${chartCard('heat', words('run.heat'), words('run.heatSub'), null, heatChart(scene), words('report.heatAlt'))}
    ${data.summary.errors.length > 0 && chartCard('errors', words('run.errors'), words('run.errorsSub'), null, errorChart(scene), words('report.errorsAlt'))}
    <details class="card table-of" data-seconds=""><summary>${words('report.asTable')}</summary></details>`
}

/** The series of the target, on the same time axis. */
export function targetOverTime(view: ReportView, window?: Band, showsAll = false): Markup | null {
  return view.seconds.length === 0 ? null : monitoredSection(view, sceneOf(view, window), showsAll)
}

/** The custom metrics, on the same time axis. */
export function metricsOverTime(view: ReportView, window?: Band): Markup | null {
  return view.seconds.length === 0 ? null : metricSection(view, sceneOf(view, window), 'metric')
}

/** The answers of a language model, on the same time axis. */
export function answersOverTime(view: ReportView, window?: Band): Markup | null {
  return view.seconds.length === 0 ? null : metricSection(view, sceneOf(view, window), 'answers')
}

/** Returns a function that looks up a node's name, because events contain only its id. */
export function nameIn({ data: { summary } }: ReportView): (id: string) => string {
  const names = new Map(summary.nodes.map(({ id, name }) => [id, name]))
  return (id) => names.get(id) ?? id
}

/** The distribution of the response times, as a chart and as a table. */
export function latencySection(view: ReportView): Markup {
  const {
    data: { summary },
    seconds,
    words,
  } = view
  const drawn = distributionChart(seconds, summary.responseTime, words)
  const note = words(summary.run.model === 'open' ? 'report.timesNote' : 'report.closedNote')
  const [percentiles = null, ...others] = tableCards(view, 'times', html`<p class="note">${note}</p>`)
  return html`<div class="pair">
    ${drawn !== null && card('distribution', words('report.distribution'), html`<div class="plot">${drawn}</div>`, words('report.responses'))}
    ${percentiles}
  </div>${others}`
}
