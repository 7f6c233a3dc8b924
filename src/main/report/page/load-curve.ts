import { TIME_INSET } from '../../../shared/charts/plot-box.ts'
import { linearTicks } from '../../../shared/ticks.ts'
import { latencyAbout, percent, PERIOD_SECONDS, shortTick } from '../../../shared/format.ts'
import type { LoadCurve } from '../../../shared/results/diagnosis.ts'
import { kneeText, loadLabel, curveLoadText, throughputText } from '../../../shared/results/views/knee-text.ts'
import { seriesTick } from '../../../shared/results/views/series-text.ts'
import { html, table, type Markup } from './markup.ts'
import { dotPath, linePath, plotOf, px, WIDTH } from './plot.ts'
import { legend } from './series-plot.ts'
import type { ReportView, ReportWords } from './view.ts'

const HEIGHT = 250
const INSET = { ...TIME_INSET, top: 30, bottom: 38 }

export function loadCurveCard({ data, words }: ReportView): Markup | null {
  const curve = data.summary.diagnosis?.curve
  if (curve === undefined) return null
  const keys = legend([
    { colour: 'throughput', name: `${words('curve.throughput')} (${words(`curve.${curve.counts ?? 'successful'}`)})` },
    { colour: 'p50', name: 'p50' },
    { colour: 'p95', name: 'p95' },
  ])
  const heads = [loadLabel(curve, words), words('curve.throughput'), 'p50', 'p95', words('report.errors')]
  const rows = curve.levels.map(({ load, throughput, p50, p95, errors }) => [
    { shown: curveLoadText(load, curve, words), by: load },
    { shown: throughputText(throughput, curve), by: throughput },
    ...[p50, p95].map((by) => ({ shown: latencyAbout(by), by })),
    { shown: percent(errors), by: errors },
  ])
  return html`<section class="card chart" aria-labelledby="chart-curve"><h3 id="chart-curve">${words('curve.title')} <small>${kneeText(curve, words)}</small>${keys}</h3><div class="plot">${curveChart(curve, words)}</div>
    <details><summary>${words('report.asTable')}</summary>${table(words('curve.label'), heads, rows)}</details></section>`
}

/** Throughput on the left axis and response times on the right, over the load. */
function curveChart(curve: LoadCurve, words: ReportWords): Markup {
  const { levels, knee } = curve
  const topOf = (name: 'load' | 'throughput' | 'p95'): number =>
    1.04 * Math.max(0, ...levels.map((level) => level[name] ?? 0)) || 1
  const [maxLoad, maxRate, maxMs] = [topOf('load'), topOf('throughput'), topOf('p95')]
  const plot = plotOf(HEIGHT, INSET, { fromMs: 0, toMs: maxLoad })
  const { box, xOf, yOf } = plot
  const right = box.left + box.width
  const period = PERIOD_SECONDS[curve.shownPer ?? 's']
  const [loads, rates] = [linearTicks(maxLoad * period, 8).map((tick) => tick / period), linearTicks(maxRate, 5)]
  const upright = (load: number): string => `M${px(xOf(load))} ${box.top}v${box.height}`
  const grid = [...loads.map(upright), ...rates.map((value) => `M${box.left} ${px(yOf(value / maxRate))}h${box.width}`)]
  const line = (name: 'throughput' | 'p50' | 'p95', colour: string, max: number): Markup => {
    const path = linePath(
      plot,
      levels.map(({ load }) => load),
      levels.map((level) => level[name]),
      (value) => value / max,
    )
    const dots = levels.flatMap(({ load, [name]: value }) =>
      value === null ? [] : [[xOf(load), yOf(value / max)] as const],
    )
    return html`<path class="line ${colour}" d="${path}"/><path class="dot ${colour}" d="${dotPath(dots)}"/>`
  }
  const text = (x: number, y: number, anchor: string, label: string): Markup =>
    html`<text x="${px(x)}" y="${px(y)}" text-anchor="${anchor}">${label}</text>`
  return html`<svg viewBox="0 0 ${WIDTH} ${HEIGHT}" role="img" aria-label="${words('curve.label')}"><path class="grid" d="${grid.join('')}"/>
    ${loads.map((load) => text(xOf(load), HEIGHT - 22, 'middle', shortTick(load * period)))}
    ${rates.map((value) => text(box.left - 8, yOf(value / maxRate) + 4, 'end', shortTick(value)))}
    ${linearTicks(maxMs, 5).map((ms) => text(right + 8, yOf(ms / maxMs) + 4, 'start', seriesTick(ms, 'ms')))}
    ${text(14, 14, 'start', words('curve.throughput'))}${text(WIDTH - 14, 14, 'end', words('times.response'))}
    ${text(xOf(maxLoad / 2), HEIGHT - 5, 'middle', loadLabel(curve, words))}
    ${line('p50', 'p50', maxMs)}${line('p95', 'p95', maxMs)}${line('throughput', 'throughput', maxRate)}
    ${knee !== null && html`<path class="knee" d="${upright(knee.load)}"/><text class="name strong" x="${px(xOf(knee.load))}" y="${box.top - 4}" text-anchor="middle">${words('curve.knee', { load: curveLoadText(knee.load, curve, words) })}</text>`}</svg>`
}
