import { GIVE_UP_MS, RESTORED_WITHIN_MS } from '../../../shared/cluster/timings.ts'
import type { Events } from '../../../shared/contract/contract.ts'
import { AppError } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/cluster.ts'
import { messageOfField, type MessageData, type Text } from '../../../shared/messages/message.ts'
import type { RunView } from '../../../shared/results/run.ts'
import type { Summary } from '../../../shared/results/summary.ts'
import { isLive } from '../../../shared/task/running/transition.ts'
import { hasTeardown } from '../../../shared/task/stored/large-texts.ts'
import type { Task, TaskSpec } from '../../../shared/task/task.ts'
import type { StoreStart } from '../../api/parts.ts'
import type { LiveRuns } from '../../backend/live-runs.ts'
import type { TaskStore } from '../../backend/task-store.ts'
import type { RemoteRun } from './remote-run.ts'
import { isRefusal, type Loss } from './run-contact.ts'

type Stage = 'setup' | 'starting' | 'waiting' | 'running' | 'teardown' | 'ended' | 'left'

/** The stages that may follow each stage. None comes twice, so there is at most one teardown. */
const NEXT: Record<Stage, readonly Stage[]> = {
  setup: ['starting', 'teardown'],
  starting: ['waiting', 'teardown'],
  waiting: ['running', 'teardown', 'left'],
  running: ['teardown', 'left'],
  teardown: ['ended'],
  ended: [],
  left: [],
}

/** How the load has ended for this process: with a result, which is only the one so far if `isLost`, or without one. */
export type LoadEnd = { summary: Summary; isLost: boolean } | { error: unknown }

/** The same after the teardown, which the summary includes. `teardownError` is that of a script's `teardown()`. */
export type Outcome = { summary: Summary; teardownError: Error | null } | { error: unknown }

export interface RunStagesParts {
  /** Resolves with a spec that contains the values of the setup. */
  setUp: () => Promise<TaskSpec>
  /** Tears down whatever was set up. */
  tearDown: (end: LoadEnd) => Promise<Outcome>
  summary: () => Promise<Summary | null>
  tasks: Pick<TaskStore, 'task' | 'change'>
  live: Pick<LiveRuns, 'view'>
  /** Begins to watch the contact with the cluster. Null on a single machine. */
  remote: (() => RemoteRun) | null
  /** Whether this process has tried to stop the run. */
  hasStopped: () => boolean
  /** The process is an app or a console, which may leave its run to other nodes. */
  stays: boolean
}

/** Pause between attempts to store the start, ms. */
const TRY_AGAIN_MS = 500
/** The store is asked for a run of which there was no news for this long, ms. */
const LOOK_EVERY_MS = 2000
/** An end in the store counts at the second look, so that the last point and the summary can arrive. */
const LOOKS_AT_END = 2
const LOOKS_IF_GONE = RESTORED_WITHIN_MS / LOOK_EVERY_MS

/**
 * The stages of one run, in the process that has started it. Only this class decides when the teardown is executed.
 *
 *     setup → starting → waiting → running → teardown → ended
 *       └────────┴──────────┴──────────────────┘
 *
 * `starting` stores the start, and `waiting` waits until a master has opened the run. The only way past the teardown is
 * `left`: the process is closed, and the run has no teardown or continues on other nodes.
 */
export class RunStages {
  /** Resolves when the start is stored, or may be. Otherwise it rejects, after the teardown. */
  readonly started: Promise<void>
  /** Null if the run is left to other nodes. Never rejects. */
  readonly outcome: Promise<Outcome | null>
  readonly #task: Task
  readonly #runId: string
  readonly #parts: RunStagesParts
  readonly #loadEnd = Promise.withResolvers<LoadEnd | null>()
  #stage: Stage = 'setup'
  #remote: RemoteRun | null = null
  #isClosing = false
  #hasNews = false
  #hasSeenRun = false
  /** Why it is not known whether the start was stored. */
  #doubt: unknown = null

  /** Begins with the setup. */
  constructor(task: Task, runId: string, store: StoreStart, parts: RunStagesParts) {
    this.#task = task
    this.#runId = runId
    this.#parts = parts
    const started = Promise.withResolvers<void>()
    this.started = started.promise
    this.outcome = this.#execute(store, started.resolve).catch((error: unknown) => ({ error }))
    void this.outcome.then((outcome) => outcome !== null && 'error' in outcome && started.reject(outcome.error))
  }

  get isOver(): boolean {
    return NEXT[this.#stage].length === 0
  }

  /** Whether the cluster could not be reached when it was last asked. */
  get isCutOff(): boolean {
    return this.#remote?.loss != null
  }

  /** Resolves when the load is over for this process, before the teardown. Null if the run is left. */
  get loadEnd(): Promise<LoadEnd | null> {
    return this.#loadEnd.promise
  }

  readView(view: RunView): void {
    if (this.#stage === 'teardown' || this.isOver) return
    this.#hasNews = this.#hasSeenRun = true
    this.#remote?.readView(view)
    if (this.#stage === 'waiting') this.#enter('running')
    if (view.run.endedAt !== null) void this.#endWithSummary()
  }

  readPoint(update: Events['run:point']): void {
    this.#remote?.readPoint(update)
  }

  readNotice(sentence: MessageData): void {
    this.#remote?.readNotice(sentence)
  }

  /** Waits no longer for the cluster. Resolves after the teardown, or at once if the run is left. */
  async close(): Promise<void> {
    this.#isClosing = true
    if (this.#stage === 'waiting' || this.#stage === 'running') this.#endByClosing()
    await this.outcome
  }

  async #execute(store: StoreStart, onStarted: () => void): Promise<Outcome | null> {
    try {
      const spec = await this.#parts.setUp()
      this.#enter('starting')
      await this.#storeStart((beforeWrite) => store(spec, beforeWrite))
      this.#enter('waiting')
      if (this.#hasSeenRun) this.#enter('running')
      onStarted()
      await this.#watch()
    } catch (error) {
      this.#loadEnd.resolve({ error })
    }
    this.#remote?.close()
    const end = await this.loadEnd
    if (end === null) return (this.#enter('left'), null)
    const mayGoOn = this.#stage === 'waiting' || (this.#stage === 'running' && this.#isClosing)
    this.#enter('teardown')
    if (mayGoOn && 'error' in end) await this.#withdrawStart()
    return this.#parts.tearDown(end).finally(() => this.#enter('ended'))
  }

  #enter(stage: Stage): void {
    if (!NEXT[this.#stage].includes(stage)) throw new TypeError(`A run cannot go from ${this.#stage} to ${stage}.`)
    this.#stage = stage
  }

  /**
   * Tries again while Redis is away. Throws only if the start is certainly not stored: a write whose connection broke
   * may have been saved, and its run is then waited for like any other.
   */
  async #storeStart(attempt: (beforeWrite: () => void) => Promise<void>): Promise<void> {
    this.#remote = this.#parts.remote?.() ?? null
    for (const untilAt = performance.now() + GIVE_UP_MS; ;) {
      let isWriting = false
      try {
        await attempt(() => (isWriting = true))
        this.#doubt = null
        return this.#remote?.noteStart()
      } catch (error) {
        const isAway = this.#remote !== null && isOutage(error)
        if (isAway && isWriting) {
          this.#doubt = error
          this.#remote!.noteStart()
        }
        if (!isAway || this.#isClosing || performance.now() >= untilAt) {
          if (this.#doubt === null) throw error
          return
        }
      }
      await new Promise((resolve) => setTimeout(resolve, TRY_AGAIN_MS))
    }
  }

  /** Resolves when the load is over. Events tell of that, but can be missed, and none tells of a run that is gone. */
  async #watch(): Promise<void> {
    let [looks, isLooking] = [0, false]
    const look = async (): Promise<void> => {
      const finding = this.#hasNews ? null : await this.#look().catch(() => null)
      looks = finding === null || this.#hasNews ? 0 : looks + 1
      this.#hasNews = false
      if (finding !== null && looks >= finding.looks) this.#loadEnd.resolve(finding.end())
    }
    const timer = setInterval(() => {
      if (isLooking) return
      isLooking = true
      void look()
        .catch((error: unknown) => this.#loadEnd.resolve({ error }))
        .finally(() => (isLooking = false))
    }, LOOK_EVERY_MS).unref()
    if (this.#isClosing) this.#endByClosing()
    const lost = this.#remote?.lost.then((loss) => this.#loadEnd.resolve(this.#lostBy(loss, 'store-unavailable')))
    await Promise.race([this.loadEnd, lost ?? this.loadEnd]).finally(() => clearInterval(timer))
  }

  /** The end that the store shows, and how many looks in a row must show it. Null if the run goes on, or may. */
  async #look(): Promise<{ looks: number; end: () => LoadEnd } | null> {
    const { tasks, live } = this.#parts
    // Read the task first. Otherwise a run that ends in between would look like one without a result.
    const task = live.view(this.#runId) === null ? await tasks.task(this.#task.id) : undefined
    const summary = await this.#parts.summary()
    if (summary !== null) return { looks: LOOKS_AT_END, end: () => ({ summary, isLost: false }) }
    if (task === undefined || this.isCutOff) return null
    if (task?.runId === this.#runId && this.#stage === 'waiting') {
      if (task.status === 'pending-run' || task.status === 'pending-stop') return null
      const reason = messageOfField(task, 'reason')
      if (reason !== undefined) return { looks: LOOKS_AT_END, end: () => cannotStart(reason) }
    }
    const reason = msg(this.#remote === null ? 'run.lost' : 'run.lostByRedis')
    const end = (): LoadEnd =>
      this.#doubt !== null && !this.#hasSeenRun
        ? { error: this.#doubt }
        : this.#lostBy({ cause: 'cluster-lost', reason }, 'cannot-start')
    return { looks: LOOKS_IF_GONE, end }
  }

  /** Without a summary, the next looks decide. */
  async #endWithSummary(): Promise<void> {
    const summary = await this.#parts.summary()
    if (summary !== null) this.#loadEnd.resolve({ summary, isLost: false })
  }

  /** The result so far, or an error with this code if there is none. */
  #lostBy(loss: Loss, code: 'store-unavailable' | 'cannot-start'): LoadEnd {
    const summary = this.#remote?.resultSoFar(loss) ?? null
    return summary === null ? { error: new AppError(code, loss.reason ?? msg('run.lost')) } : { summary, isLost: true }
  }

  #endByClosing(): void {
    const { stays, hasStopped, live } = this.#parts
    const isContinued = stays && this.#stage === 'running' && !hasStopped() && this.#remote !== null && !this.isCutOff
    const end = isContinued || !hasTeardown(this.#task.spec) ? null : cannotStart(msg('run.notBegun'))
    if (live.view(this.#runId)?.run.endedAt == null) return this.#loadEnd.resolve(end)
    void this.#endWithSummary().then(() => this.#loadEnd.resolve(end))
  }

  /** Keeps a master from sending load after the teardown, if the store can be reached. */
  async #withdrawStart(): Promise<void> {
    const { tasks } = this.#parts
    const task = await tasks.task(this.#task.id).catch(() => null)
    if (task?.runId === this.#runId && isLive(task.status))
      await tasks.change(task.id, { type: 'stop' }).catch(() => undefined)
  }
}

function cannotStart(reason: Text): LoadEnd {
  return { error: new AppError('cannot-start', reason) }
}

function isOutage(error: unknown): boolean {
  return error instanceof AppError && error.code === 'store-unavailable' && !isRefusal(error)
}
