import { count, elapsed } from '../../format.ts'
import { msg } from '../../messages/en/flow.ts'
import type { Message } from '../../messages/message.ts'
import { stagesEndMs } from '../../task/steps/rate-limits.ts'
import type { TaskSpec } from '../../task/task.ts'
import type { MeasuredRun } from '../counting/measured-run.ts'
import type { Warning } from '../ending.ts'
import type { Summary } from '../summary.ts'
import { warning } from './decide-ending.ts'

/** Warnings that rate limits or `cutOff` have left out load that the task describes. */

interface Ended {
  spec: TaskSpec
  results: Pick<Summary, 'requests' | 'ledger'>
  stoppedAtMs: number | null
}

/** The end of a load always cuts some iterations short, and a stop may cut all. */
export function mostlyCutShort({ spec, results: { requests, ledger }, stoppedAtMs }: Ended): Message | null {
  const [{ cutShort = 0 }, { completed }] = [requests, ledger]
  if (spec.scenarios !== undefined || stoppedAtMs !== null || cutShort <= completed / 2) return null
  return msg('iterations.cutShort', { n: count(cutShort), completed: count(completed) })
}

export function outlastedStages({ spec, results: { requests } }: Ended): Message | null {
  const name = requests.rateLimits?.find(({ afterStages }) => afterStages > 0)?.name
  const limit = name === undefined ? undefined : spec.rateLimits?.[name]
  if (spec.scenarios !== undefined || limit === undefined) return null
  return msg('rateLimit.outlasted', { name: name!, time: elapsed(stagesEndMs(limit)) })
}

/** Of the turns that users have waited for, this share may stay unused. */
const UNUSED_SHARE = 0.1

/**
 * On one machine, no turn stays unused while a user waits. So if a machine has waited through more turns than all have
 * taken, the parts did not match the demand. Only for a whole run, because its scenarios share turns.
 */
export function unusedParts(run: MeasuredRun, { requests, events }: Pick<Summary, 'requests' | 'events'>): Warning[] {
  const nodes = [...run.nodes().values()]
  // The turns of a lost machine are unknown.
  if (nodes.length < 2 || nodes.some(({ gap, lostAtMs }) => gap || lostAtMs !== null)) return []
  const lowestScale = Math.min(1, ...events.map(({ detail }) => Number(detail['scale'] ?? 1)))
  return (requests.rateLimits ?? []).flatMap(({ name, turns }) => {
    const awaited = nodes.map(({ rateLimits }) => rateLimits?.find((one) => one.name === name)?.awaitedTurns ?? 0)
    const possible = Math.floor(lowestScale * Math.max(...awaited))
    // Each machine may be waiting for its next turn at the end.
    if (turns + nodes.length >= (1 - UNUSED_SHARE) * possible) return []
    return warning('rate-limit', msg('rateLimit.unusedParts', { name, n: count(turns), possible: count(possible) }))
  })
}
