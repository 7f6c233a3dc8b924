import { latencyColumns, latencyDots } from '../../../shared/charts/columns.ts'
import { fullestCell, heatCells, type HeatCell } from '../../../shared/charts/heat-cells.ts'
import { heightOn } from '../../../shared/charts/latency-scale.ts'
import { spread, TIME_INSET, pointsWithin } from '../../../shared/charts/plot-box.ts'
import { decadesAround, decadeTicks, linearTicks } from '../../../shared/ticks.ts'
import { countShort, shortTick, timeTick } from '../../../shared/format.ts'
import { binHighMs, binLowMs } from '../../../shared/results/heat.ts'
import type { Distribution, Point } from '../../../shared/results/summary.ts'
import { sumHeat } from './data.ts'
import { html, type Markup } from './markup.ts'
import { axes, dotPath, eventLines, hatching, linePath, plotOf, px, svg, type Plot } from './plot.ts'
import { widened, type ChartScene, type ReportWords } from './view.ts'

const LATENCY_HEIGHT = 216
/** Only the highest dot is drawn within each interval of this width, px. */
const MARK_PX = 3
const FEW = 20

/** Percentiles of response time per second, on a logarithmic scale; maxima as dots. */
export function latencyChart(scene: ChartScene, id = 'latency'): Markup {
  const plot = plotOf(LATENCY_HEIGHT, TIME_INSET, scene.window)
  const wide = widened(scene, 'requests')
  const { x, columns } = latencyColumns(wide.seconds, wide.spanMs)
  const height = (ms: number): number => heightOn(scene.scale, ms)
  const line = (column: (number | null)[]): string => linePath(plot, x, column, height)
  const dots = latencyDots(scene.seconds, scene.spanMs)
  const levels = scene.scale.ticks.map((ms) => ({ part: height(ms), label: timeTick(ms) }))
  return svg(
    plot,
    id,
    scene.words('report.latencyAlt'),
    html`
    ${axes(plot, levels)}${hatching(plot, scene.bands, id)}${thresholdLines(plot, scene)}
    <g clip-path="url(#clip-${id})">
      <path class="dot max" d="${marks(
        plot,
        dots.map(({ x: ms, max }) => [ms, max] as const),
        height,
      )}"/>
      <path class="line service" d="${line(columns.service)}"/>
      <path class="line p50" d="${line(columns.p50)}"/><path class="line p95" d="${line(columns.p95)}"/><path class="line p99 heavy" d="${line(columns.p99)}"/>
      ${scene.seconds.length <= FEW && html`<path class="dot p50" d="${pointMarks(plot, scene, 'p50', height)}"/><path class="dot p95" d="${pointMarks(plot, scene, 'p95', height)}"/><path class="dot p99" d="${pointMarks(plot, scene, 'p99', height)}"/>`}
    </g>
    ${eventLines(plot, scene.flags, false)}${endLabels(plot, wide)}`,
  )
}

function thresholdLines({ box, yOf }: Plot, { thresholds, scale }: ChartScene): Markup {
  return html`${thresholds.map(({ label, ms }) => html`<path class="threshold" d="M${box.left} ${px(yOf(heightOn(scale, ms)))}h${box.width}"/><text class="threshold-name" x="${box.left + 6}" y="${px(yOf(heightOn(scale, ms)) - 4)}">${label}</text>`)}`
}

function marks(
  { xOf, yOf }: Plot,
  values: readonly (readonly [ms: number, value: number | null])[],
  height: (ms: number) => number,
): string {
  const top = new Map<number, number>()
  for (const [ms, value] of values) {
    if (value === null) continue
    const x = Math.round(xOf(ms) / MARK_PX) * MARK_PX
    top.set(x, Math.min(top.get(x) ?? Infinity, yOf(height(value))))
  }
  return dotPath([...top])
}

/** For a run of only a few seconds: marks every second. */
function pointMarks(
  plot: Plot,
  { seconds, spanMs }: ChartScene,
  name: 'p50' | 'p95' | 'p99',
  height: (ms: number) => number,
): string {
  return marks(
    plot,
    seconds.map((point) => [point.atMs - spanMs / 2, point[name]] as const),
    height,
  )
}

function endLabels(plot: Plot, { seconds, scale, words }: ChartScene): Markup {
  const last = seconds.findLast(({ p50, atMs }) => p50 !== null && atMs <= plot.toMs + 1)
  if (last === undefined) return html``
  const wanted = [
    ['max', last.max, 'plain'],
    ['p99', last.p99, 'p99'],
    ['p95', last.p95, 'p95'],
    ['p50', last.p50, 'p50'],
    [words('chart.service'), last.serviceP99, 'plain'],
  ] as const
  const labels = wanted.flatMap(([name, value, token]) =>
    value === null ? [] : [{ name, token, y: plot.yOf(heightOn(scale, value)) }],
  )
  const { left, width, top, height } = plot.box
  return html`${spread(labels, 13, top + 4, top + height - 4).map(({ name, token, y }) => html`<text class="name strong ${token}" x="${left + width + 6}" y="${px(y + 4)}">${name}</text>`)}`
}

const HEAT_HEIGHT = 190
/** Number of colours in the heat map, from few to many responses: classes h0 … h15 in the style sheet. */
export const SHADES = 16

/** The distribution of response times over time. The colour shows the logarithm of the count. */
export function heatChart(scene: ChartScene): Markup {
  const plot = plotOf(HEAT_HEIGHT, TIME_INSET, scene.window)
  const { fromMs, toMs } = scene.window
  const seen = pointsWithin(scene.seconds, fromMs, toMs, scene.spanMs)
  const cells = heatCells(seen, (toMs - fromMs) / plot.box.width, scene.spanMs)
  const peak = Math.max(fullestCell(cells), 2)
  const levels = scene.scale.ticks.map((ms) => ({ part: heightOn(scene.scale, ms), label: timeTick(ms) }))
  return svg(
    plot,
    'heat',
    scene.words('report.heatAlt'),
    html`${axes(plot, levels)}<g clip-path="url(#clip-heat)">${shaded(plot, scene, cells, Math.log(peak))}</g>${eventLines(plot, scene.flags, false)}${legend(plot, peak)}`,
  )
}

/**
 * One path per colour. A cell is a stroke as thick as its row, and adjacent cells of the same colour are one stroke.
 */
function shaded(plot: Plot, { scale }: ChartScene, cells: readonly HeatCell[], maxLog: number): Markup {
  const shades = Map.groupBy(cells, ({ count }) => Math.round((Math.log(count) / maxLog) * (SHADES - 1)))
  const first = cells[0]
  const thick = first === undefined ? 0 : rowHeight(plot, scale, first)
  return html`${[...shades].sort(([a], [b]) => a - b).map(([shade, group]) => html`<path class="cell h${shade}" stroke-width="${px(thick + 0.2)}" d="${strokes(plot, scale, group)}"/>`)}`
}

function strokes(plot: Plot, scale: ChartScene['scale'], cells: readonly HeatCell[]): string {
  const rows = Map.groupBy(cells, ({ bin }) => bin)
  return [...rows].map(([bin, row]) => rowStrokes(plot, scale, bin, row)).join('')
}

function rowStrokes({ xOf, yOf }: Plot, scale: ChartScene['scale'], bin: number, row: readonly HeatCell[]): string {
  const joined: { fromMs: number; toMs: number }[] = []
  for (const { fromMs, toMs } of row.toSorted((a, b) => a.fromMs - b.fromMs)) {
    const last = joined.at(-1)
    if (last?.toMs === fromMs) last.toMs = toMs
    else joined.push({ fromMs, toMs })
  }
  const middle = Math.sqrt(binLowMs(bin) * binHighMs(bin))
  // Values beyond the scale are left out, because they would pile up on its border.
  if (middle < scale.min || middle > scale.max) return ''
  const y = px(yOf(heightOn(scale, middle)))
  return joined.map(({ fromMs, toMs }) => `M${px(xOf(fromMs))} ${y}h${px(xOf(toMs) - xOf(fromMs))}`).join('')
}

/** Rows are equally high on a logarithmic scale. */
function rowHeight({ box }: Plot, scale: ChartScene['scale'], { bin }: HeatCell): number {
  return (box.height * Math.log(binHighMs(bin) / binLowMs(bin))) / Math.log(scale.max / scale.min)
}

function legend({ box }: Plot, peak: number): Markup {
  const [x, foot, step] = [box.left + box.width + 14, box.top + box.height - 4, 4]
  return html`${Array.from({ length: SHADES }, (_, shade) => html`<path class="cell h${shade}" stroke-width="${step + 0.2}" d="M${x} ${foot - shade * step}h8"/>`)}<text x="${x + 13}" y="${foot + 3}">1</text><text x="${x + 13}" y="${foot - SHADES * step + 8}">${countShort(peak)}</text>`
}

const [DISTRIBUTION_WIDTH, DISTRIBUTION_HEIGHT] = [470, 268]
const BOX = { left: 46, top: 18, width: 408, height: 224 }
const MARKS = ['p50', 'p95', 'p99'] as const

/** A histogram of the response times of the whole run, on a logarithmic axis. Null without responses. */
export function distributionChart(seconds: readonly Point[], times: Distribution, words: ReportWords): Markup | null {
  const bins = sumHeat(seconds.filter(({ warmup }) => !warmup))
  const filled = [...bins.keys()].sort((a, b) => a - b)
  const [first, last] = [filled[0], filled.at(-1)]
  if (first === undefined || last === undefined) return null
  const { min, max } = decadesAround(binLowMs(first), binHighMs(last))
  const xOf = (ms: number): number =>
    BOX.left + (Math.log(Math.min(Math.max(ms, min), max) / min) / Math.log(max / min)) * BOX.width
  const peak = Math.max(...bins.values()) * 1.08
  const yOf = (count: number): number => BOX.top + BOX.height * (1 - count / peak)
  const bars = filled.map(
    (bin) =>
      `M${px(xOf(binLowMs(bin)))} ${px(yOf(0))}V${px(yOf(bins.get(bin) ?? 0))}H${px(xOf(binHighMs(bin)) - 0.8)}V${px(yOf(0))}z`,
  )
  return html`<svg viewBox="0 0 ${DISTRIBUTION_WIDTH} ${DISTRIBUTION_HEIGHT}" role="img" aria-label="${words('report.distributionAlt')}">
    <path class="grid" d="${linearTicks(peak)
      .map((count) => `M${BOX.left} ${px(yOf(count))}h${BOX.width}`)
      .join('')}"/>
    ${linearTicks(peak).map((count) => html`<text x="${BOX.left - 8}" y="${px(yOf(count) + 4)}" text-anchor="end">${shortTick(count)}</text>`)}
    ${decadeTicks(min, max).map((ms) => html`<text x="${px(xOf(ms))}" y="${DISTRIBUTION_HEIGHT - 8}" text-anchor="middle">${timeTick(ms)}</text>`)}
    <path class="histogram" d="${bars.join('')}"/>${percentileMarks(times, xOf)}</svg>`
}

/** Labels are placed side by side where the percentiles are close to each other. */
function percentileMarks(times: Distribution, xOf: (ms: number) => number): Markup {
  let free = 0
  return html`${MARKS.map((name) => {
    const value = times[name]
    if (value === null) return null
    const x = xOf(value)
    const at = Math.max(x, free)
    free = at + 27
    return html`<path class="percentile ${name}" d="M${px(x)} ${BOX.top}v${BOX.height}"/><text class="name strong ${name}" x="${px(at)}" y="12" text-anchor="middle">${name}</text>`
  })}`
}
