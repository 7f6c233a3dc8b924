import type { NodeTotal } from '../counting/node-total.ts'
import { addCounts } from '../counting/tally-total.ts'
import { causeKey, type HealthRange } from '../health-ranges.ts'
import type { ScenarioResults } from './scenario-results.ts'

/**
 * The nodes of all scenario runs, grouped by id. `share` is the share of a node in the planned iterations of all
 * scenarios.
 * @param lists the nodes of each scenario run, in the order of the task.
 */
export function groupNodes<N extends { id: string; share: number }>(
  { scenarios }: ScenarioResults,
  lists: readonly (readonly N[])[],
): { share: number; parts: [N, ...N[]] }[] {
  const planned = scenarios.map(({ aggregate }) => aggregate.ledger().planned)
  const all = planned.reduce((sum, count) => sum + count, 0)
  const weightOf = (place: number): number => (all === 0 ? 1 / planned.length : (planned[place] ?? 0) / all)
  const parts = lists.flatMap((nodes, place) => nodes.map((node) => ({ node, share: node.share * weightOf(place) })))
  return [...Map.groupBy(parts, ({ node }) => node.id).values()].map((same) => ({
    share: same.reduce((sum, { share }) => sum + share, 0),
    parts: same.map(({ node }) => node) as [N, ...N[]],
  }))
}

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
