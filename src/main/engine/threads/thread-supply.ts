import type { EventEmitter } from 'node:events'
import { Worker, type MessagePort } from 'node:worker_threads'
import { initialHeapMb, withFewerCollections } from './thread-heaps.ts'
import { threadEnvironment, startTicker } from './ticker.ts'
import type { TickerLink } from './ticker.ts'
import type { ThreadCommand } from './thread-messages.ts'

/** The entry files of the threads. Their location differs between the source tree and the build. */
export interface EngineEntries {
  thread: URL
  ticker: URL
  /** The process for tasks with a script. */
  process: URL
}

export interface ThreadOptions {
  /** Node's command line flags that set the threads' permissions; by default those of this process. */
  execArgv?: string[]
  /** Memory limit of an engine thread, MB. */
  heapMb?: number
  /** Size of the thread's young generation, MB. */
  youngMb?: number
  /** How far the heap may grow for each user before its first full collection, MB. */
  userMb?: number
}

/** A thread that has loaded its script and waits for its plan. */
export interface EngineThread {
  worker: Worker
  /** Null for virtual users, which have no schedule. */
  ticker: { worker: Worker; link: TickerLink } | null
}

/** What a run uses of a thread, which it may share with other runs. */
export interface RunThread extends Pick<Worker, 'threadId' | 'resourceLimits'> {
  on(event: 'message' | 'error' | 'exit', listener: Parameters<EventEmitter['on']>[1]): unknown
  postMessage(command: ThreadCommand, transfer?: MessagePort[]): void
  terminate(): Promise<unknown>
}

export interface ThreadNeed {
  runId: string
  /** The share of a thread that the run is taken to use, see `initialLoad`. */
  load: number
  /** Only for a small load: its part of a thread that has only such loads, see `smallLoad`. */
  small?: number | undefined
  /** How many users it will have there. */
  users?: number
  /** Scenarios with the same users have the same group. They get the same thread for the same place. */
  group?: number | undefined
  place?: number
}

export interface ThreadSource {
  provide(withTicker: boolean, need: ThreadNeed): { worker: RunThread; ticker: EngineThread['ticker'] }
}

/** Heap limit, so that a thread that leaks memory ends the run before the machine runs out of memory. */
const HEAP_MB = 512
/** A request's objects are short-lived, so a small young generation is as good as the usual 48 MB. */
const YOUNG_GENERATION_MB = 2

/**
 * Provides the threads of a run. Starting a thread takes as long as reading and validating a task. So when a run is
 * expected, one thread can be started ahead, in parallel on another core.
 */
export class ThreadSupply {
  readonly #entries: Pick<EngineEntries, 'thread' | 'ticker'>
  readonly #options: ThreadOptions
  #spare: EngineThread | null = null

  constructor(entries: Pick<EngineEntries, 'thread' | 'ticker'>, options: ThreadOptions = {}) {
    this.#entries = entries
    // Threads inherit the flags of Node. With `--input-type` they would fail to start, so they then get no flags.
    const canInherit = !process.execArgv.some((flag) => flag.startsWith('--input-type'))
    this.#options = canInherit ? options : { execArgv: [], ...options }
  }

  /** Starts one thread, which does not keep the process alive. */
  startAhead(withTicker: boolean): void {
    const spare = this.#start(withTicker)
    this.#spare = spare
    spare.worker.unref()
    spare.worker.once('exit', () => {
      if (this.#spare === spare) this.#spare = null
    })
  }

  /** Returns the spare thread, or a new one. The heap of the spare thread is too small for a crowd. */
  provide(withTicker: boolean, { users = 0 }: Pick<ThreadNeed, 'users'> = {}): EngineThread {
    const initialMb = initialHeapMb(users, this.#options.heapMb ?? HEAP_MB, this.#options.userMb)
    if (initialMb > 0) this.close()
    const spare = this.#spare
    if (spare === null) return this.#start(withTicker, initialMb)
    this.#spare = null
    spare.worker.ref()
    if (withTicker) return spare.ticker === null ? { ...spare, ticker: this.startTicker() } : spare
    void spare.ticker?.worker.terminate()
    return { ...spare, ticker: null }
  }

  /** Ends the spare thread, if there is one. */
  close(): void {
    void this.#spare?.worker.terminate()
    void this.#spare?.ticker?.worker.terminate()
    this.#spare = null
  }

  #start(withTicker: boolean, initialMb = 0): EngineThread {
    const ticker = withTicker ? this.startTicker() : null
    const { heapMb = HEAP_MB, youngMb = YOUNG_GENERATION_MB, userMb: _, ...flags } = this.#options
    const resourceLimits = { maxOldGenerationSizeMb: heapMb, maxYoungGenerationSizeMb: youngMb }
    const options = { env: threadEnvironment(), resourceLimits, ...flags }
    const worker = withFewerCollections(initialMb, () => new Worker(this.#entries.thread, options))
    // The run that uses the thread adds its own listener; a failed spare thread is simply replaced.
    worker.on('error', () => undefined)
    return { worker, ticker }
  }

  startTicker(): NonNullable<EngineThread['ticker']> {
    const ticker = startTicker(this.#entries.ticker, this.#options.execArgv)
    // The engine thread notices when the link closes: before the start it refuses the run, later it continues with timers.
    ticker.worker.on('error', () => undefined)
    return ticker
  }
}
