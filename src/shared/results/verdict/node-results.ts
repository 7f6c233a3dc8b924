import { count, percent, significant } from '../../format.ts'
import { msg } from '../../messages/en/results.ts'
import { texts } from '../../messages/message.ts'
import type { Evidence } from '../counting/figures/evidence.ts'
import { ledgerOf, newNodeTotal, type NodeTotal } from '../counting/totals/node-total.ts'
import type { Remark } from '../ending.ts'
import type { RunEvent, Summary } from '../summary.ts'
import { lostMachines } from './first-cause.ts'
import { namesOf } from './verdict.ts'

/** What a result says about its nodes, and about the load that none of them has reported. */

/** The `role` in the event of a lost node that has started the run. */
export const STARTER = 'starter'

/** @param nodes all that have taken part, in the order of joining. */
export function nodeResults(
  nodes: readonly { id: string; name: string }[],
  totals: ReadonlyMap<string, Readonly<NodeTotal>>,
  events: readonly RunEvent[],
): Summary['nodes'] {
  const allStarted = ledgerOf(totals.values(), 0, true).started
  const moves = events.filter(({ kind }) => kind === 'node-drained' || kind === 'node-joined')
  const lastMoves = new Map(moves.map((event) => [event.detail['node'], event]))
  return nodes.map(({ id, name }) => {
    const node = totals.get(id) ?? newNodeTotal()
    const { warmupRequests, repeats, queues } = node
    const { started, completed } = ledgerOf([node], 0, true)
    const move = lastMoves.get(name)
    return {
      id,
      name,
      share: started / Math.max(1, allStarted),
      started,
      completed,
      requests: node.counts.requests,
      ...(warmupRequests ? { warmupRequests } : {}),
      ...(repeats ? { repeats } : {}),
      ...(queues && { queues }),
      cpuPercent: significant(node.cpuSum / Math.max(1, node.seconds)),
      loopLagMsP99: significant(node.loopLagMs),
      lostAtMs: node.lostAtMs,
      ...(move?.kind === 'node-drained' && { drainedAtMs: move.atMs }),
    }
  })
}

/**
 * Says how much load is missing, whatever the headline is about. A node that was lost may have sent more than it has
 * reported, which matters to those who count on unique rows.
 */
export function missingLoad({ lost, totals, missingUsers, interruptions }: Evidence): Remark[] {
  const nodes = lostMachines(interruptions.filter(({ atMs }) => atMs > 0))
  const ofUsers = nodes.length > 0 && missingUsers > lost.count / Math.max(1, totals.planned)
  if (lost.count === 0 && !ofUsers) return []
  const first = ofUsers
    ? msg('remark.missing.users', { part: percent(missingUsers) })
    : msg('remark.missing', { n: count(lost.count), planned: count(totals.planned) })
  if (nodes.length === 0) return [texts({ text: first })]
  return [texts({ text: msg('text.sentences', { first, second: msg('remark.maybeSent', { nodes: namesOf(nodes) }) }) })]
}

/** Says how to keep the load off a tester's machine, if that fell silent while it had a share, as a sleeping laptop does. */
export function lostStarter(events: readonly RunEvent[], nodeCount: number): Remark[] {
  const lost = events.find(
    ({ kind, detail: { role, share, reason } }) =>
      kind === 'node-lost' && role === STARTER && Number(share) > 0 && reason === undefined,
  )
  if (lost === undefined || nodeCount < 2) return []
  return [texts({ text: msg('remark.lostStarter', { node: String(lost.detail['node']) }) })]
}
