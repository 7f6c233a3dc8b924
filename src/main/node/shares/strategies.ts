import { Registry } from '../../../shared/registry.ts'
import type { NodeInfo } from '../../../shared/cluster/cluster.ts'

/**
 * A strategy returns how much of the work each node gets, as weights >= 0 in the order of the nodes. It does not
 * compute the shares: `sharing.ts` makes them add up exactly, so no strategy can lose arrivals.
 */
export type Strategy = (nodes: readonly NodeInfo[]) => number[]

const GIBIBYTE = 2 ** 30

/**
 * The default strategy: weights nodes by their idle CPU, and reduces the weight of those that are low on memory. A
 * fully busy node still gets a small share. A node that has not measured its CPU yet counts as average.
 */
export const byCapacity: Strategy = (nodes) => {
  const measured = nodes.filter(({ unmeasured }) => unmeasured !== true).map(idleOf)
  const usual = measured.length === 0 ? 1 : measured.reduce((sum, idle) => sum + idle, 0) / measured.length
  return nodes.map((node) => {
    const free = Math.max(0.05, 1 - node.memoryPercent / 100) * (node.memoryBytes / GIBIBYTE)
    return node.cores * (node.unmeasured === true ? usual : idleOf(node)) * Math.min(1, free)
  })
}

function idleOf({ cpuPercent }: NodeInfo): number {
  return Math.max(5, 100 - cpuPercent) / 100
}

export const even: Strategy = (nodes) => nodes.map(() => 1)

export const byCores: Strategy = (nodes) => nodes.map((node) => node.cores)

export function strategies(): Registry<void, Strategy> {
  return new Registry<void, Strategy>('strategy')
    .register('capacity', () => byCapacity)
    .register('even', () => even)
    .register('cores', () => byCores)
}
