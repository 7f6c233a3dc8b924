import { lacksResponse, unansweredRequests } from '../counting/totals/answers.ts'
import { count, elapsed, latency, percent, rate } from '../../format.ts'
import { OWN_FAULTS } from '../../errors.ts'
import { isRemainder } from '../counting/totals/error-groups.ts'
import { doubtOf, longestProblem, wereGeneratorsHealthy } from './doubt.ts'
import { fallsShort, type Evidence, type JudgedThreshold } from '../counting/figures/evidence.ts'
import type { Summary } from '../summary.ts'
import { shownErrors, shownThreshold } from '../counting/figures/threshold-value.ts'
import { msg } from '../../messages/en/results.ts'
import { messageOfField, type Message, type Text } from '../../messages/message.ts'
import type { Cause } from '../ending.ts'
import type { Judged } from './decide-ending.ts'
import { causeOfFailure } from '../outcome.ts'
import { missedInPause, pauseText } from '../counting/figures/paused.ts'
import type { Interruption } from '../interruptions.ts'
import {
  decisiveAmong,
  failedSoFar,
  firstLoss,
  interruptedBy,
  isDeparture,
  lossText,
  lostMachines,
} from './first-cause.ts'
import { slowPart } from './name-warnings.ts'
import { thresholdValue } from '../views/labels.ts'
import { unitOfTotals } from '../views/rate-units.ts'

export type Tone = 'ok' | 'bad' | 'warn' | 'pending' | 'plain'

/** A judgement without its warnings. */
export type Headline = Pick<Judged, 'cause' | 'verdict' | 'sentence'>

/** `named`: the interruption that the sentence names. */
type Explained = Headline & { named?: Interruption | undefined }

/** The state of a run that continues. `cause` says how it would end now, and is missing while nothing is measured. */
export interface LiveVerdict {
  cause?: Cause
  sentence: Message
  tone: Tone
}

interface Circumstances {
  status: Summary['status']
  /** Why the run could not be executed. */
  failure?: Text | undefined
  /** Gives a verdict even if the generator was saturated. */
  allowSaturated: boolean
  /** The run was ordered to stop before its end. */
  stopped: boolean
  /** The threshold that has stopped the run. */
  stoppedBy: string | null
}

/**
 * A result is not trustworthy if more than this share of the load was not sent. If more than this share failed, the
 * run gets a warning.
 */
export const SIGNIFICANT_SHARE = 0.05
/** At most this many lost nodes are named; the others are only counted. */
const MAX_NAMES = 3

/**
 * Judges the load of a run. The first problem in this list decides, because it makes the later ones meaningless:
 * - a run that could not be executed, or was interrupted or aborted,
 * - an inconsistent ledger,
 * - a load that differs from the requested one,
 * - a script that failed the run,
 * - generator delay that may have changed the outcome (`doubt.ts`),
 * - a target that never responded,
 * - too many failures to continue,
 * - failed thresholds.
 */
export function verdictOf(evidence: Evidence, circumstances: Circumstances): Explained & Pick<Judged, 'warnings'> {
  const [interrupted, measured] = [byInterruption(evidence, circumstances), byResults(evidence, circumstances)]
  const headline = { ...(interrupted ?? measured), warnings: interrupted === null ? [] : failedSoFar(measured) }
  const isByLoss = headline.cause === 'load-differs' || headline.cause === 'aborted'
  return { named: isByLoss ? firstLoss(evidence.interruptions) : undefined, ...headline }
}

/** Null if no interruption decides, or if the load was already spoilt by an earlier one. */
function byInterruption(evidence: Evidence, { status }: Pick<Circumstances, 'status'>): Explained | null {
  const [named, loss] = [decisiveAmong(evidence.interruptions), firstLoss(evidence.interruptions)]
  if (named === undefined) return null
  // Load is lost while a loop is not recognised yet, and its node may be given up first.
  if (named.cause === 'endless-code') return { ...interruptedBy(named), named }
  if (status === 'failed') return null
  const isLater = loss !== undefined && loss.atMs > 0 && loss.atMs < named.atMs
  // The nodes have left for the upgrade.
  if (named.cause === 'release-changed' && (!isLater || isDeparture(loss))) return { ...interruptedBy(named), named }
  if (named.cause === 'no-node-left' && (!isLater || isDeparture(loss))) {
    const missing = missingShare(evidence)
    const sentence = missing > 0 ? lossText('verdict', named, percent(missing)) : null
    return { ...interruptedBy(named), ...(sentence && { sentence }), named }
  }
  const deviation = isLater ? loadDeviation('verdict', evidence) : null
  return deviation === null ? { ...interruptedBy(named), named } : untrusted('load-differs', deviation)
}

function byResults(evidence: Evidence, circumstances: Circumstances): Headline {
  const { imbalance, scriptFailure = null } = evidence
  const { status, failure = '–', allowSaturated } = circumstances
  if (status === 'failed') {
    const sentence = msg('verdict.could-not-run', { reason: failure })
    return { cause: causeOfFailure(sentence), verdict: 'no-thresholds', sentence }
  }
  if (status === 'aborted') return untrusted('aborted', whyAborted(evidence))
  if (imbalance !== null) return untrusted('counts-differ', msg('verdict.imbalance', { what: imbalance }))
  // If a script has ended the run, the iterations that it prevented are no reason for doubt.
  if (scriptFailure?.endsRun === true)
    return failed('script-aborted', msg('verdict.script-ended', { reason: scriptFailure.reason }))
  const deviation = loadDeviation('verdict', evidence)
  if (deviation !== null) return untrusted('load-differs', deviation)
  if (scriptFailure !== null)
    return failed('script-marked-failed', msg('verdict.script-failed', { reason: scriptFailure.reason }))
  const doubt = allowSaturated || (evidence.responses === 0 && !isGeneratorFault(evidence)) ? null : doubtOf(evidence)
  if (doubt !== null) return untrusted(doubt.cause, doubt.sentence)
  return withoutResponse(evidence) ?? byLimits(evidence, circumstances)
}

function whyAborted({ interruptions, toMs }: Evidence): Message {
  const [loss, at] = [firstLoss(interruptions), elapsed(toMs)]
  if (loss?.cause === 'redis-full') return msg('verdict.died.full', { at })
  const isUnexplained = loss === undefined || loss.cause === 'node-lost' || loss.atMs === 0
  return isUnexplained ? msg('verdict.died', { at }) : interruptedBy(loss).sentence
}

/** Null if there were responses, or if the thresholds of a script decide, which can measure other things. */
function withoutResponse(evidence: Evidence): Headline | null {
  const sentence = noResponse(evidence)
  if (sentence === null) return null
  const hasLimit = evidence.thresholds.length > 0 || evidence.errorLimit !== null
  const hasStarted = evidence.totals.started > 0
  if (evidence.isScript === true)
    return hasStarted && !hasLimit ? { cause: 'script-no-response', verdict: 'no-thresholds', sentence } : null
  if (hasStarted) return { cause: 'no-response', verdict: hasLimit ? 'failed' : 'no-thresholds', sentence }
  return hasLimit ? failed('threshold-failed', sentence) : null
}

/** Judges a usable result by the limit for errors and by its thresholds. */
function byLimits({ errorLimit, thresholds, totals, toMs }: Evidence, { stopped, stoppedBy }: Circumstances): Headline {
  const at = elapsed(toMs)
  const kind = totals.endedRequests === undefined ? '' : '.steps'
  if (errorLimit !== null)
    return failed(
      'error-limit',
      msg(`verdict.error-limit${kind}`, {
        at,
        errors: percent(errorLimit.errorRate),
        limit: percent(errorLimit.limit),
      }),
    )
  if (stoppedBy !== null && thresholds.every(({ ok }) => ok))
    return failed('threshold-stopped-run', msg('verdict.threshold-stop', { at, expression: stoppedBy }))
  if (thresholds.length > 0) return byThresholds(thresholds, totals.completed)
  const both = totals.failed + (totals.endedRequests?.failed ?? 0) > 0 ? kind : ''
  const figures = { p99: latency(totals.p99), errors: both === '' ? percent(totals.errorRate) : shownErrors(totals) }
  const sentence = stopped ? msg(`verdict.aborted${both}`, { ...figures, at }) : msg(`verdict.done${both}`, figures)
  return { cause: 'no-thresholds', verdict: 'no-thresholds', sentence }
}

/** @param completed the number of completed iterations. */
export function byThresholds(thresholds: readonly JudgedThreshold[], completed: number): Headline {
  return thresholds.every(({ ok }) => ok)
    ? { cause: 'thresholds-met', verdict: 'passed', sentence: passedThresholdsText('verdict.passed', thresholds) }
    : failed('threshold-failed', failedThresholdsText(thresholds, completed))
}

/** Whether the thresholds alone have decided. */
export function isByThresholds(cause: Cause | undefined): boolean {
  return cause === 'thresholds-met' || cause === 'threshold-failed'
}

/**
 * The current explanation of the verdict while the run continues. The run is still in its warm-up if `toMs` is not
 * after `fromMs`.
 */
export function liveVerdict(evidence: Evidence): LiveVerdict {
  const { fromMs, toMs, totals } = evidence
  if (toMs <= fromMs)
    return {
      sentence: fromMs > 0 ? msg('verdict.warming-up', { until: elapsed(fromMs) }) : msg('verdict.starting'),
      tone: 'pending',
    }
  const interrupted = byInterruption(evidence, { status: 'finished' })
  if (interrupted !== null) return { cause: interrupted.cause, sentence: interrupted.sentence, tone: 'warn' }
  const deviation = loadDeviation('live', evidence)
  if (deviation !== null) return { cause: 'load-differs', sentence: deviation, tone: 'warn' }
  const isUnanswered = evidence.responses === 0 && totals.failed > 0
  const doubt = isUnanswered && !isGeneratorFault(evidence) ? null : doubtOf(evidence)
  if (doubt !== null) return { cause: doubt.cause, sentence: liveDoubt(evidence, doubt.sentence), tone: 'warn' }
  if (isUnanswered)
    return {
      cause: 'no-response',
      sentence: msg('live.unanswered', {
        message: evidence.errors[0] === undefined ? '–' : messageOfField(evidence.errors[0], 'message'),
      }),
      tone: 'bad',
    }
  const { thresholds } = evidence
  const cause = thresholds.length === 0 ? 'no-thresholds' : byThresholds(thresholds, totals.completed).cause
  return { cause, ...liveThresholds(evidence) }
}

function liveThresholds(evidence: Evidence): LiveVerdict {
  const { thresholds, totals } = evidence
  const failing = thresholds.find(({ ok }) => !ok)
  // Some thresholds can only fail at the end of their scenario, so they have no "failing since" time.
  if (failing?.failingSinceMs === null)
    return { sentence: failedThresholdsText(thresholds, totals.completed), tone: 'bad' }
  if (failing !== undefined)
    return {
      sentence: msg('live.failing', {
        ...shownThreshold(failing),
        ...(failing.worst && { value: thresholdValue(failing) }),
        since: elapsed(failing.failingSinceMs),
      }),
      tone: 'bad',
    }
  if (fallsShort(evidence)) return { sentence: shortOfRateText('live', evidence), tone: 'warn' }
  const slow = slowPart(thresholds)
  if (slow !== null) return { sentence: slow, tone: 'warn' }
  const [pending, ...others] = thresholds.filter((threshold) => threshold.pending === true)
  if (pending !== undefined)
    return {
      sentence:
        others.length === 0
          ? msg('live.pending.one', shownThreshold(pending))
          : msg('live.pending', { n: others.length + 1 }),
      tone: 'plain',
    }
  return thresholds.length === 0
    ? { sentence: msg('live.running'), tone: 'plain' }
    : { sentence: passedThresholdsText('live.passing', thresholds), tone: 'ok' }
}

/** Shows the problem of the generator if there is a lasting one, because the user can do something about it now. */
function liveDoubt(evidence: Evidence, doubt: Message): Message {
  const worst = longestProblem(evidence)
  return worst === null || pauseText(evidence) !== null
    ? doubt
    : msg('live.generator', { node: worst.node, detail: messageOfField(worst, 'detail') })
}

/** Reports a load that differs from the requested one: excess arrivals, or more than 5 % missing. */
function loadDeviation(when: 'verdict' | 'live', evidence: Evidence): Message | null {
  const { lost, overload, totals } = evidence
  if (overload > 0) return msg(`${when}.overload`, { n: count(overload) })
  const missing = missingShare(evidence)
  if (missing <= SIGNIFICANT_SHARE) return null
  const loss = firstLoss(evidence.interruptions)
  const [explained, paused] = [lossText(when, loss, percent(missing)), missedInPause(evidence, missing)]
  // A machine that was paused has lost its contact by that.
  const known = loss?.cause === 'cut-off' ? (paused ?? explained) : (explained ?? paused)
  if (known !== null) return known
  if (totals.planned === 0 || lost.count <= SIGNIFICANT_SHARE * totals.planned) return missingUsers(when, evidence)
  const figures = { part: percent(lost.count / totals.planned), n: count(lost.count) }
  const nodes = lostMachines(evidence.interruptions)
  if (nodes.length > 0)
    return msg(`${when}.lost.${lost.areConnectedUsers === true ? 'users' : 'nodes'}`, {
      ...figures,
      nodes: namesOf(nodes),
    })
  return msg(lost.capped ? `${when}.lost.caps` : `${when}.lost`, figures)
}

function missingShare({ lost, totals, missingUsers: ofUsers }: Evidence): number {
  return Math.max(lost.count / Math.max(1, totals.planned), ofUsers)
}

function missingUsers(
  when: 'verdict' | 'live',
  { missingUsers: fraction, limits, interruptions }: Evidence,
): Message | null {
  if (fraction <= SIGNIFICANT_SHARE) return null
  const [part, nodes] = [percent(fraction), lostMachines(interruptions)]
  if (limits.ofNode !== null) return msg(`${when}.missing-users.limit`, { part, most: count(limits.ofNode) })
  return nodes.length > 0
    ? msg(`${when}.missing-users.nodes`, { part, nodes: namesOf(nodes) })
    : msg(`${when}.missing-users`, { part })
}

export function namesOf(nodes: readonly string[]): string {
  const more = nodes.length - MAX_NAMES
  return [...nodes.slice(0, MAX_NAMES), ...(more > 0 ? [`+${more}`] : [])].join(', ')
}

/** Explains why there was no response. Null if there was at least one. */
export function noResponse(evidence: Evidence): Message | null {
  const { totals, responses, errors, endedInWarmup, isScript, hasFailedUnsent, unsentAtEnd = 0, waitedAt } = evidence
  if (responses > 0) return null
  // Dropped iterations could not get a response.
  const n = totals.started > 0 ? totals.started - unsentAtEnd : totals.planned
  if (n <= 0 && unsentAtEnd > 0)
    return waitedAt === undefined
      ? msg('verdict.no-response.waiting')
      : msg('verdict.no-response.rate-limit', { name: waitedAt.name })
  if (n === 0 && endedInWarmup !== null) {
    const { data } = endedInWarmup
    if (data !== null) return msg('verdict.only-warmup.rows', { data })
    return msg(evidence.toMs > evidence.fromMs ? 'verdict.only-warmup.idle' : 'verdict.only-warmup')
  }
  if (n === 0) return msg('verdict.nothing-sent')
  const error = errors.find((one) => !isRemainder(one)) ?? errors[0]
  // An iteration of a script can send any number of requests.
  const key = isScript === true ? 'verdict.no-response.script' : 'verdict.no-response'
  if (error === undefined) return msg(`${key}.silent`, { n: count(n) })
  if (hasFailedUnsent === true && !lacksResponse(error.kind))
    return msg('verdict.no-response.unsent', { message: messageOfField(error, 'message') })
  const isUnreachable = ['refused', 'dns', 'connect-timeout'].includes(error.kind)
  return msg(isUnreachable ? key : `${key}.reason`, { n: count(n), message: messageOfField(error, 'message') })
}

/**
 * Whether the generator caused, or may have caused, most failures. Missing responses then say nothing about the target.
 */
function isGeneratorFault({ errors, heldBack, totals }: Evidence): boolean {
  const kind = errors[0]?.kind
  if (kind === undefined) return false
  return OWN_FAULTS.has(kind) || (kind === 'timeout' && heldBack.saturated > SIGNIFICANT_SHARE * totals.planned)
}

/** Message for a run short of its target rate: the target was too slow, or a limit of the task was too low. */
export function shortOfRateText(key: 'warning' | 'live', evidence: Evidence): Message {
  const { limits, waitedAt } = evidence
  const figures = rates(evidence)
  // The means of a changing rate are not what the target can handle. The findings say that.
  const { peakRate = 0, totals } = evidence
  const hasChanged = key === 'warning' && peakRate > 1.1 * (totals.targetRate ?? Infinity)
  if (hasChanged) figures.target = msg('warning.mean-rate', { rate: figures.target })
  // Requests without a response do not count as handled. If they are what is missing, neither side was too slow.
  const unanswered = unansweredRequests(
    evidence.errors.filter(({ kind }) => kind !== 'timeout' && !OWN_FAULTS.has(kind)),
  )
  const missing = totals.planned * (1 - totals.achievedRate / (totals.targetRate ?? Infinity))
  if (key === 'warning' && unanswered >= 0.7 * missing && unanswered > 0)
    return msg('warning.unanswered', { ...figures, n: count(unanswered) })
  if (limits.maxRate !== null) return msg('warning.max-rate', { ...figures, rate: rate(limits.maxRate, 'req/s') })
  if (waitedAt?.isBottleneck === true) return msg(`${key}.rate-limit`, { ...figures, name: waitedAt.name })
  if (limits.connections !== null)
    return msg(`${key}.connections`, { ...figures, connections: count(limits.connections) })
  if (limits.ofNode !== null) return msg(`${key}.node-limit`, { ...figures, iterations: count(limits.ofNode) })
  if (limits.iterations !== null) return msg(`${key}.iterations`, { ...figures, iterations: count(limits.iterations) })
  if (!wereGeneratorsHealthy(evidence)) return msg('warning.short', figures)
  if (hasChanged) return msg('warning.bound.peak', { peak: rate(peakRate, unitOfTotals(totals)) })
  return key === 'live'
    ? msg('live.bound', { ...figures, waiting: count(evidence.queued + evidence.totals.inFlight) })
    : msg(`${key}.bound`, figures)
}

function rates({ totals }: Evidence): { achieved: string; target: Message | string } {
  const unit = unitOfTotals(totals)
  return { achieved: rate(totals.achievedRate, unit), target: rate(totals.targetRate, unit) }
}

const MAX_NAMED = 3

function failedThresholdsText(thresholds: readonly JudgedThreshold[], completed: number): Message {
  const unmet = thresholds.filter(({ ok }) => !ok)
  const measured = unmet.find(({ value }) => value !== null)
  const figures = shownThreshold(measured ?? unmet[0]!)
  if (measured === undefined)
    return msg(completed === 0 ? 'verdict.failed.incomplete' : 'verdict.failed.unmeasured', {
      expression: figures.expression,
    })
  const others = unmet.filter((one) => one !== measured).map((one) => shownThreshold(one).expression)
  return unmet.length === 1
    ? msg('verdict.failed', figures)
    : msg('verdict.failed.others', {
        ...figures,
        others: others.slice(0, MAX_NAMED).join(', ') + (others.length > MAX_NAMED ? ', …' : ''),
      })
}

function passedThresholdsText(key: 'verdict.passed' | 'live.passing', thresholds: readonly JudgedThreshold[]): Message {
  const [only, ...others] = thresholds
  return only !== undefined && others.length === 0
    ? msg(`${key}.one`, { expression: shownThreshold(only).expression })
    : msg(key, { n: thresholds.length })
}

function failed(cause: Cause, sentence: Message): Headline {
  return { cause, verdict: 'failed', sentence }
}

function untrusted(cause: Cause, sentence: Message): Headline {
  return { cause, verdict: 'not-trustworthy', sentence }
}
