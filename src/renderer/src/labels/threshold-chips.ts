import { elapsed } from '../../../shared/format.ts'
import { thresholdLabel, thresholdValue } from '../../../shared/results/views/labels.ts'
import type { ThresholdResult } from '../../../shared/results/summary.ts'
import type { Text } from '../locales/use-text.ts'

/** A threshold for display: `p99 < 100 ms`, its value, and whether it is met. */
export interface ThresholdChip {
  key: string
  label: string
  value: string
  state: keyof typeof MARKS
  /** The text that says since when the threshold has not been met. */
  since: string | undefined
}

export const MARKS = { holds: '✓', partly: '▲', fails: '✕', pending: '○', unknown: '○' } as const

export function thresholdChips(results: readonly ThresholdResult[], t: Text['t']): ThresholdChip[] {
  return results.map((result) => ({
    key: result.expression,
    label: thresholdLabel(result.expression, t),
    value: thresholdValue(result),
    state: stateOf(result),
    since: result.failingSinceMs === null ? undefined : t('run.failingSince', { time: elapsed(result.failingSinceMs) }),
  }))
}

function stateOf({ value, ok, pending, missedBy }: ThresholdResult): ThresholdChip['state'] {
  if (value === null) return 'unknown'
  if (ok && missedBy !== undefined) return 'partly'
  return pending === true ? 'pending' : ok ? 'holds' : 'fails'
}
