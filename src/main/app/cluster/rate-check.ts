import { AppError } from '../../../shared/errors.ts'
import { count } from '../../../shared/format.ts'
import { msg } from '../../../shared/messages/en/start.ts'
import { sum } from '../../../shared/sum.ts'
import { peakDuring } from '../../../shared/task/load/peak-rates.ts'
import { atPlannedStarts } from '../../../shared/task/load/scenario-order.ts'
import type { PreparedTask } from '../../../shared/task/running/prepared-task.ts'
import { workloadsIn } from '../../../shared/task/scenarios/scenarios.ts'
import { iterationRequests } from '../../../shared/task/workload/iteration-requests.ts'
import { taskLoad } from '../../../shared/task/workload/task-load.ts'
import type { NamedWorkload } from '../../../shared/task/workload.ts'

/** Rates of scenarios are fractions, whose sum can exceed the whole by this much. */
const ROUNDING = 1e-6

/**
 * Throws AppError `cannot-start` if the master could not give all planned arrivals to the nodes, see `Round.cap`. A search
 * ends at the limit instead.
 * @param maxRates of the nodes that may send the task.
 */
export function requireRateFits(
  { spec, searchPeak, starter }: Pick<PreparedTask, 'spec' | 'searchPeak' | 'starter'>,
  maxRates: readonly (number | null)[],
): void {
  if (searchPeak !== undefined || maxRates.length === 0 || maxRates.includes(null)) return
  const limits = maxRates as number[]
  const all = atPlannedStarts(workloadsIn(spec))
  const ofOneNode = all.filter(({ name }) => starter?.together?.scenarios.includes(name))
  requireWithin(ofOneNode, Math.max(...limits), 'ofMachine')
  requireWithin(all, sum(limits), limits.length > 1 ? 'ofCluster' : 'ofMachine')
}

function requireWithin(workloads: readonly NamedWorkload[], limit: number, whose: 'ofMachine' | 'ofCluster'): void {
  const needed = neededRate(workloads) - ROUNDING
  if (needed <= limit) return
  const figures = { needed: count(Math.ceil(needed)), limit: String(limit) }
  throw new AppError('cannot-start', msg(`start.aboveMaxRate.${whose}`, figures), {
    hint: msg('start.aboveMaxRate.hint'),
  })
}

/** Requests per second. A scenario whose start depends on responses may have the limit to itself. */
function neededRate(workloads: readonly NamedWorkload[]): number {
  const plans = workloads.map(({ spec }) => {
    const { after, ...unordered } = spec.load
    const { least } = iterationRequests(spec)
    return { load: taskLoad({ ...spec, load: unordered }).load, least, isTimed: after === undefined }
  })
  const open = plans.filter(({ load }) => load.model === 'open')
  const timed = open.filter(({ isTimed }) => isTimed)
  const during = (one: (typeof open)[number]): number =>
    sum((one.isTimed ? timed : [one]).map(({ load, least }) => peakDuring(load, one.load, 0) * least))
  return Math.max(0, ...open.map(during))
}
