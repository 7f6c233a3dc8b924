import { count, elapsed } from '../../format.ts'
import { msg } from '../../messages/en/flow.ts'
import type { Message } from '../../messages/message.ts'
import { stagesEndMs } from '../../task/steps/rate-limits.ts'
import type { Summary } from '../summary.ts'
import type { Workload } from '../../task/workload.ts'

/** Warnings that rate limits or `cutOff` have left out load that the task describes. */

interface Ended {
  spec: Workload
  results: Pick<Summary, 'requests' | 'ledger'>
  stoppedAtMs: number | null
}

/** The end of a load always cuts some iterations short, and a stop may cut all. */
export function mostlyCutShort({ results: { requests, ledger }, stoppedAtMs }: Ended): Message | null {
  const [{ cutShort = 0 }, { completed }] = [requests, ledger]
  if (stoppedAtMs !== null || cutShort <= completed / 2) return null
  return msg('iterations.cutShort', { n: count(cutShort), completed: count(completed) })
}

export function outlastedStages({ spec, results: { requests } }: Ended): Message | null {
  const name = requests.rateLimits?.find(({ afterStages }) => afterStages > 0)?.name
  const limit = name === undefined ? undefined : spec.rateLimits?.[name]
  if (limit === undefined) return null
  return msg('rateLimit.outlasted', { name: name!, time: elapsed(stagesEndMs(limit)) })
}
