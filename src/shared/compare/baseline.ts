import { msg } from '../messages/en/results.ts'
import { Message } from '../messages/message.ts'
import { OUTCOME_MARKS } from '../results/ending.ts'
import { compareRuns, obstaclesOf, type ComparableRun, type Comparison } from './compare.ts'
import { notJudged } from './judge.ts'
import { otherCourse } from './other-load.ts'

/**
 * Why a run is not compared with its baseline, or with earlier runs in its history; null if it is. Nobody has chosen such
 * a pair, so this is stricter than a comparison that a user asks for.
 */
export function whyNotCompared(base: ComparableRun, run: ComparableRun): Message | null {
  return obstaclesOf([base.summary, run.summary])[0] ?? otherCourse(base, run) ?? otherLimit(base, run)
}

/** Users whom a machine has held back send less, however fast the target is. */
function otherLimit(...runs: [ComparableRun, ComparableRun]): Message | null {
  const [one, other] = runs.map(({ summary }) => summary.ending.warnings.some(({ kind }) => kind === 'users-held-back'))
  return one === other ? null : msg('compare.heldBack')
}

/** Says that a baseline has failed or cannot be trusted, so that a run which is no worse may still be bad. */
export function doubtOfBaseline({ summary: { verdict, ending, sentence, reason } }: ComparableRun): Message | null {
  const why = { reason: new Message(sentence, reason) }
  if (verdict === 'not-trustworthy') return msg('compare.untrustedBaseline', why)
  return OUTCOME_MARKS[ending.outcome].tone === 'bad' ? msg('compare.failedBaseline', why) : null
}

/** If the run cannot be compared, the result has no changes, and the reason as its only warning. */
export function compareWithBaseline(base: ComparableRun, run: ComparableRun): Comparison {
  const comparison = compareRuns([base, run])
  const reason = whyNotCompared(base, run)
  if (reason === null) {
    const doubt = doubtOfBaseline(base)
    return doubt === null ? comparison : { ...comparison, warnings: [doubt, ...comparison.warnings] }
  }
  const { schema, runs, differences, tolerances, metrics } = comparison
  return {
    schema,
    runs,
    differences,
    tolerances,
    comparable: false,
    verdict: 'not-comparable',
    warnings: [reason],
    metrics: metrics.map((metric) => ({ ...metric, figures: metric.figures.map(({ value }) => notJudged(value)) })),
  }
}
