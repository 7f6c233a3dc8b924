import { formatDuration } from '../duration.ts'
import { AppError } from '../errors.ts'
import { msg } from '../messages/en/capacity.ts'
import { ITERATION_DURATION } from '../results/counting/figures/iterations.ts'
import type { Summary } from '../results/summary.ts'
import { k6DurationMs } from '../task/k6-duration.ts'
import { isClosed } from '../task/load/load.ts'
import { onlyStays } from '../task/running/held-users.ts'
import { checksOf, limitsWait } from '../task/expressions/check.ts'
import { stepTasks } from '../task/steps/steps.ts'
import { mayStay } from '../task/steps/hold.ts'
import { withLoads, type SearchPlan } from '../task/running/search-plan.ts'
import { workloadsIn } from '../task/scenarios/scenarios.ts'
import { MAX_USERS } from '../task/schema/parts/load-schema.ts'
import { MAX_RATE } from '../task/schema/parts/task-fields.ts'
import type { LoadChange, TaskSpec } from '../task/task.ts'
import { meanMs as meanPauseMs, visitLength } from '../task/workload/visit-length.ts'
import { count, PERIOD_SECONDS, rate as rateText, type RatePeriod } from '../format.ts'
import { dividedUsers } from '../task/scenarios/scenario-users.ts'
import { missingAccounts } from '../task/scenarios/user-numbers.ts'
import { connectedUsers, type ConnectedUsers } from './connected-users.ts'
import { scenarioNames, stepsInTask } from '../task/parts.ts'
import { thresholdOf } from '../task/thresholds/threshold-parser.ts'
import type { Workload } from '../task/workload.ts'
import type { LevelRange } from './level-search.ts'
import { peakOf, scaledLimit } from '../task/load/scaled-load.ts'
import { scaledLimits } from '../task/variants/scale.ts'

/** Users come and go over at least this time, so that they do not all connect at once, ms. */
const SHORTEST_RAMP_MS = 1000
/**
 * Users who stay connected come over at least `leastMs`, and at most one in `eachMs`. Otherwise a search would find how
 * many can connect at once.
 */
const STAYING_RAMP = { leastMs: 3000, eachMs: 1 }
/** Visits are searched down to this part of the first rate, even if that is less than one per second. */
const LOWEST_PART = 1 / 8

/** The load of each scenario at the levels of a search, and what the search has learned about the length of its visits. */
export class LevelLoads {
  /** See `onlyStays`. */
  readonly onlyStays: boolean
  /** Some visits may never end. */
  readonly mayStay: boolean
  readonly #plan: SearchPlan
  readonly #workloads: { name: string; spec: Workload }[]
  /** By scenario: the mean time from the start of a visit to that of the next one, and the length of long visits, ms. */
  readonly #visits: { meanMs: number; longMs: number; isKnown: boolean }[]
  /** How long slow responses have taken of late, ms. Null until the first request has ended. */
  responseMs: number | null = null

  constructor(plan: SearchPlan) {
    this.#plan = plan
    this.onlyStays = onlyStays(plan.spec)
    this.#workloads = workloadsIn(plan.spec)
    this.mayStay = this.#workloads.some(({ spec }) => mayStay(spec))
    this.#visits = this.#workloads.map(({ spec }) => {
      const { ms = 0, isGuess = true } = visitLength(spec) ?? {}
      return { meanMs: ms, longMs: ms, isKnown: !isGuess || mayStay(spec) }
    })
  }

  /** Whether a threshold says how long the users of a scenario may wait for a step. @param index of the scenario. */
  limitsTime(index: number, step: string): boolean {
    const [task, { name, spec }] = [this.#plan.spec, this.#workloads[index]!]
    const isOfOther = (part = step): boolean =>
      part !== step &&
      part !== name &&
      [...scenarioNames(task), ...stepsInTask(task).map((one) => one.name)].includes(part)
    return [...task.thresholds, ...spec.thresholds].some((expression) => {
      const threshold = thresholdOf({ expression })
      if (threshold == null || isOfOther(threshold.step)) return false
      return threshold.metric === 'goodput' ? hasTimedCheck(spec, step) : 'stat' in threshold || 'speed' in threshold
    })
  }

  /** The time in which every scenario gets through a whole visit, ms. */
  get visitMs(): number {
    return Math.max(...this.#visits.map(({ longMs }) => longMs))
  }

  /** The pauses that a new user makes before its first visit, ms. */
  get loginMs(): number {
    const pausesOf = ({ steps = [] }: TaskSpec): number =>
      steps.reduce((sum, { once, thinkTime }) => sum + (once === 'user' ? meanPauseMs(thinkTime) : 0), 0)
    return Math.max(...this.#workloads.map(({ spec }) => pausesOf(spec)))
  }

  /** The time that a gradual change takes, ms. */
  get rampMs(): number {
    return this.rampMsTo(0)
  }

  /** The same for a certain level, which matters only for users who stay connected. */
  rampMsTo(level: number): number {
    return Math.max(...Object.values(this.changesTo(level, true)).map(({ overMs = 0 }) => overMs))
  }

  /** False until each script, and each flow that depends on responses, has completed a visit. */
  get knowsVisits(): boolean {
    return this.#visits.every(({ isKnown }) => isKnown)
  }

  range(from: number | undefined, ceiling: number | undefined, period: RatePeriod = 's'): LevelRange {
    const { by, level, spec } = this.#plan
    if (from !== undefined && ceiling !== undefined && from > ceiling) {
      const text = (amount: number): string => (by === 'users' ? count(amount) : rateText(amount, `/${period}`))
      throw new AppError('bad-input', msg('capacity.startsAbove', { from: text(from), ceiling: text(ceiling) }))
    }
    const first = from ?? level
    if (by === 'rate') {
      const highest = ceiling ?? MAX_RATE
      const start = Math.min(first, highest)
      const hasVisits = spec.script !== undefined || this.visitMs > 0
      const lowest = Math.min(1, hasVisits ? start * LOWEST_PART : start)
      return { first, lowest, highest, highestBy: 'ceiling', isIntegral: false, seconds: PERIOD_SECONDS[period] }
    }
    const lowest = this.#workloads.filter((one) => isClosed(one.spec.load)).length
    const wanted = Math.max(lowest, Math.floor(Math.min(ceiling ?? Infinity, MAX_USERS)))
    let [highest, tooMany] = [lowest, wanted + 1]
    while (tooMany - highest > 1) {
      const users = (highest + tooMany) >> 1
      if (this.missingAccounts(users) === null) highest = users
      else tooMany = users
    }
    const highestBy = highest < wanted ? 'accounts' : 'ceiling'
    return { first: Math.max(lowest, Math.round(first)), lowest, highest, highestBy, isIntegral: true }
  }

  /** Throws AppError `bad-input` unless a sweep can send these levels, in this order. */
  requireLevels(levels: readonly number[]): void {
    const [first, last] = [levels[0]!, levels.at(-1)!]
    if (levels.some((level, i) => level <= (levels[i - 1] ?? 0))) throw new AppError('bad-input', msg('sweep.order'))
    if (this.#plan.by === 'rate') return
    const wrong = levels.find((level) => !Number.isInteger(level) || level > MAX_USERS)
    if (wrong !== undefined)
      throw new AppError('bad-input', msg('capacity.wrongUsers', { text: wrong, most: count(MAX_USERS) }))
    const { lowest } = this.range(first, last)
    if (first < lowest) throw new AppError('bad-input', msg('sweep.tooFewUsers', { least: lowest }))
    const missing = this.missingAccounts(last)
    if (missing !== null)
      throw new AppError('bad-input', msg('sweep.noAccounts', { data: missing.name, users: count(last) }))
  }

  connectedUsers(summary: Summary): ConnectedUsers {
    return connectedUsers(summary, this.#plan.spec)
  }

  missingAccounts(level: number): ReturnType<typeof missingAccounts> {
    return missingAccounts(
      this.#workloads.map(({ spec }) => spec),
      this.#usersAt(level).map(
        (users, i) => users + scaledLimit(this.#workloads[i]!.spec.load.userPool ?? 0, this.#limitScale(level)),
      ),
    )
  }

  /**
   * The changes that lead to a level, by scenario.
   * @param isGradual spreads the users who come or go over whole visits. Otherwise they would stay in step, and the target
   * would get bursts.
   */
  changesTo(level: number, isGradual: boolean): Record<string, LoadChange> {
    const users = this.#usersAt(level)
    return Object.fromEntries(
      this.#workloads.map(({ name, spec }, i): [string, LoadChange] => {
        const { load } = spec
        if (!isClosed(load))
          return [name, { rate: level * (peakOf(load) / this.#plan.level), limitScale: this.#limitScale(level) }]
        const visitMs = Math.max(1, this.#visits[i]!.meanMs)
        const leastMs = mayStay(spec)
          ? Math.max(STAYING_RAMP.leastMs, STAYING_RAMP.eachMs * users[i]!)
          : SHORTEST_RAMP_MS
        const overMs = Math.round(visitMs * Math.ceil(leastMs / visitMs))
        return [name, { users: users[i]!, ...(isGradual && { overMs }) }]
      }),
    )
  }

  /** The task as an ordinary one with the load of a level. */
  specAt(level: number, durationMs: number): TaskSpec {
    const changes = Object.values(this.changesTo(level, false))
    return withLoads(this.#plan.spec, (own, i) => {
      const { users, rate } = changes[i]!
      const amount =
        users === undefined
          ? { rate: rate!, ...scaledLimits(own.load, this.#limitScale(level)) }
          : { connections: users }
      return { ...own, load: { ...own.load, ...amount, duration: formatDuration(durationMs) } }
    })
  }

  /** Notes how long the visits of a period took. */
  learn(summary: Summary): void {
    const { p90: slowMs } = summary.responseTime
    if (slowMs !== null || summary.ledger.completed > 0) this.responseMs = slowMs ?? 0
    this.#workloads.forEach(({ spec }, i) => {
      const { ledger, metrics, responseTime } = summary.scenarios?.[i] ?? summary
      // A user who stays completes a visit only by failing.
      if (ledger.completed === 0 || mayStay(spec)) return
      const found = metrics?.find(({ name }) => name === ITERATION_DURATION.name)
      const { mean, p90 } = found?.type === 'trend' ? found : responseTime
      const plannedMs =
        visitLength(spec, responseTime.mean ?? 0)?.ms ??
        k6DurationMs(spec.script?.options?.['minIterationDuration'] ?? 0)
      const known = this.#visits[i]!
      // The visits of a script end early if they fail.
      const earlierMs = spec.script !== undefined && ledger.failed > 0 ? known.meanMs : 0
      const meanMs = Math.max(plannedMs ?? 0, mean ?? 0, earlierMs)
      this.#visits[i] = { meanMs, longMs: Math.max(meanMs, p90 ?? 0), isKnown: true }
    })
  }

  /**
   * The time of the visits that have ended in a period, divided by the time that their users have spent in it. It is not 1 if
   * the period cuts more visits at one end than at the other, and its throughput is then off by that factor.
   */
  balanceOf(summary: Summary): number {
    let [endedMs, spentMs] = [0, 0]
    for (const [i, { spec }] of this.#workloads.entries()) {
      const { ledger, run } = summary.scenarios?.[i] ?? summary
      if (!isClosed(spec.load) || mayStay(spec)) continue
      endedMs += ledger.completed * this.#visits[i]!.meanMs
      spentMs += (run.users ?? 0) * run.durationMs
    }
    return spentMs === 0 ? 1 : endedMs / spentMs
  }

  /** Pools consist of users, so they grow when the search raises users. */
  #limitScale(level: number): number {
    return this.#plan.by === 'users' ? Math.max(1, level / this.#plan.level) : 1
  }

  #usersAt(level: number): number[] {
    const weights = this.#workloads.map(({ spec: { load } }) => (isClosed(load) ? peakOf(load) : 0))
    return dividedUsers(Math.round(level), weights)
  }
}

/** Goodput says how long users may wait only where a check does. */
function hasTimedCheck(spec: Workload, step: string): boolean {
  const own = stepTasks(spec)[spec.steps?.findIndex(({ name }) => name === step) ?? -1]
  return own !== undefined && checksOf(own).some(limitsWait)
}
