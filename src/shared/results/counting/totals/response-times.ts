import { Histogram, readCells, type Cells } from '../../histogram.ts'
import type { StatusTimes } from '../../sample.ts'

/** {@link StatusTimes} with decoded histograms. */
export type StatusCells = number | [status: number, cells: Cells][]

/**
 * A histogram of response times that also knows the times of each HTTP status. Times without a status, such as those of
 * timeouts, have status 0. As long as all times have the same status, only that status is stored in addition.
 */
export class ResponseTimes extends Histogram {
  /** The status of all times, or {@link SEVERAL}. */
  #status = 0
  /** Filled only if there are several statuses. */
  readonly #ofStatus = new Map<number, Histogram>()

  override record(us: number, status = 0): void {
    if (status !== this.#status) this.#separate(status)?.record(us)
    super.record(us)
  }

  override recordMany(us: number, count: number): void {
    if (count > 0) this.#separate(0)?.recordMany(us, count)
    super.recordMany(us, count)
  }

  override mergeCells(cells: Cells, statuses: StatusCells = 0): void {
    if (cells.count === 0) return
    if (typeof statuses === 'number') this.#separate(statuses)?.mergeCells(cells)
    else for (const [status, own] of statuses) this.#split(status).mergeCells(own)
    super.mergeCells(cells)
  }

  override merge(other: Histogram): void {
    if (other.count === 0) return
    if (!(other instanceof ResponseTimes)) this.#separate(0)?.merge(other)
    else if (other.#status !== SEVERAL) this.#separate(other.#status)?.merge(other)
    else for (const [status, own] of other.byStatus()) this.#split(status).merge(own)
    super.merge(other)
  }

  override clear(): void {
    super.clear()
    // Histograms that were used are kept, because the next second probably has the same statuses.
    for (const [status, own] of this.#ofStatus) {
      if (own.count === 0) this.#ofStatus.delete(status)
      else own.clear()
    }
    this.#status = 0
  }

  /** The times of each status that has any. They must not be changed. */
  byStatus(): [status: number, times: Histogram][] {
    const all: [number, Histogram][] = this.#status === SEVERAL ? [...this.#ofStatus] : [[this.#status, this]]
    return all.filter(([, times]) => times.count > 0)
  }

  encodeStatuses(): StatusTimes {
    if (this.#status !== SEVERAL) return this.#status
    return Object.fromEntries(this.byStatus().map(([status, times]) => [status, times.encode()]))
  }

  /** The histogram to which further times of a status must be added as well; null if it is the only status. */
  #separate(status: number): Histogram | null {
    if (this.count === 0) this.#status = status
    return status === this.#status ? null : this.#split(status)
  }

  /** Gives each status a histogram of its own, and returns that of one status. */
  #split(status: number): Histogram {
    if (this.#status !== SEVERAL && this.count > 0) this.#histogramOf(this.#status).merge(this)
    this.#status = SEVERAL
    return this.#histogramOf(status)
  }

  #histogramOf(status: number): Histogram {
    let times = this.#ofStatus.get(status)
    if (times === undefined) this.#ofStatus.set(status, (times = new Histogram('sparse')))
    return times
  }
}

const SEVERAL = -1

/** Throws AppError `bad-input` for a damaged histogram. */
export function readStatuses(times: StatusTimes = 0): StatusCells {
  if (typeof times === 'number') return times
  return Object.entries(times).map(([status, bytes]) => [Number(status), readCells(bytes)])
}
