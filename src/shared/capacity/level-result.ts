import { roundedRate } from '../format.ts'
import { msg } from '../messages/en/results.ts'
import { Message, messageOfField } from '../messages/message.ts'
import type { CapacityHold, CapacityView, ModelFigures, OwnLimit, SearchTotal } from '../results/capacity.ts'
import { CAUSES } from '../results/ending.ts'
import { allThresholds } from '../results/scenarios/all-thresholds.ts'
import type { StreamResult, Summary } from '../results/summary.ts'
import { causeOfLoad, endedWithoutResponse } from '../results/outcome.ts'
import { workloadsIn } from '../task/scenarios/scenarios.ts'
import type { TaskSpec } from '../task/task.ts'
import { partNamedBy } from '../task/thresholds/group-duration.ts'
import { metricOfThreshold } from '../task/thresholds/metric-table.ts'
import { thresholdOf } from '../task/thresholds/threshold-parser.ts'
import { EACH_TRANSACTION, failsOnlyAtEnd } from '../task/thresholds/threshold.ts'
import { decideEnding, isSuccess, judgedBy } from '../results/verdict/decide-ending.ts'
import { rpsOf } from '../task/load/script-load.ts'
import { ratePeriod } from '../task/workload/visit-length.ts'
import type { RunPeriodView } from '../results/run.ts'
import { succeededOf } from '../results/rare-counts.ts'
import { failureRate } from '../results/failed-requests.ts'
import { taskAndScenarios } from '../task/parts.ts'
import { answersIn } from './falling-behind.ts'

/** What the measurement of a level says. */

/** With fewer responses, in all or for the step of a threshold, a single one decides a percentile. */
const ENOUGH = { inAll: 100, ofStep: 20 }
/** From this share of a script's `rps` on, its users wait for their turn. */
const NEAR_RPS = 0.95
/** Times of up to this multiple of their limit leave no backlog that outlasts the settling of a lower level. */
const SLIGHT_MISS = 2.5

type Tested = RunPeriodView & { behind?: CapacityHold['behind'] | undefined }

/** The limit that a level has run into; null if it has passed. */
export function reachedLimit({ summary, limits, behind }: Tested, spec: TaskSpec): 'target' | OwnLimit | null {
  if (hasHitErrorLimit(summary)) return 'target'
  const cause = causeOfLoad(summary)
  const unmet = allThresholds(summary)
    .filter(({ ok }) => !ok)
    .map((result) => metricOfThreshold(thresholdOf(result) ?? { metric: '' })?.about)
  // A slow target fills any pool. But then it misses other thresholds too.
  const lacksOnlyLoad = unmet.every((about) => about === 'shortfall')
  if (cause === 'load-differs' && summary.events.some(({ kind }) => kind === 'deficit')) return 'max-rate'
  if (CAUSES[cause] === 'not-trustworthy') return 'generator'
  if (lacksOnlyLoad && limits.includes('ofNode')) return 'generator'
  const isAtRps = summary.requests.perSecond >= NEAR_RPS * (rpsOf(spec.script) ?? Infinity)
  if (lacksOnlyLoad && (limits.includes('maxRate') || isAtRps)) return 'max-rate'
  // A larger pool is no help if its iterations wait for connections.
  if (lacksOnlyLoad && limits.includes('iterations') && !limits.includes('connections')) return 'pool'
  if (isSuccess(cause) && behind === undefined) return null
  if (behind === undefined && unmet.every((about) => about === 'failures') && failsByItself(summary)) return 'script'
  const hasOwnCap = workloadsIn(spec).some(({ spec: { load } }) => load.rate !== undefined && 'connections' in load)
  return limits.includes('connections') && hasOwnCap ? 'connections' : 'target'
}

/** Fails a level although it has missed no threshold. @param sentence how the target has fallen behind it, if it has. */
export function failedIfBehind(summary: Summary, sentence: Message | undefined): Summary {
  if (sentence === undefined || !isSuccess(causeOfLoad(summary))) return summary
  return { ...summary, ...decideEnding({ ...judgedBy(summary), cause: 'fell-behind', verdict: 'failed', sentence }) }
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

/** The responses so far, as a share of those that a level needs. */
export function shareOfEnough(summary: Summary): number {
  const named = new Set(allThresholds(summary).map((result) => partNamedBy(thresholdOf(result)?.step)))
  const judged = stepsOf(summary).filter(
    ({ name, transaction }) => named.has(name) || (transaction && named.has(EACH_TRANSACTION)),
  )
  // Logins have no requests at all, however long a level takes.
  const ofSteps = judged.filter(({ requests }) => requests > 0).map(({ requests }) => requests / ENOUGH.ofStep)
  return Math.min(responsesOf(summary) / ENOUGH.inAll, ...ofSteps)
}

/** What the answer counts, and in which period: as the first threshold that demands a minimum. */
export function countedIn(task: TaskSpec): Pick<CapacityView, 'counted' | 'shownPer'> {
  const minimums = taskAndScenarios(task)
    .flatMap(({ thresholds = [] }) => thresholds.flatMap((expression) => thresholdOf({ expression }) ?? []))
    .filter((one) => failsOnlyAtEnd(one) && !['custom', 'stream'].includes(one.metric) && one.step !== EACH_TRANSACTION)
  const goal = minimums.find(({ step }) => step !== undefined) ?? minimums[0]
  const period = (['m', 'h'] as const).find((one) => goal !== undefined && 'unit' in goal && goal.unit === `/${one}`)
  return { ...(goal?.step !== undefined && { counted: goal.step }), shownPer: period ?? ratePeriod(task) }
}

export function figuresOf(
  summary: Summary,
  { counted, shownPer }: Pick<CapacityView, 'counted' | 'shownPer'>,
): Omit<CapacityHold, 'rate' | 'runId' | 'outcome'> {
  const { rate, responseTime, ledger, run, stream, goodput } = summary
  const own = summary.steps.filter(({ name }) => name === counted)
  const steps = own.length > 0 ? own : stepsOf(summary).filter(({ name }) => name === counted)
  const successes =
    counted === undefined
      ? succeededOf(ledger.completed, ledger.failed, summary.requests)
      : steps.reduce((sum, { requests, failed, retried = 0 }) => sum + requests - failed - retried, 0)
  return {
    sentence: sentenceOf(summary),
    ...(endedWithoutResponse(summary) && { noResponse: true }),
    achievedRate: rate.achieved,
    throughput: roundedRate((1000 * successes) / run.durationMs, rate.shownPer ?? shownPer),
    ...(summary.stream?.held && { connections: summary.stream.held.mostOpen }),
    ...(goodput !== undefined && { goodput: { perSecond: goodput.perSecond, share: goodput.share } }),
    responses: endedWithoutResponse(summary) ? 0 : answersIn(summary),
    ...(stream?.firstText !== undefined && { model: modelFigures(stream) }),
    p50: responseTime.p50,
    p95: responseTime.p95,
    p99: responseTime.p99,
    errorRate: summary.stream?.held === undefined ? failureRate(ledger) : judgedErrorRate(summary),
    thresholds: allThresholds(summary),
  }
}

function modelFigures(stream: StreamResult): ModelFigures {
  const { firstText, tokenGap, tokensPerSecond, tokenRate, promptTokenRate, promptLength, answerLength } = stream
  return {
    firstTextP50: firstText?.p50 ?? null,
    firstTextP95: firstText?.p95 ?? null,
    tokenGapP50: tokenGap?.p50 ?? null,
    tokenGapP95: tokenGap?.p95 ?? null,
    speedP50: tokensPerSecond?.p50 ?? null,
    tokenRate: tokenRate ?? null,
    promptTokenRate: promptTokenRate ?? null,
    promptLength: promptLength?.mean ?? null,
    answerLength: answerLength?.mean ?? null,
  }
}

/** @param whole the result of the run that has sent all levels. */
export function totalOf({ requests, stream: { tokens, promptTokens } = {} as StreamResult }: Summary): SearchTotal {
  return {
    requests: requests.sent,
    ...(tokens !== undefined && { tokens }),
    ...(promptTokens !== undefined && { promptTokens }),
  }
}

export function hasFailedTeardown({ status, ending }: Summary): boolean {
  return status === 'finished' && ending.causeOfLoad !== undefined
}

/** Unlike the ledger, the threshold counts the visits of users who still hold their connections. */
function judgedErrorRate({ thresholds, ledger }: Summary): number | null {
  const isOfAll = (one: ReturnType<typeof thresholdOf>): boolean => one?.metric === 'errors' && one.step === undefined
  const judged = thresholds.find((result) => isOfAll(thresholdOf(result)))
  return judged === undefined ? failureRate(ledger) : (judged.value ?? 0) / 100
}

/** The headline of a result, followed by the warning that explains why the load was not reached. */
export function sentenceOf(summary: Summary): Message {
  const sentence = new Message(summary.sentence, summary.reason)
  const why = summary.ending.warnings.find(({ kind }) => ['no-response', 'rate-not-reached', 'queue'].includes(kind))
  return why === undefined ? sentence : msg('verdict.remark', { sentence, remark: messageOfField(why, 'text') })
}

/** Whether a level has failed only by times that were a little too long. */
export function isSlightMiss(summary: Summary): boolean {
  const missed = allThresholds(summary).filter(({ ok }) => !ok)
  return missed.length > 0 && missed.every(({ unit }) => unit === 'ms') && timeShare(summary) <= SLIGHT_MISS
}

/** The time that is highest as a share of its upper limit; 0 without such thresholds. */
export function timeShare(summary: Summary): number {
  const shares = allThresholds(summary).map((result) => {
    const { operator = '', limit = 0 } = thresholdOf(result) ?? {}
    return result.unit === 'ms' && operator.startsWith('<') && limit > 0 ? (result.value ?? 0) / limit : 0
  })
  return Math.max(0, ...shares)
}

export function stepsOf({ steps, scenarios = [] }: Summary): Summary['steps'] {
  return [...steps, ...scenarios.flatMap((scenario) => scenario.steps)]
}
