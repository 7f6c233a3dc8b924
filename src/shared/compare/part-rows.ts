import type { ComparisonTextKey } from '../locales/comparison.ts'
import type { Words } from '../locales/words.ts'
import { isInDoubt, isUndecided, type ComparedPart } from './cannot-tell.ts'
import { metricName, partName } from './change-text.ts'
import type { Change, ComparedMetric } from './compare.ts'
import type { RowMetric } from './metrics.ts'

/** A row of a table of compared figures. */
export type FigureRow = ComparedMetric & { label: string }

export interface FigureRows {
  rows: FigureRow[]
  /** Says how many parts are left out; empty if none is. */
  note: string
}

const MAX_PARTS = 50
const ALWAYS_SHOWN: readonly RowMetric[] = ['p50', 'p95', 'firstText.p95', 'tokensPerSecond.p50', 'answerTokens']

/** A row for each figure of a run or a scenario. */
export function metricRows(metrics: readonly ComparedMetric[], words: Words<ComparisonTextKey>): FigureRow[] {
  return metrics.map((metric) => ({ ...metric, label: metricName(metric.metric, words) }))
}

/**
 * Rows for steps or scenarios: the main figures, and every other figure that has changed or may have. Parts that are worse come
 * first, then better ones, then those that are left open.
 */
export function partRows(parts: readonly ComparedPart[], words: Words<ComparisonTextKey>): FigureRows {
  const shown = parts.toSorted((a, b) => orderOf(a) - orderOf(b)).slice(0, MAX_PARTS)
  return {
    rows: shown.flatMap((part) =>
      part.metrics
        .filter((metric) => isShown(part, metric))
        .map((metric) => ({ ...metric, label: `${partName(part, words)}: ${metricName(metric.metric, words)}` })),
    ),
    note: parts.length > MAX_PARTS ? words('compare.leftOut', { count: parts.length - MAX_PARTS }) : '',
  }
}

function hasChanged(metric: ComparedMetric): boolean {
  return has(metric, 'worse') || has(metric, 'better') || has(metric, 'tolerated')
}

function isShown(part: ComparedPart, compared: ComparedMetric): boolean {
  const { metric, figures } = compared
  return ALWAYS_SHOWN.includes(metric) || hasChanged(compared) || figures.some((one) => isInDoubt(part, metric, one))
}

function orderOf(part: ComparedPart): number {
  if (part.metrics.some((metric) => has(metric, 'worse'))) return 0
  if (part.metrics.some(hasChanged)) return 1
  return isUndecided(part) ? 2 : 3
}

function has({ figures }: ComparedMetric, wanted: Change): boolean {
  return figures.some(({ verdict }) => verdict === wanted)
}
