import type { Band } from '../../../shared/charts/bands.ts'
import { flagText } from '../../../shared/charts/chart-words.ts'
import { count, elapsed, latency } from '../../../shared/format.ts'
import { eventText } from '../../../shared/results/views/labels.ts'
import { PHASE_COLUMNS, PHASES, TIME_ROWS } from '../../../shared/results/views/time-rows.ts'
import { distributionChart, heatChart, latencyChart } from './latency-charts.ts'
import { card, html, table, type Cell, type Markup } from './markup.ts'
import { chartCard, hatchingLegend } from './plot.ts'
import { errorChart, rateChart, requestChart } from './rate-charts.ts'
import { sceneOf, type ReportView } from './view.ts'
import { tokensText } from '../../../shared/results/views/token-speed.ts'
import { STREAM_TIMES } from '../../../shared/task/thresholds/stream-threshold.ts'
import { monitoredSection } from './monitored.ts'
import { unitOfSummary } from '../../../shared/results/counting/iterations.ts'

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
  const events = html`<span class="flags">${scene.flags.slice(0, EVENTS_IN_TITLE).map(({ number, event, ...flag }) => html`<span><b>${number}</b> ${elapsed(event.atMs)} ${flagText(flag, eventText(event, words, nameIn(view), data.summary.rate.shownPer), words)}</span>`)}</span>`
  return html`${joined}${hatchingLegend(scene.bands, scene.window, overview.generator.text || words('report.lateGenerator'))}
    ${chartCard('rate', words(unit.startsWith('req') ? 'run.rate' : 'run.iterationRate'), data.meanRates === undefined ? unit : words('chart.movingMean', { unit }), events, rateChart(scene, 'rate', data.summary.rate.shownPer, data.meanRates), words(unit.startsWith('req') ? 'report.rateAlt' : 'report.iterationRateAlt'))}
    ${unit.startsWith('iter') && chartCard('requests', words('run.rate'), words('chart.requestsSub'), null, requestChart(scene), words('report.rateAlt'))}
    ${chartCard('latency', words('run.latency'), words('report.logScale'), null, latencyChart(scene), words('report.latencyAlt'))}
    ${chartCard('heat', words('run.heat'), words('run.heatSub'), null, heatChart(scene), words('report.heatAlt'))}
    ${data.summary.errors.length > 0 && chartCard('errors', words('run.errors'), words('run.errorsSub'), null, errorChart(scene), words('report.errorsAlt'))}
    <details class="card table-of" data-seconds=""><summary>${words('report.asTable')}</summary></details>`
}

/** The series of the target, on the same time axis. */
export function targetOverTime(view: ReportView, window?: Band, showsAll = false): Markup | null {
  return view.seconds.length === 0 ? null : monitoredSection(view, sceneOf(view, window), showsAll)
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
  const rows = TIME_ROWS.map((name) => [
    name,
    sorted(summary.responseTime[name]),
    sorted(summary.serviceTime[name]),
    sorted(summary.scheduleLag[name]),
  ])
  const heads = [words('times.percentile'), words('times.response'), words('times.service'), words('times.lag')]
  return html`<div class="pair">
    ${drawn !== null && card('distribution', words('report.distribution'), html`<div class="plot">${drawn}</div>`, words('report.responses'))}
    ${card('percentiles', words('report.percentiles'), html`${table(words('report.percentiles'), heads, rows)}<p class="note">${note}</p>`)}
  </div>${phases(view)}${streams(view)}`
}

function phases({ data: { summary }, words }: ReportView): Markup | null {
  const seen = PHASES.filter((phase) => summary.phases[phase].p50 !== null)
  if (seen.length === 0) return null
  const rows = seen.map((phase) => [
    words(`phase.${phase}`),
    ...PHASE_COLUMNS.map((name) => sorted(summary.phases[phase][name])),
  ])
  return card(
    'phases',
    words('times.phases'),
    table(words('times.phases'), [words('times.phase'), ...PHASE_COLUMNS], rows),
  )
}

/** Only for responses that are streams. */
function streams({
  data: {
    summary: { stream },
  },
  words,
}: ReportView): Markup | null {
  if (stream === undefined) return null
  const rows = STREAM_TIMES.filter((name) => stream[name] !== undefined).map((name) => [
    words(`stream.${name}`),
    ...PHASE_COLUMNS.map((column) => sorted(stream[name]![column])),
  ])
  return card(
    'streams',
    words('report.streams'),
    table(words('report.streams'), [words('times.phase'), ...PHASE_COLUMNS], rows),
    [words('report.pieces', { count: count(stream.chunks) }), ...tokensText(stream, words)].join(' · '),
  )
}

export function sorted(ms: number | null): Cell {
  return { shown: latency(ms), by: ms }
}
