import type { NodeInfo } from '../../shared/cluster/cluster.ts'
import { isMeantFor } from '../../shared/cluster/load-nodes.ts'
import { checkHeartbeats } from '../../shared/cluster/membership.ts'
import { NEXT_HEARTBEAT_MS } from '../../shared/cluster/timings.ts'
import type { Api } from '../../shared/contract/contract.ts'
import type { Run } from '../../shared/results/run.ts'
import type { Backend } from '../backend/open/backend.ts'
import type { OwnRuns } from './own-runs.ts'

/** How long live runs may take to end when the app is closed, ms. After that, their load is cut off. */
const ENDING_MS = 7000

/**
 * Ends live runs before this process exits. If other nodes can continue them, nothing happens. Otherwise they are
 * stopped, and their end is awaited so that the results are stored. Another tester's node continues only its own runs.
 */
export async function endRuns(
  backend: Backend,
  thisNode: string,
  api: Api,
  ownRuns: Pick<OwnRuns, 'has' | 'starterOf'>,
): Promise<void> {
  const { live } = backend
  const liveRuns = (): Run[] => live.views().flatMap(({ run }) => (run.endedAt === null ? [run] : []))
  if (liveRuns().length === 0) return
  const others = await otherNodes(backend, thisNode)
  if (others === null) return
  const isLeftAlone = ({ id }: Run): boolean =>
    others.length === 0 || (ownRuns.has(id) && !others.some((node) => isMeantFor(node, ownRuns.starterOf(id))))
  const going = (): Run[] => liveRuns().filter(isLeftAlone)
  if (going().length === 0) return
  const ended = new Promise<void>(
    (resolve) =>
      void live.watch(() => {
        if (going().length === 0) resolve()
      }),
  )
  await Promise.allSettled(going().map(({ taskId }) => api['task.stop']({ id: taskId })))
  await Promise.race([ended, new Promise((resolve) => setTimeout(resolve, ENDING_MS).unref())])
}

/** How long work in the background may take when the app is closed, ms. Then the store is closed without it. */
const BACKGROUND_MS = 3000

/** Work that continues after its command or event, such as saving the result of a search. It needs the store. */
export class BackgroundWork {
  readonly #going = new Set<Promise<unknown>>()

  /** @param work must not reject. */
  add(work: Promise<unknown>): void {
    this.#going.add(work)
    void work.then(() => this.#going.delete(work))
  }

  /** Resolves when all work has ended, or after a few seconds. */
  async ended(): Promise<void> {
    await Promise.race([Promise.all(this.#going), new Promise((resolve) => setTimeout(resolve, BACKGROUND_MS).unref())])
  }
}

/** Searches for capacity are stopped first, because they would start another run. */
export async function endSearches(api: Api): Promise<void> {
  const searches = await api['capacity.list']({}).catch(() => [])
  await Promise.allSettled(
    searches.filter(({ status }) => status === 'running').map(({ id }) => api['capacity.stop']({ id })),
  )
}

/** The other load nodes that are alive; null if that is not known. */
async function otherNodes({ mode, cluster }: Backend, thisNode: string): Promise<NodeInfo[] | null> {
  if (mode === 'local') return []
  const others = async (): Promise<NodeInfo[]> =>
    (await cluster.nodes()).filter(({ id, role }) => id !== thisNode && role !== 'sentinel')
  try {
    return (await checkHeartbeats(others, NEXT_HEARTBEAT_MS)).alive
  } catch {
    return null // not reachable, so nodes can be neither counted nor stopped
  }
}
