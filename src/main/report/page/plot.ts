import { isAnyWithin, shownBands, STRIP_PX, type Band } from '../../../shared/charts/bands.ts'
import { flagMarks, flagsWithin, widthOf, type Flag } from '../../../shared/charts/flag-marks.ts'
import { plotBox, type Inset, type PlotBox } from '../../../shared/charts/plot-box.ts'
import { timeTicks } from '../../../shared/ticks.ts'
import { elapsed } from '../../../shared/format.ts'
import { html, Markup, type Part } from './markup.ts'

/**
 * The geometry of a time chart in a report, which is drawn as SVG text without a browser. It is the same as on the
 * screens.
 */
export interface Plot {
  width: number
  height: number
  box: PlotBox
  fromMs: number
  toMs: number
  xOf: (ms: number) => number
  /** 0 is the bottom, 1 the top. */
  yOf: (part: number) => number
}

/** Width of a chart in its own units; the page scales it. */
export const WIDTH = 974
/** Decimal places of coordinates; enough for print. */
const DIGITS = 1

export function plotOf(height: number, inset: Inset, { fromMs, toMs }: Band, width = WIDTH): Plot {
  const box = plotBox(width, height, inset)
  return {
    width,
    height,
    box,
    fromMs,
    toMs,
    xOf: (ms) => box.left + ((ms - fromMs) / (toMs - fromMs)) * box.width,
    yOf: (part) => box.top + box.height * (1 - part),
  }
}

/** @param id of the chart, used for its clip path and by the script. */
export function svg(plot: Plot, id: string, label: string, content: Part): Markup {
  const { width, height, box } = plot
  return html`<svg viewBox="0 0 ${width} ${height}" role="img" aria-label="${label}" data-chart="${id}" data-left="${box.left}" data-plot="${box.width}" data-from="${plot.fromMs}" data-to="${plot.toMs}"><clipPath id="clip-${id}"><rect x="${box.left}" y="${box.top - 2}" width="${box.width}" height="${box.height + 4}"/></clipPath>${content}<line class="cross" y1="${box.top}" y2="${box.top + box.height}" hidden=""/></svg>`
}

/** A time chart with its heading. The script adds the crosshair to it. */
export function chartCard(
  id: string,
  title: string,
  sub: string,
  beside: Markup | null,
  drawn: Markup,
  label: string,
): Markup {
  return html`<section class="card chart" aria-labelledby="chart-${id}"><h3 id="chart-${id}">${title} <small>${sub}</small>${beside}</h3><div class="plot" data-plot="${id}" data-label="${label}">${drawn}</div></section>`
}

/** Grid and labels of both axes. */
export function axes(plot: Plot, levels: readonly { part: number; label: string }[], hasTimes = true): Markup {
  const { box, width, height, xOf, yOf } = plot
  const times = timeTicks(plot.fromMs, plot.toMs)
  const grid = [
    ...times.map((ms) => `M${px(xOf(ms))} ${px(box.top)}v${px(box.height)}`),
    ...levels.map(({ part }) => `M${px(box.left)} ${px(yOf(part))}h${px(box.width)}`),
  ]
  return html`<path class="grid" d="${grid.join('')}"/>${hasTimes && times.map((ms) => html`<text x="${px(xOf(ms))}" y="${height - 5}" text-anchor="${xOf(ms) > width - 18 ? 'end' : 'middle'}">${elapsed(ms)}</text>`)}${levels.map(({ part, label }) => html`<text x="${box.left - 8}" y="${px(yOf(part) + 4)}" text-anchor="end">${label}</text>`)}`
}

/** Hatches the periods in which the generator had problems. */
export function hatching(plot: Plot, bands: readonly Band[], id: string): Markup {
  const { box, xOf } = plot
  const rects = shownBands(bands, plot).flatMap(({ fromMs, toMs, count }) => {
    const [from, to] = [Math.max(xOf(fromMs), box.left), Math.min(xOf(toMs), box.left + box.width)]
    return to > from
      ? [
          html`<rect x="${px(from)}" y="${px(box.top)}" width="${px(to - from)}" height="${px(count === undefined ? box.height : STRIP_PX)}" fill="url(#hatch-${id})"/>`,
        ]
      : []
  })
  if (rects.length === 0) return new Markup('')
  return html`${stripes(id)}${rects}`
}

/** Explains the hatched periods, if any is visible. */
export function hatchingLegend(bands: readonly Band[], window: Band, text: string, id = 'legend'): Markup | null {
  if (!isAnyWithin(bands, window)) return null
  return html`<p class="note legend"><svg viewBox="0 0 22 12" aria-hidden="true">${stripes(id)}<rect width="22" height="12" fill="url(#hatch-${id})"/></svg>${text}</p>`
}

function stripes(id: string): Markup {
  return html`<pattern id="hatch-${id}" width="6" height="6" patternUnits="userSpaceOnUse" patternTransform="rotate(45)"><rect class="hatch" width="6" height="6"/><path class="hatch-line" d="M0 0v6"/></pattern>`
}

/** Dashed lines for the events, with their numbers if there is room. */
export function eventLines(plot: Plot, flags: readonly Flag[], numbers: boolean): Markup {
  const { box, xOf } = plot
  const marks = flagMarks(flagsWithin(flags, plot), xOf)
  const lines = marks.map(
    ({ atMs, repeats }) =>
      `M${px(xOf(atMs))} ${px(box.top)}${repeats ? `H${px(xOf(repeats.toMs))}` : `v${px(box.height)}`}`,
  )
  const labels = marks
    .filter(({ label }) => numbers && label !== '')
    .map((mark) => {
      const [x, width] = [xOf(mark.atMs), widthOf(mark)]
      return html`<rect class="flag" x="${px(x - width / 2)}" y="${box.top - 14}" width="${width}" height="13" rx="3"/><text class="flag-number" x="${px(x)}" y="${box.top - 4}" text-anchor="middle">${mark.label}</text>`
    })
  return html`<path class="event" d="${lines.join('')}"/>${labels}`
}

/** A line through the columns of `columns.ts`. Null values leave a gap. */
export function linePath(
  { xOf, yOf }: Plot,
  xs: readonly number[],
  column: readonly (number | null)[],
  heightOf: (value: number) => number,
): string {
  let path = ''
  let lastY: string | null = null
  xs.forEach((ms, i) => {
    const value = column[i] ?? null
    const [x, y] = [px(xOf(ms)), value === null ? null : px(yOf(heightOf(value)))]
    // `H`, a horizontal line, keeps the file small.
    if (y !== null) path += y === lastY ? `H${x}` : `${lastY === null ? 'M' : 'L'}${x} ${y}`
    lastY = y
  })
  return path
}

/** The area under the line of {@link linePath}. Each stretch between gaps is a separate shape. */
export function areaPath(
  plot: Plot,
  xs: readonly number[],
  column: readonly (number | null)[],
  heightOf: (value: number) => number,
): string {
  const foot = px(plot.yOf(0))
  return linePath(plot, xs, column, heightOf)
    .split('M')
    .filter((piece) => piece !== '')
    .map((piece) => {
      const corners = piece.split(/[LH]/)
      const [first, last] = [corners[0]?.split(' ')[0], corners.at(-1)?.split(' ')[0]]
      return `M${piece}L${last} ${foot}L${first} ${foot}Z`
    })
    .join('')
}

/** Dots of one size as a single path. They are visible only with `stroke-linecap: round`. */
export function dotPath(places: readonly (readonly [x: number, y: number])[]): string {
  return places.map(([x, y]) => `M${px(x)} ${px(y)}h0`).join('')
}

export function px(value: number): string {
  return String(Number(value.toFixed(DIGITS)))
}
