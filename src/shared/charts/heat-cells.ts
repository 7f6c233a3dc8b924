import { addHeat, BINS } from '../results/heat.ts'
import type { ChartPoint } from '../results/summary.ts'

/** One cell of the heat map: a period and a latency bin. */
export interface HeatCell {
  fromMs: number
  toMs: number
  /** Index of the latency bin, see `heat.ts`. */
  bin: number
  count: number
}

/** Colour tokens of the scale, from few to many responses. */
export const HEAT_STOPS = ['heat-0', 'heat-1', 'heat-2', 'heat-3', 'heat-4']
const MIN_PX = 3

/**
 * The cells for a list of points in order of time. Several seconds share a column if a single one would be narrower
 * than 3 px. `pointMs`: length of one point.
 */
export function heatCells(points: readonly ChartPoint[], msPerPx: number, pointMs = 1000): HeatCell[] {
  const spanMs = Math.max(Math.ceil((MIN_PX * msPerPx) / pointMs), 1) * pointMs
  const [first, last] = [points[0], points.at(-1)]
  if (first === undefined || last === undefined) return []
  const from = columnOf(first.atMs, pointMs, spanMs)
  // A flat array with one element per cell is fast enough to add up hours of a live run.
  const counts = new Float64Array((columnOf(last.atMs, pointMs, spanMs) - from + 1) * BINS)
  for (const { atMs, heat } of points) addHeat(heat, counts, (columnOf(atMs, pointMs, spanMs) - from) * BINS)
  return cellsOf(counts, from, spanMs)
}

/** The number of responses in the fullest cell; 0 without cells. */
export function fullestCell(cells: readonly HeatCell[]): number {
  let max = 0
  for (const { count } of cells) max = Math.max(max, count)
  return max
}

function columnOf(atMs: number, pointMs: number, spanMs: number): number {
  return Math.floor((atMs - pointMs) / spanMs)
}

function cellsOf(counts: Float64Array, from: number, spanMs: number): HeatCell[] {
  const cells: HeatCell[] = []
  for (let place = 0; place < counts.length; place++) {
    const count = counts[place] ?? 0
    const column = from + Math.floor(place / BINS)
    if (count > 0) cells.push({ fromMs: column * spanMs, toMs: (column + 1) * spanMs, bin: place % BINS, count })
  }
  return cells
}

/** Red, green and blue, 0–255. */
export type Rgb = readonly [number, number, number]

/** Interpolates `steps` colours between the hexadecimal colours `stops`. */
export function colourRamp(stops: readonly string[], steps: number): Rgb[] {
  const points = stops.map(channels)
  return Array.from({ length: steps }, (_, i) => {
    const x = (i / Math.max(steps - 1, 1)) * (points.length - 1)
    const from = points[Math.min(Math.floor(x), points.length - 2)] ?? BLACK
    const to = points[Math.min(Math.floor(x) + 1, points.length - 1)] ?? from
    const part = x - Math.min(Math.floor(x), points.length - 2)
    const between = (k: 0 | 1 | 2): number => Math.round(from[k] + (to[k] - from[k]) * part)
    return [between(0), between(1), between(2)]
  })
}

const BLACK: Rgb = [0, 0, 0]

function channels(hex: string): Rgb {
  const full = hex.length === 4 ? hex.replace(/[\da-f]/gi, '$&$&') : hex
  const channel = (at: number): number => Number.parseInt(full.slice(at, at + 2), 16) || 0
  return [channel(1), channel(3), channel(5)]
}
