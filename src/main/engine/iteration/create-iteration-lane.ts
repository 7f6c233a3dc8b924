import type { FlowPart } from '../../../shared/task/task.ts'
import { hasStepCode } from '../../../shared/task/code.ts'
import type { CreateCode } from './step-code.ts'
import { Checks } from '../measure/checks.ts'
import { ContentDecoder } from '../measure/content-decoder.ts'
import type { UserPlan } from '../schedule/user-pool.ts'
import { originText } from '../transport/common/compiled-request.ts'
import type { CompiledRequest } from '../transport/common/compiled-request.ts'
import type { LaneName } from '../transport/common/lane-choice.ts'
import type { Lane, LaneOptions, LaneSink } from '../transport/common/lane.ts'
import { hostForbidden } from '../transport/common/permission.ts'
import { loadChallengeLane, loadHttpLanes, loadLane } from '../transport/load-lane.ts'
import type { CreateLane } from '../transport/load-lane.ts'
import { inSequence, compileSteps } from './compile-steps.ts'
import type { CompiledSteps, StepSources } from './compile-steps.ts'
import type { Cleanups } from './cleanups.ts'
import { IterationLane } from './iteration-lane.ts'
import type { IterationOptions } from './lane-parts.ts'
import type { Flight } from './state/flight.ts'
import type { Iteration } from './state/iteration.ts'
import type { IterationSink } from './state/iteration-sink.ts'
import { StepRequests } from './step-requests.ts'
import { UserCertificates } from '../request/user-certificates.ts'
import { CertifiedLane } from './certified-lane.ts'
import { stepTarget } from './targets/step-target.ts'
import { MAX_AT_ONCE, type ConnectionScope } from '../../../shared/task/running/connection-scope.ts'
import { countersIn } from '../../../shared/task/steps/flow.ts'
import { findsServers } from '../../../shared/task/steps/followed-links.ts'
import { loopData } from '../../../shared/task/steps/loop-rows.ts'
import type { Rows } from '../request/variables.ts'
import type { FlowWaits } from './flow/flow-waits.ts'
import { holdsConnections } from '../../../shared/task/steps/hold.ts'
import { SYSTEM_TIMERS } from '../schedule/pacer.ts'
import type { HoldParts, Holds } from './holds.ts'
import type { SocketLaneParts, SocketLanes } from './socket-lane.ts'
import type { Workload, StepsWorkload } from '../../../shared/task/workload.ts'

/** The compiled steps of a task, and the builder of their requests. */
export interface PreparedSteps {
  spec: StepsWorkload
  compiled: CompiledSteps
  requests: StepRequests
  flights: Flight[]
  /** The rows of the iteration that was entered last. */
  data: NonNullable<StepSources['data']>
  /** Only if each user has a client certificate. */
  certificates?: UserCertificates | undefined
}

export interface IterationLaneSettings {
  /** One per step, as returned by `decideStepLanes`. */
  lanes: readonly LaneName[]
  options: IterationOptions
  /** Raises the size limit for collected bodies to at least this many bytes. */
  minBodyBytes?: number
  pausesUsers: boolean
  userPlan?: UserPlan | undefined
  /** Open model: the connection limit is split among the targets. By default, each target gets the full limit. */
  dividesConnections?: boolean
  /** Default: `shared`. */
  connectionScope?: ConnectionScope
  sink: IterationSink
  /** Required if the task has code. */
  code?: CreateCode | undefined
  /** Required for `put`, `take`, `pauseUntil` and `rateLimit`. Without it, code has no queues. */
  waits?: FlowWaits | undefined
  /** For a task whose users hold connections. */
  holding?: Partial<Pick<HoldParts, 'seed' | 'counter' | 'longestWaitMs'>>
}

/** Throws AppError `bad-input` like {@link compileSteps}. */
export function prepareSteps(spec: StepsWorkload, sources: StepSources): PreparedSteps {
  const flights: Flight[] = []
  const requests = new StepRequests(flights)
  const repeatsSteps = (spec.flow ?? spec.relogin) !== undefined || hasStepCode(spec)
  const present = {
    data: withRoundRows(sources.data ?? new Map(), spec.flow, (name) => requests.roundOf(name)),
    startedAt: (flight?: Flight) => requests.startedAt(flight),
    entered: () => requests.present,
    enter: (of: Flight | Iteration) => requests.enter(of),
    ...(repeatsSteps && { seedNumber: () => requests.seedNumber() }),
    ...((hasStepCode(spec) || spec.steps.some(({ retry }) => retry !== undefined)) && {
      uuid: (place: number) => ({ text: () => requests.generated(place, () => crypto.randomUUID()) }),
      now: () => requests.generated('now', Date.now),
    }),
  }
  const compiled = compileSteps(spec, { ...sources, ...present }, (place) => requests.presentValue(place))
  requests.steps = compiled.steps
  const certificates = spec.transport.userCertificate && new UserCertificates(spec, sources.data ?? new Map())
  return { spec, compiled, requests, flights, data: present.data, certificates }
}

/**
 * Creates the lane of a task with steps, which uses one lane per target. Throws AppError `bad-input` for an unusable
 * certificate.
 */
export async function createIterationLane(
  { spec, compiled: prepared, requests, flights, certificates }: PreparedSteps,
  {
    lanes,
    options,
    minBodyBytes = 0,
    userPlan,
    pausesUsers,
    dividesConnections = false,
    connectionScope = 'shared',
    sink,
    code,
    waits,
    holding,
  }: IterationLaneSettings,
): Promise<IterationLane> {
  const compiled = { ...prepared, maxBodyBytes: Math.max(prepared.maxBodyBytes, minBodyBytes) }
  const pooled = compiled.steps.filter(({ request }) => request.message === null)
  const targets = dividesConnections ? new Set(pooled.map(({ request }) => stepTarget(request))).size : 1
  const maxAtOnce = (step: number): number =>
    lanes[step] === 'http2' || lanes[step] === 'grpc' ? Infinity : MAX_AT_ONCE
  const files = filesAtOnce(compiled)
  // A user opens only what it needs. A limit for all would make users share connections while others are leaving.
  const perUser = connectionScope === 'shared' ? Math.max(files, maxParallel(compiled, maxAtOnce)) : Infinity
  const toSteps = laneOptions(options, compiled, pausesUsers ? { perUser } : { targets })
  if (connectionScope !== 'shared') toSteps.connectionsOf = (slot) => flights[slot]!.user.connections
  if (certificates !== undefined) toSteps.certifiedFor = (tls, slot) => certificates.certified(tls, flights[slot]!.n)
  if (code !== undefined) toSteps.executesCode = true
  const toRedirects = withGuard(toSteps, guardOfRedirects(spec, options, code))
  const holds = await holdsOf({ spec, steps: compiled.steps, flights, sink, seed: 0, ...holding })
  const sockets = await socketsOf(lanes, { spec, requests, flights, holds: holds!, toRedirects })
  const creators = await Promise.all(lanes.map(async (one) => (one === 'websocket' ? sockets!.create : loadLane(one))))
  const toFiles = withGuard(toSteps, { mayReach: options.mayLoadFrom ?? (async () => false) })
  const createGuarded =
    files > 0 || compiled.follow || code !== undefined || findsServers(spec) ? await loadHttpLanes() : null
  // Code can give any request a login.
  const logsIn = code !== undefined || compiled.steps.some(({ request }) => request.login !== undefined)
  const create = laneCreator({ requests, flights, certificates }, logsIn ? await loadChallengeLane() : null)
  return new IterationLane({
    compiled,
    flights,
    options,
    sink,
    pausesUsers,
    userPlan,
    maxAtOnce,
    disconnects: connectionScope === 'iteration',
    createCode: code && ((send) => code({ spec, compiled, requests, sink, send, waits })),
    waits,
    links: findsServers(spec) ? requests : undefined,
    holds,
    cleanups: await cleanupsOf(spec, compiled, sink),
    closeSockets: sockets?.iterationEnded,
    decoder: new ContentDecoder(compiled.maxBodyBytes),
    createLane: (request, laneSink, step, isRedirect) =>
      create(isRedirect ? createGuarded! : creators[step]!, request, isRedirect ? toRedirects : toSteps, laneSink),
    ...(files > 0 && {
      files: { createLane: (request, laneSink) => create(createGuarded!, request, toFiles, laneSink) },
    }),
  })
}

async function socketsOf(lanes: readonly LaneName[], parts: SocketLaneParts): Promise<SocketLanes | null> {
  return lanes.includes('websocket') ? (await import('./socket-lane.ts')).socketLanes(parts) : null
}

/** Few tasks hold connections, so the code for it is loaded on demand. */
async function holdsOf(parts: Omit<HoldParts, 'timers'>): Promise<Holds | undefined> {
  if (!holdsConnections(parts.spec)) return undefined
  return new (await import('./holds.ts')).Holds({ ...parts, timers: SYSTEM_TIMERS })
}

async function cleanupsOf(
  spec: StepsWorkload,
  compiled: CompiledSteps,
  sink: IterationSink,
): Promise<Cleanups | undefined> {
  if (!spec.steps.some(({ cleanup }) => cleanup)) return undefined
  return new (await import('./cleanups.ts')).Cleanups(spec, compiled, sink)
}

/** @param withLogin creates the lanes of requests that have a login, instead of `usual`. */
function laneCreator(
  { requests: source, flights, certificates }: Pick<PreparedSteps, 'requests' | 'flights' | 'certificates'>,
  withLogin: CreateLane | null,
): (usual: CreateLane, ...parts: Parameters<CreateLane>) => Lane {
  return (usual, request, options, sink) => {
    const createLane = (tls: CompiledRequest['tls']): Lane =>
      (request.login === undefined ? usual : withLogin!)({ ...request, tls, source }, options, sink)
    const { tls, message } = request
    // Each WebSocket belongs to one user anyway.
    return certificates === undefined || tls?.isOfUser !== true || message !== null
      ? createLane(tls)
      : new CertifiedLane({ certificates, tls, sink, flights, createLane })
  }
}

/** Links, servers from values and the requests of code use the lanes of redirects. They reach no further host unless one is allowed. */
function guardOfRedirects(
  spec: Workload,
  options: IterationOptions,
  code: CreateCode | undefined,
): Parameters<typeof withGuard>[1] {
  if (code === undefined && hasStepCode(spec))
    throw new Error('The steps of this task must not be sent without their code.')
  if (code === undefined && !findsServers(spec)) return options
  return { mayReach: options.mayReach ?? (async () => false), forbidden: hostForbidden }
}

/** Maximum number of files of a page that are requested at the same time; 0: none. */
function filesAtOnce({ steps }: CompiledSteps): number {
  return Math.max(0, ...steps.map(({ embedded }) => embedded?.parallel ?? 0))
}

/** Maximum number of requests that an iteration has at once. */
function maxParallel({ program }: CompiledSteps, maxAtOnce: (step: number) => number): number {
  const groups = program?.groups ?? []
  return Math.max(1, ...groups.map((steps) => Math.min(steps.length, Math.max(...steps.map(maxAtOnce)))))
}

/**
 * Options for the lane of one target. Like a browser, a virtual user has one connection to each target, or one for each
 * parallel request. In the open model, the connection limit is divided by `targets`. The IterationLane limits the
 * number of iterations, so this lane does not.
 */
function laneOptions(
  whole: IterationOptions,
  { maxBodyBytes }: CompiledSteps,
  { perUser = 1, targets = 1 }: { perUser?: number; targets?: number },
): LaneOptions {
  // Only the lanes for redirects and files ask `mayReach`, see `withGuard`.
  const { maxConnections: _, mayReach: __, ...same } = whole
  return {
    get maxConnections() {
      return Math.max(1, Math.floor((whole.maxConnections * perUser) / targets))
    },
    ...same,
    maxInFlight: Infinity,
    maxBodyBytes,
  }
}

/** Adds the check for allowed hosts. A task's targets are checked before the run, but redirects only during it. */
function withGuard(
  options: LaneOptions,
  { mayReach, forbidden }: Pick<LaneOptions, 'mayReach' | 'forbidden'>,
): LaneOptions {
  return Object.create(options, { mayReach: { value: mayReach }, forbidden: { value: forbidden } }) as LaneOptions
}

/**
 * Makes a lane follow redirects, with the cookies set on the way. Each request is an iteration of one step, reported to
 * the sink as one exchange.
 * @param createGuarded creates the lanes for redirects to other servers, which ask `options.mayReach` first.
 */
export function withRedirects(create: CreateLane, createGuarded: CreateLane): CreateLane {
  return (request, options, sink) => {
    const flights: Flight[] = []
    const requests = new StepRequests(flights)
    const compiled = singleStep(request, options.maxBodyBytes)
    requests.steps = compiled.steps
    const toTarget = Object.create(options, {
      maxInFlight: { value: Infinity },
      mayReach: { value: undefined },
    }) as LaneOptions
    const toRedirects = withGuard(toTarget, options)
    return new IterationLane({
      compiled,
      flights,
      options,
      sink: asExchanges(sink, originText(request)),
      pausesUsers: false,
      createLane: (to, laneSink, _step, isRedirect) =>
        isRedirect
          ? createGuarded({ ...to, source: requests }, toRedirects, laneSink)
          : create({ ...to, source: requests }, toTarget, laneSink),
    })
  }
}

function singleStep(request: CompiledRequest, maxBodyBytes: number): CompiledSteps {
  const step = {
    name: '',
    url: '',
    text: request.wire.toString('latin1'),
    request,
    checks: new Checks([]),
    extracts: [],
    needs: [],
    awaits: [],
    secrets: [],
    login: null,
    readsResponse: false,
    readsBody: false,
    stopsIteration: true,
    failsIteration: true,
    followsRedirects: true,
    embedded: null,
    thinkMs: () => 0,
  }
  return {
    steps: [step],
    names: [],
    rows: new Map(),
    cookies: true,
    cachesFiles: false,
    kept: { login: true, cookies: false, files: false, values: [], inIterations: [], atLogin: [] },
    layout: { initial: [], fields: [] },
    follow: true,
    maxBodyBytes,
    ...inSequence([0]),
  }
}

/** The due time decides where an exchange is counted. So a wait for `--max-rate` is taken from the later times instead. */
function asExchanges(sink: LaneSink, server: string): IterationSink {
  const describe = (n: number, details: Flight['details']): void =>
    sink.detailsOf?.(n)?.set(details.target, details.message, details.serverTiming, details)
  return {
    wantsContent: ({ n }, status) => sink.wantsContent(status, n),
    sent: ({ iteration, n, redirect, waitedMs }, sentAt, bytes) =>
      iteration.sentAt === 0
        ? sink.sent(iteration.dueAt, sentAt - waitedMs, bytes, n)
        : sink.redirected?.(bytes, redirect === null ? server : originText(redirect)),
    resent: ({ iteration, n }, bytes, challenge) => sink.resent?.(iteration.dueAt, bytes, n, challenge),
    streamTotals: ({ iteration, n }) => sink.streamCounters?.(iteration.dueAt, n) ?? [],
    judge: () => null,
    responded: ({ iteration, sentAt, headAt, n, details, waitedMs }, { status, bytesReceived, head, body }, now) => {
      describe(n, details)
      sink.done(
        iteration.dueAt,
        sentAt - waitedMs,
        headAt - waitedMs,
        now - waitedMs,
        status,
        bytesReceived,
        head,
        body,
        n,
      )
    },
    stepEnded: ({ iteration, sentAt, failure, received, n, details, redirect, waitedMs }, now) => {
      if (redirect !== null) sink.redirectsEnded?.(iteration.dueAt, server, originText(redirect) + redirect.path, n)
      if (failure === null) return
      describe(n, details)
      sink.failed(
        iteration.dueAt,
        sentAt && sentAt - waitedMs,
        now - waitedMs,
        failure.kind,
        failure.message,
        received,
        n,
      )
    },
    ended: () => {},
    cancelled: ({ dueAt, sentAt, n }) => sink.cancelled(dueAt, sentAt, n),
    dropped: ({ dueAt, n }) => sink.dropped(dueAt, n),
    connected: (dnsMs, connectMs, tlsMs) => sink.connected(dnsMs, connectMs, tlsMs),
    idle: (now) => sink.idle(now),
  }
}

/**
 * Lets the data of loops with `nextRow` give the row of the current round.
 * @param roundOf see `Iteration`.
 */
function withRoundRows(
  data: ReadonlyMap<string, Rows>,
  flow: readonly FlowPart[] | undefined,
  roundOf: (data: string) => number,
): ReadonlyMap<string, Rows> {
  const all = new Map(data)
  for (const name of [...loopData(flow), ...countersIn(flow).flatMap(({ rowOf }) => rowOf ?? [])]) {
    const rows = data.get(name)
    if (rows === undefined) continue
    const row: Rows['row'] = (n) => rows.row(n, roundOf(name))
    all.set(name, { columns: rows.columns, last: rows.last, changes: true, row, nextRound: rows.nextRound })
  }
  return all
}
