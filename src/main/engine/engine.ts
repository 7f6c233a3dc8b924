import { hasCode } from '../../shared/task/code.ts'
import type { Engine } from './run/plan.ts'
import type { ProcessEngine } from './process/node-engine.ts'
import { ThreadSupply, type EngineEntries } from './threads/thread-supply.ts'
import { Container } from '../system/container.ts'
import { threadsOfTasks } from './threads/shared-threads.ts'
import { withQueues } from './with-queues.ts'
import { createThreadEngine, machineOf } from './run/thread-engine.ts'

/**
 * Executes runs in threads of this process. A run with a script or code gets its own, restricted process.
 * @param supply provides the threads; by default the engine creates its own.
 * @param allowedHosts public hosts that redirects may lead to, in addition to those in the task; none by default.
 */
export function createEngine(
  entries: EngineEntries,
  supply: ThreadSupply = new ThreadSupply(entries),
  allowedHosts: (runId: string) => Promise<readonly string[]> = async () => [],
): Engine {
  let inProcesses: ProcessEngine | undefined
  const inThreads = createThreadEngine(threadsOfTasks(supply), allowedHosts, () =>
    machineOf(new Container().cores, () => inProcesses?.cpuPercent() ?? 0),
  )
  return withQueues({
    async prepare(plan, onNote, signal) {
      plan.onUsers?.({ created: 0, wanted: 0 })
      if (!hasCode(plan.spec)) return inThreads.prepare(plan, onNote)
      supply.close()
      const { createProcessEngine } = await import('./process/node-engine.ts')
      inProcesses ??= createProcessEngine(entries, allowedHosts)
      return inProcesses.prepare(plan, onNote, signal)
    },
  })
}
