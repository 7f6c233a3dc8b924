import { EventEmitter } from 'node:events'
import type { Worker } from 'node:worker_threads'
import { CommonParts } from './common-parts.ts'
import type { OfRun, ThreadCommand, ThreadReport } from './thread-messages.ts'
import type { EngineThread, RunThread, ThreadNeed, ThreadSource, ThreadSupply } from './thread-supply.ts'
import { parentOfPart } from '../../../shared/task/scenarios/scenario-parts.ts'
import { Container } from '../../system/container.ts'

/** Up to this many threads, only scenarios with a small load (`smallLoad`) share one. */
export const UNSHARED_THREADS = 4

/**
 * The threads for the scenarios of one run. A thread takes about 25 MB, so scenarios share threads if their load is
 * small or there are no more cores. A thread ends with the last of its scenarios.
 */
export class SharedThreads implements ThreadSource {
  readonly #supply: ThreadSupply
  readonly #cores: number
  #threads: SharedThread[] = []

  constructor(supply: ThreadSupply, cores: number) {
    this.#supply = supply
    this.#cores = cores
  }

  get hasEnded(): boolean {
    return this.#threads.every(({ hasEnded }) => hasEnded)
  }

  provide(withTicker: boolean, need: ThreadNeed): ReturnType<ThreadSource['provide']> {
    const { runId, load, small = Infinity, group, place = 0 } = need
    const known = this.#threads.find(({ places, hasEnded }) => !hasEnded && places.get(group) === place)
    const thread = known ?? this.#choose(need, withTicker)
    if (group !== undefined) thread.places.set(group, place)
    thread.load += load
    thread.small += small
    thread.runIds.add(runId)
    if (withTicker && thread.ticker === null) thread.addTicker(this.#supply.startTicker())
    return { worker: thread.join(), ticker: null }
  }

  #choose({ runId, load, small = Infinity, group, users = 0 }: ThreadNeed, withTicker: boolean): SharedThread {
    this.#threads = this.#threads.filter(({ hasEnded }) => !hasEnded)
    const count = this.#threads.length
    const possible = this.#threads.filter(({ runIds, places }) => !runIds.has(runId) && !places.has(group))
    const ofSmall = possible.find((thread) => thread.small + small <= 1 && thread.load + load <= 1)
    if (ofSmall !== undefined) return ofSmall
    const [idlest] = possible.sort((a, b) => a.load - b.load)
    if (idlest !== undefined && (count >= this.#cores || (count >= UNSHARED_THREADS && idlest.load + load <= 1)))
      return idlest
    const { worker, ticker } = this.#supply.provide(withTicker, { users })
    const thread = new SharedThread(worker)
    if (ticker) thread.addTicker(ticker)
    this.#threads.push(thread)
    return thread
  }
}

class SharedThread {
  load = 0
  /** The sum of its small loads; Infinity if it has another one. */
  small = 0
  ticker: Worker | null = null
  hasEnded = false
  readonly runIds = new Set<string>()
  readonly places = new Map<ThreadNeed['group'], number>()
  readonly #worker: Worker
  readonly #common = new CommonParts()
  readonly #links: EventEmitter[] = []
  readonly #unfinished = new Set<number>()

  constructor(worker: Worker) {
    this.#worker = worker
    worker.on('message', (report: ThreadReport & OfRun) => {
      const { run = 0 } = report
      this.#links[run]?.emit('message', report)
      if (report.type === 'second' && report.second.last) void this.#leave(run)
    })
    worker.on('error', (error) => this.#links.forEach((link) => link.emit('error', error)))
    worker.on('exit', () => {
      this.hasEnded = true
      for (const link of this.#links) link.emit('exit')
    })
  }

  addTicker({ worker, link }: NonNullable<EngineThread['ticker']>): void {
    this.ticker = worker
    this.#worker.postMessage({ type: 'ticker', link } satisfies ThreadCommand, [link.port])
  }

  /** Returns the thread as one more run sees it. */
  join(): RunThread {
    const link = new EventEmitter()
    const run = this.#links.push(link) - 1
    this.#unfinished.add(run)
    const { threadId, resourceLimits } = this.#worker
    const postMessage = (command: ThreadCommand): void => {
      const plan = command.type === 'plan' ? { plan: this.#common.leaveOut(command.plan) } : {}
      this.#worker.postMessage({ ...command, ...plan, run })
    }
    const terminate = (): Promise<void> => {
      postMessage({ type: 'stop', atMs: 0, graceMs: 0 })
      return this.#leave(run)
    }
    return Object.assign(link, { threadId, resourceLimits, postMessage, terminate })
  }

  async #leave(run: number): Promise<void> {
    if (!this.#unfinished.delete(run) || this.#unfinished.size > 0) return
    this.hasEnded = true
    await Promise.all([this.#worker.terminate(), this.ticker?.terminate()])
  }
}

/** For tasks without a script: the scenarios of a run can have {@link UNSHARED_THREADS}, even with fewer cores. */
export function threadsOfTasks(supply: ThreadSupply): ThreadSource {
  const ofRuns = new Map<string, SharedThreads>()
  return {
    provide(withTicker, need) {
      for (const [id, threads] of ofRuns) if (threads.hasEnded) ofRuns.delete(id)
      const whole = parentOfPart(need.runId)
      if (whole === null) return supply.provide(withTicker, need)
      const open = (): SharedThreads =>
        new SharedThreads(supply, Math.max(UNSHARED_THREADS, Math.ceil(new Container().cores)))
      return ofRuns.getOrInsertComputed(whole.id, open).provide(withTicker, need)
    },
  }
}
