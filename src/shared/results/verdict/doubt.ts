import { latency, percent } from '../../format.ts'
import { msg } from '../../messages/en/results.ts'
import type { Message } from '../../messages/message.ts'
import { fallsShort, type Evidence } from '../counting/figures/evidence.ts'
import { coveredMs, LASTING_MS, type HealthRange } from '../health-ranges.ts'
import { shownThreshold } from '../counting/figures/threshold-value.ts'
import { firstDelayedPercentile } from '../counting/figures/without-delay.ts'
import type { Cause } from '../ending.ts'
import { missedInPause, pauseText } from '../counting/figures/paused.ts'

/** Problems count if they affect more than this share of the run. */
const SIGNIFICANT_SHARE = 0.05
/** In a run without thresholds, a shorter delay is only a remark, even if the responses were faster still, ms. */
const SMALL_DELAY_MS = 5

/** Why the generators make a result untrustworthy. */
export interface Doubt {
  cause: Extract<Cause, 'generator-cpu' | 'generator-late' | 'delayed-figures'>
  sentence: Message
}

/**
 * Decides whether the generators make a result untrustworthy. Returns the reason, or null if their delay cannot have
 * changed the outcome. Delay alone is not a reason. It is one if
 *
 * - more than 5 % of the load was not sent in time, or a saturated generator did not reach the target rate,
 * - a threshold passes with the delay and fails without it, or the reverse, and no other threshold fails regardless,
 * - there are no thresholds, and the delay persisted and may be at least 5 ms and more than a tenth of a displayed
 *   percentile.
 */
export function doubtOf(evidence: Evidence): Doubt | null {
  const doubt = effectOfDelay(evidence)
  if (doubt === null) return null
  // If the generator lacked sockets for long, the verdict names this cause, because the user can remove it.
  const exhausted = longestProblem({ ...evidence, health: evidence.health.filter(isExhaustion) })
  if (exhausted !== null) return doubtFromProblem(exhausted, evidence)
  const { code: step } = evidence.heldBack
  return step === undefined ? doubt : { ...doubt, sentence: msg('verdict.code', { sentence: doubt.sentence, step }) }
}

function effectOfDelay(evidence: Evidence): Doubt | null {
  const {
    totals: { planned },
    heldBack,
    thresholds,
    errorLimit,
  } = evidence
  if (heldBack.unsent > SIGNIFICANT_SHARE * planned) return unsentLoad(evidence)
  const wasSaturated = heldBack.saturated > SIGNIFICANT_SHARE * planned
  if (wasSaturated && (fallsShort(evidence) || errorLimit !== null)) return unsentLoad(evidence)
  // The run was stopped because of its errors; no delay can change that.
  if (errorLimit !== null) return null
  if (thresholds.length > 0) return thresholdInDoubt(evidence)
  return longestProblem(evidence) === null ? null : percentileInDoubt(evidence)
}

/** The longest problem of a generator, if problems took at least one second and more than 5 % of the run. */
export function longestProblem({
  health,
  fromMs,
  toMs,
}: Pick<Evidence, 'health' | 'fromMs' | 'toMs'>): LongestProblem | null {
  const lasting = lastingProblems(health.filter(isDelay), toMs - fromMs)
  const covered = coveredMs(lasting, fromMs, toMs)
  return covered >= 1000 && covered > SIGNIFICANT_SHARE * (toMs - fromMs) ? longestOf(lasting, fromMs, toMs) : null
}

/** Whether the generators had no pause, no lasting problem, and no shorter one that puts the result in doubt. */
export function wereGeneratorsHealthy(evidence: Evidence): boolean {
  return pauseText(evidence) === null && longestProblem(evidence) === null && doubtOf(evidence) === null
}

type LongestProblem = HealthRange & { coveredMs: number }

function unsentLoad(evidence: Evidence): Doubt {
  const { health, fromMs, toMs, totals, heldBack } = evidence
  const paused = missedInPause(evidence, Math.max(heldBack.unsent, heldBack.saturated) / totals.planned)
  if (paused !== null) return { cause: 'generator-late', sentence: paused }
  const worst = longestOf(health, fromMs, toMs)
  if (worst === null || (worst.others === undefined && (worst.kind === 'schedule-lag' || worst.kind === 'loop-lag')))
    return {
      cause: 'generator-late',
      sentence: msg('verdict.unsent', { part: percent(heldBack.unsent / totals.planned) }),
    }
  return doubtFromProblem(worst, evidence)
}

function doubtFromProblem(worst: LongestProblem, { fromMs, toMs }: Evidence): Doubt {
  const kind = worst.others === true ? 'others' : worst.kind
  const sentence = msg(`verdict.generator.${kind}`, {
    node: worst.node,
    seconds: Math.round(worst.coveredMs / 1000),
    total: Math.ceil((toMs - fromMs) / 1000),
  })
  return { cause: kind === 'cpu' ? 'generator-cpu' : 'generator-late', sentence }
}

function thresholdInDoubt(evidence: Evidence): Doubt | null {
  const { thresholds } = evidence
  if (thresholds.some(({ ok, withoutDelay }) => !ok && withoutDelay === undefined)) return null
  const first = thresholds.find(({ withoutDelay }) => withoutDelay !== undefined)
  if (first === undefined) return null
  const figures = shownThreshold(first)
  // A pause changes rates and counts, but it is left out of all times.
  const pause = first.unit === 'ms' ? null : pauseText(evidence)
  if (pause !== null)
    return { cause: 'generator-late', sentence: msg('verdict.paused.threshold', { ...figures, pause }) }
  const node = nodeWithBusyCpu(evidence)
  const sentence = node === null ? msg('verdict.doubt', figures) : msg('verdict.doubt.others', { ...figures, node })
  return { cause: 'generator-late', sentence }
}

function percentileInDoubt(evidence: Evidence): Doubt | null {
  const figures = delayedPercentile(evidence, SMALL_DELAY_MS)
  if (figures === null) return null
  const node = nodeWithBusyCpu(evidence)
  const sentence =
    node === null ? msg('verdict.doubt.figure', figures) : msg('verdict.doubt.figure.others', { ...figures, node })
  return { cause: 'delayed-figures', sentence }
}

/** Describes a lasting delay that is too small for doubt, in a run without thresholds. */
export function smallDelayOf(evidence: Evidence): Message | null {
  const figures =
    longestProblem(evidence) === null || doubtOf(evidence) !== null ? null : delayedPercentile(evidence, 0)
  return figures === null ? null : msg('remark.small-delay', figures)
}

function delayedPercentile(
  { totals, ownDelay }: Evidence,
  minDelayMs: number,
): Record<'name' | 'value' | 'delay', string> | null {
  const name = firstDelayedPercentile(totals, ownDelay, minDelayMs)
  return name === null ? null : { name, value: latency(totals[name]), delay: latency(ownDelay[name]) }
}

/**
 * The node whose CPU was used by other programs, if that was the main problem. This case has its own message, because
 * the user can close those programs.
 */
function nodeWithBusyCpu({ health, fromMs, toMs }: Evidence): string | null {
  const worst = longestOf(health, fromMs, toMs)
  return worst?.others === true ? worst.node : null
}

/**
 * Problems long enough to affect the verdict: at least 3 s without interruption, or the whole run if it is shorter.
 * Running out of ports or sockets always counts, because each affected request was never sent.
 */
function lastingProblems(health: readonly HealthRange[], runMs: number): HealthRange[] {
  return health.filter((range) => isExhaustion(range) || range.untilMs - range.atMs >= Math.min(LASTING_MS, runMs))
}

/** A pause delays no request: the load that was due in it is not sent. */
function isDelay({ paused }: HealthRange): boolean {
  return paused !== true
}

function isExhaustion({ kind }: HealthRange): boolean {
  return kind === 'ports' || kind === 'sockets'
}

/** The node and kind of problem with the longest total duration. */
function longestOf(health: readonly HealthRange[], fromMs: number, toMs: number): LongestProblem | null {
  const groups = Map.groupBy(health.filter(isDelay), ({ node, kind }) => `${kind} ${node}`)
  const worst = [...groups.values()]
    .map((ranges) => ({ ...ranges.at(-1)!, coveredMs: coveredMs(ranges, fromMs, toMs) }))
    .sort((a, b) => b.coveredMs - a.coveredMs)[0]
  return worst ?? null
}
