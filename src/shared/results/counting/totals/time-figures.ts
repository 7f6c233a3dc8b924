import { significant } from '../../../format.ts'
import type { Histogram } from '../../histogram.ts'
import type { Distribution, ThresholdResult } from '../../summary.ts'
import type { Stat } from '../../../task/thresholds/threshold.ts'

/** A statistic of a histogram in ms, unrounded, for thresholds. */
export function statMs(histogram: Histogram, stat: Stat): number | null {
  const us = typeof stat === 'number' ? histogram.percentile(stat) : histogram[stat]
  return us === null ? null : us / 1000
}

/** A statistic of a histogram in ms, with 3 significant digits, for display. */
export function shownMs(histogram: Histogram, stat: Stat): number | null {
  return significant(statMs(histogram, stat))
}

export function distributionOf(histogram: Histogram): Distribution {
  const ms = (stat: Stat): number | null => shownMs(histogram, stat)
  return {
    unit: 'ms',
    min: ms('min'),
    mean: ms('mean'),
    p50: ms(50),
    p75: ms(75),
    p90: ms(90),
    p95: ms(95),
    p99: ms(99),
    'p99.9': ms(99.9),
    'p99.99': ms(99.99),
    max: ms('max'),
  }
}

/**
 * Rounds the value of a threshold for display: times to 3 significant digits, percentages and rates to 6, so that 99.97
 * does not become 100. Whole numbers without a unit are exact.
 */
export function roundedFigure(value: number | null, unit: ThresholdResult['unit']): number | null {
  if (value === null || (unit === '' && Number.isInteger(value))) return value
  return unit === 'ms' ? significant(value) : Number(value.toPrecision(6))
}
