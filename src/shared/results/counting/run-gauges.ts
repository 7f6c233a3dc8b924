import type { TaskSpec } from '../../task/task.ts'
import type { ThresholdFigures } from '../../task/thresholds/threshold.ts'
import { MonitoredSeries, type SavedMonitored } from './monitored-series.ts'
import type { Point } from '../summary.ts'
import { gaugesAfter, initialGauges, withGauges, type UserGauges } from './user-gauges.ts'

export interface SavedGauges {
  userGauges?: UserGauges | undefined
  monitored?: SavedMonitored | undefined
}

/** The values of a run that are taken once per second instead of being counted: its users and its monitored series. */
export class RunGauges {
  /** Null for a task without monitors. */
  monitored: MonitoredSeries | null
  #isBorrowed = false
  #users: UserGauges | undefined

  constructor(spec: TaskSpec, saved: SavedGauges = {}) {
    this.#users = saved.userGauges ?? initialGauges(spec)
    this.monitored = (spec.monitors ?? []).length === 0 ? null : new MonitoredSeries(spec, saved.monitored)
  }

  /** For a period of a run: uses the monitors of that run, whose thresholds then count from `fromMs` of it. */
  borrowMonitors({ monitored }: RunGauges, fromMs: number): void {
    this.monitored = monitored
    this.#isBorrowed = true
    monitored?.countFrom(fromMs)
  }

  /** Takes the values of a second, and adds the monitored ones to its point. */
  closeSecond(point: Point): void {
    this.#users &&= gaugesAfter(this.#users, point)
    if (!this.#isBorrowed) Object.assign(point, this.monitored?.closeSecond(point))
  }

  /** Lets thresholds use these values. */
  addTo(figures: ThresholdFigures): ThresholdFigures {
    return { ...withGauges(this.#users, figures), ofSeries: (threshold) => this.monitored?.figureOf(threshold) ?? null }
  }

  save(): SavedGauges {
    return { userGauges: this.#users, monitored: this.monitored?.save() }
  }
}
