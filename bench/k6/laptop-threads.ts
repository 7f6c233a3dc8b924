import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { WHOLE } from '../../src/main/core/cluster/share.ts'
import type * as ThreadPlans from '../../src/main/engine/thread-plans.ts'
import type * as Load from '../../src/shared/task/load/load.ts'

const LAPTOP_CORES = 8

/**
 * The number of threads that a checkout gives these users on a laptop. Its own rule is asked, because a run that is
 * pinned to one core always gets one thread, which would hide what the others cost.
 */
export async function laptopThreads(checkout: string, users: number): Promise<number> {
  const source = <T>(path: string): Promise<T> => import(pathToFileURL(join(checkout, 'src', path)).href)
  const { threadsFor } = await source<typeof ThreadPlans>('main/engine/thread-plans.ts')
  const { compileLoad } = await source<typeof Load>('shared/task/load/load.ts')
  const load = compileLoad({ connections: users, duration: '1m' })
  return threadsFor({ threads: 0, load, share: WHOLE }, LAPTOP_CORES)
}
