import { messageOfField, texts, type Text } from '../../shared/messages/message.ts'
import { msg } from '../../shared/messages/en/engine.ts'
import type { Worker } from 'node:worker_threads'
import { steadyNow } from '../../shared/clock.ts'
import type { Share } from '../../shared/cluster/cluster.ts'
import { reuseOf, sharesOfThreads } from './threads/user-threads.ts'
import { AppError, problem, errorReason } from '../../shared/errors.ts'
import type { Problem } from '../../shared/errors.ts'
import { namedInThresholds } from '../../shared/results/counting/found-names.ts'
import type { Sample, UserProgress } from '../../shared/results/sample.ts'
import type { LoadProfile, LoadGrowth } from '../../shared/task/load/load.ts'
import { callsGrpc } from '../../shared/task/protocol.ts'
import { hasScript, hasSteps, iterationSpec, loadsFiles } from '../../shared/task/steps/steps.ts'
import { hasCode, hasStepCode } from '../../shared/task/code.ts'
import { withProfile } from '../../shared/task/workload/task-load.ts'
import type { TaskSpec } from '../../shared/task/task.ts'
import type { SharedRows } from '../data/row-table.ts'
import type { CompiledScript } from '../script/compile/compiled-script.ts'
import type { Engine, EngineRun, EnginePlan } from './plan.ts'
import type { ProcessEngine } from './process-engine.ts'
import type { TokenRenewer } from './request/access-token.ts'
import { compileRequest } from './request/compile-request.ts'
import { keepingUsers, usersStayOnThreads, reachedLimit, threadsFor, threadPlans } from './thread-plans.ts'
import { expectedLoad, initialUserCount, plannedUsersOf, type ThreadPart } from './thread-plans.ts'
import { leaseMemory, extendLease } from './threads/run-lease.ts'
import type { Limits } from './threads/share-limits.ts'
import { SilenceWatch, WATCH_MS } from './threads/silence-watch.ts'
import { ThreadMerger, SampleStream, type Machine } from './threads/thread-merger.ts'
import type { ThreadPlan, ThreadCommand, ThreadReport } from './threads/thread-messages.ts'
import { ThreadSupply } from './threads/thread-supply.ts'
import type { EngineEntries, RunThread, ThreadSource } from './threads/thread-supply.ts'
import { processCpuMeter, otherProgramsMeter } from './threads/vitals.ts'
import { decideLane } from './transport/choose-lane.ts'
import type { LaneChoice, LaneName } from './transport/common/lane-choice.ts'
import { localIps } from '../system/local-ips.ts'
import { UsedLanes } from './transport/used-lanes.ts'
import { withScopeOfRequest } from '../../shared/task/running/connection-scope.ts'
import { uploadsOf } from '../../shared/task/data/uploads.ts'
import { compiledOf } from '../script/load/compiled-scripts.ts'
import { Container } from '../system/container.ts'
import { threadsOfTasks } from './threads/shared-threads.ts'
import { withUsers } from '../../shared/task/workload/changed-load.ts'
import type { RequestLimit } from './schedule/request-limit.ts'
import { turnsOfRun } from './schedule/user-limit.ts'
import type { QueueAnswer } from './queues/queue-messages.ts'
import { withQueues } from './with-queues.ts'
import { growDescriptorTable } from '../system/descriptor-table.ts'

/**
 * If the start time has already passed, the run begins after this delay, so that every thread gets the command in time.
 */
const HANDOVER_MS = 5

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
  const inThreads = createThreadEngine(
    threadsOfTasks(supply),
    allowedHosts,
    undefined,
    () => inProcesses?.cpuPercent() ?? 0,
  )
  return withQueues({
    async prepare(plan, onNote, signal) {
      plan.onUsers?.({ created: 0, wanted: 0 })
      if (!hasCode(plan.spec)) return inThreads.prepare(plan, onNote)
      supply.close()
      const { createProcessEngine } = await import('./process-engine.ts')
      inProcesses ??= createProcessEngine(entries, allowedHosts)
      return inProcesses.prepare(plan, onNote, signal)
    },
  })
}

/**
 * Executes every run in threads of this process. See {@link createEngine}.
 * @param cores by default those of this process.
 * @param siblingsPercent see {@link otherProgramsMeter}.
 */
export function createThreadEngine(
  supply: ThreadSource,
  allowedHosts: (runId: string) => Promise<readonly string[]>,
  cores?: number,
  siblingsPercent?: () => number,
): Engine {
  /** Of all runs that are being prepared, such as the scenarios of a task. */
  let comingUsers = 0
  return {
    async prepare(plan, onNote) {
      const spec = await complete(withScopeOfRequest(plan.spec))
      if (spec.script?.localFiles !== undefined) (await import('../script/load/share-files.ts')).shareFiles(spec.script)
      const lanes = await lanesOf(spec)
      const [data, tokens] = [await dataOf(spec, onNote), await tokensOf(spec, plan.requestLog)]
      const users = plannedUsersOf(plan)
      growDescriptorTable(comingUsers + users)
      const run = new ThreadedRun(
        { ...plan, spec },
        lanes,
        {
          data,
          allowedHosts:
            spec.transport.follow || hasCode(spec) || loadsFiles(spec) ? await allowedHosts(plan.runId) : [],
          ...(hasScript(spec) ? { script: await compiledOf(spec.script) } : {}),
        },
        tokens,
        supply,
        { cores: cores ?? new Container().cores, othersCpu: otherProgramsMeter(siblingsPercent) },
      )
      run.onLog = (text) => onNote?.(problem(spec.script?.file ?? '', text))
      comingUsers += users
      await run.ready().finally(() => (comingUsers -= users))
      return run
    },
  }
}

/** Leaves out the steps that run once per run. For gRPC without a descriptor, asks the server for one. */
async function complete(spec: TaskSpec): Promise<TaskSpec> {
  const repeated = iterationSpec(spec)
  return callsGrpc(repeated) ? (await import('./request/reflection.ts')).withDescriptor(repeated) : repeated
}

/** Few tasks have steps, so the code for them is loaded on demand. */
async function lanesOf(spec: TaskSpec): Promise<Lanes> {
  if (hasScript(spec)) return { choice: { lane: 'http1', ...texts({ reason: msg('lane.script') }) } }
  if (hasSteps(spec)) return (await import('./iteration/choose-step-lanes.ts')).decideStepLanes(spec)
  return { choice: await decideLane(spec, compileRequest(spec)) }
}

/** Few tasks have data files, so the code for them is loaded on demand. */
async function dataOf(spec: TaskSpec, onNote?: (note: Problem) => void): Promise<SharedRows[]> {
  return spec.data === undefined && uploadsOf(spec).length === 0
    ? []
    : (await import('../data/open-data.ts')).openData(spec, onNote)
}

/** Resolves when the first access token has arrived; null for other authentication. */
async function tokensOf(spec: TaskSpec, logTo: EnginePlan['requestLog']): Promise<TokenRenewer | null> {
  const { auth } = spec
  if (auth?.type !== 'oauth2') return null
  const { fetchToken, TokenRenewer } = await import('./request/access-token.ts')
  const watch = logTo && (await import('./measure/log/logged-tokens.ts')).loggedTokens(logTo, spec)
  const renewer = new TokenRenewer({ fetch: () => fetchToken(spec, auth, watch) })
  await renewer.begin()
  return renewer
}

/** The lane of the task, and of each of its steps. */
interface Lanes {
  choice: LaneChoice
  steps?: LaneName[]
}

/** The part of the plan that is the same for all threads. */
type SharedPlan = Pick<ThreadPlan, 'data' | 'allowedHosts' | 'script'>
type PreparedPart = ThreadPart & SharedPlan & Pick<ThreadPlan, 'token'>

/** One run on several engine threads; in the open model each has its own ticker thread. */
class ThreadedRun implements EngineRun {
  readonly lane: LaneChoice
  readonly threads: number
  /** The plan, updated with the latest profile and share. */
  #plan: EnginePlan
  /** The latest share of each thread. */
  #shares: Share[]
  readonly #divide: (share: Share) => Map<number, Share>
  readonly #stepLanes: LaneName[] | undefined
  readonly #usedLanes: UsedLanes
  readonly #lease = leaseMemory()
  readonly #workers: RunThread[]
  readonly #users = { created: [] as number[], wanted: 0 }
  readonly #tickers: Worker[] = []
  readonly #merger: ThreadMerger
  readonly #stream = new SampleStream()
  readonly #tokens: TokenRenewer | null
  readonly #readiness: { promise: Promise<void>; resolve: () => void; reject: (error: Error) => void }[]
  /** By thread index: true once the thread has reported the last second of the run. */
  readonly #ended: boolean[] = []
  /** Receives what a script writes to its log. */
  onLog: (text: Text) => void = () => {}
  readonly #script: CompiledScript | undefined
  /** Detects threads that a script has blocked. Null without one, and before the run has begun. */
  #watch: { silence: SilenceWatch; timer: NodeJS.Timeout; startAt: number } | null = null
  #prepared = false
  #hasBegun = false
  #turns: RequestLimit | undefined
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
    this.#script = given.script
    this.#tokens = tokens
    this.lane = lanes.choice
    this.#stepLanes = lanes.steps
    this.#usedLanes = new UsedLanes(lanes.steps ?? (hasScript(plan.spec) ? [] : null))
    const threads = threadsFor(plan, given.script?.work, machine.cores)
    this.#divide = (share) => sharesOfThreads(plan.load, share, threads)
    const shares = this.#divide(plan.share)
    this.threads = shares.size
    this.#shares = [...shares.values()]
    this.#merger = new ThreadMerger(plan.runId, this.threads, processCpuMeter(), machine, namedInThresholds(plan.spec))
    this.#readiness = Array.from({ length: this.threads }, () => Promise.withResolvers<void>())
    this.#workers = threadPlans(plan, this.threads, this.lane.lane, this.#shares).map((part, index) =>
      this.#start(supply, { ...part, ...given, token: tokens?.text ?? '' }, index, [...shares.keys()][index]!),
    )
    this.#noteUsers(0, 0)
    tokens?.watch(
      (token) => this.#send({ type: 'token', token }),
      (error) => this.#fail(new AppError('cannot-start', msg('engine.tokenExpired', { reason: errorReason(error) }))),
    )
  }

  /** Rejects with the AppError of the thread that refused the plan, or with `cannot-start`. */
  async ready(): Promise<void> {
    try {
      await Promise.all(this.#readiness.map(({ promise }) => promise))
      this.#prepared = true
    } catch (error) {
      await this.kill()
      throw error
    }
  }

  begin(startAt: number, fromMs?: number): void {
    const at = fromMs === undefined ? Math.max(steadyNow() + HANDOVER_MS, startAt) : startAt
    this.#hasBegun = true
    this.#merger.begin(Math.floor((fromMs ?? 0) / 1000))
    this.#send({ type: 'begin', at, fromMs: fromMs ?? 0 })
    if (hasCode(this.#plan.spec)) this.#watchScript(at, fromMs ?? 0)
  }

  setProfile(profile: LoadProfile, growth: LoadGrowth = {}): void {
    const { spec } = this.#plan
    const load = { ...this.#plan.load, ...growth }
    const changed = load.model === 'closed' ? withUsers(load, profile) : withProfile(spec, load, profile)
    this.#change({ load: changed }, (limits) => ({ type: 'profile', profile, growth, ...limits }))
  }

  setShare(share: Share, fromMs: number, progress: UserProgress[] = []): void {
    this.#shares =
      this.#hasBegun && usersStayOnThreads(this.#plan)
        ? keepingUsers(this.#shares, share, this.#ended)
        : [...this.#divide(share).values()]
    this.#change({ share }, (limits, part) => ({ type: 'share', share: part, fromMs, progress, ...limits }))
  }

  /** Changes the plan, and sends each thread a command with its part of the limits and of the share. */
  #change(change: Partial<EnginePlan>, commandOf: (limits: Limits, share: Share) => ThreadCommand): void {
    this.#plan = { ...this.#plan, ...change }
    const parts = threadPlans(this.#plan, this.threads, this.lane.lane, this.#shares)
    parts.forEach(({ share, maxConnections, maxInFlight }, index) =>
      this.#workers[index]!.postMessage(commandOf({ maxConnections, maxInFlight }, share)),
    )
  }

  limitUsers(perSecond: number | null): void {
    if (perSecond === null) return this.#send({ type: 'userLimit', turns: undefined })
    this.#turns ??= turnsOfRun(this.#plan.runId)
    this.#send({ type: 'userLimit', turns: perSecond === 0 ? null : this.#turns.setRate(perSecond).buffer })
  }

  answerTakers(thread: number, answers: QueueAnswer[]): void {
    this.#workers[thread]?.postMessage({ type: 'taken', answers } satisfies ThreadCommand)
  }

  extendLease(untilMs: number): void {
    this.#send({ type: 'lease', end: extendLease(this.#lease, untilMs) })
  }

  stop(atMs: number, graceMs: number): void {
    this.#send({ type: 'stop', atMs, graceMs })
    if (this.#watch !== null) {
      const { silence, startAt } = this.#watch
      silence.endBy(Math.max(startAt + atMs, steadyNow()) + graceMs)
    }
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

  #start(supply: ThreadSource, part: PreparedPart, index: number, place: number): RunThread {
    const load = expectedLoad(part, part.script?.work)
    const need = { runId: this.#plan.runId, load, users: plannedUsersOf(part), group: reuseOf(part.load)?.group, place }
    const { worker, ticker } = supply.provide(part.load.model === 'open', need)
    this.#users.wanted += initialUserCount(part)
    if (ticker !== null) this.#tickers.push(ticker.worker)
    worker.on('message', (report: ThreadReport) => this.#receive(index, report))
    // Read the limit now, because it is no longer available after the thread has ended.
    const heapMb = worker.resourceLimits?.maxOldGenerationSizeMb ?? 0
    worker.on('error', (error: NodeJS.ErrnoException) => {
      const { spec } = this.#plan
      if (error.code === 'ERR_WORKER_OUT_OF_MEMORY' && hasCode(spec))
        this.#failThread(index, msg('thread.outOfMemory', { most: heapMb }), {
          hint: msg(hasStepCode(spec) ? 'thread.saveMemory' : 'script.saveMemory'),
        })
      else this.#failThread(index, aboutThread(index, msg('thread.failed', { reason: errorReason(error) })))
    })
    worker.on('exit', () => this.#failThread(index, aboutThread(index, msg('thread.ended'))))
    const plan: ThreadPlan = {
      ...part,
      ...(this.#stepLanes === undefined ? {} : { stepLanes: this.#stepLanes }),
      ticker: ticker?.link ?? null,
      lease: this.#lease,
      localIps: { list: localIps(), thread: index, threads: this.threads },
      requestLog: this.#plan.requestLog?.settings,
    }
    worker.postMessage({ type: 'plan', plan } satisfies ThreadCommand, ticker === null ? [] : [ticker.link.port])
    return worker
  }

  #receive(index: number, report: ThreadReport): void {
    switch (report.type) {
      case 'ready':
        return this.#readiness[index]!.resolve()
      case 'users':
        return this.#noteUsers(index, report.created)
      case 'lane':
        return this.#usedLanes.add(report.lane)
      case 'refused':
        return this.#fail(AppError.from(report.error))
      case 'requests':
        return this.#plan.requestLog?.write(report.lines)
      case 'queue':
        return this.#plan.onQueueRequests?.(index, report.requests)
      case 'log':
        return this.onLog(messageOfField(report, 'text'))
      case 'second':
        this.#ended[index] = report.second.last
        this.#watch?.silence.reported(index, steadyNow(), report.second.last)
        for (const sample of this.#merger.add(index, report.second)) {
          this.#over ||= sample.last
          this.#stream.push({ ...sample, ...reachedLimit(this.#plan, sample), ...this.#usedLanes.forSample() })
        }
        if (this.#over) {
          this.#tokens?.stop()
          clearInterval(this.#watch?.timer)
        }
    }
  }

  #noteUsers(index: number, count: number): void {
    const { created, wanted } = this.#users
    created[index] = count
    this.#plan.onUsers?.({ created: created.reduce((sum, each) => sum + each), wanted })
  }

  /** Fails the run if a thread stops reporting. A thread whose script loops endlessly cannot react to commands. */
  #watchScript(startAt: number, fromMs: number): void {
    const silence = new SilenceWatch(this.threads, startAt + fromMs)
    const check = async (): Promise<void> => {
      const now = steadyNow()
      silence.tick(now)
      const index = silence.silentThread(now)
      if (index === null || this.#over) return
      const { endlessCode, endlessScript } = await import('./threads/busy-thread.ts')
      const [thread, seconds] = [this.#workers[index]!, silence.silentSeconds(index, steadyNow())]
      const files = this.#script?.modules.map(({ file }) => file)
      this.#fail(files ? endlessScript(thread, files, seconds) : endlessCode(thread, this.#plan.spec, seconds))
    }
    this.#watch = { silence, startAt, timer: setInterval(() => void check(), WATCH_MS).unref() }
  }

  #failThread(index: number, message: Text, options: { hint?: Text } = {}): void {
    if (this.#ended[index] === true) return
    this.#fail(new AppError(this.#prepared ? 'internal' : 'cannot-start', message, options))
  }

  /** Without one of its threads the result would be wrong, so the run ends with an error. */
  #fail(error: AppError): void {
    if (this.#over) return
    this.#over = true
    this.#tokens?.stop()
    for (const { reject } of this.#readiness) reject(error)
    this.#stream.fail(error)
    void this.#terminate()
  }

  #send(command: ThreadCommand): void {
    for (const worker of this.#workers) worker.postMessage(command)
  }

  async #terminate(): Promise<void> {
    clearInterval(this.#watch?.timer)
    await Promise.all([...this.#workers, ...this.#tickers].map((worker) => worker.terminate()))
  }
}

function aboutThread(index: number, what: Text): Text {
  return msg('thread.problem', { number: index + 1, problem: what })
}
