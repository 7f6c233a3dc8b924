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
