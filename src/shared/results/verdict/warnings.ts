import { count, elapsed, percent } from '../../format.ts'
import { msg as flowMsg } from '../../messages/en/flow.ts'
import { msg } from '../../messages/en/results.ts'
import { msg as socketMsg } from '../../messages/en/sockets.ts'
import { texts, type Message } from '../../messages/message.ts'
import { hasTeardown } from '../../task/stored/large-texts.ts'
import { hasStepCode } from '../../task/code.ts'
import { holdsConnections } from '../../task/steps/hold.ts'
import type { TaskSpec } from '../../task/task.ts'
import { parseThreshold } from '../../task/thresholds/threshold-parser.ts'
import { formatThreshold, holds, type Threshold } from '../../task/thresholds/threshold.ts'
import { CAUSES, type Cause, type Remark, type Warning, type WarningKind } from '../ending.ts'
import type { Summary } from '../summary.ts'
import { isSuccess, warning } from './decide-ending.ts'
import { fallsShort, type Evidence, type JudgedThreshold } from '../counting/figures/evidence.ts'
import type { RunFigures } from '../counting/figures/run-figures.ts'
import { groupedNames, incompleteMetrics, slowPart } from './name-warnings.ts'
import { shownErrors, shownThreshold } from '../counting/figures/threshold-value.ts'
import { stoppedByThreshold } from '../run-length.ts'
import { isByThresholds, noResponse, shortOfRateText, SIGNIFICANT_SHARE, type LiveVerdict } from './verdict.ts'
import { mostlyCutShort, outlastedStages } from './limit-warnings.ts'
import { lostConnections, missingConnections, movedUsers, silentHolds } from './held-warnings.ts'
import { slowLogin } from './slow-login.ts'
import { pauseWarning } from '../counting/figures/paused.ts'
import { hasOnlyCode } from '../counting/figures/unsent-run.ts'
import { failedShare } from '../failed-requests.ts'
import {
  failedLogouts,
  slowedUsers,
  lateForMoment,
  raisedByFailures,
  missedCleanups,
  refusedRefreshes,
  retriedRequests,
  unplannedUsers,
  unstartedUsers,
} from './user-warnings.ts'
import { onlyWorkload, type Workload } from '../../task/workload.ts'
import { workloadsIn } from '../../task/scenarios/scenarios.ts'
import { hasScenarios } from '../../task/parts.ts'

/** A run or a scenario that has ended. */
export interface WarningInput {
  spec: TaskSpec
  cause: Cause
  evidence: Evidence
  results: Omit<Summary, 'verdict' | 'reason' | 'sentence' | 'ending'>
  /** When the run was ordered to stop, in ms since its start; null if it was not. */
  stoppedAtMs: number | null
  isScenario: boolean
}

type WorkloadInput = WarningInput & { spec: Workload }

/** A rule that a parent run does not apply, because it shows the warnings of its scenarios. */
function ofWorkload(rule: (input: WorkloadInput) => Message | null): (input: WarningInput) => Message | null {
  return (input) => (hasScenarios(input.spec) ? null : rule({ ...input, spec: onlyWorkload(input.spec) }))
}

/** Each rule returns its warning, or null. Warnings are shown in this order. */
const RULES: readonly [WarningKind, (input: WarningInput) => Message | null][] = [
  ['stopped', stoppedEarly],
  ['paused', ({ evidence }) => pauseWarning(evidence)],
  ['nothing-sent', nothingSent],
  ['nothing-sent', nothingSentByCode],
  ['no-response', unansweredScript],
  ['connections-lost', ofWorkload(lostConnections)],
  ['connections-lost', ofWorkload(missingConnections)],
  ['connections-lost', ofWorkload(movedUsers)],
  ['errors', manyErrors],
  ['slow-part', ({ results }) => slowPart(results.thresholds)],
  // A scenario does not know the thresholds of its run, which adds this warning.
  [
    'slow-part',
    ({ spec, results, isScenario }) => (isScenario ? null : slowLogin(spec, results.steps, results.thresholds)),
  ],
  ['cut-short', ofWorkload(manyCancelled)],
  ['cut-short', ofWorkload(mostlyCutShort)],
  ['rate-limit', ofWorkload(outlastedStages)],
  ['only-redirects', onlyRedirects],
  ['rate-not-reached', rateNotReached],
  ['pacing-missed', ofWorkload(missedPacing)],
  ['users-late', ofWorkload(lateForMoment)],
  ['users-held-back', ofWorkload(slowedUsers)],
  ['users-idle', ofWorkload(unstartedUsers)],
  ['users-added', ofWorkload(unplannedUsers)],
  ['load-raised', ofWorkload(raisedByFailures)],
  ['refresh-refused', ofWorkload(refusedRefreshes)],
  ['retried', ofWorkload(retriedRequests)],
  ['threshold-not-measured', ({ evidence }) => unmeasuredThresholds(evidence.thresholds)],
  ['names-grouped', ({ spec, results }) => groupedNames(results, hasStepCode(spec))],
  ['names-grouped', ({ results }) => incompleteMetrics(results)],
  ['empty-streams', ofWorkload(emptyStreams)],
  ['empty-streams', ofWorkload(silentHolds)],
  ['extra-replies', ofWorkload(manyExtraReplies)],
  ['failed-steps', ofWorkload(continuedSteps)],
  ['failed-steps', ofWorkload(failedLogouts)],
  ['cleanup-missed', ofWorkload(missedCleanups)],
  ['teardown-missing', missingTeardown],
]

/** Finds what the verdict does not show, but makes the result look better than it is. */
export function warningsOn(input: WarningInput): Warning[] {
  const rules = CAUSES[input.cause] === 'could-not-run' ? RULES.filter(([kind]) => kind === 'teardown-missing') : RULES
  return rules.flatMap(([kind, rule]) => {
    const text = rule(input)
    return text === null ? [] : [warning(kind, text)]
  })
}

function nothingSent({ cause, evidence, results }: WarningInput): Message | null {
  const isScript = evidence.isScript === true
  // For other tasks with thresholds, this is the headline.
  if (cause !== 'no-thresholds' && !(isScript && isByThresholds(cause))) return null
  if (evidence.totals.started === 0) return noResponse(evidence)
  // Connections of WebSockets and failed attempts to connect are not counted as sent requests, but they are steps.
  const hasSent =
    results.requests.sent > 0 || results.steps.some((step) => step.transaction !== true && step.requests > 0)
  return isScript && !hasSent && evidence.hasFailedUnsent !== true ? msg('warning.script-sent-nothing') : null
}

/** Without it, iterations that only skip would look like a run with a fine rate and no errors. */
function nothingSentByCode({
  spec,
  isScenario,
  evidence,
  results: { requests, errors },
}: WarningInput): Message | null {
  if (!hasStepCode(spec) || requests.sent > 0 || evidence.hasFailedUnsent === true) return null
  // A scenario of only scripts works for the others.
  if (workloadsIn(spec).every((one) => hasOnlyCode(one.spec)))
    return isScenario ? null : msg('warning.code-sent-nothing')
  if (hasScenarios(spec)) return null
  const isByCode = (requests.skippedSteps ?? errors[0]) !== undefined && errors.every(({ kind }) => kind === 'script')
  return isByCode ? msg('warning.code-sent-nothing') : null
}

/** As in k6, the thresholds of a script decide even without any response. */
function unansweredScript({ cause, evidence }: WarningInput): Message | null {
  const isHidden =
    evidence.isScript === true && evidence.totals.started > 0 && (isByThresholds(cause) || cause === 'error-limit')
  return isHidden ? noResponse(evidence) : null
}

/** Like a threshold on errors, it leaves out the iterations that sent no request. */
function manyErrors({ cause, evidence: { thresholds, totals, responses }, results }: WarningInput): Message | null {
  const [{ failed, completed, begun = completed }, { emptyIterations: empty = 0 }] = [totals, results.requests]
  if (failed <= SIGNIFICANT_SHARE * (completed - empty) || responses === 0 || cause === 'error-limit') return null
  const errorRate = failed / (begun - empty)
  return thresholds.some(judgesErrors) ? null : msg('warning.errors', { errors: shownErrors({ ...totals, errorRate }) })
}

/** Explains why thresholds and warnings have a higher error rate than the figures, which count all iterations. */
export function dilutedErrors({ requests, ledger }: WarningInput['results']): Remark[] {
  const empty = requests.emptyIterations
  if (empty === undefined || ledger.failed === 0) return []
  const errors = percent(ledger.failed / (ledger.completed - empty))
  return [texts({ text: flowMsg('iterations.empty', { n: count(empty), completed: count(ledger.completed), errors }) })]
}

/**
 * Whether a threshold has judged the errors of the run. One on a step, checks, goodput or a metric of a script counts
 * only if it has failed or accepted many: `http_req_failed`, for example, knows nothing of failed checks and exceptions.
 * A limit on a number accepts no share, because it was set for some size of run.
 */
export function judgesErrors({ expression, value, ok }: JudgedThreshold): boolean {
  const parsed = parseThreshold(expression)
  if (!parsed.ok || value === null) return false
  const { threshold } = parsed
  const isMany = (share: number): boolean => share > (ok ? SIGNIFICANT_SHARE : 0)
  const isUpperLimit = threshold.operator.startsWith('<')
  if (threshold.metric === 'errors') return threshold.step === undefined ? value > 0 : isMany(value / 100)
  if (threshold.metric === 'requests' && threshold.status !== undefined) {
    if (!isUpperLimit) return threshold.unit === '%' && isMany(1 - value / 100)
    return /^[45]/.test(threshold.status) && (threshold.unit === '%' ? isMany(value / 100) : !ok)
  }
  if (threshold.metric === 'failures' || (threshold.metric === 'stream' && threshold.figure === 'lost'))
    return isUpperLimit && !ok
  if (threshold.metric === 'goodput') return threshold.unit === '%' && isMany(1 - value / 100)
  if (threshold.metric === 'checks') return isMany(1 - value / 100)
  if (threshold.metric !== 'custom' || threshold.figure === 'value') return false
  return threshold.figure === 'rate' ? isMany(isUpperLimit ? value : 1 - value) : isUpperLimit && !ok
}

/** A request that hangs until the end of the run is neither an error nor a slow response. */
function manyCancelled({ results: { ledger, requests }, stoppedAtMs, cause }: WorkloadInput): Message | null {
  const [cancelled, { started }] = [ledger.cancelled - (requests.unsentAtEnd ?? 0), ledger]
  if (stoppedAtMs !== null || !isSuccess(cause) || cancelled <= SIGNIFICANT_SHARE * started) return null
  return msg('warning.cancelled', { n: count(cancelled), started: count(started) })
}

function missedPacing({ results: { requests, ledger } }: WorkloadInput): Message | null {
  if (requests.pacingMissed === undefined) return null
  return flowMsg('pacing.missed', { n: count(requests.pacingMissed), completed: count(ledger.completed) })
}

const REDIRECT = /^30[12378]$/

/** Usually the login has failed. Someone who tests redirects on purpose has a check that names their status. */
function onlyRedirects({ results: { statusCodes, checks } }: WarningInput): Message | null {
  const statuses = Object.keys(statusCodes)
  if (statuses.length === 0 || !statuses.every((status) => REDIRECT.test(status))) return null
  const isExpected = checks.some(
    ({ expression }) =>
      statuses.some((status) => expression.includes(status)) || /status in .*\b3(?:xx|00-)/.test(expression),
  )
  return isExpected ? null : msg('warning.redirects', { statuses: statuses.join(', ') })
}

/** The texts blame the target or a limit, so they need a result that can be trusted. */
function rateNotReached({ cause, evidence }: WarningInput): Message | null {
  if (evidence.responses === 0 || (cause !== 'no-thresholds' && !isByThresholds(cause))) return null
  if (fallsShort(evidence)) return shortOfRateText('warning', evidence)
  const { connections } = evidence.limits
  return cause === 'threshold-failed' && connections !== null
    ? msg('warning.connections.busy', { connections: count(connections) })
    : null
}

/** As in k6, the thresholds of a script pass without any values, for example if a tag in them is misspelled. */
export function unmeasuredThresholds(thresholds: readonly JudgedThreshold[]): Message | null {
  const [first, ...others] = thresholds.filter(({ value, ok }) => ok && value === null)
  if (first === undefined) return null
  const { expression } = shownThreshold(first)
  return others.length === 0
    ? msg('remark.unmeasured.one', { expression })
    : msg('remark.unmeasured', { expression, n: others.length + 1 })
}

/** By default, streams count as successful as soon as they end, even if they delivered nothing. */
function emptyStreams({ spec, results: { stream, ledger } }: WorkloadInput): Message | null {
  if (stream?.chunks !== 0 || stream.firstText !== undefined || ledger.completed === ledger.failed) return null
  const ending = (spec.steps ?? [spec]).map(({ request }) => request).filter(({ hold }) => hold === undefined)
  const mode = ending.find((request) => request.stream !== undefined)?.stream
  // Held connections have their own warning.
  return mode === undefined && (stream.held !== undefined || holdsConnections(spec))
    ? null
    : msg(`remark.empty.${mode ?? 'grpc'}`)
}

/** If more messages match than were waited for, it is unknown which of them were the replies, or they go unchecked. */
function manyExtraReplies({ results: { requests, ledger } }: WorkloadInput): Message | null {
  const { extraReplies = 0, unreadMessages = 0 } = requests
  const most = SIGNIFICANT_SHARE * ledger.completed
  if (extraReplies > most) return socketMsg('warning.extra-replies', { n: count(extraReplies) })
  return unreadMessages > most ? socketMsg('warning.extra-replies.unread', { n: count(unreadMessages) }) : null
}

/** The limit for a step's failures if the task has no error threshold. */
const USUAL_LIMIT: Threshold = { metric: 'errors', operator: '<', limit: 1 }

/**
 * Reports frequent failures of steps with `onFailure: continue`. These do not fail their iteration, so only a threshold
 * on the step would catch them.
 */
function continuedSteps({ spec, results: { steps, thresholds } }: WorkloadInput): Message | null {
  const limits = thresholds.flatMap(({ expression }) => {
    const parsed = parseThreshold(expression)
    return parsed.ok && parsed.threshold.metric === 'errors' ? [parsed.threshold] : []
  })
  const limit = limits.find(({ step, operator }) => step === undefined && operator.startsWith('<')) ?? USUAL_LIMIT
  const continuing = new Set(spec.steps?.flatMap(({ name, onFailure }) => (onFailure === 'continue' ? [name] : [])))
  const unnoticed = steps
    .filter(({ name, failed }) => failed > 0 && continuing.has(name) && !limits.some(({ step }) => step === name))
    .filter(({ failed, requests }) => !holds((100 * failed) / requests, limit.operator, limit.limit))
    .toSorted((a, b) => b.failed - a.failed)
  const [worst] = unnoticed
  if (worst === undefined) return null
  return msg('remark.continued', {
    n: count(unnoticed.reduce((sum, { failed }) => sum + failed, 0)),
    threshold: formatThreshold({ ...limit, step: worst.name }),
  })
}

/** The headlines of the other causes say by themselves that the run was stopped. */
function stoppedEarly({ cause, stoppedAtMs, results }: WarningInput): Message | null {
  if (stoppedAtMs === null || !isByThresholds(cause)) return null
  const [at, expression] = [elapsed(stoppedAtMs), stoppedByThreshold(results)]
  return expression === undefined ? msg('warning.stopped', { at }) : msg('warning.abortOnFail', { at, expression })
}

/** The master stores this warning, and the process that started the run removes it after the teardown. */
function missingTeardown({ spec, isScenario }: WarningInput): Message | null {
  return !isScenario && hasTeardown(spec) ? msg('warning.teardown-missing') : null
}

/**
 * Turns the verdict of an active run into a warning while many requests fail. Its thresholds may ignore errors, or
 * average them over a long run.
 */
export function withLiveErrors(verdict: LiveVerdict, run: RunFigures, evidence: Evidence): LiveVerdict {
  const sentence = verdict.tone === 'ok' || verdict.tone === 'plain' ? manyLiveErrors(run, evidence) : null
  return sentence === null ? verdict : { ...verdict, sentence, tone: 'warn' }
}

function manyLiveErrors(run: RunFigures, { totals, thresholds }: Evidence): Message | null {
  const recent = run.recent()
  if ((recent.errorRate ?? 0) > SIGNIFICANT_SHARE) return msg('live.errors.recent', { errors: shownErrors(recent) })
  if (thresholds.some(judgesErrors)) return null
  // A request can fail long before its iteration ends, or without failing it.
  const ofRequests = totals.endedRequests && failedShare(totals.endedRequests)
  const share = Math.max(totals.errorRate ?? 0, ofRequests ?? 0)
  return share > SIGNIFICANT_SHARE ? msg('live.errors', { errors: shownErrors(totals) }) : null
}
