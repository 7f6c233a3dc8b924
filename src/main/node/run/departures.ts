import { isCounted } from '../../../shared/cluster/user-progress.ts'
import { msg } from '../../../shared/messages/en/interruptions.ts'
import type { Interruption } from '../../../shared/results/interruptions.ts'
import { startOf } from '../../../shared/task/load/waiting-load.ts'
import { sendingEndMs } from '../../../shared/task/load/run-rates.ts'
import { latestFromMs, latestShare } from '../shares/assignments.ts'
import { fractionOf, hasBegun, wasStoppedDirectly, type ActiveRunState, type Participant } from './active-run-state.ts'

/** Finds the nodes that have left a run without handing their load over. */

/** Allows for the rounding of shares. */
const SHARE_TOLERANCE = 1e-6

/** Whether load is due that nobody sends, because this node has left. Fixed numbers of iterations only wait. */
export function leavesGap({ load, stopAtMs, participants }: ActiveRunState, node: Participant, nowMs: number): boolean {
  if (isCounted(load) || nowMs < startOf(load) || (node.vacated ?? []).length === 0) return false
  return latestFromMs(node) < sendingEndMs(load, stopAtMs) && participants.every((one) => fractionOf(one) === 0)
}

/** Whether the node had given up its share by the end of this second. */
export function hasHandedOver(participant: Participant, second: number): boolean {
  const { status, lostAtMs } = participant
  const isLeaving = status === 'leaving' || (status === 'out' && lostAtMs === null)
  return isLeaving && latestShare(participant).length === 0 && (second + 1) * 1000 > latestFromMs(participant)
}

/**
 * The interruption of a run that is over before its planned end, because no node was left for its load.
 * @param reportedMs the end of the newest second that has a sample.
 */
export function lastDeparture(state: ActiveRunState, reportedMs: number): Interruption | null {
  if (!hasBegun(state) || wasStoppedDirectly(state) || hasStayingNodes(state)) return null
  const leftAtMs = (one: Participant): number => one.lostAtMs ?? latestFromMs(one)
  const last = state.participants
    .filter(({ status, shareAssignments }) => status !== 'in' && shareAssignments.length > 0)
    .toSorted((a, b) => leftAtMs(a) - leftAtMs(b))
    .at(-1)
  if (last === undefined) return null
  // A silent node is given up only some seconds later, and may still have sent everything.
  const atMs =
    last.lostAtMs === null ? leftAtMs(last) : Math.min(reportedMs, last.hasFinalSample ? Infinity : last.lostAtMs)
  if (atMs >= sendingEndMs(state.load, state.stopAtMs)) return null
  const machine = last.name
  const reason = msg(last.lostAtMs === null ? 'interruption.lastLeft' : 'interruption.lastLost', { machine })
  return { atMs, cause: 'no-node-left', machine, reason }
}

/** A node whose users have executed all their iterations has finished, and cannot take over the users of another. */
function hasStayingNodes({ participants, load, stopAtMs }: ActiveRunState): boolean {
  const staying = participants.filter(({ status }) => status === 'in')
  if (!isCounted(load) || stopAtMs !== null) return staying.length > 0
  return staying.reduce((sum, one) => sum + fractionOf(one), 0) >= 1 - SHARE_TOLERANCE
}
