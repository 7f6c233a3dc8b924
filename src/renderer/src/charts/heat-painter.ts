import { colourRamp, type Rgb, fullestCell, HEAT_STOPS, type HeatCell } from '../../../shared/charts/heat-cells.ts'
import { heightOn, type LatencyScale } from '../../../shared/charts/latency-scale.ts'
import { BINS, binLowMs } from '../../../shared/results/heat.ts'
import { plotBox, TIME_INSET, type PlotBox } from '../../../shared/charts/plot-box.ts'
import type { Painter } from './palette.ts'

const SHADES = 64
const MIN_FOR_SEAM_PX = 5

/** The cells as an image with one pixel each: a column per time slot, a row per latency bin, slowest on top. */
interface HeatPicture {
  image: OffscreenCanvas
  fromMs: number
  columnMs: number
}

/**
 * Paints the cells, coloured by the logarithm of their count, with thin gaps between columns where there is room. It
 * stretches the rows of a small image, because drawing thousands of rectangles would take longer than all line charts.
 */
export function heatPainter(cells: readonly HeatCell[], scale: LatencyScale, fromMs: number, toMs: number): Painter {
  return (ctx, palette, width, height) => {
    const picture = pictureOf(cells, colourRamp(HEAT_STOPS.map(palette), SHADES))
    if (picture === null) return
    const box = plotBox(width, height, TIME_INSET)
    const xOf = (ms: number): number => box.left + (box.width * (ms - fromMs)) / (toMs - fromMs)
    ctx.save()
    ctx.beginPath()
    ctx.rect(box.left, box.top, box.width, box.height)
    ctx.clip()
    const columns = Array.from({ length: picture.image.width + 1 }, (_, i) =>
      xOf(picture.fromMs + i * picture.columnMs),
    )
    stretchRows(ctx, picture, columns, scale, box)
    cutSeams(ctx, columns, box)
    ctx.restore()
  }
}

/** Returns null if there are no cells. */
function pictureOf(cells: readonly HeatCell[], ramp: readonly Rgb[]): HeatPicture | null {
  const [first, last] = [cells[0], cells.at(-1)]
  if (first === undefined || last === undefined) return null
  const columnMs = first.toMs - first.fromMs
  const image = new OffscreenCanvas(Math.round((last.toMs - first.fromMs) / columnMs), BINS)
  const pixels = new ImageData(image.width, BINS)
  const max = Math.log(Math.max(fullestCell(cells), 2))
  for (const { fromMs, bin, count } of cells) {
    const [red, green, blue] = ramp[Math.round((Math.log(count) / max) * (SHADES - 1))] ?? [0, 0, 0]
    pixels.data.set(
      [red, green, blue, 255],
      4 * ((BINS - 1 - bin) * image.width + Math.round((fromMs - first.fromMs) / columnMs)),
    )
  }
  image.getContext('2d')?.putImageData(pixels, 0, 0)
  return { image, fromMs: first.fromMs, columnMs }
}

/** Draws each row aligned to device pixels, so that no background shows between rows. */
function stretchRows(
  ctx: CanvasRenderingContext2D,
  { image }: HeatPicture,
  columns: readonly number[],
  scale: LatencyScale,
  box: PlotBox,
): void {
  const [left, right] = [columns[0] ?? 0, columns.at(-1) ?? 0]
  ctx.imageSmoothingEnabled = false
  for (let bin = 0; bin < BINS; bin++) {
    const [top, bottom] = [yOf(scale, box, bin + 1), yOf(scale, box, bin)]
    if (bottom > top) ctx.drawImage(image, 0, BINS - 1 - bin, image.width, 1, left, top, right - left, bottom - top)
  }
}

/** Returns the y position of the lower edge of a bin. */
function yOf(scale: LatencyScale, box: PlotBox, bin: number): number {
  return snapped(box.top + box.height * (1 - heightOn(scale, binLowMs(bin))))
}

/** Fades the last pixel of each column by half, if the columns are wide enough. */
function cutSeams(ctx: CanvasRenderingContext2D, columns: readonly number[], box: PlotBox): void {
  if ((columns[1] ?? 0) - (columns[0] ?? 0) < MIN_FOR_SEAM_PX) return
  const pixel = 1 / devicePixelRatio
  ctx.globalCompositeOperation = 'destination-out'
  ctx.globalAlpha = 0.5
  for (const x of columns) ctx.fillRect(snapped(x) - pixel, box.top, pixel, box.height)
}

/** Rounds to the nearest edge of a device pixel. */
function snapped(px: number): number {
  return Math.round(px * devicePixelRatio) / devicePixelRatio
}
