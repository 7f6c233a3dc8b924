import { msg } from '../../../messages/en/results.ts'
import type { Text } from '../../../messages/message.ts'
import type { Sample } from '../../sample.ts'
import type { Ledger } from '../../summary.ts'
import { repeatsIn } from './repeated-requests.ts'
import { addCounts, noCounts, type Counts } from './tally-total.ts'
import { mergeQueues, type QueueCounts } from '../../queue-counts.ts'

/** Results of one node in a run. Plain data. */
export interface NodeTotal {
  counts: Counts
  /** Missing without a warm-up. */
  warmupRequests?: number
  /** Further attempts of its requests, also in the warm-up. Missing if there were none. */
  repeats?: number
  queues?: QueueCounts[]
  /** Number of seconds for which samples have arrived. */
  seconds: number
  /** Sum of the CPU usage of its busiest thread over these seconds, in % of a core. */
  cpuSum: number
  /** Highest 99th percentile of event-loop delay in any second, ms. */
  loopLagMs: number
  /** True if some of its samples will never arrive. */
  gap: boolean
  /** Whether the last sample of the node has arrived. */
  ended: boolean
  /** When the node was declared lost, in ms since the start of the run; null if it was not, or has returned. */
  lostAtMs: number | null
}

export function newNodeTotal(): NodeTotal {
  return { counts: noCounts(), seconds: 0, cpuSum: 0, loopLagMs: 0, gap: false, ended: false, lostAtMs: null }
}

export function addSample(node: NodeTotal, { tally, warmup, vitals, last }: Sample): void {
  addCounts(node.counts, tally)
  if (warmup !== null) node.warmupRequests = (node.warmupRequests ?? 0) + warmup.requests
  const repeats = repeatsIn(tally) + repeatsIn(warmup)
  if (repeats > 0) node.repeats = (node.repeats ?? 0) + repeats
  if (tally.queues !== undefined) node.queues = mergeQueues(node.queues, tally.queues)
  const { carriedOver } = tally
  if (carriedOver !== undefined) addCounts(node.counts, { ...noCounts(), ...carriedOver, planned: carriedOver.started })
  node.seconds++
  node.ended = last
  node.cpuSum += vitals.threadCpuPercent
  node.loopLagMs = Math.max(node.loopLagMs, vitals.loopLagMs)
}

/**
 * Accounts for every arrival, over all nodes. `lost` is the number of arrivals that no node was assigned. If a node
 * died or some of its seconds are missing, only its finished iterations are known, and those in flight are counted as
 * lost.
 */
export function ledgerOf(nodes: Iterable<NodeTotal>, lost: number, ended: boolean): Ledger {
  const ledger: Ledger = { planned: lost, started: 0, dropped: 0, lost, completed: 0, failed: 0, cancelled: 0 }
  for (const node of nodes) {
    const { planned, dropped, completed, failed, cancelled } = node.counts
    const isUnknown = hasUnknownOutcomes(node, ended)
    const started = isUnknown ? completed + cancelled : node.counts.started
    ledger.planned += planned
    ledger.started += started
    if (isUnknown) ledger.lost += planned - dropped - started
    ledger.dropped += dropped
    ledger.completed += completed
    ledger.failed += failed
    ledger.cancelled += cancelled
  }
  return ledger
}

/** Whether the node has started iterations whose outcome will never be known. */
function hasUnknownOutcomes({ gap, lostAtMs, ended: hasEnded }: NodeTotal, ended: boolean): boolean {
  return (lostAtMs !== null && !hasEnded) || (gap && ended)
}

/** Describes an inconsistency in the ledger of a finished run; null if it balances. */
export function imbalanceOf({ planned, started, dropped, lost, completed, cancelled }: Ledger): Text | null {
  if (lost < 0) return msg('ledger.tooMany', { count: -lost })
  if (planned !== started + dropped + lost) return msg('ledger.planned', { planned, started, dropped, lost })
  if (started !== completed + cancelled) return msg('ledger.started', { started, completed, cancelled })
  return null
}

export function sumOfLedgers(ledgers: readonly Ledger[]): Ledger {
  const sum: Ledger = { planned: 0, started: 0, dropped: 0, lost: 0, completed: 0, failed: 0, cancelled: 0 }
  for (const name of Object.keys(sum) as (keyof Ledger)[]) for (const ledger of ledgers) sum[name] += ledger[name]
  return sum
}

/** Adds up each node's results over all scenarios. */
export function mergeNodes(scenarios: readonly ReadonlyMap<string, Readonly<NodeTotal>>[]): Map<string, NodeTotal> {
  const nodes = new Map<string, NodeTotal>()
  for (const [id, node] of scenarios.flatMap((one) => [...one])) {
    const known = nodes.get(id)
    if (known === undefined) nodes.set(id, structuredClone(node))
    else addNode(known, node)
  }
  return nodes
}

function addNode(to: NodeTotal, node: NodeTotal): void {
  const { counts, warmupRequests, seconds, cpuSum, loopLagMs, gap, ended, lostAtMs } = node
  addCounts(to.counts, counts)
  if (warmupRequests !== undefined) to.warmupRequests = (to.warmupRequests ?? 0) + warmupRequests
  if (node.repeats !== undefined) to.repeats = (to.repeats ?? 0) + node.repeats
  if (node.queues !== undefined) to.queues = mergeQueues(to.queues, node.queues)
  to.seconds += seconds
  to.cpuSum += cpuSum
  to.loopLagMs = Math.max(to.loopLagMs, loopLagMs)
  to.gap ||= gap
  to.ended &&= ended
  to.lostAtMs = to.lostAtMs === null || lostAtMs === null ? (to.lostAtMs ?? lostAtMs) : Math.min(to.lostAtMs, lostAtMs)
}
