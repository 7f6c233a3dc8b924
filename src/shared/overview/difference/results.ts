import { obstaclesOf, warningsOf, type ComparableRun } from '../../compare/compare.ts'
import type { ComparedResult, Comparison, FullComparison } from '../../compare/comparison.ts'
import type { MessageData } from '../../messages/message.ts'
import { rateUnitOf, unitOfSummary } from '../../results/counting/figures/iterations.ts'
import { BY_THRESHOLDS, type Remark } from '../../results/ending.ts'
import { allThresholds } from '../../results/scenarios/all-thresholds.ts'
import type { Summary } from '../../results/summary.ts'
import { totalsOfSummary } from '../../results/views/totals.ts'
import { loadOfSummary } from '../reached-load.ts'
import { isBelowTarget } from '../verdict.ts'

/** @param runs those of the comparison. */
export function withResults(comparison: Comparison, runs: readonly ComparableRun[]): FullComparison {
  const results = runs.map((run, i): ComparedResult => {
    if (i === 0 || runs.length === 2) return comparedResult(run)
    const two = [runs[0]!, run]
    const comparable = obstaclesOf(two.map(({ summary }) => summary)).length === 0
    return { ...comparedResult(run), withFirst: { comparable, warnings: warningsOf(two) } }
  })
  return { ...comparison, results }
}

/** For a report, which embeds their texts. */
export function messagesInResults(results: readonly ComparedResult[]): MessageData[] {
  return results.flatMap(({ errors, cautions, withFirst }) => [
    ...[...errors, ...cautions].flatMap(({ messages }) => Object.values(messages ?? {})),
    ...(withFirst?.warnings ?? []),
  ])
}

function comparedResult({ summary, spec }: ComparableRun): ComparedResult {
  const totals = totalsOfSummary(summary, rateUnitOf(summary))
  const { achievedRate: achieved, targetRate: target } = totals
  const { environment } = summary.run
  const stop = summary.events.find(({ kind, detail }) => kind === 'stop-requested' && detail['scenario'] === undefined)
  return {
    outcome: summary.ending.outcome,
    load: loadOfSummary(summary, spec),
    unit: unitOfSummary(summary),
    ...(target !== null && isBelowTarget(totals) && { shortRate: { achieved, target } }),
    ...(stop && { stoppedAtMs: stop.atMs }),
    ...(environment !== undefined && { environment }),
    thresholds: allThresholds(summary),
    errors: summary.errors.map(({ samples: _, firstAtMs: __, answers: ___, ...group }) => group),
    cautions: cautionsOf(summary),
  }
}

function cautionsOf(summary: Summary): Remark[] {
  const { outcome, cause, warnings } = summary.ending
  // The comparison itself says what is not trustworthy.
  const isInSentence = !BY_THRESHOLDS.has(cause) && outcome !== 'not-trustworthy'
  return [
    ...(isInSentence ? [{ text: summary.reason, messages: { text: summary.sentence } }] : []),
    ...warnings.filter(({ kind }) => kind !== 'stopped'),
  ]
}
