import { plannedIterations, type LoadPlan } from '../../../task/load/load.ts'
import { sendingEndMs } from '../../../task/load/run-rates.ts'
import type { ThresholdFigures } from '../../../task/thresholds/threshold.ts'
import type { Sample } from '../../sample.ts'
import { MonitoredSeries, type SavedMonitored } from './monitored-series.ts'
import type { Point } from '../../summary.ts'
import { gaugesAfter, initialGauges, withGauges, type UserGauges } from './user-gauges.ts'
import type { ExpandedTask } from '../../../task/scenarios/scenarios.ts'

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

  constructor(spec: ExpandedTask, saved: SavedGauges = {}) {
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

/**
 * When the last iteration of a run has ended. The logouts after it are no part of the run's length, because they would
 * lower all of its rates.
 */
export interface IterationsEnd {
  /** The latest instant at which a node is known to have executed iterations, ms of the run. */
  atMs: number
  /** Since then, there are only logouts. */
  isReached: boolean
}

export const NOT_ENDED: IterationsEnd = { atMs: 0, isReached: false }

export function endAfterSample(known: IterationsEnd, { second, iterationsEndMs }: Sample): IterationsEnd {
  const atMs = iterationsEndMs ?? (second + 1) * 1000
  const isReached = iterationsEndMs !== undefined
  return atMs > known.atMs || (atMs === known.atMs && isReached) ? { atMs, isReached } : known
}

/** The limit for the length of the run, ms. Nodes that leave early do not shorten a planned duration. */
export function longestRunMs({ atMs, isReached }: IterationsEnd, load: LoadPlan, stopAtMs: number | null): number {
  const isCounted = plannedIterations(load) !== null
  return isReached ? Math.max(atMs, isCounted ? 0 : sendingEndMs(load, stopAtMs)) : Infinity
}
