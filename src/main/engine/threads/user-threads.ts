import type { Share } from '../../../shared/cluster/cluster.ts'
import type { LoadPlan } from '../../../shared/task/load/load.ts'
import type { UserReuse } from '../../../shared/task/load/user-numbering.ts'
import { common } from '../../../shared/cluster/share.ts'
import { subdivide } from '../../../shared/cluster/split.ts'
import { OF_SCRIPT } from '../../../shared/task/scenarios/user-numbers.ts'

/** Each thread gets this many blocks of users, so that a scenario with only some of them also has several threads. */
const BLOCKS_PER_THREAD = 8

/** Set for a scenario of a script that has the same users as others. */
export function reuseOf({ numberings }: LoadPlan): UserReuse | undefined {
  return numberings?.[OF_SCRIPT]?.reuse
}

/**
 * Divides a share among threads, by their index. The variables of a user cannot leave its thread. So if several
 * scenarios have the same users, the number of a user decides on its thread, and a scenario may need only some threads.
 */
export function sharesOfThreads(load: LoadPlan, share: Share, threads: number): Map<number, Share> {
  const reuse = reuseOf(load)
  if (reuse === undefined || load.model === 'open' || threads === 1) return new Map(subdivide(share, threads).entries())
  const { offset, count, groupUsers } = reuse
  const size = Math.ceil(groupUsers / (threads * BLOCKS_PER_THREAD))
  const shares = new Map<number, Share>()
  for (let block = Math.floor(offset / size); block * size < offset + count; block++) {
    const users = { from: (block * size - offset) / count, to: ((block + 1) * size - offset) / count }
    shares.set(block % threads, [...(shares.get(block % threads) ?? []), ...common(share, [users])])
  }
  return shares
}
