import { shallowRef, triggerRef, type ShallowRef } from 'vue'
import type { ChartPoint, Point } from '../../../shared/results/summary.ts'
import { packSeconds } from './packed-seconds.ts'

/** Maximum number of seconds that a screen keeps of one run: three days. Older ones remain in the stored run. */
export const SERIES_CAPACITY = 3 * 86_400
/** Number of points packed at once. At least this many of the newest points stay unpacked. */
const BLOCK = 300
/** Number of newest points that keep their per-node figures. Older points keep only what the charts draw. */
const NEWEST = 10

/**
 * The points of one run in order, one per second. They are not deeply reactive: charts watch the ref and draw once per
 * frame. A point may arrive twice, as an event and in a reply; only the first is kept.
 */
export class PointSeries {
  readonly points: ShallowRef<ChartPoint[]> = shallowRef([])
  /** Whether later points are still being loaded. */
  readonly isLoading = shallowRef(false)
  readonly newest: ShallowRef<readonly Point[]> = shallowRef([])
  /** Ids of all nodes that any point mentions. */
  readonly nodeIds = new Set<string>()
  #packed = 0

  get lastMs(): number {
    return this.points.value.at(-1)?.atMs ?? 0
  }

  /** Returns false if points are missing before this one and must be requested. */
  follows(point: Point): boolean {
    return point.atMs <= this.lastMs + 1500
  }

  add(fresh: readonly Point[]): void {
    const points = this.points.value
    const { lastMs } = this
    const added = fresh.filter(({ atMs }) => atMs > lastMs)
    for (const point of added) {
      points.push(point)
      for (const { id } of point.nodes) this.nodeIds.add(id)
    }
    this.newest.value = [...this.newest.value, ...added.slice(-NEWEST)].slice(-NEWEST)
    this.#pack()
    this.#forget()
    triggerRef(this.points)
  }

  #pack(): void {
    const points = this.points.value
    for (; points.length - this.#packed >= 2 * BLOCK; this.#packed += BLOCK) {
      points.splice(this.#packed, BLOCK, ...packSeconds(points.slice(this.#packed, this.#packed + BLOCK)))
    }
  }

  #forget(): void {
    const tooMany = Math.max(this.points.value.length - SERIES_CAPACITY, 0)
    this.points.value.splice(0, tooMany)
    this.#packed = Math.max(this.#packed - tooMany, 0)
  }
}
