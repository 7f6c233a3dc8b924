import { formatDuration } from '../../duration.ts'
import { PERIOD_SECONDS, significant } from '../../format.ts'
import { isClosed } from '../load/load.ts'
import { withoutStartTime } from '../load/script-load.ts'
import { workloadsIn } from '../scenarios/scenarios.ts'
import type { LoadSpec, ScenarioSpec, TaskSpec } from '../task.ts'
import { hasCode } from '../code.ts'
import { mapLimits } from '../steps/rate-limits.ts'
import { metricOfThreshold } from '../thresholds/metric-table.ts'
import { parseThreshold } from '../thresholds/threshold-parser.ts'
import { failsOnlyAtEnd, formatThreshold, withoutWindows, type Threshold } from '../thresholds/threshold.ts'
import { holdsAccounts } from '../users/user-rows.ts'
import { visitLength, ratePeriod } from '../workload/visit-length.ts'
import { peakOf } from '../load/scaled-load.ts'
import { mayStay } from '../steps/hold.ts'
import { hasHold } from './held-users.ts'
import { hasScenarios, mapScenarios, namedScenarios, taskAndScenarios } from '../parts.ts'

/** What a capacity search makes of a task: its peak load as a constant one, and the thresholds that limit a load. */

export type SearchBy = 'users' | 'rate'

export interface SearchPlan {
  by: SearchBy
  /** The task at its own load. All its scenarios run at the same time. */
  spec: TaskSpec
  /** That load, as a total of users or of iterations per second. */
  level: number
  /** The task does not tell its load in these terms, so `level` is only a place to start. */
  isGuess: boolean
}

/** Where to start if users do not pause, so that their rate depends only on the target. */
const DEFAULT = { rate: 100, users: 10 }
const SHORTEST_VISIT_MS = 100

/** The terms in which the load of a task is written. */
export function ownTerms(spec: TaskSpec): SearchBy {
  return workloadsIn(spec).some((one) => isClosed(one.spec.load)) ? 'users' : 'rate'
}

/** A single load is searched by rate, unless its users log in, have accounts or hold connections. */
export function defaultTerms(task: TaskSpec): SearchBy {
  if (hasScenarios(task)) return ownTerms(task)
  const logsIn = task.steps?.some(({ once }) => once === 'user') === true
  return mayStay(task) || (isClosed(task.load) && (logsIn || hasHold(task) || hasAccounts(task))) ? 'users' : 'rate'
}

function hasAccounts(task: TaskSpec): boolean {
  return Object.entries(task.data ?? {}).some(([name, file]) => holdsAccounts([task], name, file))
}

/** In a search by users, scenarios with a rate rise in proportion. */
export function searchPlan(task: TaskSpec, by: SearchBy = defaultTerms(task)): SearchPlan {
  const workloads = workloadsIn(task).map(({ spec }) => spec)
  const peaks = workloads.reduce((sum, { load }) => sum + peakOf(load), 0)
  const loads = workloads.map((spec): ConstantLoad => {
    const { load, pacing } = spec
    const share = peakOf(load) / peaks
    if (isClosed(load)) return by === 'rate' ? asRate(spec, share) : { load: { connections: peakOf(load) }, pacing }
    return by === ownTerms(task) || by === 'rate' ? { load: loadAtRate(load, peakOf(load)) } : asUsers(spec, share)
  })
  const counted = loads.filter(({ load }) => isClosed(load) === (by === 'users'))
  const spec = withLoads(withoutStartTime(withoutLimits(task, by)), (own, i) => {
    const { pacing: _, abortOnFail: __, ...kept } = own
    const { load, pacing } = loads[i]!
    const thresholds = own.thresholds && loadLimits(own.thresholds, !isClosed(load)).map(formatThreshold)
    return { ...kept, load, ...(pacing !== undefined && { pacing }), ...(thresholds && { thresholds }) }
  })
  const { abortOnFail: _, pacing, ...rest } = spec
  const hasRate = loads.some(({ load }) => !isClosed(load))
  return {
    by,
    spec: {
      ...rest,
      ...(pacing !== undefined && !hasScenarios(task) && { pacing }),
      thresholds: [
        ...capacityThresholds(task.thresholds, hasRate, workloads.every(sendsOneRequest)),
        ...limitOfLosses(task),
      ],
    },
    level: counted.reduce((sum, { load }) => sum + peakOf(load), 0),
    isGuess: loads.some(({ isGuess }) => isGuess === true),
  }
}

/** A rate limit would hold the load back, unless each user has its own and the search adds users. */
function withoutLimits(task: TaskSpec, by: SearchBy): TaskSpec {
  return mapLimits(task, (limit) => (by === 'users' && limit.per === 'user' ? limit : { ...limit, disabled: true }))
}

/** Changes the task, or each of its scenarios. */
export function withLoads(spec: TaskSpec, change: (own: ScenarioSpec, index: number) => ScenarioSpec): TaskSpec {
  if (!hasScenarios(spec)) return change(spec, 0) as TaskSpec
  const changed = mapScenarios(spec, (own, _, i) => change(own, i))
  return { ...changed, load: namedScenarios(changed)[0]![1].load }
}

interface ConstantLoad {
  load: LoadSpec
  pacing?: string | undefined
  isGuess?: boolean
}

function asRate(spec: TaskSpec, share: number): ConstantLoad {
  const visit = visitLength(spec)
  if (visit === null) return { load: { rate: peakOf(spec.load) }, isGuess: true }
  if (visit.ms < SHORTEST_VISIT_MS) return { load: { rate: DEFAULT.rate * share }, isGuess: true }
  const seconds = PERIOD_SECONDS[ratePeriod(spec)]
  return { load: { rate: significant((seconds * 1000 * peakOf(spec.load)) / visit.ms) / seconds } }
}

/** With pacing, the users make the rate of the task. */
function asUsers(spec: TaskSpec, share: number): ConstantLoad {
  const { userPool } = spec.load
  const [rate, busyMs] = [peakOf(spec.load), visitLength(spec)?.busyMs ?? 0]
  if (spec.steps === undefined || (userPool === undefined && busyMs < SHORTEST_VISIT_MS))
    return { load: { connections: userPool ?? Math.ceil(DEFAULT.users * share) }, isGuess: true }
  const users = userPool ?? Math.ceil((rate * busyMs) / 1000)
  const pacingMs = Math.round((1000 * users) / rate)
  return { load: { connections: users }, pacing: pacingMs > busyMs ? formatDuration(pacingMs) : undefined }
}

/** A constant rate with the limits and the spacing of the given load, because the capacity depends on them. */
function loadAtRate({ connections, arrivals, maxInFlight, userPool, shownPer }: LoadSpec, rate: number): LoadSpec {
  const kept = Object.entries({ connections, arrivals, maxInFlight, userPool, shownPer })
  return { rate, ...Object.fromEntries(kept.filter(([, value]) => value !== undefined)) }
}

/**
 * The thresholds of a search. Adds limits for errors and for the achieved rate, unless the task has its own.
 * @param hasSingleRequests each iteration is one request.
 */
export function capacityThresholds(expressions: readonly string[], hasRate = true, hasSingleRequests = true): string[] {
  const thresholds = loadLimits(expressions, hasRate)
  const has = (name: 'errors' | 'goodput' | 'rate'): boolean =>
    thresholds.some(({ metric, step }) => metric === name && step === undefined)
  return [
    ...new Set(thresholds.map(formatThreshold)),
    // The share of goodput then limits the same failures. Otherwise good requests would hide the iterations that fail.
    ...(has('errors') || (has('goodput') && hasSingleRequests) ? [] : ['errors<1%']),
    ...(has('rate') || !hasRate ? [] : ['rate>=95%']),
  ]
}

/** Whether an iteration is one request, apart from logging in and out. */
function sendsOneRequest(spec: TaskSpec): boolean {
  const steps = spec.steps?.filter(({ once }) => once === undefined) ?? []
  if (hasCode(spec) || spec.flow !== undefined || steps.some(({ embedded }) => embedded !== undefined)) return false
  return steps.length <= 1 || spec.stepOrder === 'weighted'
}

/** Losses are a small share of the errors if users also make many visits. */
function limitOfLosses(task: TaskSpec): string[] {
  const hasOwn = taskAndScenarios(task)
    .flatMap(({ thresholds = [] }) => loadLimits(thresholds, false))
    .some((one) => one.metric === 'stream' && one.figure === 'lost')
  return hasHold(task) && !hasOwn ? ['stream.lost<1'] : []
}

/**
 * Leaves out totals of requests or iterations, which apply to a whole run of the task, and lower limits of counts and
 * throughput, which fail because the load is too low.
 */
function loadLimits(expressions: readonly string[], hasRate: boolean): Threshold[] {
  return expressions.flatMap((expression): Threshold[] => {
    const parsed = parseThreshold(expression)
    if (!parsed.ok || /^"vus(_max)?"/.test(expression)) return []
    const threshold = withoutWindows(parsed.threshold)
    if (threshold.metric === 'rate') return hasRate ? [threshold] : []
    if (threshold.metric === 'monitor')
      return threshold.operator.startsWith('>') && threshold.unit.endsWith('/s') ? [] : [threshold]
    const isTotal =
      metricOfThreshold(threshold)?.about === 'load' &&
      'unit' in threshold &&
      threshold.unit === '' &&
      threshold.status === undefined
    return isTotal || failsOnlyAtEnd(threshold) ? [] : [threshold]
  })
}
