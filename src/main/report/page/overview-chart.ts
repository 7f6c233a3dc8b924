import type { Band } from '../../../shared/charts/bands.ts'
import { heightOn } from '../../../shared/charts/latency-scale.ts'
import {
  overviewChart,
  shadedBands,
  type OverviewChart,
  type OverviewLane,
} from '../../../shared/charts/overview-chart.ts'
import { unitOfSummary } from '../../../shared/results/counting/figures/iterations.ts'
import { html, type Markup } from './markup.ts'
import { areaPath, axes, hatching, hatchingLegend, linePath, plotOf, px, svg, type Plot } from './plot.ts'
import { sceneOf, type ReportView } from './view.ts'

const [WIDTH, HEIGHT] = [720, 290]
const INSET = { left: 64, right: 18, top: 0, bottom: 20 }
/** Room for the title above each lane. */
const TITLE = 26

export function chartOfRun(view: ReportView, window?: Band): OverviewChart {
  const { data, seconds, words } = view
  const { summary } = data
  const input = {
    points: seconds,
    spanMs: data.seconds.spanMs,
    range: sceneOf(view, window).window,
    endMs: summary.run.durationMs,
    users: data.users,
    hasRates: summary.scenarios?.some(({ run }) => run.model === 'open') === true,
    unit: unitOfSummary(summary),
    thresholds: summary.thresholds,
  }
  return overviewChart(input, words)
}

/** Load, response time and errors, above each other on one time axis. */
export function overviewCard(view: ReportView, window?: Band): Markup {
  const { seconds, words, overview } = view
  if (seconds.length === 0) return html`<p class="note">${words('report.noSeconds')}</p>`
  const chart = chartOfRun(view, window)
  const { bands } = sceneOf(view, window)
  const plot = plotOf(HEIGHT, INSET, chart.range, WIDTH)
  const unit = (plot.box.height - TITLE * chart.lanes.length) / weightOf(chart.lanes)
  const shaded = shadedBands(chart)
  const lanes = chart.lanes.map((lane, i) => {
    const top = TITLE * (i + 1) + unit * weightOf(chart.lanes.slice(0, i))
    const own = plotOf(HEIGHT, { ...INSET, top, bottom: HEIGHT - top - unit * lane.weight }, chart.range, WIDTH)
    const stalls = shaded.map(
      ({ kind, fromMs, toMs }) =>
        html`<rect class="${kind}" x="${px(own.xOf(fromMs))}" y="${px(top)}" width="${px(own.xOf(toMs) - own.xOf(fromMs))}" height="${px(own.box.height)}"/>`,
    )
    // Stripes are shown only if they say something about the result.
    const stripes = lane.key === 'time' && overview.matters.generator && hatching(own, bands, 'overview')
    const isLast = i === chart.lanes.length - 1
    return html`${laneAxes(lane, own, isLast)}<g clip-path="url(#clip-overview)">${stalls}${stripes}${lines(lane, own)}</g>${goalLine(lane, own)}`
  })
  const statement = overview.matters.generator ? overview.generator.text : ''
  const notes = [
    chart.note !== '' && html`<span>${chart.note}</span>`,
    chart.warmup !== null && html`<span><i class="key warmup" aria-hidden="true"></i>${chart.warmup.name}</span>`,
    chart.stalls.length > 0 && html`<span><i class="key stall" aria-hidden="true"></i>${chart.stallName}</span>`,
    statement !== '' &&
      (hatchingLegend(bands, chart.range, statement, 'overview-legend') ?? html`<span>${statement}</span>`),
    window !== undefined && html`<button type="button" data-reset="">${words('report.resetZoom')}</button>`,
  ]
  return html`<div class="plot" data-plot="overview" data-label="${chart.label}">${svg(plot, 'overview', chart.label, lanes)}</div><div class="chart-notes">${notes}</div>`
}

function weightOf(lanes: readonly OverviewLane[]): number {
  return lanes.reduce((sum, { weight }) => sum + weight, 0)
}

function laneAxes({ title, sub, scale, tickLabel, lines: all }: OverviewLane, plot: Plot, hasTimes: boolean): Markup {
  const levels = scale.ticks.map((value) => ({ part: heightOn(scale, value), label: tickLabel(value) }))
  const keys = all
    .filter(({ name }) => name !== '')
    .map(
      ({ name, colour, style }, i) =>
        html`<tspan dx="${i === 0 ? 0 : 12}" class="swatch ${colour}">${style === 'dashed' ? '- -' : '—'}</tspan><tspan dx="4">${name}</tspan>`,
    )
  const { left, top, width } = plot.box
  return html`${axes(plot, levels, hasTimes)}<text x="${left}" y="${px(top - 7)}"><tspan class="lane">${title}</tspan><tspan dx="6">${sub}</tspan></text><text x="${left + width}" y="${px(top - 7)}" text-anchor="end">${keys}</text>`
}

function lines({ lines: all, scale }: OverviewLane, plot: Plot): Markup[] {
  const height = (value: number): number => heightOn(scale, value)
  return all.map(
    ({ colour, style, x, values }) =>
      html`${style === 'area' && html`<path class="area ${colour}" d="${areaPath(plot, x, values, height)}"/>`}<path class="line ${colour} ${style === 'dashed' ? '' : 'solid'}" d="${linePath(plot, x, values, height)}"/>`,
  )
}

function goalLine({ goal, scale }: OverviewLane, { box, yOf }: Plot): Markup | null {
  if (goal === null) return null
  const y = yOf(heightOn(scale, goal.value))
  return html`<path class="threshold" d="M${box.left} ${px(y)}h${box.width}"/><text class="threshold-name" x="${box.left + 6}" y="${px(y - 4)}">${goal.label}</text>`
}
