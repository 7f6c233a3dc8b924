import { heightOn, latencyScale } from '../../../shared/charts/latency-scale.ts'
import { spread, TIME_INSET } from '../../../shared/charts/plot-box.ts'
import { logTicks } from '../../../shared/ticks.ts'
import { RUN_COLOURS, RUN_LETTERS } from '../../../shared/compare/run-colours.ts'
import { timeTick } from '../../../shared/format.ts'
import type { ComparisonData, LineStat, RunLine } from './comparison-data.ts'
import { html, type Markup } from './markup.ts'
import { axes, linePath, plotOf, px, svg, WIDTH, type Plot } from './plot.ts'

const HEIGHT = 210
const INSET = { ...TIME_INSET, right: 28 }

/** The time axis of all charts, which is as long as the longest run. */
export function overlayPlot(lines: readonly RunLine[], height: number): Plot {
  return plotOf(height, INSET, { fromMs: 0, toMs: Math.max(...lines.map(({ atMs }) => atMs.at(-1) ?? 0), 2000) })
}

/** One percentile of all runs over time, aligned at their start. Each line ends with the letter of its run. */
export function overlayChart(lines: readonly RunLine[], stat: LineStat, label: string): Markup {
  const plot = overlayPlot(lines, HEIGHT)
  const scale = latencyScale(
    lines.flatMap((line) => line[stat].map((value, i) => ({ p50: line.p50[i] ?? null, max: value }))),
    'log',
    [],
  )
  const height = (ms: number): number => heightOn(scale, ms)
  const ends = lines.flatMap((line, run) => {
    const last = line[stat].findLastIndex((value) => value !== null)
    return last === -1 ? [] : [{ run, x: plot.xOf(line.atMs[last] ?? 0), y: plot.yOf(height(line[stat][last] ?? 0)) }]
  })
  const { top, height: room } = plot.box
  return svg(
    plot,
    `overlay-${stat}`,
    label,
    html`${axes(
      plot,
      scale.ticks.map((ms) => ({ part: height(ms), label: timeTick(ms) })),
    )}${lines.map((line, run) => html`<path class="line ${RUN_COLOURS[run] ?? ''}" d="${linePath(plot, line.atMs, line[stat], height)}"/>`)}${spread(ends, 13, top + 4, top + room - 4).map(({ run, x, y }) => letter(run, x + 6, y))}`,
  )
}

const SHARES = [0, 0.25, 0.5, 0.75, 0.9, 1]

/** The share of responses that took at most a given time, one line per run. Null without distributions. */
export function cdfChart({ x, shares, runs }: ComparisonData['distribution'], label: string): Markup | null {
  const [from, last] = [x[0], x.at(-1)]
  if (from === undefined || last === undefined) return null
  const to = Math.max(last, from * 1.1)
  const time = { fromMs: from, toMs: to }
  const { box, yOf } = plotOf(HEIGHT, INSET, time)
  const xOf = (ms: number): number => box.left + (Math.log(ms / from) / Math.log(to / from)) * box.width
  const ticks = logTicks(from, to)
  const grid = [
    ...ticks.map((ms) => `M${px(xOf(ms))} ${box.top}v${box.height}`),
    ...SHARES.map((share) => `M${box.left} ${px(yOf(share))}h${box.width}`),
  ]
  return html`<svg viewBox="0 0 ${WIDTH} ${HEIGHT}" role="img" aria-label="${label}"><path class="grid" d="${grid.join('')}"/>
    ${ticks.map((ms) => html`<text x="${px(xOf(ms))}" y="${HEIGHT - 5}" text-anchor="middle">${timeTick(ms)}</text>`)}
    ${SHARES.map((share) => html`<text x="${box.left - 8}" y="${px(yOf(share) + 4)}" text-anchor="end">${share * 100}%</text>`)}
    ${runs.map((run, i) => html`<path class="line ${RUN_COLOURS[run] ?? ''}" d="M${x.map((ms, k) => `${px(xOf(ms))} ${px(yOf(shares[i]?.[k] ?? 0))}`).join('L')}"/>`)}</svg>`
}

function letter(run: number, x: number, y: number): Markup {
  return html`<text class="name strong ${RUN_COLOURS[run] ?? ''}" x="${px(x)}" y="${px(y + 4)}">${RUN_LETTERS[run] ?? ''}</text>`
}
