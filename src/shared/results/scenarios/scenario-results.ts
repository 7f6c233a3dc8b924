import { JsonText } from '../../changes/change.ts'
import { msg } from '../../messages/en/results.ts'
import { AppError } from '../../errors.ts'
import type { LoadPlan } from '../../task/load/load.ts'
import { sendingEndMs } from '../../task/load/run-rates.ts'
import { parentLoad } from '../../task/load/parent-load.ts'
import type { TaskSpec } from '../../task/task.ts'
import type { RunAggregate } from '../counting/aggregate.ts'
import { namedInThresholds } from '../counting/totals/found-names.ts'
import { isIdleSecond } from '../counting/series/idle-second.ts'
import type { Sums } from '../counting/figures/measurement.ts'
import { OpenConnections, type SavedConnections } from '../counting/totals/open-connections.ts'
import type { MergedSecond } from '../counting/totals/open-second.ts'
import { RECENT_SECONDS } from '../counting/figures/recent-totals.ts'
import { RunFigures, type MeasuredRun, type SavedFigures } from '../counting/figures/run-figures.ts'
import { RunGauges, type SavedGauges } from '../counting/series/run-gauges.ts'
import type { Point, RunEvent } from '../summary.ts'
import { mergeSeconds } from './merged-second.ts'
import { mergeTotals } from './merged-total.ts'
import { expandedTask } from '../../task/scenarios/scenarios.ts'

/**
 * How the master computes the results of the whole run from the scenario runs:
 *
 * - each second: `closeSeconds()` returns the points, `takeEvents()` the events about the task's own thresholds,
 *   `ParentEvents.add()` the events of the scenario runs, `viewOfScenarios()` the view;
 * - to save: `save()` as the field `aggregate` of a `ScenariosState`, with the saved states of the scenario runs;
 * - after a change of master: `restoreScenario()` for each scenario run that has ended, then the constructor;
 * - after the end of all scenario runs: `summarizeScenarios()`.
 */

/** A scenario and the results of its own run, which are kept after that run has ended. */
export interface MeasuredScenario {
  name: string
  aggregate: RunAggregate
}

/** The saved state, as written by {@link ScenarioResults.save}. The results of the scenarios are saved with their runs. */
interface Saved extends SavedFigures, SavedGauges {
  next: number
  events: RunEvent[]
  openConnections?: SavedConnections
}

/**
 * Collects the results of the scenario runs for their parent run: counts are added, histograms merged. {@link figures}
 * has what follows from them.
 *
 * Each second, after the scenario runs have closed their seconds, call {@link closeSeconds}; it returns the points of
 * the parent run. The run has ended when all scenario runs have.
 */
export class ScenarioResults implements MeasuredRun {
  readonly figures: RunFigures
  readonly scenarios: readonly MeasuredScenario[]
  readonly measurements: readonly RunAggregate[]
  readonly gauges: RunGauges
  recentSeconds: readonly MergedSecond[] = []
  nextSecond: number
  readonly #openConnections: OpenConnections
  /** Names of steps and metrics in the thresholds of the parent run. */
  readonly #named: ReadonlySet<string>
  readonly #events: RunEvent[]
  readonly #load = unlessSame(parentLoad)
  readonly #sumsOfEnded = unlessSame((all: readonly Sums[]) => mergeTotals(all, this.#named))
  readonly #sums = unlessSame(() => this.#addUp())

  /**
   * @param spec the task with all scenarios.
   * @param scenarios in the order of the task.
   * @param saved written by {@link save}. Throws AppError `bad-input` for another text.
   */
  constructor(spec: TaskSpec, scenarios: readonly MeasuredScenario[], saved?: string) {
    const { next, events, openConnections, ...state } = saved === undefined ? NEW : parsed(saved)
    this.scenarios = scenarios
    this.measurements = scenarios.map(({ aggregate }) => aggregate)
    this.#openConnections = new OpenConnections(openConnections)
    const task = expandedTask(spec)
    this.gauges = new RunGauges(task, state)
    this.#named = namedInThresholds(spec)
    this.figures = new RunFigures(task, this, state)
    this.#events = [...events]
    this.nextSecond = next
    for (let second = Math.max(0, next - RECENT_SECONDS); second < next; second++) this.#keep(second)
    this.#readFrom(next)
  }

  /**
   * Closes each second that is already closed in every running scenario. Returns the new points, except for empty ones
   * after sending has ended.
   */
  closeSeconds(): Point[] {
    const points: Point[] = []
    while (this.nextSecond < this.#closable) points.push(this.#closeSecond())
    this.#readFrom(this.nextSecond)
    const sendingMs = Math.max(...this.measurements.map(({ load, stoppedAtMs }) => sendingEndMs(load, stoppedAtMs)))
    return points.filter((point) => point.atMs - 1000 < sendingMs || !isIdleSecond(point))
  }

  /** Whether {@link closeSeconds} has a second to close. */
  get hasCompleteSecond(): boolean {
    return this.nextSecond < this.#closable
  }

  /** Returns the events about the thresholds on the whole run since the last call. */
  takeEvents(): RunEvent[] {
    return this.#events.splice(0)
  }

  /** This object's state as text, without the scenario runs, so that another master can continue the run. */
  save(): JsonText {
    return new JsonText({
      next: this.nextSecond,
      ...this.figures.save(),
      ...this.gauges.save(),
      ...this.#openConnections.save(),
      events: this.#events,
    } satisfies Saved)
  }

  get load(): LoadPlan {
    return this.#load(this.measurements.map(({ load }) => load))
  }

  get sums(): Sums {
    return this.#sums(this.measurements.map(({ sums }) => sums))
  }

  /** Scenarios that have ended are added up once, not in each second. */
  #addUp(): Sums {
    const sumsOf = (hasEnded: boolean): Sums[] =>
      this.measurements.flatMap(({ ended, sums }) => (ended === hasEnded ? sums : []))
    const [ended, running] = [sumsOf(true), sumsOf(false)]
    const settled = ended.length > 1 && running.length > 0 ? [this.#sumsOfEnded(ended)] : ended
    const sums = mergeTotals([...settled, ...running], this.#named)
    this.#openConnections.follow(this.measurements.map(({ openConnections }) => openConnections))
    this.#openConnections.writeTo(sums.total, sums.parts)
    return sums
  }

  /** First second that cannot be closed yet. */
  get #closable(): number {
    const running = this.measurements.filter(({ ended }) => !ended)
    return running.length === 0
      ? Math.max(...this.measurements.map(({ nextSecond }) => nextSecond))
      : Math.min(...running.map(({ nextSecond }) => nextSecond))
  }

  #closeSecond(): Point {
    const point = this.#keep(this.nextSecond++)
    this.gauges.closeSecond(point)
    this.#events.push(...this.figures.judgeSecond(point))
    return point
  }

  /** Merges a second of all scenarios, and keeps it among the recent ones. */
  #keep(second: number): Point {
    const { model, warmupMs } = this.load
    const parts = this.measurements.map((aggregate) => aggregate.closedSecond(second))
    const merged = mergeSeconds(second, parts, { hasTarget: model === 'open', measuredFromMs: warmupMs })
    this.recentSeconds = [...this.recentSeconds, merged].slice(-RECENT_SECONDS)
    return merged.point
  }

  #readFrom(second: number): void {
    for (const aggregate of this.measurements) aggregate.keepClosedFrom(second)
  }
}

/** Returns a function that calls `compute` again only for a list with other objects than the last one. */
function unlessSame<T, Result>(compute: (list: readonly T[]) => Result): (list: readonly T[]) => Result {
  let last: { list: readonly T[]; result: Result } | undefined
  return (list) => {
    if (last?.list.length !== list.length || last.list.some((one, i) => one !== list[i]))
      last = { list, result: compute(list) }
    return last.result
  }
}

const NEW: Saved = { next: 0, failingSinceMs: [], events: [] }

function parsed(saved: string): Saved {
  try {
    return JSON.parse(saved) as Saved
  } catch (cause) {
    throw new AppError('bad-input', msg('run.stateDamaged'), { cause })
  }
}
