import { FAILED_REQUESTS } from '../../task/thresholds/k6-metrics.ts'
import type { Threshold, ThresholdFigures } from '../../task/thresholds/threshold.ts'
import type { Tally } from '../sample.ts'
import { OTHER_NAMES } from './found-names.ts'

/**
 * What a node or master of an older version has left out: times by status, or the results of some requests, groups or
 * metrics of a script. These versions keep only the first 100 names of each kind, whatever the thresholds name.
 */
export type Unreported = 'statuses' | 'steps' | 'metrics'

export const OLDER_MAX_NAMES = 100

/** @param responses how many response times the tally contains. */
export function unreportedIn(
  { statusTimes, names, metrics = [] }: Pick<Tally, 'statusTimes' | 'names' | 'metrics'>,
  responses: number,
): Unreported[] {
  if (statusTimes !== undefined) return []
  const unreported: Unreported[] = responses > 0 ? ['statuses'] : []
  if (names?.steps.some(({ name }) => name === OTHER_NAMES.requests || name === OTHER_NAMES.groups) === true)
    unreported.push('steps')
  if (metrics.length >= OLDER_MAX_NAMES) unreported.push('metrics')
  return unreported
}

/** Whether some of the values that a threshold is about may be missing. */
export function isIncomplete(
  { step, status, metric }: Threshold,
  unreported: ReadonlySet<Unreported>,
  figures: Pick<ThresholdFigures, 'ofStep' | 'ofMetric'>,
): boolean {
  if (unreported.size === 0) return false
  // All versions count the statuses of the whole run.
  if (status !== undefined && unreported.has('statuses')) return step !== undefined || metric !== 'requests'
  if (step === undefined || step === FAILED_REQUESTS) return false
  if (figures.ofStep(step) !== null) return unreported.has('steps')
  const isMetric = metric === 'custom' || figures.ofMetric(step) !== null
  return unreported.has('metrics') || (!isMetric && unreported.has('steps'))
}
