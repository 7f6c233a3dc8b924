import { causeKey, type HealthRange } from '../health-ranges.ts'
import type { NodeTotal } from '../counting/node-total.ts'
import { addCounts } from '../counting/tally-total.ts'

/**
 * Adds up each node's results over all scenarios.
 * @param parts one entry per node and scenario.
 */
export function mergeNodes(
  parts: readonly (readonly [id: string, node: Readonly<NodeTotal>])[],
): Map<string, NodeTotal> {
  const nodes = new Map<string, NodeTotal>()
  for (const [id, node] of parts) {
    const known = nodes.get(id)
    if (known === undefined) nodes.set(id, structuredClone(node))
    else addNode(known, node)
  }
  return nodes
}

function addNode(to: NodeTotal, { counts, seconds, cpuSum, loopLagMs, gap, ended, lostAtMs }: NodeTotal): void {
  addCounts(to.counts, counts)
  to.seconds += seconds
  to.cpuSum += cpuSum
  to.loopLagMs = Math.max(to.loopLagMs, loopLagMs)
  to.gap ||= gap
  to.ended &&= ended
  to.lostAtMs = to.lostAtMs === null || lostAtMs === null ? (to.lostAtMs ?? lostAtMs) : Math.min(to.lostAtMs, lostAtMs)
}

/** Merges the generator problems of all scenarios, ordered by their start. Overlapping duplicates become one range. */
export function mergeHealth(ranges: readonly HealthRange[]): HealthRange[] {
  const merged: HealthRange[] = []
  for (const range of ranges.toSorted((a, b) => a.atMs - b.atMs)) {
    const last = merged.findLast((earlier) => causeKey(earlier) === causeKey(range))
    if (last === undefined || last.untilMs < range.atMs) merged.push({ ...range })
    else last.untilMs = Math.max(last.untilMs, range.untilMs)
  }
  return merged
}
