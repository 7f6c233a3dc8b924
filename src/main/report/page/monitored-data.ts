import { monitoredIn, type MonitoredPoint } from '../../../shared/results/views/monitored.ts'

/** Series of the target in a report. Value `i` of a column is that of the period which ends at `(i + 1) * spanMs`. */
export interface PackedSeries {
  /** Above 1000, the values come in pairs: the lowest and the highest of both periods, in the order they occurred. */
  spanMs: number
  columns: (number | null)[][]
}

/** Limit for all series together, which keeps the file small enough for email. */
const MAX_VALUES = 40_000

/** @param pointMs length of the report's other points. The periods are a multiple of it. */
export function packSeries(
  points: readonly MonitoredPoint[],
  indexes: readonly number[],
  pointMs: number,
  maxValues = MAX_VALUES,
): PackedSeries {
  const endMs = points.at(-1)?.atMs ?? 0
  const spanMs = pointMs * Math.max(1, Math.ceil(((endMs / pointMs) * indexes.length) / maxValues))
  const periods = Map.groupBy(points, ({ atMs }) => periodOf(atMs, spanMs))
  const columns = indexes.map((index) => {
    const known = Array.from({ length: Math.ceil(endMs / spanMs) }, (_, i) =>
      (periods.get(i) ?? []).map((point) => monitoredIn(point, index)).filter((value) => value !== null),
    )
    return known.map((own, i) => {
      if (own.length === 0) return null
      return spanMs === 1000 ? own[0]! : extremeOf(own, known[i % 2 === 0 ? i + 1 : i - 1] ?? [], i % 2 === 0)
    })
  })
  return { spanMs, columns }
}

/** The period of a pair that has the peak shows it; the other one shows the lowest value of both. */
function extremeOf(own: number[], other: number[], isFirst: boolean): number {
  const [peak, otherPeak] = [Math.max(...own), Math.max(...other)]
  const hasPeak = isFirst ? peak > otherPeak : peak >= otherPeak
  return Number((hasPeak ? peak : Math.min(...own, ...other)).toPrecision(4))
}

/** The values of all series for the point that ends at `atMs`. */
export function seriesValuesAt({ spanMs, columns }: PackedSeries, atMs: number): (number | null)[] {
  return columns.map((column) => column[periodOf(atMs, spanMs)] ?? null)
}

/** The lowest and the highest value of a series around a point; one value if seconds are not joined, none in a gap. */
export function rangeAt({ spanMs, columns }: PackedSeries, index: number, atMs: number): number[] {
  const [column = [], period] = [columns[index], periodOf(atMs, spanMs)]
  const own = column[period] ?? null
  if (own === null) return []
  const other = spanMs === 1000 ? own : (column[period % 2 === 0 ? period + 1 : period - 1] ?? own)
  return [...new Set([Math.min(own, other), Math.max(own, other)])]
}

function periodOf(atMs: number, spanMs: number): number {
  return Math.ceil(atMs / spanMs) - 1
}
