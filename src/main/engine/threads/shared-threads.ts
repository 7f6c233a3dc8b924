import { EventEmitter } from 'node:events'
import type { ResourceLimits, Worker } from 'node:worker_threads'
import { CommonParts } from './common-parts.ts'
import type { OfRun, ThreadCommand, ThreadReport } from './thread-messages.ts'
import type { RunThread, ThreadNeed, ThreadSource, ThreadSupply } from './thread-supply.ts'
import type { TickerLink } from './ticker.ts'

/** Up to this many threads, scenarios do not share one, however small their load is. */
export const UNSHARED_THREADS = 4

/**
 * The threads of a script's process. A thread takes about 25 MB, so scenarios share threads if their load is small or
 * there are no more cores. The threads end with the process.
 */
export class SharedThreads implements ThreadSource {
  readonly #supply: ThreadSupply
  readonly #cores: number
  readonly #threads: SharedThread[] = []

  constructor(supply: ThreadSupply, cores: number) {
    this.#supply = supply
    this.#cores = cores
  }

  provide(withTicker: boolean, { runId, load }: ThreadNeed): ReturnType<ThreadSource['provide']> {
    const thread = this.#choose({ runId, load })
    thread.load += load
    thread.runIds.add(runId)
    if (withTicker && !thread.hasTicker) thread.addTicker(this.#supply.startTicker().link)
    return { worker: thread.join(), ticker: null }
  }

  #choose({ runId, load }: ThreadNeed): SharedThread {
    const count = this.#threads.length
    const [idlest] = this.#threads.filter(({ runIds }) => !runIds.has(runId)).sort((a, b) => a.load - b.load)
    if (idlest !== undefined && (count >= this.#cores || (count >= UNSHARED_THREADS && idlest.load + load <= 1)))
      return idlest
    const thread = new SharedThread(this.#supply.provide(false).worker)
    this.#threads.push(thread)
    return thread
  }
}

class SharedThread {
  load = 0
  hasTicker = false
  readonly runIds = new Set<string>()
  readonly #worker: Worker
  readonly #common = new CommonParts()
  readonly #links: ThreadLink[] = []
  #hasEnded = false

  constructor(worker: Worker) {
    this.#worker = worker
    worker.on('message', (report: ThreadReport & OfRun) => this.#links[report.run ?? 0]?.emit('message', report))
    worker.on('error', (error) => this.#links.forEach((link) => link.emit('error', error)))
    worker.on('exit', () => {
      this.#hasEnded = true
      for (const link of this.#links) link.emit('exit')
    })
  }

  addTicker(link: TickerLink): void {
    this.hasTicker = true
    this.#worker.postMessage({ type: 'ticker', link } satisfies ThreadCommand, [link.port])
  }

  join(): RunThread {
    const run = this.#links.length
    const link = new ThreadLink(this.#worker, (command) => {
      const plan = command.type === 'plan' ? { plan: this.#common.leaveOut(command.plan) } : {}
      this.#worker.postMessage({ ...command, ...plan, run })
    })
    this.#links.push(link)
    if (this.#hasEnded) setImmediate(() => link.emit('exit'))
    return link
  }
}

/** A shared thread as one of its runs sees it. */
class ThreadLink extends EventEmitter implements RunThread {
  readonly threadId: number
  readonly resourceLimits: ResourceLimits | undefined
  readonly postMessage: (command: ThreadCommand) => void

  constructor(worker: Worker, send: (command: ThreadCommand) => void) {
    super()
    this.threadId = worker.threadId
    this.resourceLimits = worker.resourceLimits
    this.postMessage = send
  }

  async terminate(): Promise<void> {
    this.postMessage({ type: 'stop', atMs: 0, graceMs: 0 })
  }
}
