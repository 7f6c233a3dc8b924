import { english, mapText, type Text } from '../../../../shared/messages/message.ts'
import { tokensIn } from '../../../../shared/task/secrets/issued-tokens.ts'
import { msg } from '../../../../shared/messages/en/engine.ts'
import { lacksResponse } from '../../../../shared/results/counting/totals/answers.ts'
import { FoundNames } from '../../../../shared/results/counting/totals/found-names.ts'
import { addToLimit } from '../../../../shared/results/limit-counts.ts'
import { hasStepCode } from '../../../../shared/task/code.ts'
import type { LoadPlan } from '../../../../shared/task/load/load.ts'
import type { MetricKind } from '../../../../shared/results/counting/totals/metric-totals.ts'
import type { FlowBlock, Transaction } from '../../../../shared/task/task.ts'
import { Checks } from '../../measure/checks.ts'
import type { Exchange, CheckFailure } from '../../measure/checks.ts'
import { Recorder, micros, recordTimes } from '../../measure/recorder.ts'
import type { LiveStepTally, LiveTally } from '../../measure/tally.ts'
import {
  secretsOfRows,
  scrubberOf,
  scrubberOfValues,
  secretsOfValues,
  secretsOfHeaders,
} from '../../request/scrubber.ts'
import type { DataCursor } from '../../request/variables.ts'
import type { LaneUsers, UserPlan } from '../../schedule/user-pool.ts'
import type { LaneName } from '../../transport/common/lane-choice.ts'
import type { AnsweredChallenge } from '../../transport/common/answered-challenge.ts'
import { statusText } from '../../transport/common/response-head.ts'
import type { CreateCode } from '../step-code.ts'
import type { CompiledStep } from '../compile-steps.ts'
import type { FlowProgram, TransactionWatcher } from '../flow/flow-program.ts'
import { groupDurationsOf } from './group-durations.ts'
import { prepareSteps, createIterationLane } from '../create-iteration-lane.ts'
import type { IterationLane } from '../iteration-lane.ts'
import type { IterationOptions } from '../lane-parts.ts'
import { hasTime, hasTimedOut, type StepFailure } from '../state/step-failure.ts'
import type { IterationSink } from '../state/iteration-sink.ts'
import type { Iteration } from '../state/iteration.ts'
import type { Flight } from '../state/flight.ts'
import { connectionScopeOf } from '../../../../shared/task/running/connection-scope.ts'
import { StreamTotal } from '../../../../shared/results/counting/totals/stream-total.ts'
import { originText, type CompiledRequest } from '../../transport/common/compiled-request.ts'
import { worksWithOthers } from '../../../../shared/task/steps/with-others.ts'
import type { Limits, Queues } from '../../queues/queue-messages.ts'
import { SYSTEM_TIMERS } from '../../schedule/pacer.ts'
import { holdsConnections } from '../../../../shared/task/steps/hold.ts'
import type { RunWaits } from '../../schedule/run-time.ts'
import type { Holds } from '../holds.ts'
import { awaitsRetry, withRetries } from '../retries.ts'
import { keepSentTokens } from '../state/user-tokens.ts'
import { WAITING } from '../flow/flow-instructions.ts'
import type { FlowWaitParts, FlowWaits } from '../flow/flow-waits.ts'
import type { StepsWorkload } from '../../../../shared/task/workload.ts'

export interface RecordedLaneParts {
  load: LoadPlan
  userPlan?: UserPlan
  seed: number
  /** One per step. */
  stepLanes: readonly LaneName[]
  options: IterationOptions
  data: ReadonlyMap<string, DataCursor>
  /** The current OAuth 2.0 access token, then earlier ones. */
  tokens: () => readonly string[]
  /** Receives warnings for the user, such as a refused host. */
  log: (text: Text) => void
  code?: CreateCode | undefined
  queues: Queues & Limits
}

/** Creates a thread's lane for a task with steps, and its recorder. Throws AppError `bad-input`. */
export async function createRecordedLane(
  spec: StepsWorkload,
  { load, userPlan, seed, stepLanes, options, data, tokens, log, code, queues }: RecordedLaneParts,
): Promise<{ lane: IterationLane; recorder: Recorder; users: LaneUsers; waits: RunWaits | undefined }> {
  const prepared = prepareSteps(spec, { seed, data, token: () => tokens()[0]! })
  const { steps, program } = prepared.compiled
  const transactions = program?.transactions ?? []
  const holds = holdsConnections(spec)
  const names = hasStepCode(spec) ? new FoundNames() : undefined
  const recorder = new Recorder({
    ...(names && { names }),
    checks: new Checks([]),
    steps: [
      ...measured(steps).map(({ checks }) => checks.count),
      ...transactions.map(() => 0),
      ...steps.flatMap(({ embedded }) => (embedded === null ? [] : [0])),
    ],
    method: spec.request.method,
    url: spec.request.url,
    streams: holds || steps.some(({ request }) => request.stream !== undefined || request.grpc?.streams === true),
    warmupMs: load.warmupMs,
    scrub: scrubberOf(spec, tokens),
    rowSecrets: (n: number) => [...new Set([data, prepared.data].flatMap((rows) => secretsOfRows(spec, rows, n)))],
  })
  const sink =
    program === undefined || transactions.length === 0
      ? new IterationRecorder(recorder, steps, log)
      : new TransactionRecorder(recorder, steps, log, program, groupDurationsOf(spec))
  if (names !== undefined || spec.steps.some(({ metrics }) => metrics !== undefined))
    sink.metrics = (await import('./metric-recorder.ts')).recordedMetrics(spec, recorder, (one) => sink.secretsOf(one))
  const withCode = names && (await import('./code-recorder.ts')).recordCode(sink, { spec, recorder, names, steps })
  const waits = await waitsOf(
    { spec, program, queues, limits: queues, secretsOf: (one) => sink.heldSecrets(one) },
    recorder,
  )
  const held = holds ? new (await import('./held-counter.ts')).RecordedHolds(recorder, spec.steps, steps) : undefined
  const lane = await createIterationLane(prepared, {
    lanes: stepLanes,
    options,
    userPlan,
    pausesUsers: load.model === 'closed',
    connectionScope: connectionScopeOf(spec),
    dividesConnections: spec.load.connections !== undefined,
    sink: withCode ?? sink,
    ...(code && { code }),
    waits,
    holding: { seed, counter: held },
  })
  held?.watch(lane.holds!)
  return {
    lane,
    recorder,
    users: lane.users,
    waits: withRetries(withHolds(waits, lane.holds), spec, lane, options.timeoutMs),
  }
}

function withHolds(waits: FlowWaits | undefined, holds: Holds | undefined): RunWaits | undefined {
  if (holds === undefined) return waits
  return {
    tick(now, time) {
      waits?.tick(now, time)
      holds.follow(now, time)
    },
    get holdsUsers() {
      return holds.holdsUsers || waits?.holdsUsers === true
    },
    get tooLate() {
      return waits?.tooLate ?? 0
    },
  }
}

/** Code of the flow has no row in the results. */
function measured(steps: readonly CompiledStep[]): CompiledStep[] {
  return steps.filter(({ isCode }) => !isCode)
}

/** Few tasks have queues, moments or rate limits, so the code for them is loaded on demand. */
async function waitsOf(
  parts: Pick<FlowWaitParts, 'spec' | 'program' | 'queues' | 'limits' | 'secretsOf'>,
  recorder: Recorder,
): Promise<FlowWaits | undefined> {
  if (!worksWithOthers(parts.spec)) return undefined
  const count: FlowWaitParts['count'] = (what, at) => void recorder.tallyFor(at)[what]++
  return new (await import('../flow/flow-waits.ts')).FlowWaits({
    ...parts,
    scrub: recorder.scrub,
    timers: SYSTEM_TIMERS,
    count,
    countLimit: (limit, what, amount, at) => addToLimit((recorder.tallyFor(at).rateLimits ??= []), limit, what, amount),
  })
}

/**
 * Records iterations with steps. The totals count iterations, except `requests` and the statuses, which count requests
 * and responses. Response and service times are measured per request, because an iteration also contains pauses. Each
 * step has its own counts and times. Error messages begin with the name of the step.
 */
class IterationRecorder implements IterationSink {
  metrics: IterationSink['metrics']
  /** Set if the task has code, whose messages vary and can hold its secrets. */
  messageOfCode: ((flight: Flight, failure: StepFailure) => Text) | null = null
  readonly #recorder: Recorder
  readonly #steps: readonly CompiledStep[]
  readonly #log: (text: Text) => void
  /** By step: the index in `tally.steps` at which the files of its page are counted. */
  readonly #filePlaces: readonly number[]
  /** Each step's last error message, without and with the step's name. Cached, because most failures repeat it. */
  readonly #lastMessages: { problem: Text; message: Text }[]

  constructor(recorder: Recorder, steps: readonly CompiledStep[], log: (text: Text) => void, transactions = 0) {
    this.#recorder = recorder
    this.#steps = steps
    this.#log = log
    const loading = steps.flatMap(({ embedded }, step) => (embedded === null ? [] : [step]))
    const firstOfFiles = measured(steps).length + transactions
    this.#filePlaces = steps.map((_, step) => firstOfFiles + loading.indexOf(step))
    this.#lastMessages = steps.map(({ name }) => ({ problem: '', message: `${name}: ` }))
  }

  wantsContent({ step }: Flight, status: number): boolean {
    const { checks, name } = this.#steps[step]!
    return checks.refusesStatus(status) && this.#recorder.wantsSample(status, `${name}: ${statusText(status)}`)
  }

  sent(flight: Flight, sentAt: number, bytes: number): void {
    const { iteration, dueAt } = flight
    const { secrets } = this.#steps[flight.step]!
    for (let i = 0; i < secrets.length; i++) flight.sentSecrets[i] = flight.values.get(secrets[i]!)
    if (flight.own !== null) keepSentTokens(flight.user, flight.own.path, flight.own)
    this.#carryOver(flight)
    if (iteration.sentAt === 0) this.#recorder.tallyFor(iteration.dueAt).started++
    this.#recorder.sentFurther(dueAt, sentAt, bytes)
    const other = flight.redirect ?? flight.own
    if (other !== null) this.#reached(flight, other)
    // Redirects are part of their step.
    if (flight.sentAt === 0) this.#recorder.tallyFor(dueAt).lag.record(micros(sentAt - dueAt))
  }

  resent({ dueAt }: Flight, bytes: number, challenge?: AnsweredChallenge): void {
    this.#recorder.resent(dueAt, bytes, 0, challenge)
  }

  extraReply(dueAt: number): void {
    this.#recorder.extraReply(dueAt)
  }

  streamTotals(flight: Flight): StreamTotal[] {
    return [this.#recorder.tallyFor(flight.dueAt).pieces!, (this.#tallyFor(flight).pieces ??= new StreamTotal())]
  }

  judge(flight: Flight, exchange: Exchange): CheckFailure | null {
    const { checksPassed, checksFailed } = this.#tallyFor(flight)
    return this.#steps[flight.step]!.checks.judge(exchange, checksPassed, checksFailed)
  }

  responded(
    flight: Flight,
    { status, head, body, responseTimeMs }: Exchange,
    now: number,
    failure: StepFailure | null,
  ): void {
    const tally = this.#recorder.tallyFor(flight.dueAt)
    flight.status = status
    tally.statuses[status]!++
    tally.firstByte.record(micros(flight.headAt - flight.sentAt))
    if (failure !== null) this.#sample(flight, failure, now, responseTimeMs, head, body)
  }

  stepEnded(flight: Flight, now: number): void {
    const { failure, received, dueAt, sentAt } = flight
    const tally = this.#recorder.tallyFor(flight.dueAt)
    const step = this.#tallyFor(flight)
    this.#carryOver(flight)
    tally.bytesReceived += received
    step.requests++
    if (this.#recorder.tallyFor(flight.iteration.dueAt) !== tally) step.ofWarmup++
    if ((flight.attempts?.retries ?? 0) > 0) tally.retries++
    if (awaitsRetry(flight)) tally.refusals++
    if (awaitsRetry(flight) || flight.isRefused) step.retried++
    if (flight.redirect !== null) this.#redirected(flight, flight.redirect)
    const { errorStatus } = flight.details
    if (errorStatus !== 0) tally.statuses[(flight.status = errorStatus)]!++
    if (errorStatus !== 0 || hasTime(failure)) {
      recordTimes(tally, dueAt, sentAt, now, flight.status)
      recordTimes(step, dueAt, sentAt, now, flight.status)
      const { name } = this.#steps[flight.step]!
      if (tally.tracing.record(flight.step, name, now - dueAt, flight.details)) this.#keep(flight, now)
    }
    if (failure === null) return
    step.failed++
    // A request that could not connect was tried, so it is a failed one.
    if (sentAt === 0 && failure.hasNoResponse && !lacksResponse(failure.kind)) step.unsent++
    if (failure.isUntested === true && failure.lacksValue !== true) tally.untested++
    tally.errors.count(failure.kind, failure.status, this.#messageOf(flight, failure))
    if (failure.hasNoResponse) this.#sample(flight, failure, now, now - dueAt, null, null)
  }

  lost(loss: Flight, now: number, countsAsIteration: boolean): void {
    const failure = loss.failure!
    if (countsAsIteration)
      for (const what of ['started', 'completed', 'failed'] as const) this.#recorder.tallyFor(now).carriedOver[what]++
    this.#tallyFor(loss).failed++
    this.#recorder.tallyFor(now).errors.count(failure.kind, 0, this.#messageOf(loss, failure))
    this.#sample(loss, failure, now, 0, null, null)
  }

  heldUntil(step: Flight, now: number): void {
    this.#recorder.carryOver(step.iteration, now)
  }

  flowCodeEnded(flight: Flight, _now: number): void {
    const { failure, dueAt } = flight
    if (failure === null) return
    this.#carryOver(flight)
    this.#recorder.tallyFor(dueAt).errors.count(failure.kind, 0, this.#messageOf(flight, failure))
  }

  fileSent(file: Flight, sentAt: number, bytes: number): void {
    this.#reached(file, file.redirect!)
    this.#recorder.sentFurther(file.dueAt, sentAt, bytes)
  }

  fileResponded(file: Flight, status: number): void {
    file.status = status
    this.#recorder.tallyFor(file.dueAt).statuses[status]!++
  }

  fileEnded({ step, status, received, failure, iteration, dueAt, sentAt }: Flight, now: number): void {
    const tally = this.#recorder.tallyFor(dueAt)
    const files = tally.steps[this.#filePlaces[step]!]!
    tally.bytesReceived += received
    files.requests++
    if (this.#recorder.tallyFor(iteration.dueAt) !== tally) files.ofWarmup++
    if (failure !== null) files.failed++
    if (hasTime(failure)) recordTimes(files, dueAt, sentAt, now, status)
  }

  pageFailed(page: Flight, now: number): void {
    this.#sample(page, page.failure!, now, now - page.dueAt, null, null)
  }

  hostRefused(host: string): void {
    this.#log(msg('page.hostRefused', { host }))
  }

  ended(iteration: Iteration, now: number, isStopped = false): void {
    const { dueAt, sentAt, failed, isUnanswered, loopFailure, missedPacing } = iteration
    const tally = this.#recorder.tallyFor(dueAt)
    this.#recorder.outstanding--
    if (sentAt === 0) tally.started++
    tally.completed++
    if (failed) tally.failed++
    else if (sentAt === 0 && !iteration.isUnderway) tally.emptyIterations++
    if (failed && !isStopped && loopFailure === null) tally.failedAtEnd++
    this.#recorder.endCarriedOver(iteration, loopFailure !== null)
    const latest = iteration.isCarriedOver ? this.#recorder.tallyFor(now) : tally
    if (loopFailure !== null) latest.errors.count('check', 0, this.#recorder.cleaned(loopFailure))
    if (missedPacing) tally.pacingMissed++
    countLogins(latest, iteration)
    this.#recorder.iterationEnded(dueAt, now, isUnanswered)
  }

  cancelled(iteration: Iteration): void {
    const { dueAt, sentAt } = iteration
    this.#recorder.cancelCarriedOver(iteration)
    countLogins(this.#recorder.tallyFor(dueAt), iteration)
    this.#recorder.cancelled(dueAt, sentAt)
  }

  /** What the warm-up leaves behind counts too. */
  cleanupMissed(): void {
    this.#recorder.tallyFor(Infinity).missedCleanups++
  }

  dropped({ dueAt }: Iteration): void {
    this.#recorder.dropped(dueAt)
  }

  connected(dnsMs: number, connectMs: number, tlsMs: number): void {
    this.#recorder.connected(dnsMs, connectMs, tlsMs)
  }

  idle(now: number): void {
    this.#recorder.idle(now)
  }

  secretsOf(flight: Flight): string[] {
    const { n, step, values, sentSecrets, user, own } = flight
    const { secrets, drawnSecrets } = this.#steps[step]!
    const extracted = [...sentSecrets, ...secrets.map((place) => values.get(place)), ...(drawnSecrets?.(flight) ?? [])]
    const ofCode = [...(user.codeSecrets?.all ?? []), ...secretsOfHeaders(own?.headers)]
    return [...this.#recorder.rowSecrets(n), ...secretsOfValues(extracted), ...ofCode]
  }

  /** All steps have the same secret values. */
  heldSecrets({ n, values, user }: Iteration): string[] {
    const extracted = secretsOfValues(this.#steps[0]!.secrets.map((place) => values.get(place)))
    return [...this.#recorder.rowSecrets(n), ...extracted, ...(user.codeSecrets?.all ?? [])]
  }

  /** The steps of a user who leaves are no iteration. */
  #carryOver(step: Flight): void {
    if (!step.iteration.isLeaving) this.#recorder.carryOver(step.iteration, step.dueAt)
  }

  /** The servers of the steps themselves are known before the run. */
  #reached({ step }: Flight, to: CompiledRequest): void {
    const { host, port } = this.#steps[step]!.request
    if (to.host !== host || to.port !== port) this.#recorder.reached(originText(to))
  }

  #redirected(flight: Flight, to: CompiledRequest): void {
    const { name, request } = this.#steps[flight.step]!
    const { redirected } = this.#recorder.tallyFor(flight.dueAt)
    redirected.count(name, originText(flight.own ?? request), originText(to) + to.path, () => this.secretsOf(flight))
  }

  /** The request as the task has it, or as code has made it. */
  #written({ step, own }: Flight): { method: string; url: string } {
    const { request, url } = this.#steps[step]!
    return own === null ? { method: request.method, url } : { method: own.method, url: originText(own) + own.path }
  }

  #keep(flight: Flight, now: number): void {
    const { step, dueAt, status } = flight
    const { name } = this.#steps[step]!
    this.#recorder
      .tallyFor(flight.dueAt)
      .tracing.keep(step, name, flight.details, {
        atMs: this.#recorder.runMs(dueAt),
        dueAt,
        sentAt: flight.sentAt,
        headAt: status === 0 && flight.redirects > 0 ? 0 : flight.headAt,
        endedAt: now,
        status,
        failed: flight.failure !== null,
        written: this.#written(flight),
        secrets: this.secretsOf(flight),
      })
  }

  #tallyFor({ dueAt, step }: Flight): LiveStepTally {
    return this.#recorder.tallyFor(dueAt).steps[step]!
  }

  #messageOf(flight: Flight, failure: StepFailure): Text {
    if (this.messageOfCode !== null) return this.messageOfCode(flight, failure)
    const [{ step }, { message }] = [flight, failure]
    const { grpc, message: overSocket } = this.#steps[step]!.request
    // These servers give reasons in their own words.
    const problem = (grpc ?? overSocket) ? withoutSecrets(message, this.secretsOf(flight)) : message
    const last = this.#lastMessages[step]!
    if (last.problem !== problem) {
      last.problem = problem
      last.message = msg('step.failure', { step: this.#steps[step]!.name, problem })
    }
    return this.#recorder.cleaned(last.message)
  }

  #sample(
    flight: Flight,
    failure: StepFailure,
    now: number,
    responseTimeMs: number,
    head: Buffer | null,
    body: Buffer | null,
  ): void {
    // An error page may show the cookies of its request.
    const secrets = (): string[] => [
      ...this.secretsOf(flight),
      ...(flight.jar?.values ?? []).flatMap((value) => tokensIn(value, true)),
    ]
    this.#recorder.sample(
      this.#recorder.tallyFor(flight.dueAt),
      failure.kind,
      failure.status,
      this.#messageOf(flight, failure),
      now,
      responseTimeMs,
      head,
      body,
      { written: this.#written(flight), details: flight.details, secrets },
    )
  }
}

/** The error of a gRPC call has a text of its server, or a value of its message. */
function withoutSecrets(message: Text, secrets: readonly string[]): Text {
  const whole = english(message)
  // Building a scrubber for each failure would be slow.
  const likely = secrets.filter((secret) => whole.includes(secret.slice(0, 4)))
  return likely.length === 0 ? message : mapText(message, scrubberOfValues(likely))
}

function countLogins(tally: LiveTally, { relogins, refreshes, refusedRefreshes }: Iteration): void {
  tally.relogins += relogins
  tally.refreshes += refreshes
  tally.refusedRefreshes += refusedRefreshes
}

/** A transaction that an iteration has begun. Times are sums over its steps, ms, so they exclude pauses. */
interface OpenTransaction {
  transaction: number
  block: Transaction
  /** After the pauses that precede it. */
  startsAt: number
  responseMs: number
  serviceMs: number
  /** The tally of its latest step. A transaction is counted there, and fails only for the steps that are too. */
  tally: LiveTally | null
  failed: boolean
  /** One of its steps had no response, so its time is too short. It is recorded only after a timeout. */
  hasNoResponse: boolean
  hasTimeout: boolean
  /** Otherwise it has only executed code, which has no response time. */
  hasStep: boolean
}

/** Also records the transactions of a flow. Their tallies follow those of the steps. */
class TransactionRecorder extends IterationRecorder implements TransactionWatcher {
  readonly #recorder: Recorder
  readonly #steps: number
  /** The open transactions of each iteration, indexed by its slot. The innermost one is last. */
  readonly #open: OpenTransaction[][] = []
  readonly #groupDurations: ReadonlyMap<FlowBlock, readonly MetricKind[]>

  constructor(
    recorder: Recorder,
    steps: readonly CompiledStep[],
    log: (text: Text) => void,
    program: FlowProgram,
    groupDurations: ReadonlyMap<FlowBlock, readonly MetricKind[]>,
  ) {
    super(recorder, steps, log, program.transactions.length)
    this.#recorder = recorder
    this.#steps = measured(steps).length
    this.#groupDurations = groupDurations
    program.watcher = this
  }

  begin({ slot, pausedAt, pauseMs }: Iteration, transaction: number, block: Transaction): void {
    const begun = {
      transaction,
      block,
      startsAt: pausedAt + pauseMs,
      responseMs: 0,
      serviceMs: 0,
      tally: null,
      failed: false,
      hasNoResponse: false,
      hasTimeout: false,
      hasStep: false,
    }
    ;(this.#open[slot] ??= []).push(begun)
  }

  /** The think time of the last step follows the transaction, unless a `pause` in it comes even later. */
  end({ slot, dueAt, pausedAt, pauseMs, loopFailure }: Iteration, hasPaused = false): void {
    const open = this.#open[slot]!.pop()!
    const { block, tally: latest, serviceMs, hasTimeout } = open
    if (latest === null) return
    const endsAt = pausedAt + (hasPaused ? pauseMs : 0)
    if (this.#groupDurations.size > 0)
      for (const metric of this.#groupDurations.get(block) ?? [])
        latest.metrics.record(metric, endsAt - open.startsAt, this.#recorder.runMs(endsAt))
    const tally = latest.steps[this.#steps + open.transaction]!
    tally.requests++
    if (this.#recorder.tallyFor(dueAt) !== latest) tally.ofWarmup++
    if (open.failed || loopFailure !== null) tally.failed++
    if (open.hasNoResponse && !hasTimeout) return
    if (!open.hasStep && block.includePauses !== true) return
    tally.response.record(micros(block.includePauses === true ? endsAt - open.startsAt : open.responseMs))
    if (serviceMs > 0 || (open.hasStep && !hasTimeout)) tally.service.record(micros(serviceMs))
  }

  override stepEnded(flight: Flight, now: number): void {
    super.stepEnded(flight, now)
    // The transactions of an iteration that cleans up have ended where it has.
    if (flight.iteration.isCleaning) return
    this.#addOutcome(flight, now)
    const { dueAt, sentAt } = flight
    if (flight.isMain) this.#addTimes(flight.iteration, now - dueAt, sentAt > 0 ? now - sentAt : 0)
  }

  override flowCodeEnded(flight: Flight, now: number): void {
    super.flowCodeEnded(flight, now)
    this.#addOutcome(flight, now)
  }

  #addOutcome({ iteration, failure, details }: Flight, now: number): void {
    const tally = this.#recorder.tallyFor(iteration.isCarriedOver ? now : iteration.dueAt)
    for (const open of this.#open[iteration.slot] ?? []) {
      if (open.tally !== tally) open.failed = false
      open.tally = tally
      open.failed ||= failure !== null
      open.hasTimeout ||= failure !== null && hasTimedOut(failure)
      open.hasNoResponse ||= failure?.hasNoResponse === true && details.errorStatus === 0
    }
  }

  /** Parallel requests take as long as the slowest of them. */
  parallelEnded(iteration: Iteration, responseMs: number, serviceMs: number): void {
    this.#addTimes(iteration, responseMs, serviceMs)
  }

  #addTimes({ slot }: Iteration, responseMs: number, serviceMs: number): void {
    for (const open of this.#open[slot] ?? []) {
      open.hasStep = true
      open.responseMs += responseMs
      open.serviceMs += serviceMs
    }
  }

  /** An iteration that a failed step has stopped also ends its transactions. */
  override ended(iteration: Iteration, now: number, isStopped?: boolean): void {
    // One that was given up while it waited would look faster than it is.
    if (iteration.step === WAITING && (isStopped === true || iteration.loopFailure === null))
      this.#open[iteration.slot] = []
    while ((this.#open[iteration.slot]?.length ?? 0) > 0) this.end(iteration)
    super.ended(iteration, now, isStopped)
  }

  override cancelled(iteration: Iteration): void {
    this.#open[iteration.slot] = []
    super.cancelled(iteration)
  }

  override dropped(iteration: Iteration): void {
    this.#open[iteration.slot] = []
    super.dropped(iteration)
  }
}
