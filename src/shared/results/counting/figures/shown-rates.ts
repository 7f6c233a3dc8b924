import { ITERATIONS_PER_MEAN } from '../series/mean-rates.ts'
import { roundedRate, type RatePeriod } from '../../../format.ts'
import { answeredIn } from '../totals/answers.ts'
import { ITERATION_DURATION } from './iterations.ts'
import type { TallyTotal } from '../totals/tally-total.ts'
import type { RunTotals } from '../../run.ts'
import type { Point } from '../../summary.ts'
import { commonPeriod, ratePeriod, visitLength } from '../../../task/workload/visit-length.ts'
import type { ExpandedTask } from '../../../task/scenarios/scenarios.ts'

export type RunRates = Pick<RunTotals, 'targetRate' | 'achievedRate' | 'shownPer'> & { requestRate: number }

const MAX_SECONDS = 3600
const MIN_SECONDS = 5

/** Rounds the rates of a run for the period in which they are shown, and averages slow ones over enough time. */
export class ShownRates {
  readonly #spec: ExpandedTask
  readonly #total: () => TallyTotal
  readonly #planned: RatePeriod
  /** Not saved: a new master begins a new mean. */
  readonly #seconds: { target: number; answered: number }[] = []

  constructor(spec: ExpandedTask, total: () => TallyTotal) {
    this.#spec = spec
    this.#total = total
    this.#planned = this.#periodAt(0)
  }

  get period(): RatePeriod {
    if (this.#spec.script === undefined) return this.#planned
    return this.#periodAt(this.#iterationMs)
  }

  #periodAt(iterationMs: number): RatePeriod {
    return commonPeriod(this.#spec.workloads.map(({ spec }) => ratePeriod(spec, iterationMs)))
  }

  get #iterationMs(): number {
    return this.#total().metrics.get(ITERATION_DURATION.name)?.values?.mean ?? 0
  }

  /** Users who started together also end their visits together, so their mean must cover a whole visit. */
  #visitSeconds(responseMs: number): number {
    const workloads = this.#spec.workloads.map(({ spec }) => spec)
    return Math.max(this.#iterationMs, ...workloads.map((one) => visitLength(one, responseMs)?.ms ?? 0)) / 1000
  }

  add(point: Point): void {
    if (this.#planned === 's' && this.#spec.script === undefined) return
    if (this.#seconds.push({ target: point.target, answered: answeredIn(point) }) > MAX_SECONDS) this.#seconds.shift()
  }

  rounded(target: number | null, achieved: number, requests: number): RunRates {
    const { period } = this
    return {
      targetRate: target === null ? null : roundedRate(target, period),
      achievedRate: roundedRate(achieved, period),
      requestRate: roundedRate(requests, period),
      ...(period !== 's' && { shownPer: period }),
    }
  }

  /** Within 5 s, a rate of 600/h would be either 0 or 720/h. */
  recent(totals: RunTotals): RunTotals {
    const { period } = this
    if (period === 's') return totals
    const model = totals.targetRate === null ? 'closed' : 'open'
    const fewest = Math.max(MIN_SECONDS, model === 'open' ? 0 : this.#visitSeconds(totals.p50 ?? 0))
    let [seconds, target, answered] = [0, 0, 0]
    for (const second of this.#seconds.toReversed()) {
      if (seconds >= fewest && (model === 'open' ? target : answered) > ITERATIONS_PER_MEAN - 1e-6) break
      seconds++
      target += second.target
      answered += second.answered
    }
    if (seconds === 0) return { ...totals, shownPer: period }
    return {
      ...totals,
      targetRate: model === 'open' ? roundedRate(target / seconds, period) : null,
      achievedRate: roundedRate(answered / seconds, period),
      shownPer: period,
      rateSeconds: seconds,
    }
  }
}
