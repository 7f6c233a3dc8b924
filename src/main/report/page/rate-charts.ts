import { rateColumns, requestLine, untilEnd } from '../../../shared/charts/columns.ts'
import { errorBars, type ErrorBar, ERROR_FAMILIES } from '../../../shared/charts/error-bars.ts'
import { RATE_INSET, TIME_INSET, pointsWithin } from '../../../shared/charts/plot-box.ts'
import { linearTicks } from '../../../shared/ticks.ts'
import { shortTick, type RatePeriod } from '../../../shared/format.ts'
import { handledIn } from '../../../shared/results/counting/series/second-counts.ts'
import { html, type Markup } from './markup.ts'
import { areaPath, axes, dotPath, eventLines, hatching, linePath, plotOf, px, svg, type Plot } from './plot.ts'
import { widened, type ChartScene } from './view.ts'
import { rateAxis, type MeanRates } from '../../../shared/results/counting/series/mean-rates.ts'

const RATE_HEIGHT = 176
/** A chart with at most this many points also marks each with a dot. */
const FEW = 20

/** The achieved rate with its target as a dashed line, and the failures at the bottom. */
export function rateChart(bySecond: ChartScene, id = 'rate', period?: RatePeriod, means?: MeanRates): Markup {
  const scene = widened(bySecond, 'iterations')
  const plot = plotOf(RATE_HEIGHT, RATE_INSET, scene.window)
  const { x, columns } = means ?? rateColumns(scene.seconds, scene.spanMs, Infinity, scene.endMs)
  const { peak, ticks, label } = rateAxis(
    scene.seconds.reduce(
      (highest, { target, completed }) => Math.max(highest, target * 1.15, (means?.peak ?? completed) * 1.05),
      0,
    ),
    period,
  )
  const part = (rate: number): number => rate / peak
  const open = scene.seconds.some(({ target }) => target > 0)
  const line = (column: (number | null)[]): string => linePath(plot, x, column, part)
  const marks =
    scene !== bySecond || scene.seconds.length > FEW || means !== undefined
      ? []
      : untilEnd(scene.seconds, scene.spanMs, scene.endMs).map(
          (point) => [plot.xOf(point.atMs - scene.spanMs / 2), plot.yOf(part(handledIn(point)))] as const,
        )
  const levels = ticks.map((value) => ({ part: part(value), label: label(value) }))
  return svg(
    plot,
    id,
    scene.words('report.rateAlt'),
    html`
    <linearGradient id="area-${id}" x1="0" x2="0" y1="0" y2="1"><stop class="area-top" offset="0"/><stop class="area-foot" offset="1"/></linearGradient>
    ${axes(plot, levels)}${hatching(plot, scene.bands, id)}
    <g clip-path="url(#clip-${id})">
      <path fill="url(#area-${id})" d="${areaPath(plot, x, columns.achieved, part)}"/>
      <path class="failed" d="${areaPath(plot, x, columns.failed, part)}"/>
      ${open && html`<path class="line target" d="${line(columns.target)}"/>`}
      <path class="line accent" d="${line(columns.achieved)}"/>
      <path class="dot accent" d="${dotPath(marks)}"/>
    </g>
    ${eventLines(plot, scene.flags, true)}${endLabels(plot, scene, peak, open, means?.columns.achieved[means.x.findLastIndex((ms) => ms <= plot.toMs)])}`,
  )
}

/** If both lines end at about the same height, the labels are placed below each other. */
function endLabels(
  plot: Plot,
  { seconds, spanMs, endMs, words }: ChartScene,
  peak: number,
  open: boolean,
  mean?: number,
): Markup {
  const last = untilEnd(seconds, spanMs, endMs).findLast(({ atMs }) => atMs <= plot.toMs + 1)
  const target = plot.yOf((last?.target ?? 0) / peak)
  const achieved = plot.yOf((mean ?? (last === undefined ? 0 : handledIn(last))) / peak)
  const x = plot.box.left + plot.box.width + 6
  const lower = open && Math.abs(achieved - target) < 14 ? target + 14 : achieved
  return html`${open && html`<text class="name" x="${x}" y="${px(target + 4)}">${words('chart.target')}</text>`}<text class="name strong accent" x="${x}" y="${px(lower + 4)}">${words('chart.achievedShort')}</text>`
}

const REQUEST_HEIGHT = 130

/** The answered requests of each second, for a run whose iterations send several. */
export function requestChart(scene: ChartScene): Markup {
  const plot = plotOf(REQUEST_HEIGHT, TIME_INSET, scene.window)
  const { seconds, spanMs } = widened(scene, 'requests')
  const { x, responses, peak } = requestLine(seconds, spanMs)
  const part = (rate: number): number => rate / peak
  const levels = linearTicks(peak, 3).map((value) => ({ part: part(value), label: shortTick(value) }))
  return svg(
    plot,
    'requests',
    scene.words('report.rateAlt'),
    html`${axes(plot, levels)}${hatching(plot, scene.bands, 'requests')}
    <path class="line accent" clip-path="url(#clip-requests)" d="${linePath(plot, x, responses, part)}"/>
    ${eventLines(plot, scene.flags, false)}`,
  )
}

const ERROR_HEIGHT = 130

/** Failures per second, stacked by kind. */
export function errorChart(scene: ChartScene): Markup {
  const { fromMs, toMs } = scene.window
  const plot = plotOf(ERROR_HEIGHT, TIME_INSET, scene.window)
  const seen = pointsWithin(scene.seconds, fromMs, toMs, scene.spanMs)
  const bars = errorBars(seen, (toMs - fromMs) / plot.box.width, scene.spanMs, widened(scene, 'requests').spanMs)
  const max = Math.max(bars.reduce((highest, { total }) => Math.max(highest, total), 0) * 1.15, 2)
  const levels = linearTicks(max, 3).map((value) => ({ part: value / max, label: shortTick(value) }))
  return svg(
    plot,
    'errors',
    scene.words('report.errorsAlt'),
    html`${axes(plot, levels)}<g clip-path="url(#clip-errors)">${stacks(plot, bars, max)}</g>${eventLines(plot, scene.flags, false)}`,
  )
}

/** One path per kind, from the bottom up. */
function stacks({ xOf, yOf }: Plot, bars: readonly ErrorBar[], max: number): Markup {
  const feet = bars.map(() => 0)
  return html`${ERROR_FAMILIES.map((family) => {
    const rects = bars.map(({ fromMs, toMs, perSecond }, i) => {
      const [foot, top] = [feet[i] ?? 0, (feet[i] ?? 0) + perSecond[family] / max]
      feet[i] = top
      if (top === foot) return ''
      const width = Math.max(xOf(toMs) - xOf(fromMs) - 1, 1)
      return `M${px(xOf(fromMs))} ${px(yOf(foot))}v${px(yOf(top) - yOf(foot))}h${px(width)}V${px(yOf(foot))}z`
    })
    return html`<path class="bar err-${family}" d="${rects.join('')}"/>`
  })}`
}
