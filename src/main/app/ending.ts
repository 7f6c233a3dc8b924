import type { NodeInfo } from '../../shared/cluster/cluster.ts'
import { checkHeartbeats } from '../../shared/cluster/membership.ts'
import { NEXT_HEARTBEAT_MS } from '../../shared/cluster/timings.ts'
import type { Api } from '../../shared/contract/contract.ts'
import type { Backend } from '../backend/open/backend.ts'

/** How long live runs may take to end when the app is closed, ms. After that, their load is cut off. */
const ENDING_MS = 7000

/**
 * Ends live runs before this process exits. If other nodes can continue them, nothing happens. Otherwise every live run
 * is stopped, and its end is awaited so that the result is stored.
 */
export async function endRuns(backend: Backend, thisNode: string, api: Api): Promise<void> {
  const { live } = backend
  const isLive = (): boolean => live.views().some(({ run }) => run.endedAt === null)
  if (!isLive() || (await hasOthers(backend, thisNode))) return
  const ended = new Promise<void>(
    (resolve) =>
      void live.watch(() => {
        if (!isLive()) resolve()
      }),
  )
  const going = live.views().filter(({ run }) => run.endedAt === null)
  await Promise.allSettled(going.map(({ run }) => api['task.stop']({ id: run.taskId })))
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

/** Whether another load node is alive. */
async function hasOthers({ mode, cluster }: Backend, thisNode: string): Promise<boolean> {
  if (mode === 'local') return false
  const others = async (): Promise<NodeInfo[]> =>
    (await cluster.nodes()).filter(({ id, role }) => id !== thisNode && role !== 'sentinel')
  try {
    return (await checkHeartbeats(others, NEXT_HEARTBEAT_MS)).alive.length > 0
  } catch {
    return true // not reachable, so nodes can be neither counted nor stopped
  }
}
