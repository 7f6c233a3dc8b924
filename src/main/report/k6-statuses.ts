import type { Distribution, StepResult } from '../../shared/results/summary.ts'
import { matchesStatus } from '../../shared/task/thresholds/status-filter.ts'

/** The results of a run, a scenario or a step. */
type Results = Pick<StepResult, 'statusCodes' | 'responseTimeByStatus' | 'responseTime'>

/** The responses with a status or class of statuses, for a submetric such as `http_req_duration{status:2xx}`. */
export function responsesWithStatus(
  { statusCodes = {}, responseTimeByStatus, responseTime }: Results,
  filter: string,
): { count: number; times: Distribution | undefined } {
  const all = Object.keys(statusCodes)
  const matching = all.filter((status) => matchesStatus(filter, Number(status)))
  const count = matching.reduce((sum, status) => sum + statusCodes[status]!, 0)
  if (responseTimeByStatus === undefined)
    return { count, times: count > 0 && all.length === 1 ? responseTime : undefined }
  return { count, times: [filter, ...matching].map((key) => responseTimeByStatus[key]).find(Boolean) }
}
