import { matchesStatus } from '../../../task/thresholds/status-filter.ts'
import type { StatusFigures } from '../../../task/thresholds/threshold.ts'
import { Histogram } from '../../histogram.ts'
import type { Distribution, StepResult } from '../../summary.ts'
import { distributionOf, statMs } from '../totals/time-figures.ts'
import type { ResponseTimes } from '../totals/response-times.ts'
import type { StepTotal } from '../totals/step-total.ts'
import type { TallyTotal } from '../totals/tally-total.ts'

/** The response times of each status in a run. Empty if there are none. */
export function statusTimesOf({ times }: Pick<TallyTotal, 'times'>): {
  responseTimeByStatus?: Record<string, Distribution>
} {
  const byStatus = distributions(times.response)
  return Object.keys(byStatus).length === 0 ? {} : { responseTimeByStatus: byStatus }
}

/** The statuses of a step, and their times unless they are the same as those of the whole step. */
export function statusesOfStep(times: ResponseTimes): {
  statusCodes?: Record<string, number>
  responseTimeByStatus?: Record<string, Distribution>
} {
  const statusCodes = statusCounts(times)
  if (Object.keys(statusCodes).length === 0) return {}
  if (times.byStatus().length === 1) return { statusCodes }
  return { statusCodes, responseTimeByStatus: distributions(times) }
}

/**
 * The values for thresholds on a status or a class of statuses.
 * @param ended number of all requests that have ended, with or without a response.
 * @param counts number of responses by status.
 */
export function statusFigures(
  filter: string,
  times: ResponseTimes,
  ended: number,
  counts = statusCounts(times),
): StatusFigures {
  let [all, requests] = [0, 0]
  for (const [status, count] of Object.entries(counts)) {
    all += count
    if (matchesStatus(filter, Number(status))) requests += count
  }
  // The status of a page is counted at once, but its step ends only when its files are loaded.
  all = Math.max(all, ended)
  return {
    responseMs: (stat) => statMs(timesWithStatus(filter, times), stat),
    requests,
    share: all === 0 ? null : requests / all,
  }
}

export function timesWithStatus(filter: string, times: ResponseTimes): Histogram {
  const matching = times.byStatus().flatMap(([status, own]) => (matchesStatus(filter, status) ? [own] : []))
  if (matching.length === 1) return matching[0]!
  const merged = new Histogram()
  for (const own of matching) merged.merge(own)
  return merged
}

/** The times of each status, and of each class in which several statuses occurred. */
function distributions(times: ResponseTimes): Record<string, Distribution> {
  const all = ofEachStatus(times, distributionOf)
  for (const [filter, statuses] of Map.groupBy(Object.keys(all), (status) => `${status[0]!}xx`))
    if (statuses.length > 1) all[filter] = distributionOf(timesWithStatus(filter, times))
  return all
}

function statusCounts(times: ResponseTimes): Record<string, number> {
  return ofEachStatus(times, ({ count }) => count)
}

function ofEachStatus<T>(times: ResponseTimes, valueOf: (times: Histogram) => T): Record<string, T> {
  return Object.fromEntries(times.byStatus().flatMap(([status, own]) => (status === 0 ? [] : [[status, valueOf(own)]])))
}

interface StepFigures {
  times: Pick<StepResult, 'responseTime' | 'serviceTime'>
  statuses: ReturnType<typeof statusesOfStep>
}

type Times = Pick<StepTotal, 'response' | 'service'>

const knownFigures = new WeakMap<Times, { count: number; figures: StepFigures }>()

/**
 * The times and statuses of a step whose total only grows. They are computed again only after it has, because most of a
 * script's hundreds of names have no response in a given second. They are frozen, so an `Edition` need not compare them.
 */
export function figuresOfStep(step: Times): StepFigures {
  const count = step.response.count + step.service.count
  const before = knownFigures.get(step)
  if (before?.count === count) return before.figures
  const statuses = statusesOfStep(step.response)
  Object.freeze(statuses.statusCodes)
  const [responseTime, serviceTime] = [distributionOf(step.response), distributionOf(step.service)]
  const figures = {
    times: { responseTime: Object.freeze(responseTime), serviceTime: Object.freeze(serviceTime) },
    statuses,
  }
  knownFigures.set(step, { count, figures })
  return figures
}
