import { parentPort } from 'node:worker_threads'
import { isRpcCall } from '../../shared/task/expressions/json-rpc.ts'
import { texts, type Text } from '../../shared/messages/message.ts'
import { parseDuration } from '../../shared/duration.ts'
import { AppError, errorReason } from '../../shared/errors.ts'
import { hasUserRows } from '../../shared/task/users/user-rows.ts'
import { findsServers } from '../../shared/task/steps/followed-links.ts'
import { checksOf } from '../../shared/task/expressions/check.ts'
import { maskUrl } from '../../shared/task/masking.ts'
import { gracefulStopMs, hasScript, hasSteps, loadsFiles, longestIterationMs } from '../../shared/task/steps/steps.ts'
import { hasCode, hasStepCode } from '../../shared/task/code.ts'
import { saveCompiledCode } from '../system/code-cache.ts'
import { Checks } from './measure/checks.ts'
import { Recorder } from './measure/recorder.ts'
import { compileRequest } from './request/compile-request.ts'
import { mayLoadFor, mayReachFor, mayStillReachFor, prepareTls } from './request/destination.ts'
import { scrubberOf, scrubberOfScript, secretsOfRows, type Scrub } from './request/scrubber.ts'
import { cursorsOf, lastRowOf } from './request/variables.ts'
import type { DataCursor } from './request/variables.ts'
import type { LaneUsers, UserPlan } from './schedule/user-pool.ts'
import { warmConnections } from './run/thread-plans.ts'
import { SharedLease } from './threads/run-lease.ts'
import type { OfRun, ThreadPlan, ThreadCommand, ThreadReport } from './threads/thread-messages.ts'
import { RequestTurns } from './schedule/request-turns.ts'
import { ThreadRun, HOUSEKEEPING_MS, type ThreadRunParts } from './threads/thread-run.ts'
import { LinkedTicker } from './threads/ticker.ts'
import { VitalsMeter } from './threads/vitals.ts'
import { WARM_LIMIT_MS, type LaneOptions, type Lane } from './transport/common/lane.ts'
import { loadChallengeLane, loadHttpLanes, loadLane } from './transport/load-lane.ts'
import { RunPauses } from './threads/run-pauses.ts'
import { useAwakeClock } from '../system/awake-clock.ts'
import type { ThreadLog } from './threads/thread-log.ts'
import { useLocalIps } from '../system/local-ips.ts'
import { usePrivateHosts } from '../system/private-hosts.ts'
import { watchLanes } from './transport/used-lanes.ts'
import { requestValues } from './request/drawn-values.ts'
import { CommonParts } from './threads/common-parts.ts'
import { SharedTicker, type ReadyTicker } from './threads/shared-ticker.ts'
import { withMaxDuration } from '../../shared/task/load/script-load.ts'
import { tracerOf } from './transport/common/traceparent.ts'
import { numberInTask, OF_SCRIPT } from '../../shared/task/scenarios/user-numbers.ts'
import type { UserNumbering } from '../../shared/task/load/user-numbering.ts'
import { UserIterations } from './schedule/user-iterations.ts'
import type { keptLog as KeptLog } from './script/limited-log.ts'
import type { loadCodeRuntime as LoadCodeRuntime } from './code/lane/load-runtime.ts'
import type { ScenarioGroup } from './script/scenario-group.ts'
import type { OnceThreadCommand } from './try/once-messages.ts'
import { reuseOf } from './threads/user-threads.ts'
import { sharedLimits } from '../../shared/task/steps/rate-limits.ts'
import { ThreadQueues } from './queues/thread-queues.ts'
import type { Workload, StepsWorkload, ScriptWorkload } from '../../shared/task/workload.ts'

/**
 * Entry point of an engine thread: builds the parts of a run, then executes the commands of the engine. The scenarios of
 * a task can share a thread (`shared-threads.ts`).
 */

const CONNECTS_PER_TURN = 8

const port = parentPort!

// Node provides `performance` through a getter. A plain value saves 1 % of the CPU time of a request.
Object.defineProperty(globalThis, 'performance', { value: performance, writable: true })

const KEPT_TOKENS = 4
/** Users of a script that an added thread creates before its first arrival. */
const FIRST_USERS = 4

/** One run in this thread. */
interface Hosted {
  send: (report: ThreadReport) => void
  isShared: boolean
  /** The current OAuth 2.0 access token, then earlier ones, which slow responses may still contain. */
  tokens: string[]
  lease: SharedLease
  numberings: ReadonlyMap<string, UserNumbering>
  /** The origin of the clock before any pause of this run. */
  timeOrigin: number
  requestLog?: ThreadLog | undefined
  queues?: ThreadQueues
  /** Only for a script in a thread that is added to its run: creates users until the load comes. */
  createUsers?: (count: number, untilAt: number) => void
  /** Missing until it is ready. */
  run?: ThreadRun
}

const hostedRuns = new Map<OfRun['run'], Hosted>()
const pausesOfRuns: RunPauses[] = []
const commonParts = new CommonParts()
const scriptData = { files: new Map(), texts: new Map(), buffers: new Map(), arrays: new Map() }
const scenarioGroups = new Map<number | undefined, ScenarioGroup>()
let sharedTicker: SharedTicker | undefined
let restrictedForScript: Promise<void> | undefined
/** Set as soon as a run with code in its steps is prepared. */
let codeRuntime: ReturnType<typeof LoadCodeRuntime> | undefined

async function prepare(plan: ThreadPlan, hosted: Hosted): Promise<ThreadRun> {
  const { spec } = plan
  const { send, lease } = hosted
  if (hasScript(spec)) await (restrictedForScript ??= restrictForScript())
  else if (hasCode(spec)) await (codeRuntime ??= restrictForCode())
  const userPlan = userPlanOf(plan)
  const data = cursorsOf(plan.data, plan.seed, userPlan.userOfIteration, hosted.numberings)
  const lastRow = lastRowOf(spec, data)
  if (spec.load.iterationsPerUser !== undefined)
    userPlan.iterations = new UserIterations(plan.load, plan.share, true, lastRow)
  const requestLog = (hosted.requestLog = await requestLogOf(plan, data, hosted))
  const ticker = tickerOf(plan)
  const findsHosts = spec.transport.follow || hasStepCode(spec) || findsServers(spec)
  const turns = new RequestTurns(hasScript(spec) || hasSteps(spec) || spec.transport.follow)
  const options: CommonOptions = {
    turns: turns.isOfLane ? turns : undefined,
    maxConnections: plan.maxConnections,
    maxInFlight: plan.maxInFlight,
    timeoutMs: parseDuration(spec.transport.timeout) ?? 10_000,
    keepAlive: spec.transport.keepAlive,
    transport: spec.transport,
    tracer: tracerOf(spec),
    connectsPerTurn: CONNECTS_PER_TURN,
    maySend: (now) => lease.holds(now),
    noteLane: watchLanes((lane) => send({ type: 'lane', lane })),
    ...(requestLog === undefined ? {} : { watch: requestLog.steps }),
    mayStillReach: mayStillReachFor(plan.allowedHosts),
    ...(findsHosts ? { mayReach: mayReachFor(spec, plan.allowedHosts) } : {}),
  }
  if (findsHosts || loadsFiles(spec) || spec.transport.userCertificate !== undefined) prepareTls(spec)
  const { lane, ...recorded } = await (hasScript(spec)
    ? laneForScript(spec, plan, options, hosted)
    : hasSteps(spec)
      ? laneForSteps(spec, plan, options, data, userPlan, hosted)
      : laneForRequest(plan, options, data, userPlan, hosted))
  const vitals = new VitalsMeter(HOUSEKEEPING_MS)
  const run = new ThreadRun({
    plan: { ...plan, load: withMaxDuration(spec, plan.load) },
    lane,
    ...recorded,
    waits: withUserCount(spec, recorded.waits, hosted),
    limits: options,
    turns,
    lease,
    pauses: watchPauses(hosted),
    ticker,
    vitals,
    timeoutMs: longestIterationMs(spec),
    ...(hasScript(spec) ? { gracefulStopMs: gracefulStopMs(spec.script) } : {}),
    lastRow,
    emit: (second) => {
      if (second.last) requestLog?.close()
      hosted.queues?.flush()
      send({ type: 'second', second })
      // Deferred, because the last iteration may have ended within a callback of the lane.
      if (second.last) setImmediate(() => close(plan, lane, ticker, hosted))
    },
  })
  await Promise.all([ticker?.ready, atMost(WARM_LIMIT_MS, lane.warm(firstConnections(plan)))])
  return run
}

function firstConnections(plan: ThreadPlan): number {
  // These lanes need one unused connection to find out whether the server sends a greeting first.
  const fewest = plan.lane === 'tcp' || plan.lane === 'websocket' ? 1 : 0
  return Math.max(fewest, plan.isAdded === true && plan.load.model === 'closed' ? 0 : warmConnections(plan))
}

/** The code for scripts is loaded first, because loading it needs functions that a restricted thread lacks. */
async function restrictForScript(): Promise<void> {
  const [{ prepareThread }] = await Promise.all([
    import('./script/prepare-thread.ts'),
    import('./script/create-script-lane.ts'),
  ])
  prepareThread()
}

/** The steps are loaded first for the same reason. */
async function restrictForCode(): ReturnType<typeof LoadCodeRuntime> {
  const [{ loadCodeRuntime }] = await Promise.all([
    import('./code/lane/load-runtime.ts'),
    import('./iteration/recorders/iteration-recorder.ts'),
  ])
  return loadCodeRuntime()
}

function tickerOf({ ticker, load }: ThreadPlan): ReadyTicker | null {
  if (load.model === 'closed') return null
  return ticker === null ? sharedTicker!.join() : new LinkedTicker(ticker)
}

function watchPauses(hosted: Hosted): RunPauses {
  if (pausesOfRuns.length === 0) useAwakeClock((pause) => pausesOfRuns.forEach((pauses) => pauses.add(pause)))
  hosted.timeOrigin = performance.timeOrigin
  const pauses = new RunPauses()
  pausesOfRuns.push(pauses)
  return pauses
}

function userPlanOf({ spec, load, share }: ThreadPlan): UserPlan {
  return { load, share, userPool: spec.load.userPool, userOfIteration: hasUserRows(spec) ? new Map() : undefined }
}

async function requestLogOf(
  { requestLog: settings, spec }: ThreadPlan,
  data: Map<string, DataCursor>,
  { send, tokens }: Hosted,
): Promise<ThreadLog | undefined> {
  if (settings === undefined) return undefined
  const { openThreadLog } = await import('./threads/thread-log.ts')
  return openThreadLog({ settings, write: (lines) => send({ type: 'requests', lines }) }, spec, data, () => tokens)
}

interface RecordedLane {
  lane: Lane
  users?: LaneUsers
  recorder: Recorder
  waits?: ThreadRunParts['waits']
}

function queuesOf(hosted: Hosted): ThreadQueues {
  return (hosted.queues ??= new ThreadQueues((requests) => hosted.send({ type: 'queue', requests })))
}

/** Tells the node how many users are active, if a rate limit is divided by them. */
function withUserCount(spec: Workload, waits: ThreadRunParts['waits'], hosted: Hosted): ThreadRunParts['waits'] {
  if (!sharedLimits(spec).some((name) => spec.rateLimits![name]!.mode === 'equal-parts')) return waits
  return {
    tick(now, time) {
      queuesOf(hosted).countUsers(Math.max(0, time.activeUsers(now) - (waits?.tooLate ?? 0)))
      waits?.tick(now, time)
    },
    get holdsUsers() {
      return waits?.holdsUsers === true
    },
  }
}

type CommonOptions = Omit<LaneOptions, 'maxBodyBytes'>

async function laneForRequest(
  { spec, load, lane, seed }: ThreadPlan,
  common: CommonOptions,
  data: Map<string, DataCursor>,
  userPlan: UserPlan,
  { requestLog, tokens }: Hosted,
): Promise<RecordedLane> {
  const values = requestValues(spec, seed, data)
  const request = compileRequest(spec, { ...values, token: () => tokens[0]! })
  const checks = new Checks(checksOf(spec), undefined, values, isRpcCall(spec.request, spec))
  const recorded = {
    checks,
    method: request.method,
    url: maskUrl(spec.request.url),
    streams: request.stream !== undefined || request.grpc?.streams === true,
    warmupMs: load.warmupMs,
    scrub: scrubberOf(spec, () => tokens),
    rowSecrets: (n: number) => secretsOfRows(spec, data, n),
  }
  const ofUsers =
    (userPlan.userOfIteration ?? userPlan.iterations) === undefined
      ? null
      : new (await import('./user-recorder.ts')).UserRecorder(recorded, userPlan)
  const recorder = ofUsers ?? new Recorder(recorded)
  // The run changes the limits in this object and the lane must see the changes, so the object is not copied.
  const options: LaneOptions = Object.assign(common, { maxBodyBytes: checks.maxBodyBytes })
  if (spec.transport.connectionScope === 'user') options.maxStreams = 1
  const plain = await (request.login === undefined ? loadLane(lane) : loadChallengeLane())
  const direct = requestLog?.request(plain, recorder) ?? plain
  const createLane = spec.transport.follow
    ? (await import('./iteration/create-iteration-lane.ts')).withRedirects(direct, await loadHttpLanes())
    : direct
  const created = createLane(request, options, recorder)
  return ofUsers === null
    ? { lane: created, recorder }
    : { lane: ofUsers.assignUsers(created), recorder, users: ofUsers.users }
}

async function laneForSteps(
  spec: StepsWorkload,
  { load, seed, stepLanes = [], allowedHosts }: ThreadPlan,
  common: CommonOptions,
  data: Map<string, DataCursor>,
  userPlan: UserPlan,
  hosted: Hosted,
): Promise<RecordedLane> {
  const { send, tokens } = hosted
  const { createRecordedLane } = await import('./iteration/recorders/iteration-recorder.ts')
  // The run changes the limits in this object and the lane must see the changes, so the object is not copied.
  const options = Object.assign(common, { mayLoadFrom: mayLoadFor(spec, allowedHosts) })
  const code = hasStepCode(spec)
    ? await logOfThread(
        scrubberOf(spec, () => tokens),
        send,
      )
    : undefined
  const recorded = await createRecordedLane(spec, {
    load,
    seed,
    stepLanes,
    options,
    data,
    userPlan,
    tokens: () => tokens,
    log: (text) => send(logReport(text)),
    queues: queuesOf(hosted),
    code:
      code &&
      (await (
        await codeRuntime!
      )(spec, { log: (level, text) => code.log(level, text, 'console'), admits: code.admits })),
  })
  recorded.recorder.log = code?.kept
  return recorded
}

/** Where a script or code logs: to the command or as notices, and for the run screen. */
async function logOfThread(scrub: Scrub, send: Hosted['send']): Promise<ReturnType<typeof KeptLog>> {
  const { keptLog, limitedLog } = await import('./script/limited-log.ts')
  const { pipedLog } = await import('./script/piped-log.ts')
  const { msg } = await import('../../shared/messages/en/script.ts')
  const asNotices = limitedLog(scrub, (text) => send(logReport(msg('script.logLine', { text }))))
  return keptLog(scrub, pipedLog(scrub, asNotices))
}

async function laneForScript(
  spec: ScriptWorkload,
  plan: ThreadPlan,
  options: CommonOptions,
  hosted: Hosted,
): Promise<RecordedLane> {
  const { send, requestLog, numberings } = hosted
  const { load, share, script, allowedHosts } = plan
  const { createInitialUsers } = await import('./initial-users.ts')
  const { createScriptLane } = await import('./script/create-script-lane.ts')
  const { ScenarioGroup } = await import('./script/scenario-group.ts')
  const { programOf } = await import('../script/load/script-program.ts')
  const debugged = await (await import('./try/http-debug.ts')).httpDebugOf(spec.script)
  const { log, kept } = await logOfThread(scrubberOfScript(spec.script), send)
  const numberOf = (id: number): number => numberInTask(id, spec.script.userOffset ?? 0, numberings.get(OF_SCRIPT))
  const { preload } = await import('./script/preload.ts')
  const [program] = await Promise.all([programOf(spec, script!, log, scriptData), preload(spec)])
  const group = reuseOf(load)?.group
  if (group !== undefined && !scenarioGroups.has(group)) scenarioGroups.set(group, new ScenarioGroup())
  const recorded = createScriptLane(spec, {
    group: scenarioGroups.get(group),
    requestLimit: plan.requestLimit,
    load,
    share,
    options,
    mayReach: mayReachFor(spec, allowedHosts),
    watcher: requestLog?.script(numberOf),
    createUser: (id, host) => program.createUser(numberOf(id), debugged(host, numberOf(id))),
    resumeUser: (user, id, host) => program.resumeUser(user, debugged(host, numberOf(id))),
    log,
  })
  recorded.recorder.log = kept
  if (plan.isAdded === true) {
    // The numbers of its users are not known yet. If their init code fails, so will their iterations.
    hosted.createUsers = (count, untilAt) =>
      void recorded.lane.createUsers(count, () => performance.now() < untilAt).catch(() => {})
    return recorded
  }
  const warning = await createInitialUsers(recorded.lane, plan, (created) => send({ type: 'users', created }))
  if (warning !== null) send(logReport(warning))
  return recorded
}

function execute(
  { run, lease, timeOrigin, tokens, queues, send, createUsers }: Hosted,
  command: Exclude<ThreadCommand, { type: 'plan' | 'ticker' }>,
): void {
  if (command.type === 'lease') return lease.receive(command.end)
  if (command.type === 'token')
    return void tokens.splice(0, Infinity, ...[...new Set([command.token, ...tokens])].slice(0, KEPT_TOKENS))
  if (run === undefined) return
  switch (command.type) {
    case 'begin':
      return run.begin(command.at - timeOrigin, command.fromMs)
    case 'profile':
      return run.setProfile(command.profile, command, command.growth)
    case 'share':
      return run.setShare(command.share, command.fromMs, command, command.progress, command.listed)
    case 'handOver':
      return send({ type: 'handover', handover: run.handOver(command.fraction, command.fromMs) })
    case 'takeOver':
      run.takeOver(command.at - timeOrigin, command, command)
      return createUsers?.(
        Math.min(command.maxInFlight, FIRST_USERS),
        command.at - timeOrigin + command.shares[0]!.fromMs,
      )
    case 'limits':
      return run.setLimits(command)
    case 'userLimit':
      return run.limitUsers(command.turns)
    case 'taken':
      return queues?.receive(command.answers)
    case 'stop':
      return run.stop(command.atMs, command.graceMs)
  }
}

function close({ load }: ThreadPlan, lane: Lane, ticker: ReadyTicker | null, { isShared }: Hosted): void {
  lane.close()
  ticker?.close()
  if (isShared) return
  saveCompiledCode(load.model)
  port.close()
}

function logReport(text: Text): ThreadReport {
  return { type: 'log', ...texts({ text }) }
}

async function atMost(ms: number, promise: Promise<void>): Promise<void> {
  const { promise: limit, resolve } = Promise.withResolvers<void>()
  const timer = setTimeout(resolve, ms)
  await Promise.race([promise, limit])
  clearTimeout(timer)
}

// Most plans use the HTTP/1.1 lane, so load it while the plan is still being made.
void import('./transport/http1/http1-lane.ts')

async function host(plan: ThreadPlan, run: OfRun['run']): Promise<void> {
  const send = (report: ThreadReport): void => port.postMessage({ ...report, run })
  const hosted: Hosted = {
    send,
    isShared: run !== undefined,
    lease: new SharedLease(plan.lease),
    numberings: new Map(Object.entries(plan.load.numberings ?? {})),
    timeOrigin: 0,
    tokens: [plan.token],
  }
  hostedRuns.set(run, hosted)
  try {
    useLocalIps(plan.localIps?.list, plan.localIps?.thread, plan.localIps?.threads)
    usePrivateHosts(plan.privateHosts)
    hosted.run = await prepare(plan, hosted)
    send({ type: 'ready' })
  } catch (error) {
    const refusal = error instanceof AppError ? error : new AppError('cannot-start', errorReason(error))
    send({ type: 'refused', error: refusal.toJSON() })
    if (!hosted.isShared) port.close()
  }
}

port.on('message', (command: (ThreadCommand & OfRun) | OnceThreadCommand) => {
  if (command.type === 'plan') void host(commonParts.putBack(command.plan), command.run)
  else if (command.type === 'ticker') sharedTicker = new SharedTicker(new LinkedTicker(command.link))
  else if (command.type === 'once')
    void import('./try/once-thread.ts').then(({ answerOnce }) => answerOnce(command.call, port.postMessage.bind(port)))
  else execute(hostedRuns.get(command.run)!, command)
})
