import { getHeapStatistics } from 'node:v8'
import { resourceLimits } from 'node:worker_threads'
import { msg } from '../../shared/messages/en/engine.ts'
import type { Text } from '../../shared/messages/message.ts'
import { initialUserCount, type ThreadPart } from './run/thread-plans.ts'
import type { ScriptLane } from './script/script-lane.ts'

/**
 * Creates the virtual users of a script before the run starts, as k6 does. During the run, the init code of a new user
 * would delay the requests of all other users of its thread.
 */

const REPORT_MS = 200
/**
 * No more users are created once this share of the thread's memory is used. So a ramp can start even if there is not
 * enough memory for its peak.
 */
const MAX_MEMORY_SHARE = 0.5

/**
 * Returns a warning if memory ran out. The lane then creates the other users when it needs them. Throws if the
 * script's init code fails.
 */
export async function createInitialUsers(
  lane: ScriptLane,
  plan: ThreadPart,
  onCreated: (count: number) => void,
  memoryShare: () => number = usedMemoryShare,
): Promise<Text | null> {
  const wanted = initialUserCount(plan)
  let reportedAt = performance.now()
  let done = 0
  const created = await lane.createUsers(wanted, () => {
    if (performance.now() - reportedAt >= REPORT_MS) {
      reportedAt = performance.now()
      onCreated(done)
    }
    done++
    return memoryShare() < MAX_MEMORY_SHARE
  })
  onCreated(created)
  return created === wanted ? null : msg('users.tooLarge', { created, wanted })
}

function usedMemoryShare(): number {
  // Unlike process.memoryUsage(), this works when no file descriptor is left.
  const { used_heap_size: heapUsed, external_memory: external } = getHeapStatistics()
  return (heapUsed + external) / 2 ** 20 / (resourceLimits.maxOldGenerationSizeMb ?? Infinity)
}
