import { open, stat } from 'node:fs/promises'
import { setTimeout } from 'node:timers/promises'
import { decorated } from '../../../shared/decorated.ts'
import { AppError } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/data.ts'
import { largeFilesOf } from '../../../shared/task/running/local-files.ts'
import { isLive } from '../../../shared/task/running/transition.ts'
import { parentOfPart } from '../../../shared/task/scenarios/scenario-parts.ts'
import type { Task, TaskSpec, UploadSpec } from '../../../shared/task/task.ts'
import type { ClusterState } from '../../backend/cluster-state.ts'
import type { FileExchange, FileOffer, FileSource } from '../../backend/run-files.ts'
import type { TaskStore } from '../../backend/task-store.ts'
import { hasContent } from '../../data/upload-files.ts'
import { localPartsOf } from '../../task-files/scripts/local-scripts.ts'
import { bundleOf, readBundle } from '../../task-files/scripts/script-files.ts'

/** How often the starter of a run looks whether its files are still needed, ms. */
const CHECK_END_MS = 30_000
const CHECK_NODES_MS = 500
/** Nodes that have not reported a run after this time are not waited for, ms. There may be no master. */
const REPORTED_WITHIN_MS = 15_000

/** Offers the large files of the runs that this process starts to the nodes that lack them. */
export class OfferedFiles {
  readonly #exchange: FileExchange
  readonly #offers = new Map<string, FileOffer>()

  constructor(exchange: FileExchange) {
    this.#exchange = exchange
  }

  /** Returns a store that offers the files of each run that is started through it, as long as that run is live. */
  watching(store: TaskStore): TaskStore {
    return decorated(store, {
      change: async (id, event) => {
        if (event.type !== 'start') return store.change(id, event)
        const spec = event.spec ?? (await store.task(id))?.spec
        const sources = spec === undefined ? [] : await sourcesOf(await store.whole(spec))
        if (sources.length === 0) return store.change(id, event)
        const offer = this.#exchange.offer(event.runId, true)
        offer.add(sources)
        this.#offers.set(event.runId, offer)
        // Also after an error: the store may have saved the start before its connection broke.
        return store.change(id, event).finally(() => void this.#withdrawAtEnd(store, id, event.runId))
      },
    })
  }

  has(runId: string): boolean {
    return this.#offers.has(runId)
  }

  /** For a process that ends before its run does: resolves when no node is getting ready for that run any more. */
  async untilReceived(runId: string, cluster: Pick<ClusterState, 'nodes'>): Promise<void> {
    const since = performance.now()
    let wasReported = false
    while (this.has(runId)) {
      await setTimeout(CHECK_NODES_MS)
      const nodes = await cluster.nodes().catch(() => [])
      const reports = nodes.flatMap(({ work }) =>
        work.filter((one) => (parentOfPart(one.runId)?.id ?? one.runId) === runId),
      )
      if (reports.some(({ startAt }) => startAt !== undefined)) return
      const isPreparing = reports.some(({ phase }) => phase === 'prepare' || phase === 'armed')
      if (!isPreparing && (wasReported || performance.now() - since > REPORTED_WITHIN_MS)) return
      wasReported ||= isPreparing
    }
  }

  async close(): Promise<void> {
    const offers = [...this.#offers.values()]
    this.#offers.clear()
    await Promise.all(offers.map((offer) => offer.close()))
  }

  async #withdrawAtEnd(store: TaskStore, taskId: string, runId: string): Promise<void> {
    const isOver = (task: Task | null): boolean => task?.runId !== runId || !isLive(task.status)
    do await setTimeout(CHECK_END_MS, undefined, { ref: false })
    while (this.has(runId) && !(await store.task(taskId).then(isOver, () => false)))
    await this.#offers.get(runId)?.close()
    this.#offers.delete(runId)
  }
}

/**
 * The files of a task that this process has. Throws AppError `bad-input` if one has changed, because workers would use
 * their copies of the old one.
 */
async function sourcesOf(spec: TaskSpec): Promise<FileSource[]> {
  const sources: FileSource[] = []
  for (const file of largeFilesOf(spec))
    // The hash is verified, so a task of someone else cannot make this machine send a file that its author lacks.
    if (await hasContent(file)) sources.push(sourceOnDisk(file))
    else if ((await stat(file.path).catch(() => null)) !== null)
      throw new AppError('bad-input', msg('data.fileChanged', { path: file.path }), { hint: msg('data.sameFile') })
  const [bundle, files] = [bundleOf(spec.script), spec.script && localPartsOf(spec.script)?.files]
  if (bundle !== null && files !== undefined)
    sources.push({ ...bundle, read: async (offset, length) => readBundle(files, offset, length) })
  return sources
}

export function sourceOnDisk({ path, hash, bytes }: UploadSpec): FileSource {
  return {
    hash,
    bytes,
    async read(offset, length) {
      const file = await open(path)
      // If the file has become shorter, the rest stays empty, and the receivers refuse it by its hash.
      const { buffer } = await file.read(Buffer.alloc(length), 0, length, offset).finally(() => file.close())
      return buffer
    },
  }
}
