import { namedInThresholds } from '../../../../shared/results/counting/totals/found-names.ts'
import type { MetricKind } from '../../../../shared/results/counting/totals/metric-totals.ts'
import type { FlowBlock, FlowPart } from '../../../../shared/task/task.ts'
import { groupPathIn } from '../../../../shared/task/thresholds/group-duration.ts'
import { listsIn } from '../../../../shared/task/steps/flow.ts'
import type { Workload } from '../../../../shared/task/workload.ts'

/**
 * The metrics `group_duration{group:…}` that thresholds name, by the transaction blocks whose times they get. As in k6, a
 * path chooses among the blocks with a name. If none has this path, all with its last name count.
 */
export function groupDurationsOf(spec: Workload): Map<FlowBlock, MetricKind[]> {
  const metrics = new Map<FlowBlock, MetricKind[]>()
  const blocks = placedTransactions(spec.flow ?? [], [])
  for (const name of namedInThresholds(spec)) {
    const wanted = groupPathIn(name)
    const named = blocks.filter(({ path }) => path.at(-1) === wanted.at(-1))
    const exact = named.filter(({ path }) => path.join('::') === wanted.join('::'))
    for (const { block } of exact.length > 0 ? exact : named)
      metrics.set(block, [...(metrics.get(block) ?? []), { name, type: 'trend', isTime: true }])
  }
  return metrics
}

function placedTransactions(parts: readonly FlowPart[], around: string[]): { block: FlowBlock; path: string[] }[] {
  return parts.flatMap((block) => {
    if (typeof block === 'string') return []
    const path = 'transaction' in block ? [...around, block.transaction] : around
    const inner = listsIn(block).flatMap((list) => placedTransactions(list, path))
    return path === around ? inner : [{ block, path }, ...inner]
  })
}
