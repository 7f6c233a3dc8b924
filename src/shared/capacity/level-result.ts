import { roundedRate } from '../format.ts'
import { msg } from '../messages/en/results.ts'
import { Message, messageOfField } from '../messages/message.ts'
import type { CapacityHold, CapacityView, OwnLimit } from '../results/capacity.ts'
import { CAUSES } from '../results/ending.ts'
import type { RunPeriodView } from '../results/run.ts'
import { allThresholds } from '../results/scenarios/all-thresholds.ts'
import type { Summary } from '../results/summary.ts'
import { causeOfLoad, endedWithoutResponse, endingOf } from '../results/outcome.ts'
import { workloadsIn } from '../task/scenarios/scenarios.ts'
import type { TaskSpec } from '../task/task.ts'
import { partNamedBy } from '../task/thresholds/group-duration.ts'
import { metricNamed } from '../task/thresholds/metric-table.ts'
import { thresholdOf } from '../task/thresholds/threshold-parser.ts'
import { EACH_TRANSACTION, failsOnlyAtEnd } from '../task/thresholds/threshold.ts'
import { isSuccess } from '../results/verdict/decide-ending.ts'
import { rpsOf } from '../task/load/script-load.ts'
import { ratePeriod } from '../task/workload/shown-unit.ts'
import { failureRate } from '../results/failed-requests.ts'

/** What the measurement of a level says. */

/** With fewer responses, in all or for the step of a threshold, a single one decides a percentile. */
export const ENOUGH = { inAll: 100, ofStep: 20 }
/** From this share of a script's `rps` on, its users wait for their turn. */
const NEAR_RPS = 0.95
/** If an overload lowers the throughput to this share, it does not tell where the limit is. */
const COLLAPSED = 0.85

/** The limit that a level has run into; null if it has passed. */
export function reachedLimit({ summary, limits }: RunPeriodView, spec: TaskSpec): 'target' | OwnLimit | null {
  if (hasHitErrorLimit(summary)) return 'target'
  const cause = causeOfLoad(summary)
  const unmet = allThresholds(summary)
    .filter(({ ok }) => !ok)
    .map((result) => metricNamed(thresholdOf(result)?.metric ?? '')?.about)
  // A slow target fills any pool. But then it misses other thresholds too.
  const lacksOnlyLoad = unmet.every((about) => about === 'shortfall')
  if (cause === 'load-differs' && summary.events.some(({ kind }) => kind === 'deficit')) return 'max-rate'
  if (CAUSES[cause] === 'not-trustworthy') return 'generator'
  if (lacksOnlyLoad && limits.includes('ofNode')) return 'generator'
  const isAtRps = summary.requests.perSecond >= NEAR_RPS * (rpsOf(spec.script) ?? Infinity)
  if (lacksOnlyLoad && (limits.includes('maxRate') || isAtRps)) return 'max-rate'
  if (lacksOnlyLoad && limits.includes('iterations')) return 'pool'
  if (isSuccess(cause)) return null
  if (unmet.every((about) => about === 'failures') && failsByItself(summary)) return 'script'
  const hasOwnCap = workloadsIn(spec).some(({ spec: { load } }) => load.rate !== undefined && 'connections' in load)
  return limits.includes('connections') && hasOwnCap ? 'connections' : 'target'
}

/** As a script does that has run out of accounts. */
function failsByItself({ errors, checks }: Summary): boolean {
  return (
    errors.length > 0 && errors.every(({ kind }) => kind === 'script') && checks.every(({ failed }) => failed === 0)
  )
}

export function hasHitErrorLimit({ events, scenarios = [] }: Summary): boolean {
  return [...events, ...scenarios.flatMap((one) => one.events)].some(({ kind }) => kind === 'error-limit')
}

/** Requests, or the iterations of a script that sends none. */
export function responsesOf({ requests, ledger }: Summary): number {
  return Math.max(requests.sent, ledger.completed)
}

export function hasEnoughResponses(summary: Summary): boolean {
  const named = new Set(allThresholds(summary).map((result) => partNamedBy(thresholdOf(result)?.step)))
  const judged = stepsOf(summary).filter(
    ({ name, transaction }) => named.has(name) || (transaction && named.has(EACH_TRANSACTION)),
  )
  // Logins have no requests at all, however long a level takes.
  return (
    responsesOf(summary) >= ENOUGH.inAll && judged.every(({ requests }) => requests === 0 || requests >= ENOUGH.ofStep)
  )
}

/** What the answer counts, and in which period: as the first threshold that demands a minimum. */
export function countedIn(task: TaskSpec): Pick<CapacityView, 'counted' | 'shownPer'> {
  const minimums = [task, ...Object.values(task.scenarios ?? {})]
    .flatMap(({ thresholds = [] }) => thresholds.flatMap((expression) => thresholdOf({ expression }) ?? []))
    .filter((one) => failsOnlyAtEnd(one) && one.metric !== 'custom' && one.step !== EACH_TRANSACTION)
  const goal = minimums.find(({ step }) => step !== undefined) ?? minimums[0]
  const period = (['m', 'h'] as const).find((one) => goal !== undefined && 'unit' in goal && goal.unit === `/${one}`)
  return { ...(goal?.step !== undefined && { counted: goal.step }), shownPer: period ?? ratePeriod(task) }
}

export function figuresOf(
  summary: Summary,
  { counted, shownPer }: Pick<CapacityView, 'counted' | 'shownPer'>,
): Omit<CapacityHold, 'rate' | 'runId' | 'outcome'> {
  const { rate, responseTime, ledger, run } = summary
  const own = summary.steps.filter(({ name }) => name === counted)
  const steps = own.length > 0 ? own : stepsOf(summary).filter(({ name }) => name === counted)
  const givenUp = (summary.requests.queues ?? []).reduce((sum, queue) => sum + queue.givenUp, 0)
  const successes =
    counted === undefined
      ? Math.max(0, ledger.completed - ledger.failed - givenUp)
      : steps.reduce((sum, { requests, failed }) => sum + requests - failed, 0)
  return {
    sentence: sentenceOf(summary),
    ...(endedWithoutResponse(summary) && { noResponse: true }),
    achievedRate: rate.achieved,
    throughput: roundedRate((1000 * successes) / run.durationMs, rate.shownPer ?? shownPer),
    p50: responseTime.p50,
    p95: responseTime.p95,
    p99: responseTime.p99,
    errorRate: failureRate(ledger),
    thresholds: allThresholds(summary),
  }
}

/** The headline of a result, followed by the warning that explains why the load was not reached. */
export function sentenceOf(summary: Summary): Message {
  const sentence = new Message(summary.sentence, summary.reason)
  const why = endingOf(summary).warnings.find(({ kind }) => ['no-response', 'rate-not-reached', 'queue'].includes(kind))
  return why === undefined ? sentence : msg('verdict.remark', { sentence, remark: messageOfField(why, 'text') })
}

export interface Measured {
  level: number
  summary: Summary
}

/**
 * Estimates the highest level that passes. An overloaded target shows its highest throughput, and so the level that
 * saturates it. From there on, each further user adds the same waiting time (Little's law).
 */
export function estimatedLimit(held: Measured, failed: Measured): number | undefined {
  const gain = goodRate(failed.summary) / goodRate(held.summary)
  if (!(gain > COLLAPSED)) return undefined
  const saturating = held.level * Math.max(1, gain)
  const isSaturated = saturating < failed.level
  if (failed.summary.run.model === 'open') return isSaturated ? saturating : undefined
  const before = allThresholds(held.summary)
  const from = isSaturated ? saturating : held.level
  const estimates = allThresholds(failed.summary).flatMap((result, i) => {
    const [low, high, limit] = [before[i]?.value ?? null, result.value, thresholdOf(result)?.limit]
    if (result.ok || low === null || high === null || limit === undefined) return []
    return from + ((failed.level - from) * (limit - low)) / (high - low)
  })
  const lowest = Math.min(...estimates)
  return Number.isFinite(lowest) ? lowest : undefined
}

/** Successful requests per ms. Whole visits would say less, because one error ends a visit. */
function goodRate(summary: Summary): number {
  const { statusCodes, ledger, errors, run } = summary
  const answered = Object.values(statusCodes).reduce((sum, count) => sum + count, 0)
  const refused = errors.reduce((sum, { status, count }) => sum + (status > 0 ? count : 0), 0)
  return (answered > 0 ? answered - refused : ledger.completed - ledger.failed) / run.durationMs
}

function stepsOf({ steps, scenarios = [] }: Summary): Summary['steps'] {
  return [...steps, ...scenarios.flatMap((scenario) => scenario.steps)]
}
