import { sharesLoad } from '../cluster/load-nodes.ts'
import type { NodeRow } from './contract.ts'

/**
 * Whether other nodes would send load, but none of them could be master if this node went away. The nodes of other
 * testers do not count, because they may leave at any time.
 */
export function lacksSuccessor(rows: readonly NodeRow[]): boolean {
  const others = rows.filter(isOtherLoadNode)
  return others.length > 0 && !others.some(isSuccessor)
}

export function isSuccessor(row: NodeRow): boolean {
  return isOtherLoadNode(row) && row.info.role === 'auto' && row.info.priority > 0
}

function isOtherLoadNode({ isThis, info, state }: NodeRow): boolean {
  return !isThis && sharesLoad(info) && state !== 'lost' && state !== 'incompatible'
}
