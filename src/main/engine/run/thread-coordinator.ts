import type { Worker } from 'node:worker_threads'
import { steadyNow } from '../../../shared/clock.ts'
import type { Share } from '../../../shared/cluster/cluster.ts'
import { AppError, errorReason } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/engine.ts'
import { messageOfField, type Text } from '../../../shared/messages/message.ts'
import { namedInThresholds } from '../../../shared/results/counting/totals/found-names.ts'
import type { Sample, UserProgress } from '../../../shared/results/sample.ts'
import { hasCode, hasStepCode } from '../../../shared/task/code.ts'
import type { LoadGrowth, LoadProfile } from '../../../shared/task/load/load.ts'
import { hasScript } from '../../../shared/task/steps/steps.ts'
import { withUsers } from '../../../shared/task/workload/changed-load.ts'
import { withProfile } from '../../../shared/task/workload/task-load.ts'
import { localIps } from '../../system/local-ips.ts'
import { privateHosts } from '../../system/private-hosts.ts'
import type { EnginePlan, EngineRun } from './plan.ts'
import type { QueueAnswer } from '../queues/queue-messages.ts'
import type { TokenRenewer } from '../request/access-token.ts'
import { newNodeCounter, type NodeCounter } from '../schedule/node-turns.ts'
import { RequestLimit } from '../schedule/request-limit.ts'
import { withShares, type Part } from '../schedule/thread-parts.ts'
import { turnsOfRun } from '../schedule/user-limit.ts'
import { ARRIVE_MS } from '../schedule/user-pool.ts'
import { canAddThreads, hasLoadToMove, initialLoad, initialThreads, mostThreads, smallLoad } from './thread-count.ts'
import { initialUserCount, keepingUsers, plannedUsersOf, reachedLimit, threadPlans } from './thread-plans.ts'
import { usersStayOnThreads, type ThreadPart } from './thread-plans.ts'
import { extendLease, leaseMemory } from '../threads/run-lease.ts'
import type { Limits } from '../threads/share-limits.ts'
import { SilenceWatch, WATCH_MS } from '../threads/silence-watch.ts'
import { ThreadGrowth } from '../threads/thread-growth.ts'
import { SampleStream, ThreadMerger, type Machine } from '../threads/thread-merger.ts'
import type { Handover, TakeOver, ThreadCommand, ThreadPlan, ThreadReport } from '../threads/thread-messages.ts'
import type { RunThread, ThreadSource } from '../threads/thread-supply.ts'
import { reuseOf, sharesOfThreads } from '../threads/user-threads.ts'
import { processCpuMeter } from '../threads/vitals.ts'
import type { LaneChoice, LaneName } from '../transport/common/lane-choice.ts'
import { UsedLanes } from '../transport/used-lanes.ts'

/** If the start time has already passed, the run begins after this delay, so that every thread gets the command in time. */
const START_DELAY_MS = 5
/** Arrivals move to a new thread after this time, in which it hears of them. */
const HANDOVER_MS = 150
/** No thread is added for this long after the node's share has changed, while its users may still be moving. */
const SETTLING_MS = ARRIVE_MS

/** The lane of the task, and of each of its steps. */
export interface Lanes {
  choice: LaneChoice
  steps?: LaneName[]
}

/** The part of the plan that is the same for all threads. */
type SharedPlan = Pick<ThreadPlan, 'data' | 'allowedHosts' | 'script'>

interface Thread {
  readonly index: number
  readonly worker: RunThread
  readonly ticker: Worker | undefined
  readonly ready: PromiseWithResolvers<void>
  /** Null while a thread that is added has no load. */
  part: Part | null
  /** It has reported its last second, or has ended without any load. */
  hasEnded: boolean
  /** Set while it is asked for a part of its load. */
  onHandover?: (handover: Handover | null) => void
}

/** One run on several engine threads; in the open model each has its own ticker thread. */
export class ThreadCoordinator implements EngineRun {
  readonly lane: LaneChoice
  /** Receives what a script writes to its log. */
  onLog: (text: Text) => void = () => {}
  /** The plan, updated with the latest profile and share. */
  #plan: EnginePlan
  readonly #given: SharedPlan & Pick<ThreadPlan, 'stepLanes'>
  readonly #supply: ThreadSource
  readonly #cores: number
  readonly #divide: (share: Share) => Map<number, Share>
  readonly #usedLanes: UsedLanes
  readonly #lease = leaseMemory()
  readonly #threads: Thread[] = []
  readonly #users = { created: [] as number[], wanted: 0 }
  readonly #merger: ThreadMerger
  readonly #stream = new SampleStream()
  readonly #tokens: TokenRenewer | null
  /** The latest command of each kind that a thread still needs when it is added. */
  readonly #standing = new Map<string, ThreadCommand>()
  /** While threads hand over load: what has to wait for the end of that. */
  #deferred: (() => void)[] | null = null
  /** When arrivals have last moved between threads, and when the share of the node has changed, ms of the run. */
  #handedOverMs = -Infinity
  #sharedMs = -Infinity
  /** No thread has had anything to give of this plan. */
  #indivisible: EnginePlan | null = null
  /** Detects threads that a script has blocked. Null without one, and before the run has begun. */
  #watch: { silence: SilenceWatch; timer: NodeJS.Timeout } | null = null
  #startAt: number | null = null
  #turns: RequestLimit | undefined
  #counter: NodeCounter | undefined
  #prepared = false
  #isStopped = false
  #over = false

  constructor(
    plan: EnginePlan,
    lanes: Lanes,
    given: SharedPlan,
    tokens: TokenRenewer | null,
    supply: ThreadSource,
    machine: Machine,
  ) {
    this.#plan = plan
    this.#given = { ...given, ...(lanes.steps && { stepLanes: lanes.steps }) }
    this.#tokens = tokens
    this.#supply = supply
    this.#cores = machine.cores
    this.lane = lanes.choice
    this.#usedLanes = new UsedLanes(lanes.steps ?? (hasScript(plan.spec) ? [] : null))
    const threads = initialThreads(plan, machine.cores, given.script?.keepsValues)
    this.#divide = (share) => sharesOfThreads(plan.load, share, threads)
    const shares = this.#divide(plan.share)
    const parts = [...shares.values()].map((share) => ({ share }))
    if (parts.length > 1 || canAddThreads(plan)) this.#counter = newNodeCounter(plan.share)
    this.#merger = new ThreadMerger(plan.runId, parts.length, processCpuMeter(), machine, namedInThresholds(plan.spec))
    for (const [i, own] of threadPlans(plan, parts.length, this.lane.lane, parts).entries()) {
      this.#users.wanted += initialUserCount(own)
      this.#start(own, parts.length, [...shares.keys()][i]!).part = parts[i]!
    }
    this.#noteUsers(0, 0)
    if (canAddThreads(plan)) this.#growWithDemand()
    tokens?.watch(
      (token) => this.#send({ type: 'token', token }),
      (error) => this.#fail(new AppError('cannot-start', msg('engine.tokenExpired', { reason: errorReason(error) }))),
    )
  }

  get threads(): number {
    return this.#working.length
  }

  /** Rejects with the AppError of the thread that refused the plan, or with `cannot-start`. */
  async ready(): Promise<void> {
    try {
      await Promise.all(this.#threads.map(({ ready }) => ready.promise))
      this.#prepared = true
    } catch (error) {
      await this.kill()
      throw error
    }
  }

  begin(startAt: number, fromMs?: number): void {
    const at = (this.#startAt = fromMs === undefined ? Math.max(steadyNow() + START_DELAY_MS, startAt) : startAt)
    this.#merger.begin(Math.floor((fromMs ?? 0) / 1000))
    this.#sharedMs = Math.max(this.#sharedMs, fromMs || -Infinity)
    for (const { worker } of this.#working) worker.postMessage({ type: 'begin', at, fromMs: fromMs ?? 0 })
    if (hasCode(this.#plan.spec)) this.#watchScript(at + (fromMs ?? 0))
  }

  setProfile(profile: LoadProfile, growth: LoadGrowth = {}): void {
    // It waits only behind a change of the share. A late change would move the arrivals at the border of a handover.
    if (this.#deferred?.length) return void this.#deferred.push(() => this.setProfile(profile, growth))
    const { spec } = this.#plan
    const load = { ...this.#plan.load, ...growth }
    this.#plan = {
      ...this.#plan,
      load: load.model === 'closed' ? withUsers(load, profile) : withProfile(spec, load, profile),
    }
    const change = { type: 'profile', profile, growth } as const
    this.#sendLimits((limits) => ({ ...change, ...limits }))
    const earlier = this.#standing.get('profile') as typeof change | undefined
    this.#standing.set('profile', {
      ...change,
      growth: { ...earlier?.growth, ...growth },
      maxConnections: 1,
      maxInFlight: 1,
    })
  }

  setShare(share: Share, wantedMs: number, progress: UserProgress[] = []): void {
    if (this.#deferred !== null) return void this.#deferred.push(() => this.setShare(share, wantedMs, progress))
    this.#counter = undefined
    const working = this.#working
    const parts = working.map(({ part }) => part!)
    const usersStay = this.#startAt !== null && (usersStayOnThreads(this.#plan) || parts.some(({ listed }) => listed))
    const shares = usersStay
      ? keepingUsers(
          parts.map((part) => part.share),
          share,
          working.map(({ hasEnded }) => hasEnded),
        )
      : [...this.#divide(share).values()]
    withShares(this.#plan.load, parts, shares).forEach((part, i) => (working[i]!.part = part))
    // An earlier change would undo the handover, and its arrivals would be sent twice.
    const fromMs = (this.#sharedMs = Math.max(wantedMs, this.#handedOverMs))
    this.#plan = { ...this.#plan, share }
    this.#sendLimits((limits, { part }) => ({
      type: 'share',
      share: part!.share,
      listed: part!.listed,
      fromMs,
      progress,
      ...limits,
    }))
  }

  limitUsers(perSecond: number | null): void {
    if (perSecond === null) return this.#send({ type: 'userLimit', turns: undefined })
    this.#turns ??= this.#plan.load.model === 'open' ? new RequestLimit() : turnsOfRun(this.#plan.runId)
    this.#send({ type: 'userLimit', turns: perSecond === 0 ? null : this.#turns.setRate(perSecond).buffer })
  }

  answerTakers(thread: number, answers: QueueAnswer[]): void {
    this.#threads[thread]?.worker.postMessage({ type: 'taken', answers })
  }

  /** An extension must not overtake a change of the share, see `SharedLease`. */
  extendLease(untilMs: number): void {
    const command = { type: 'lease', end: extendLease(this.#lease, untilMs) } as const
    if ((this.#deferred?.length ?? 0) > 0) this.#deferred!.push(() => this.#send(command))
    else this.#send(command)
  }

  stop(atMs: number, graceMs: number): void {
    this.#isStopped = true
    const command = { type: 'stop', atMs, graceMs } as const
    this.#send(command, `stop ${atMs} ${graceMs}`)
    this.#watch?.silence.endBy(Math.max(this.#startAt! + atMs, steadyNow()) + graceMs)
  }

  samples(): AsyncIterable<Sample> {
    return this.#stream
  }

  async kill(): Promise<void> {
    this.#over = true
    this.#tokens?.stop()
    this.#stream.end()
    await this.#terminate()
  }

  /** The threads that have got a part of the load. */
  get #working(): Thread[] {
    return this.#threads.filter(({ part }) => part !== null)
  }

  #growWithDemand(): void {
    const growth = new ThreadGrowth({
      room: () => this.#room(),
      startThread: () => {
        const threads = this.#threads.filter(({ hasEnded }) => !hasEnded).length + 1
        const own = threadPlans(this.#plan, threads, this.lane.lane).at(-1)!
        const { index, ready } = this.#start({ ...own, isAdded: true }, threads, this.#threads.length)
        return { index, ready: ready.promise }
      },
      hasEnded: (index) => this.#threads[index]!.hasEnded,
      askForParts: (added) => this.#askForParts(added),
      finish: (parts) => this.#finishHandover(parts),
    })
    this.#merger.onMeasured = (second) => growth.measured(second)
  }

  #room(): number {
    const [plan, working, nowMs] = [this.#plan, this.#working, steadyNow() - this.#startAt!]
    const isEnding = this.#over || this.#isStopped || working.some(({ hasEnded }) => hasEnded)
    if (isEnding || plan === this.#indivisible || nowMs < this.#sharedMs + SETTLING_MS) return 0
    return hasLoadToMove(plan.load, nowMs) ? Math.min(Math.ceil(this.#cores), mostThreads(plan)) - working.length : 0
  }

  async #askForParts(added: readonly number[]): Promise<Handover[]> {
    const [plan, working] = [this.#plan, this.#working]
    const fraction = added.length / (working.length + added.length)
    const fromMs = steadyNow() - this.#startAt! + HANDOVER_MS
    this.#deferred = []
    const answers = working.map((thread) => {
      const { promise, resolve } = Promise.withResolvers<Handover[]>()
      thread.onHandover = (handover) => {
        delete thread.onHandover
        resolve(handover === null ? [] : [handover])
        if (handover === null) return
        thread.part = handover.kept
        // At once, because the next message of that thread may complete the second.
        for (const index of added) this.#merger.expect(index, Math.floor(handover.fromMs / 1000))
      }
      thread.worker.postMessage({ type: 'handOver', fraction, fromMs })
      return promise
    })
    const handovers = (await Promise.all(answers)).flat()
    if (handovers.length === 0) this.#indivisible = plan
    if (this.#plan.load.model === 'open')
      this.#handedOverMs = Math.max(this.#handedOverMs, ...handovers.map((one) => one.fromMs))
    return handovers
  }

  #finishHandover(parts: ReadonlyMap<number, TakeOver | null>): void {
    const deferred = this.#deferred ?? []
    this.#deferred = null
    for (const [index, taken] of parts) {
      const thread = this.#threads[index]!
      if (taken === null || this.#over) void this.#end(thread)
      else thread.part = taken.part
    }
    if (this.#over) return
    this.#sendLimits((limits, { index }) => {
      const taken = parts.get(index)
      return taken == null ? { type: 'limits', ...limits } : this.#takeOver(this.#threads[index]!, taken, limits)
    })
    for (const [index, taken] of parts) if (taken !== null) this.#sendStops(this.#threads[index]!)
    for (const change of deferred) change()
  }

  /** First tells a new thread what has changed since it was started. */
  #takeOver({ worker, index }: Thread, taken: TakeOver, limits: Limits): ThreadCommand {
    for (const command of this.#standing.values())
      if (command.type !== 'stop') worker.postMessage(command.type === 'profile' ? { ...command, ...limits } : command)
    this.#watch?.silence.reported(index, steadyNow(), false)
    return { type: 'takeOver', at: this.#startAt!, ...taken, ...limits }
  }

  #sendStops({ worker }: Thread): void {
    for (const command of this.#standing.values()) if (command.type === 'stop') worker.postMessage(command)
  }

  /** Sends each working thread a command with its part of the limits. */
  #sendLimits(commandOf: (limits: Limits, thread: Thread) => ThreadCommand): void {
    const working = this.#working
    const plans = threadPlans(
      this.#plan,
      working.length,
      this.lane.lane,
      working.map(({ part }) => part!),
    )
    plans.forEach(({ maxConnections, maxInFlight }, i) =>
      working[i]!.worker.postMessage(commandOf({ maxConnections, maxInFlight }, working[i]!)),
    )
  }

  #send(command: ThreadCommand, key: string = command.type): void {
    this.#standing.set(key, command)
    for (const { worker } of this.#working) worker.postMessage(command)
  }

  /** @param place see `ThreadNeed`. */
  #start(own: ThreadPart, threads: number, place: number): Thread {
    const index = this.#threads.length
    const work = own.isAdded === true ? { load: 1 } : { load: initialLoad(own), small: smallLoad(own) }
    const need = {
      runId: this.#plan.runId,
      ...work,
      users: plannedUsersOf(own),
      group: reuseOf(own.load)?.group,
      place,
    }
    const { worker, ticker } = this.#supply.provide(own.load.model === 'open', need)
    const ready = Promise.withResolvers<void>()
    const thread: Thread = { index, worker, ticker: ticker?.worker, ready, part: null, hasEnded: false }
    this.#threads.push(thread)
    worker.on('message', (report: ThreadReport) => this.#receive(thread, report))
    // Read the limit now, because it is no longer available after the thread has ended.
    const heapMb = worker.resourceLimits?.maxOldGenerationSizeMb ?? 0
    worker.on('error', (error: NodeJS.ErrnoException) => {
      const { spec } = this.#plan
      if (error.code === 'ERR_WORKER_OUT_OF_MEMORY' && hasCode(spec))
        this.#failThread(thread, msg('thread.outOfMemory', { most: heapMb }), {
          hint: msg(hasStepCode(spec) ? 'thread.saveMemory' : 'script.saveMemory'),
        })
      else this.#failThread(thread, aboutThread(index, msg('thread.failed', { reason: errorReason(error) })))
    })
    worker.on('exit', () => this.#failThread(thread, aboutThread(index, msg('thread.ended'))))
    const plan: ThreadPlan = {
      ...own,
      ...this.#given,
      token: this.#tokens?.text ?? '',
      ticker: ticker?.link ?? null,
      lease: this.#lease,
      counter: this.#counter,
      localIps: { list: localIps(), thread: Math.min(index, threads - 1), threads },
      privateHosts: privateHosts(),
      requestLog: this.#plan.requestLog?.settings,
    }
    worker.postMessage({ type: 'plan', plan }, ticker === null ? [] : [ticker.link.port])
    return thread
  }

  #receive(thread: Thread, report: ThreadReport): void {
    const { index } = thread
    switch (report.type) {
      case 'ready':
        return thread.ready.resolve()
      case 'users':
        return this.#noteUsers(index, report.created)
      case 'lane':
        return this.#usedLanes.add(report.lane)
      case 'refused':
        return thread.part === null
          ? thread.ready.reject(AppError.from(report.error))
          : this.#fail(AppError.from(report.error))
      case 'requests':
        return this.#plan.requestLog?.write(report.lines)
      case 'queue':
        return this.#plan.onQueueRequests?.(index, report.requests)
      case 'log':
        return this.onLog(messageOfField(report, 'text'))
      case 'handover':
        return thread.onHandover?.(report.handover)
      case 'second':
        if (thread.part !== null) this.#addSecond(thread, report.second)
    }
  }

  #addSecond(thread: Thread, second: Extract<ThreadReport, { type: 'second' }>['second']): void {
    thread.hasEnded = second.last
    if (second.last) thread.onHandover?.(null)
    this.#watch?.silence.reported(thread.index, steadyNow(), second.last)
    for (const sample of this.#merger.add(thread.index, second)) {
      this.#over ||= sample.last
      this.#stream.push({ ...sample, ...reachedLimit(this.#plan, sample), ...this.#usedLanes.forSample() })
    }
    if (!this.#over) return
    this.#tokens?.stop()
    clearInterval(this.#watch?.timer)
    for (const other of this.#threads) if (other.part === null) void this.#end(other)
  }

  #noteUsers(index: number, count: number): void {
    const { created, wanted } = this.#users
    created[index] = count
    this.#plan.onUsers?.({ created: created.reduce((sum, each) => sum + each), wanted })
  }

  /** Fails the run if a thread stops reporting. A thread whose script loops endlessly cannot react to commands. */
  #watchScript(fromAt: number): void {
    const silence = new SilenceWatch(this.threads, fromAt)
    const check = async (): Promise<void> => {
      const now = steadyNow()
      silence.tick(now)
      const index = silence.silentThread(now)
      if (index === null || this.#over) return
      const { endlessCode, endlessScript } = await import('../threads/busy-thread.ts')
      const [thread, seconds] = [this.#threads[index]!.worker, silence.silentSeconds(index, steadyNow())]
      const files = this.#given.script?.modules.map(({ file }) => file)
      this.#fail(files ? endlessScript(thread, files, seconds) : endlessCode(thread, this.#plan.spec, seconds))
    }
    this.#watch = { silence, timer: setInterval(() => void check(), WATCH_MS).unref() }
  }

  /** The run goes on without a new thread that has got no load yet. */
  #failThread(thread: Thread, message: Text, options: { hint?: Text } = {}): void {
    if (thread.hasEnded) return
    const error = new AppError(this.#prepared ? 'internal' : 'cannot-start', message, options)
    if (thread.part === null && this.#deferred === null) void this.#end(thread)
    else this.#fail(error)
  }

  /** Without one of its threads the result would be wrong, so the run ends with an error. */
  #fail(error: AppError): void {
    if (this.#over) return
    this.#over = true
    this.#tokens?.stop()
    for (const { ready } of this.#threads) ready.reject(error)
    this.#stream.fail(error)
    void this.#terminate()
  }

  async #terminate(): Promise<void> {
    clearInterval(this.#watch?.timer)
    await Promise.all(this.#threads.map((thread) => this.#end(thread)))
  }

  async #end(thread: Thread): Promise<void> {
    thread.hasEnded = true
    thread.onHandover?.(null)
    if (thread.part === null) thread.ready.reject(new Error('The thread is not needed any more.'))
    await Promise.all([thread.worker.terminate(), thread.ticker?.terminate()])
  }
}

function aboutThread(index: number, what: Text): Text {
  return msg('thread.problem', { number: index + 1, problem: what })
}
