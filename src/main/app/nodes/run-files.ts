import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { AppError, errorReason } from '../../../shared/errors.ts'
import { bytes as bytesText } from '../../../shared/format.ts'
import { msg } from '../../../shared/messages/en/data.ts'
import { messageOfField } from '../../../shared/messages/message.ts'
import type { FileProgress } from '../../../shared/results/run.ts'
import { largeFilesOf, MAX_TRANSFER_BYTES, withFilesAt } from '../../../shared/task/running/local-files.ts'
import { parentOfPart } from '../../../shared/task/scenarios/scenario-parts.ts'
import type { UploadSpec } from '../../../shared/task/task.ts'
import { baseNameOf } from '../../../shared/task/data/uploads.ts'
import { iterationSpec } from '../../../shared/task/steps/steps.ts'
import type { FileExchange, FileOffer } from '../../backend/run-files.ts'
import { FileCache, type IncomingFile } from '../../data/file-cache.ts'
import { hasContent } from '../../data/upload-files.ts'
import type { FileRequest } from '../../node/common/driver.ts'
import { localPartsOf } from '../../task-files/scripts/local-scripts.ts'
import { bundleOf, filesOfBundle } from '../../task-files/scripts/script-files.ts'
import { OfferedFiles, sourceOnDisk } from './offered-files.ts'
import type { Workload } from '../../../shared/task/workload.ts'

/** How often a node looks whether its disk has become short, ms. */
const TRIM_EVERY_MS = 30_000

/** The large files of one run on this node. Its scenarios share them. */
interface OfRun {
  offer: FileOffer
  /** How many scenarios use it. */
  users: number
  /** By hash, the functions that let the cache delete a file again. */
  used: Map<string, Promise<() => Promise<void>>>
  /** The files that are on this machine, by hash, with their paths here. */
  found: Map<string, UploadSpec>
  /** The files that were missing, by hash. */
  incoming: Map<string, FileProgress>
  /** Scenarios get their files one after the other, so that a file that they share is received once. */
  turn: Promise<unknown>
  scriptFiles?: Promise<Record<string, Uint8Array>>
}

/**
 * Gets this process the files of a run that are too large for its task, and sends them to the nodes that lack them. A
 * node looks at the path in the task first, then in its cache, and then asks the others.
 */
export class RunFiles {
  /** Those of the runs that this process starts. */
  readonly offered: OfferedFiles
  readonly #exchange: FileExchange
  readonly #cache: FileCache
  readonly #runs = new Map<string, OfRun>()
  readonly #trimming: NodeJS.Timeout

  /** @param watchesRedis this is a worker of a cluster from `cluster init`, where the first one shares its disk with Redis. */
  constructor(exchange: FileExchange, dataDir: string, watchesRedis = false) {
    this.offered = new OfferedFiles(exchange)
    this.#exchange = exchange
    this.#cache = new FileCache(join(dataDir, 'files'), { neededByOthers: () => exchange.diskNeeded() })
    const look = async (): Promise<void> => {
      await this.#cache.trim()
      if (watchesRedis) await exchange.reportRoom(await this.#cache.room())
    }
    const tryToLook = (): void => void look().catch(() => undefined) // the next look tries again
    this.#trimming = setInterval(tryToLook, TRIM_EVERY_MS).unref()
    if (watchesRedis) tryToLook()
  }

  /** Resolves with a task whose files are all on this machine. Throws AppError if one cannot be had. */
  async provide({ runId: ofScenario, spec, over, follow }: FileRequest): Promise<Workload> {
    const runId = parentOfPart(ofScenario)?.id ?? ofScenario
    const hasScriptFiles = spec.script !== undefined && localPartsOf(spec.script)?.files !== undefined
    const bundle = hasScriptFiles ? null : bundleOf(spec.script)
    // Setup and teardown are executed where the run was started.
    const files = [...largeFilesOf(iterationSpec(spec)), ...(bundle === null ? [] : [{ ...bundle, path: '' }])]
    if (files.length === 0) return spec
    over.throwIfAborted()
    const run = this.#join(runId, over)
    follow(() => progressOf(run))
    const found = run.turn.then(() => this.#find(runId, run, files, over))
    run.turn = found.catch(() => undefined)
    const paths = await found
    const located = withFilesAt(spec, ({ hash }) => paths.get(hash))
    if (bundle === null || located.script === undefined) return located
    run.scriptFiles ??= readFile(paths.get(bundle.hash)!).then(filesOfBundle)
    return { ...located, script: { ...located.script, localFiles: await run.scriptFiles } }
  }

  async close(): Promise<void> {
    clearInterval(this.#trimming)
    await Promise.all([this.offered.close(), ...[...this.#runs.values()].map(leave)])
  }

  #join(runId: string, over: AbortSignal): OfRun {
    const run = this.#runs.getOrInsertComputed(runId, () => ({
      offer: this.#exchange.offer(runId, false),
      users: 0,
      used: new Map(),
      found: new Map(),
      incoming: new Map(),
      turn: Promise.resolve(),
    }))
    run.users += 1
    over.addEventListener('abort', () => {
      if (--run.users > 0) return
      this.#runs.delete(runId)
      void leave(run)
    })
    return run
  }

  /** Resolves with the path of each file on this machine, by hash. */
  async #find(runId: string, run: OfRun, files: UploadSpec[], over: AbortSignal): Promise<Map<string, string>> {
    const { found } = run
    const missing = new Map<string, UploadSpec>()
    for (const file of files) {
      if (found.has(file.hash)) continue
      if (await hasContent(file)) found.set(file.hash, file)
      else if (await this.#isCached(run, file, over)) found.set(file.hash, { ...file, path: this.#cache.pathOf(file) })
      else missing.set(file.hash, file)
    }
    for (const hash of found.keys()) missing.delete(hash)
    const offer = (): unknown => this.offered.has(runId) || run.offer.add([...found.values()].map(sourceOnDisk))
    offer()
    if (missing.size > 0) await this.#receive(runId, run, [...missing.values()], over)
    for (const file of missing.values()) found.set(file.hash, { ...file, path: this.#cache.pathOf(file) })
    offer()
    return new Map([...found].map(([hash, { path }]) => [hash, path]))
  }

  /** From now on the file stays in the cache, also if it has yet to arrive. */
  async #isCached({ used }: OfRun, file: UploadSpec, over: AbortSignal): Promise<boolean> {
    over.throwIfAborted()
    if (!used.has(file.hash)) used.set(file.hash, this.#cache.use(file))
    await used.get(file.hash)
    return this.#cache.has(file)
  }

  async #receive(runId: string, run: OfRun, files: UploadSpec[], over: AbortSignal): Promise<void> {
    for (const file of files) run.incoming.set(file.hash, { ...file, received: 0 })
    const { bytes } = progressOf(run)
    if (bytes > MAX_TRANSFER_BYTES)
      throw new AppError(
        'bad-input',
        msg('files.tooLarge', { size: bytesText(bytes), most: bytesText(MAX_TRANSFER_BYTES) }),
        { hint: msg('files.copyThem') },
      )
    const incoming = await this.#cache.receive(files)
    for (const file of incoming) run.incoming.set(file.hash, file)
    try {
      await this.#exchange.receive(runId, incoming, over)
    } catch (error) {
      const failed = firstFailed(incoming)
      const file = files.find(({ hash }) => hash === failed)
      throw withName(error, file)
    } finally {
      await Promise.all(incoming.map((file) => file.close()))
    }
  }
}

async function leave({ offer, used }: OfRun): Promise<void> {
  await Promise.all([offer.close(), ...[...used.values()].map(async (end) => (await end)())])
}

function progressOf({ incoming }: OfRun): FileProgress {
  const sum = (field: keyof FileProgress): number => [...incoming.values()].reduce((all, one) => all + one[field], 0)
  return { received: sum('received'), bytes: sum('bytes') }
}

/** Files arrive in the order of their hashes. */
function firstFailed(incoming: readonly IncomingFile[]): string | undefined {
  return incoming.flatMap(({ hash, isComplete }) => (isComplete ? [] : [hash])).sort()[0]
}

function withName(error: unknown, file: UploadSpec | undefined): unknown {
  if (!(error instanceof AppError) || file === undefined) return error
  const name = file.path === '' ? msg('files.ofScript') : baseNameOf(file.path)
  const hint = messageOfField(error, 'hint')
  return new AppError(
    error.code,
    msg('files.notReceived', { name, reason: errorReason(error) }),
    hint === undefined ? {} : { hint },
  )
}
