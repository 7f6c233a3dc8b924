import type { Point } from '../summary.ts'

/** A second with values of the target. A packed second has no list of them, and reads one value at a time. */
export interface MonitoredPoint extends Pick<Point, 'atMs' | 'monitored'> {
  monitoredAt?: (index: number) => number | null
}

/** The value of a series of the target in a second; null if it is not known. */
export function monitoredIn(point: MonitoredPoint, index: number): number | null {
  return point.monitoredAt?.(index) ?? point.monitored?.[index] ?? null
}
