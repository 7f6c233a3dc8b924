import type { MonitorSpec } from '../../../task/monitor.ts'
import { isAbout } from '../../../task/thresholds/series-threshold.ts'
import type { SeriesThreshold } from '../../../task/thresholds/threshold.ts'
import { MAX_SERIES, type SeriesInfo } from '../../monitoring.ts'

export interface OfferedSeries {
  info: SeriesInfo
  value: number | null
}

type Wanted = (info: SeriesInfo) => boolean

/**
 * Decides which series a run stores, and gives them their indexes. Monitors get equal shares of {@link MAX_SERIES}, and
 * what one does not need goes to the others. Within a share, the user's own series and those of thresholds come first.
 */
export class SeriesTable {
  readonly series: SeriesInfo[] = []
  readonly #indexes = new Map<string, number>()
  readonly #wanted = new Map<string, Wanted[]>()
  /** How many series each monitor would store. A monitor that has returned none yet keeps its whole share. */
  readonly #needs = new Map<string, number>()

  constructor(monitors: readonly MonitorSpec[], thresholds: readonly SeriesThreshold[], saved: readonly SeriesInfo[]) {
    for (const { name, series = [] } of monitors) {
      const limited = thresholds.filter(({ monitor = name }) => monitor === name)
      this.#needs.set(name, MAX_SERIES)
      this.#wanted.set(name, [
        ...limited.map(
          (threshold): Wanted =>
            (info) =>
              isAbout(threshold, info),
        ),
        ...series.map(
          (own): Wanted =>
            (info) =>
              info.name === own.name,
        ),
      ])
    }
    for (const info of saved) this.#append(info)
  }

  indexOf(info: SeriesInfo): number | undefined {
    return this.#indexes.get(keyOf(info))
  }

  /** Adds the new series of a reading, as far as there is room. Returns those that have a value and are left out. */
  add(monitor: string, offered: readonly OfferedSeries[]): SeriesInfo[] {
    if (offered.length === 0) return []
    const wanted = this.#wanted.get(monitor) ?? []
    const limited = this.series.filter(({ usual }) => usual === undefined)
    const stored = limited.filter((info) => info.monitor === monitor)
    const added = byImportance(offered, wanted).filter(({ info }) => this.indexOf(info) === undefined)
    // Many series appear only under load, so a place is kept for each wanted one.
    const awaited = wanted.filter((is) => !stored.some(is) && !added.some(({ info }) => is(info))).length
    this.#needs.set(monitor, stored.length + added.length + awaited)
    const free = Math.min(MAX_SERIES - limited.length, this.#shareOf(monitor) - stored.length)
    const room = Math.max(0, free - Math.min(awaited, Math.ceil(this.#shareOf(monitor) / 2)))
    // A series without a value keeps its place, because a rate is known only from the second reading on.
    for (const { info, value } of added.slice(0, room))
      if (value !== null && this.indexOf(info) === undefined) this.#append(info)
    return added.slice(room).flatMap(({ info, value }) => (value === null ? [] : [info]))
  }

  /** Returns the index of a series that was found during the run. These have a limit of their own. */
  addFound(info: SeriesInfo): number {
    if (this.indexOf(info) === undefined) this.#append(info)
    return this.indexOf(info)!
  }

  #shareOf(monitor: string): number {
    const needs = [...this.#needs].sort(([, a], [, b]) => a - b)
    let left = MAX_SERIES
    for (const [i, [name, need]] of needs.entries()) {
      const share = Math.floor(left / (needs.length - i))
      if (name === monitor) return share
      left -= Math.min(share, need)
    }
    return 0
  }

  #append(info: SeriesInfo): void {
    this.#indexes.set(keyOf(info), this.series.push(info) - 1)
  }
}

/** Wanted series first. Names take turns, so that a hundred containers do not displace the only pool. */
function byImportance(offered: readonly OfferedSeries[], wanted: readonly Wanted[]): OfferedSeries[] {
  const inTurns = (some: readonly OfferedSeries[] = []): OfferedSeries[] =>
    [...Map.groupBy(some, ({ info }) => info.name).values()]
      .flatMap((ofName) => ofName.map((series, turn) => ({ series, turn })))
      .sort((a, b) => a.turn - b.turn)
      .map(({ series }) => series)
  const byWanted = Map.groupBy(offered, ({ info }) => wanted.some((is) => is(info)))
  return [...inTurns(byWanted.get(true)), ...inTurns(byWanted.get(false))]
}

function keyOf({ monitor, subject, name }: SeriesInfo): string {
  return `${monitor}\0${name}\0${subject}`
}
