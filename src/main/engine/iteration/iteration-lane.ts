import { msg } from '../../../shared/messages/en/engine.ts'
import { LaneFailure } from '../transport/common/failure.ts'
import type { Text } from '../../../shared/messages/message.ts'
import type { ErrorKind } from '../../../shared/errors.ts'
import type { ContentDecoder } from '../measure/content-decoder.ts'
import { SYSTEM_TIMERS } from '../schedule/pacer.ts'
import type { Timers } from '../schedule/pacer.ts'
import { UserPool, type UserPlan } from '../schedule/user-pool.ts'
import type { LaneOptions, Lane, LaneSink, MayReach } from '../transport/common/lane.ts'
import { closeSurplus } from '../transport/common/surplus-lanes.ts'
import { originText, type CompiledRequest } from '../transport/common/compiled-request.ts'
import type { CompiledSteps, CompiledStep } from './compile-steps.ts'
import { endsIteration, Iteration, reportSent } from './state/iteration.ts'
import type { CodeOfLane, LaneOfCode } from './step-code.ts'
import type { CodeRequest, IterationSink } from './state/iteration.ts'
import { PageLoader } from './page-loader.ts'
import { ParallelSteps, type Stop } from './state/parallel-steps.ts'
import { awaitsRetry, beginRetry, planRetry } from './retries.ts'
import { linkFailure, NO_SERVER, serverFailure } from './targets/step-links.ts'
import type { StepRequests } from './step-requests.ts'
import { StepResponses, streamSinkOf } from './step-responses.ts'
import { ThinkQueue } from './flow/think-queue.ts'
import { VirtualUser } from './state/virtual-user.ts'
import { stepTarget } from './targets/step-target.ts'
import { LeavingUsers, type LeaveSteps } from './state/leaving-users.ts'
import { valueNameOf } from '../../../shared/task/expressions/value-types.ts'
import { WAITING } from './flow/flow-instructions.ts'
import type { FlowWaits } from './flow/flow-waits.ts'
import type { Holds, Pauses } from './holds.ts'

/**
 * Limits for all steps together. They may change, so they are read on each use. `maxBodyBytes` is left out because the
 * steps determine how much of a response is collected.
 */
export type IterationOptions = Omit<LaneOptions, 'maxBodyBytes'> & {
  /** Whether a page's files may be loaded from a host that no step uses. By default they may not. */
  mayLoadFrom?: MayReach
  /** Wraps the sink that gets the reports about each request, for the request log. */
  watch?: ((sink: LaneSink, parts: IterationLaneParts) => LaneSink) | undefined
}

export interface IterationLaneParts {
  compiled: CompiledSteps
  /** Filled by the lane, and read by `StepRequests`. */
  iterations: Iteration[]
  options: IterationOptions
  sink: IterationSink
  /** Also pause after the last step. Used for virtual users, whose next iteration would otherwise start at once. */
  pausesUsers: boolean
  /** Close the connections of a user after each iteration. */
  disconnects?: boolean
  userPlan?: UserPlan | undefined
  /** How many parallel requests of an iteration can be sent at once to the server of a step. */
  maxAtOnce?: (step: number) => number
  /** Decodes bodies that steps examine; without it the sink decodes them. */
  decoder?: ContentDecoder
  /**
   * Creates the lane that sends requests to the target of `request`.
   * @param sink receives the lane's reports.
   * @param step the step that the request belongs to.
   * @param isRedirect true if a redirect led to this target during the run.
   */
  createLane(request: CompiledRequest, sink: LaneSink, step: number, isRedirect: boolean): Lane
  /** Only for steps that load the files of their pages. */
  files?: {
    /** Creates the lane that requests files from a server that no step uses. */
    createLane: (request: CompiledRequest, sink: LaneSink) => Lane
  }
  /** Only for steps that follow links, or whose servers come from values. */
  links?: Pick<StepRequests, 'linkedServer' | 'builtFor' | 'homeOf'> | undefined
  /** Only for a task with code. */
  createCode?: ((send: LaneOfCode['send']) => CodeOfLane) | undefined
  waits?: FlowWaits | undefined
  holds?: Holds | undefined
  timers?: Timers
  /** Closes the WebSockets of an iteration that has ended or was cancelled. */
  closeSockets?: ((slot: number) => void) | undefined
}

/**
 * Executes iterations of several steps, one after the other or in parallel, each on the lane of its target. Those lanes know an
 * iteration only by a number, its slot. A finished step is processed when its connection is free again, so that the next
 * step can use it. Redirects are followed here, above the lanes. `StepResponses` reads the responses.
 */
export class IterationLane implements Lane {
  readonly users: UserPool<VirtualUser>
  readonly holds: Holds | undefined
  readonly #parts: IterationLaneParts
  readonly #laneSink: LaneSink
  /** One per step with a fixed server; several steps may share a lane. */
  readonly #stepLanes: readonly (Lane | undefined)[]
  /** All lanes by target: those of the steps, and those to which redirects have led. */
  readonly #lanes = new Map<string, Lane>()
  readonly #free: Iteration[] = []
  readonly #freeParallel: Iteration[] = []
  /**
   * Iterations whose response was reported, but whose connection is not free yet. A stack, because the callbacks of the
   * lanes are nested.
   */
  readonly #over: Iteration[] = []
  readonly #thinking: ThinkQueue
  /** The requests that wait for their turn. One that is cancelled leaves, because its object is used again. */
  readonly #inLine = new Map<Iteration, unknown>()
  /** Null if no step loads the files of its page. */
  readonly #loader: PageLoader | null
  /** For each extracted value, the error message of a step that cannot be sent because the value is missing. */
  readonly #notSent: readonly Text[]
  readonly #responses: StepResponses
  /** Null if the task has no code. */
  readonly #code: CodeOfLane | null
  /** Null without `once: leave` steps. */
  readonly #leaving: LeavingUsers | null
  #active = 0
  #pausing = 0
  #closed = false
  #isCutOff = false
  #retriesEndAt = Infinity

  constructor(parts: IterationLaneParts) {
    this.#parts = parts
    this.users = new UserPool((number) => new VirtualUser(number, parts.compiled), parts.userPlan)
    this.#thinking = new ThinkQueue(parts.timers ?? SYSTEM_TIMERS, (slot, at) => this.#wake(slot, at))
    this.#leaving = parts.compiled.leave === undefined ? null : this.#createLeaving(parts.compiled.leave)
    this.#notSent = parts.compiled.names.map((name) => msg('extract.notSent', { name: valueNameOf(name) }))
    this.#loader = parts.files === undefined ? null : this.#createLoader(parts.files)
    this.#code = parts.createCode?.((...request) => this.#sendForCode(...request)) ?? null
    parts.waits?.attach({
      users: this.users,
      goOn: (...how) => this.#afterWait(...how),
      giveUp: (iteration) => this.#giveUp(iteration),
      cutOff: (now) => this.#cutOff(now),
    })
    this.holds = parts.holds
    this.holds?.attach({ users: this.users, busyUsers: () => this.#active + this.#pausing })
    this.#responses = new StepResponses(parts, this.#loader, this.#code)
    this.#laneSink = parts.options.watch?.(this.#createLaneSink(), parts) ?? this.#createLaneSink()
    this.#stepLanes = parts.compiled.steps.map(({ request }, step) =>
      request.host === NO_SERVER ? undefined : this.#laneTo(request, step, false),
    )
  }

  get inFlight(): number {
    return Math.max(0, this.#active + (this.leaving ?? 0) - this.queued)
  }

  get queued(): number {
    return [...this.#lanes.values()].reduce((sum, { queued }) => sum + queued, 0)
  }

  get connections(): number {
    return [...this.#lanes.values()].reduce((sum, { connections }) => sum + connections, 0)
  }

  get pausing(): number {
    return this.#pausing
  }

  get idleUntil(): number | undefined {
    if (this.#thinking.size !== this.#active + this.#pausing || (this.leaving ?? 0) > 0) return undefined
    for (const { inFlight, queued } of this.#lanes.values()) if (inFlight + queued > 0) return undefined
    return this.#thinking.nextAt
  }

  get leaving(): number | undefined {
    return this.#leaving?.size
  }

  dismiss(now: number, isOverdue = false): void {
    if (this.#leaving === null) return
    this.#thinking.wakeEarly(() => true, now)
    this.#parts.waits?.endSkippedTurns()
    this.users.dismiss()
    this.#closed ||= isOverdue
    if (isOverdue) this.cancel(now)
    this.#leaving.start(now, isOverdue)
  }

  send(dueAt: number, n = 0): boolean {
    const { options, iterations } = this.#parts
    if (this.#closed || this.#active >= options.maxInFlight) return false
    const user = this.users.take(n)
    if (user === undefined) return false
    const iteration = this.#free.pop() ?? this.#newIteration(iterations)
    this.#active++
    iteration.begin(user, this.users.takenFor, dueAt)
    if (this.#code === null) this.#first(iteration, dueAt)
    else this.#beginCode(this.#code, iteration)
    return true
  }

  async warm(connections: number): Promise<void> {
    await Promise.all([...this.#lanes.values()].map((lane) => lane.warm(connections)))
  }

  tick(now: number): void {
    for (const lane of this.#lanes.values()) lane.tick(now)
    closeSurplus(this.#lanes, this.#stepLanes)
    this.#thinking.sweep(now)
    this.holds?.tick(now)
    if (this.#leaving === null) return
    if (this.users.hasMoved) {
      this.#thinking.wakeEarly((slot) => this.users.mustStop(this.#parts.iterations[slot]!.user, now), now)
      this.#parts.waits?.endSkippedTurns((user) => this.users.mustStop(user, now))
    }
    this.#leaving.start(now)
  }

  cancel(now: number): void {
    this.#parts.waits?.endSkippedTurns()
    for (const lane of this.#lanes.values()) lane.cancel(now)
    this.#cancelAll()
  }

  cancelRetriesAfter(at: number, now: number): void {
    this.#retriesEndAt = at
    this.#thinking.wakeEarly((slot) => this.#isRetryTooLate(this.#parts.iterations[slot]!), now)
  }

  #isRetryTooLate(iteration: Iteration): boolean {
    return awaitsRetry(iteration) && !iteration.isLeaving && iteration.attempts!.dueAt > this.#retriesEndAt
  }

  close(): void {
    this.#closed = true
    this.#parts.waits?.endSkippedTurns()
    this.holds?.close()
    this.users.close()
    this.#code?.close()
    for (const lane of this.#lanes.values()) lane.close()
    this.#thinking.clear()
    this.#pausing = 0
  }

  #cancelAll(): void {
    const paused = this.#thinking.clear().map((slot) => this.#parts.iterations[slot]!)
    for (const iteration of paused) if (!iteration.isActive) this.#makeFree(iteration)
    this.#pausing = 0
    this.#over.length = 0
    for (const iteration of this.#parts.iterations) if (iteration.isActive) this.#cancelOrDrop(iteration)
  }

  #newIteration(iterations: Iteration[]): Iteration {
    const iteration = new Iteration(iterations.length)
    iterations.push(iteration)
    return iteration
  }

  /** The lane to the target of a request, created when it is needed for the first time. */
  #laneTo(request: CompiledRequest, step: number, isRedirect: boolean): Lane {
    const target = stepTarget(request)
    const known = this.#lanes.get(target)
    if (known !== undefined) return known
    const lane = this.#parts.createLane(request, this.#laneSink, step, isRedirect)
    this.#lanes.set(target, lane)
    return lane
  }

  #createLoader({ createLane }: NonNullable<IterationLaneParts['files']>): PageLoader {
    const { compiled, iterations, options, sink } = this.#parts
    return new PageLoader({
      sink,
      sentBy: (iteration) => iteration.sentRequest(this.#stepOf(iteration).request),
      embeddedIn: (step) => compiled.steps[step]!.embedded,
      laneTo: (request) => {
        const lane = this.#lanes.get(stepTarget(request))
        if (lane !== undefined && this.#stepLanes.includes(lane)) return lane
        const target = `files ${stepTarget(request)}`
        const known = this.#lanes.get(target) ?? createLane(request, this.#laneSink)
        this.#lanes.set(target, known)
        return known
      },
      newRequest: () => this.#freeParallel.pop() ?? this.#newIteration(iterations),
      send: (lane, file, now) =>
        options.maySend?.(now) === false ? this.#cancelOrDrop(file) : this.#sendInTurn(lane, file),
      release: (file) => this.#freeRequest(file),
      pageOver: (page, now) => this.#stepOver(page, now),
      cancel: (page) => this.#cancelOrDrop(page),
    })
  }

  #createLeaving(steps: LeaveSteps): LeavingUsers {
    return new LeavingUsers(steps, this.users, {
      sink: this.#parts.sink,
      newIteration: () => this.#free.pop() ?? this.#newIteration(this.#parts.iterations),
      send: (iteration, now) => (this.#closed ? this.#cancelOrDrop(iteration) : this.#startNext(iteration, now, now)),
      release: (iteration) => {
        this.#parts.closeSockets?.(iteration.slot)
        if (this.#parts.disconnects === true) iteration.user.connections.close()
        this.#free.push(iteration)
      },
    })
  }

  #createLaneSink(): LaneSink {
    const { sink, iterations } = this.#parts
    return {
      wantsContent: (status, slot) => this.#responses.wantsContent(iterations[slot]!, status),
      ...(this.#loader === null ? {} : { wantsBody: (slot) => iterations[slot]!.file?.canLoad !== false }),
      sent: (_, sentAt, bytes, slot) => reportSent(sink, iterations[slot]!, sentAt, bytes),
      ...streamSinkOf(sink, iterations),
      holderFor: (slot) => this.holds?.holderFor(iterations[slot]!),
      detailsOf: (slot) => iterations[slot]!.details,
      resent: (_, bytes, slot, challenge) => sink.resent?.(iterations[slot]!, bytes, challenge),
      done: (_, __, headAt, now, status, bytes, head, body, slot, grpc) => {
        const iteration = iterations[slot]!
        this.#over.push(iteration)
        this.#responses.read(iteration, { headAt, now, status, bytes, head, body, grpc })
      },
      failed: (_, __, ___, kind, message, bytes, slot) => this.#failed(iterations[slot]!, kind, message, bytes),
      cancelled: (_, __, slot) => this.#cancelOrDrop(iterations[slot]!),
      dropped: (_, slot) => this.#cancelOrDrop(iterations[slot]!),
      connected: (dnsMs, connectMs, tlsMs) => sink.connected(dnsMs, connectMs, tlsMs),
      extraReply: (dueAt) => sink.extraReply?.(dueAt),
      idle: (now) => this.#freed(now),
    }
  }

  #beginCode(code: CodeOfLane, iteration: Iteration): void {
    const since = performance.now()
    code.begin(iteration, () => this.#first(iteration, iteration.dueAt + performance.now() - since))
  }

  #first(iteration: Iteration, dueAt: number): void {
    iteration.beginPause(dueAt)
    iteration.step = this.#parts.compiled.first(iteration)
    if (iteration.step < 0) this.#end(iteration, dueAt, iteration.pauseMs)
    else if (iteration.pauseMs > 0) this.#thinking.add(iteration.slot, dueAt + iteration.pauseMs)
    else this.#start(iteration, dueAt, dueAt)
  }

  /** @param dueAt when the step is due. */
  #start(iteration: Iteration, dueAt: number, now: number): void {
    if (iteration.step === WAITING) return this.#parts.waits!.start(iteration, dueAt)
    const { compiled, waits, timers = SYSTEM_TIMERS } = this.#parts
    const limits = compiled.steps[iteration.step]?.limits
    const hasHadTurn = compiled.relogin?.resumesStep(iteration) === true && !awaitsRetry(iteration)
    if (limits === undefined || waits === undefined || hasHadTurn) return this.#begin(iteration, dueAt, now)
    waits.pass(iteration, limits, dueAt, (at) => {
      if (this.#mustStop(iteration, timers.now())) this.#cancelOrDrop(iteration)
      else this.#begin(iteration, at, timers.now())
    })
  }

  #begin(iteration: Iteration, dueAt: number, now: number): void {
    const { steps, program, relogin } = this.#parts.compiled
    if (awaitsRetry(iteration)) return this.#sendAgain(iteration, dueAt)
    if (relogin?.replacesStep(iteration, now) === true) return this.#start(iteration, dueAt, now)
    relogin?.beforeStep(iteration, now)
    iteration.beginStep(dueAt)
    this.holds?.beforeStep(iteration)
    const group = program?.groups[iteration.step - steps.length]
    if (group !== undefined) {
      const { maxAtOnce = () => Infinity } = this.#parts
      iteration.parallel = new ParallelSteps(
        program!.parallelSteps(group, iteration),
        (step) => this.#stepLanes[step],
        maxAtOnce,
      )
      return this.#startParallel(iteration, now)
    }
    if (this.#code === null) this.#sendStep(iteration, now)
    else this.#startCode(this.#code, iteration)
  }

  #startCode(code: CodeOfLane, iteration: Iteration): void {
    code.before(iteration, (isSkipped, isPlaceholder = false) => {
      const now = performance.now()
      if (this.#mustStop(iteration, now)) this.#cancelOrDrop(iteration)
      else if (this.#stepOf(iteration).isCode) this.#flowCodeOver(iteration, now)
      else if (isSkipped) {
        this.#parts.sink.skipped?.(iteration, isPlaceholder)
        this.#afterStep(iteration, 0, false, now)
      } else if (iteration.failure === null) this.#sendStep(iteration, now)
      else this.#stepOver(iteration, now)
    })
  }

  /** What follows is as late as the code was, so a delay of the thread stays part of the next response time. */
  #flowCodeOver(iteration: Iteration, now: number): void {
    const { failure, stepDueAt } = iteration
    const { stopsIteration } = this.#stepOf(iteration)
    this.#parts.sink.flowCodeEnded?.(iteration, now)
    // Also with `continue`, because code has no row that would show the failure.
    if (failure !== null) iteration.fail(failure, stepDueAt)
    this.#continue(iteration, 0, failure !== null && endsIteration(failure, stopsIteration), now, stepDueAt)
  }

  /** Sends a request of the code of a step. It may go to any allowed host, like a redirect. */
  #sendForCode(iteration: Iteration, own: CompiledRequest, answer: CodeRequest): void {
    const now = performance.now()
    if (this.#closed || this.#mustStop(iteration, now)) return this.#cancelOrDrop(iteration)
    const request = this.#freeParallel.pop() ?? this.#newIteration(this.#parts.iterations)
    ;(iteration.whole ?? iteration).isUnderway = true
    request.join(iteration, iteration)
    request.beginStep(now)
    request.own = own
    request.ofCode = answer
    this.#sendInTurn(this.#laneTo(own, iteration.step, true), request)
  }

  #sendStep(iteration: Iteration, now: number): void {
    const { values } = iteration
    const { needs, awaits, link, server } = this.#stepOf(iteration)
    const missing =
      needs.find((place) => values.get(place) === null) ?? awaits.find((place) => values.problemOf(place) !== null)
    if (missing !== undefined) {
      iteration.noteMissing(missing)
      return this.#refuse(iteration, values.problemOf(missing) ?? this.#notSent[missing]!, now)
    }
    const refusal = (link ?? server) === undefined ? null : this.#findServer(iteration)
    if (refusal !== null) return this.#refuse(iteration, refusal, now)
    this.#stepOf(iteration).retries?.begin(iteration)
    this.#sendTo(iteration.own, iteration)
  }

  #sendAgain(iteration: Iteration, dueAt: number): void {
    beginRetry(iteration, dueAt)
    this.#sendTo(iteration.redirect ?? iteration.own, iteration)
  }

  /** @param other null for the request of the step as the task has it. */
  #sendTo(other: CompiledRequest | null, iteration: Iteration): void {
    const { step } = iteration
    this.#sendInTurn(other === null ? this.#stepLanes[step]! : this.#laneTo(other, step, true), iteration)
  }

  #refuse(iteration: Iteration, message: Text, now: number): void {
    iteration.failure = { kind: 'check', status: 0, message, hasNoResponse: true }
    this.#stepOver(iteration, now)
  }

  /** Returns why the step cannot go to the server that its link or its values name, or null. */
  #findServer(iteration: Iteration): Text | null {
    const [links, { server }] = [this.#parts.links!, this.#stepOf(iteration)]
    const linked = iteration.own === null ? links.linkedServer(iteration) : null
    if (linked === null && server === undefined) return null
    let built
    try {
      built = iteration.own ?? links.builtFor(iteration)
    } catch (error) {
      if (error instanceof LaneFailure) return error.failure.message
      throw error
    }
    if (linked !== null && originText(built) !== linked) return linkFailure(linked, links.homeOf(iteration))
    iteration.own = built.host === NO_SERVER ? null : built
    return iteration.own === null ? serverFailure(server!.text(iteration.n)) : null
  }

  /** The wait for `--max-rate` is no part of the time of the request. */
  #sendInTurn(lane: Lane, iteration: Iteration): void {
    const { turns } = this.#parts.options
    if (turns === undefined || turns.take()) return this.#sendOn(lane, iteration)
    const waiter = (waitedMs: number): boolean => {
      if (this.#inLine.get(iteration) !== waiter) return false
      this.#inLine.delete(iteration)
      iteration.leaveOut(waitedMs)
      const mayGoOn = !this.#closed && !this.#mustStop(iteration, (this.#parts.timers ?? SYSTEM_TIMERS).now())
      if (mayGoOn) this.#sendOn(lane, iteration)
      else this.#cancelOrDrop(iteration)
      return mayGoOn
    }
    this.#inLine.set(iteration, waiter)
    turns.wait(waiter)
  }

  #sendOn(lane: Lane, iteration: Iteration): void {
    if (!lane.send(iteration.stepDueAt, iteration.slot)) this.#cancelOrDrop(iteration)
  }

  /** Starts as many parallel requests as can be sent now. All are due at the same time. */
  #startParallel(whole: Iteration, now: number): void {
    const { iterations } = this.#parts
    const parallel = whole.parallel!
    for (let next = parallel.next(); next !== undefined; next = parallel.next()) {
      const request = this.#freeParallel.pop() ?? this.#newIteration(iterations)
      request.join(whole, next)
      this.#startNext(request, whole.stepDueAt, now)
    }
  }

  /** Starts a later step, or cancels the iteration if sending is no longer allowed. */
  #startNext(iteration: Iteration, dueAt: number, now: number): void {
    if (this.#mustStop(iteration, now) || this.#isRetryTooLate(iteration)) this.#cancelOrDrop(iteration)
    else if (iteration.lossStops !== false) this.#stopForLoss(iteration, now)
    else if (this.holds?.isTooLate(iteration, this.#parts.compiled.program) === true) this.#endEarly(iteration, now)
    else if (this.#isCutOff && !iteration.isLeaving) this.#giveUp(iteration)
    // Pauses end early when users leave, but a server has asked for this one.
    else if (dueAt < (iteration.attempts?.dueAt ?? 0)) this.#thinking.add(iteration.slot, iteration.attempts!.dueAt)
    else this.#start(iteration, dueAt, now)
  }

  /** The connection was lost in a pause. The user also waits out that of the step that is left out. */
  #stopForLoss(iteration: Iteration, now: number): void {
    const thinkMs = this.#parts.compiled.steps[iteration.step]?.thinkMs(iteration.seedNumber) ?? 0
    this.#continue(iteration, thinkMs, iteration.lossStops, now)
  }

  /** The iteration counts with what it has done, but without the transactions that it has not finished. */
  #endEarly(iteration: Iteration, now: number): void {
    iteration.step = WAITING
    this.#end(iteration, now, 0)
  }

  #cutOff(now: number): void {
    this.#isCutOff = true
    this.#thinking.wakeEarly((slot) => this.#parts.iterations[slot]!.isActive, now)
  }

  /** An iteration keeps its failure. If the time is over, one that has sent something counts with what it has done. */
  #giveUp(iteration: Iteration): void {
    const now = (this.#parts.timers ?? SYSTEM_TIMERS).now()
    const { whole, sentAt } = iteration
    // Its step has neither passed nor failed.
    if (awaitsRetry(iteration)) return this.#cancelOrDrop(iteration)
    if (whole !== null) {
      whole.parallel!.givesUp = true
      return this.#afterStep(iteration, 0, true, now)
    }
    if (iteration.failed || (sentAt > 0 && this.#parts.waits!.endsByTime)) {
      this.#parts.waits!.countCutShort(iteration)
      return this.#endEarly(iteration, now)
    }
    iteration.isUnderway = true
    this.#cancelOrDrop(iteration)
    if (sentAt === 0) this.#parts.waits!.countUnsent(iteration)
  }

  #mustStop({ user, isLeaving }: Iteration, now: number): boolean {
    return this.#parts.options.maySend?.(now) === false || this.users.mustStop(user, now, isLeaving)
  }

  #failed(iteration: Iteration, kind: ErrorKind, problem: Text, bytes: number): void {
    const isOfStep = iteration.stepSentAt === 0 && (iteration.ofCode ?? iteration.file) === null
    const server = isOfStep ? (this.#parts.links?.linkedServer(iteration) ?? null) : null
    const message = server === null ? problem : linkFailure(server, this.#parts.links!.homeOf(iteration), problem)
    iteration.received += bytes
    iteration.failure = { kind, status: 0, message, hasNoResponse: true }
    this.#over.push(iteration)
  }

  /** Continues the iteration whose response was reported last, now that its connection is free. */
  #freed(now: number): void {
    const iteration = this.#over.pop()
    if (iteration === undefined) return
    const { redirect } = iteration
    if (iteration.failure !== null || redirect === null || redirect === iteration.request)
      this.#exchangeOver(iteration, now)
    else if (this.#closed) this.#cancelOrDrop(iteration)
    else this.#sendTo(redirect, iteration)
  }

  #exchangeOver(iteration: Iteration, now: number): void {
    // Otherwise each user would keep its last request, with the body, while it pauses.
    iteration.text = ''
    if (iteration.file !== null) this.#loader!.ended(iteration, now)
    else if (iteration.ofCode !== null) this.#codeRequestOver(iteration, iteration.ofCode, now)
    else if (this.#code === null) return this.#responseOver(iteration, now)
    else return this.#finishCode(this.#code, iteration, now)
    this.#parts.sink.idle(now)
  }

  #finishCode(code: CodeOfLane, iteration: Iteration, now: number): void {
    code.after(iteration, now, (endedAt) => this.#responseOver(iteration, endedAt))
  }

  #codeRequestOver(request: Iteration, answer: CodeRequest, now: number): void {
    this.#parts.sink.codeEnded?.(request, now)
    this.#freeRequest(request)
    answer.ended(request.failure)
  }

  #responseOver(iteration: Iteration, now: number): void {
    if (iteration.loading === null) return this.#stepOver(iteration, now)
    this.#loader!.loadNext(iteration, now)
    this.#parts.sink.idle(now)
  }

  #stepOver(iteration: Iteration, now: number): void {
    const { failure, whole } = iteration
    const step = this.#stepOf(iteration)
    ;(whole ?? iteration).isUnderway = true
    if (failure?.hasNoResponse === true) this.#responses.extractNothing(iteration)
    this.#parts.sink.stepEnded(iteration, now)
    iteration.details.clear()
    if (awaitsRetry(iteration)) {
      this.#thinking.add(iteration.slot, planRetry(iteration, now))
      return this.#parts.sink.idle(now)
    }
    const tookMs = now - iteration.stepDueAt + (iteration.attempts?.spentMs ?? 0)
    if (iteration.attempts !== null) iteration.attempts = iteration.generated = null
    step.readPause?.(iteration)
    const pauseMs = iteration.isRefused ? 0 : step.thinkMs(iteration.seedNumber)
    const stops = failure !== null && endsIteration(failure, step.stopsIteration)
    if (failure !== null && step.failsIteration) (whole ?? iteration).fail(failure, iteration.stepDueAt)
    if (whole !== null) whole.parallel!.longestMs = Math.max(whole.parallel!.longestMs, tookMs)
    // What follows is due when the code has ended.
    const endedAt = this.#code === null ? now : performance.now()
    if (this.holds === undefined || stops || iteration.isRefused) this.#afterStep(iteration, pauseMs, stops, endedAt)
    else this.#hold(this.holds, iteration, pauseMs, endedAt)
  }

  #hold(holds: Holds, iteration: Iteration, pauseMs: number, now: number): void {
    const goOn = (at: number): void => this.#afterStep(iteration, pauseMs, false, at)
    if (holds.afterStep(iteration, now, goOn)) this.#parts.sink.idle(now)
    else goOn(now)
  }

  #afterStep(iteration: Iteration, pauseMs: number, stops: Stop, now: number): void {
    const { whole } = iteration
    if (whole === null) return this.#continue(iteration, pauseMs, stops, now)
    const parallel = whole.parallel!
    parallel.pauseMs = Math.max(parallel.pauseMs, pauseMs)
    parallel.stops ||= stops
    this.#leave(iteration, whole)
    if (!parallel.isOver) {
      this.#startParallel(whole, now)
      this.#parts.sink.idle(now)
    } else if (parallel.isCancelled) this.#cancelOrDrop(whole)
    else if (parallel.givesUp) this.#giveUp(whole)
    else {
      whole.leaveOutWaits(now)
      this.#parts.sink.parallelEnded?.(whole, now)
      this.#continue(whole, parallel.pauseMs, parallel.stops, now)
    }
  }

  /**
   * Continues after a step or a group of parallel steps.
   * @param stepStops whether a failed step ends the iteration.
   */
  #continue(iteration: Iteration, pauseMs: number, stepStops: Stop, now: number, dueAt = now): void {
    const { compiled, sink } = this.#parts
    let stops = stepStops || iteration.lossStops
    if (stops === 'user') [iteration.user.isStopped, stops] = [true, 'at-once']
    if (iteration.isLeaving) return this.#leaving!.continue(iteration, stops !== false, now)
    iteration.beginPause(dueAt, stops === 'at-once' ? 0 : pauseMs)
    const chosen = this.#code?.next(iteration)
    const next = stops ? -1 : (compiled.relogin?.next(iteration) ?? chosen ?? compiled.next(iteration))
    if (next < 0) return this.#end(iteration, now, iteration.pauseMs, stops)
    iteration.step = next
    if (iteration.pauseMs > 0) this.#thinking.add(iteration.slot, dueAt + iteration.pauseMs)
    else this.#startNext(iteration, dueAt, now)
    sink.idle(now)
  }

  #afterWait(iteration: Iteration, dueAt: number, givesUp: boolean): void {
    this.#continue(iteration, 0, givesUp, (this.#parts.timers ?? SYSTEM_TIMERS).now(), dueAt)
  }

  #end(iteration: Iteration, now: number, thinkMs: number, stops: Stop = false): void {
    const { pausesUsers, compiled } = this.#parts
    const endsEarly = pausesUsers && stops !== 'at-once' && (stops || iteration.loopFailure !== null)
    const skippedMs = endsEarly ? (compiled.skippedPauses?.(iteration) ?? 0) : 0
    iteration.skippedTurns = endsEarly ? compiled.skippedTurns?.(iteration) : undefined
    // Users who only execute code must not keep the thread busy.
    const leastMs = this.#code !== null && iteration.sentAt === 0 ? 1 : 0
    const pauseMs = Math.max(leastMs, thinkMs + skippedMs, compiled.pacing?.(iteration, now, thinkMs) ?? 0)
    if (this.holds === undefined || !pausesUsers) return this.#finish(iteration, now, now, pauseMs, stops)
    this.#linger(this.holds, iteration, now, { thinkMs, pauseMs }, stops)
  }

  /** Ends the iteration of a user who may hold connections during its last pause. */
  #linger(holds: Holds, iteration: Iteration, endedAt: number, pauses: Pauses, stops: Stop): void {
    const finish = (now: number): void => {
      const pauseMs = holds.pauseAfter(iteration, endedAt + pauses.pauseMs - now)
      this.#finish(iteration, endedAt, now, pauseMs, stops || iteration.lossStops)
    }
    if (stops === false && holds.linger(iteration, pauses, finish)) this.#parts.sink.idle(endedAt)
    else finish(endedAt)
  }

  /** @param endedAt when the last step has ended. @param pauseMs counts from `now`. */
  #finish(iteration: Iteration, endedAt: number, now: number, pauseMs: number, stops: Stop): void {
    const { sink, pausesUsers } = this.#parts
    const hasTurns = (iteration.skippedTurns?.length ?? 0) > 0
    sink.ended(iteration, endedAt, stops !== false)
    if (this.#parts.disconnects === true) iteration.user.connections.close()
    iteration.isActive = false
    this.#active--
    this.#closeConnections(iteration)
    if (pausesUsers && (pauseMs > 0 || hasTurns) && !this.#closed && !this.users.hasNoneLeft(iteration.user)) {
      this.#pausing++
      this.#thinking.add(iteration.slot, now + pauseMs)
    } else {
      this.#makeFree(iteration)
      this.#leaving?.start(now, !pausesUsers)
    }
    sink.idle(now)
  }

  #wake(slot: number, at: number): void {
    const now = (this.#parts.timers ?? SYSTEM_TIMERS).now()
    const iteration = this.#parts.iterations[slot]!
    if (iteration.isActive) return this.#startNext(iteration, at, now)
    const { waits } = this.#parts
    if (iteration.skippedTurns === undefined || waits === undefined) return this.#endPause(iteration)
    waits.takeSkippedTurns(iteration, iteration.skippedTurns, at, () => this.#endPause(iteration))
  }

  /** The pause after the last step is over. The virtual user can begin its next iteration. */
  #endPause(iteration: Iteration): void {
    this.#makeFree(iteration)
    this.#pausing--
    this.#parts.sink.idle((this.#parts.timers ?? SYSTEM_TIMERS).now())
  }

  #cancelOrDrop(iteration: Iteration): void {
    const { sink } = this.#parts
    const { whole } = iteration
    if (!iteration.isActive || this.holds?.cancel(iteration) === true) return
    this.#inLine.delete(iteration)
    if (iteration.file !== null) return this.#loader!.cancelled(iteration)
    if (iteration.ofCode !== null) {
      this.#freeRequest(iteration)
      return iteration.ofCode.isAwaited() ? this.#cancelOrDrop(whole!) : undefined
    }
    if (this.#code?.cancel(iteration) === true) (whole ?? iteration).isUnderway = true
    if (iteration.loading !== null) iteration.loading.isOver = true
    if (whole !== null) {
      whole.parallel!.cancel()
      this.#leave(iteration, whole)
      if (whole.parallel!.isOver) this.#cancelOrDrop(whole)
      return
    }
    if (iteration.isLeaving) return this.#leaving!.cancel(iteration, (this.#parts.timers ?? SYSTEM_TIMERS).now())
    if (iteration.isUnderway || iteration.sentAt > 0 || iteration.pauseMs > 0) sink.cancelled(iteration)
    else sink.dropped(iteration)
    this.#release(iteration)
  }

  /** A parallel request has ended. */
  #leave(request: Iteration, whole: Iteration): void {
    whole.parallel!.ended(request.step)
    this.#freeRequest(request)
  }

  #freeRequest(request: Iteration): void {
    request.isActive = false
    this.#freeParallel.push(request)
  }

  #release(iteration: Iteration): void {
    iteration.isActive = false
    this.#active--
    this.#closeConnections(iteration)
    this.#makeFree(iteration)
  }

  #closeConnections(iteration: Iteration): void {
    this.holds?.iterationEnded(iteration)
    this.#parts.closeSockets?.(iteration.slot)
  }

  #makeFree(iteration: Iteration): void {
    this.#free.push(iteration)
    this.holds?.userFreed(iteration.user)
    this.users.release(iteration.user, iteration.n)
  }

  #stepOf({ step }: Iteration): CompiledStep {
    return this.#parts.compiled.steps[step]!
  }
}
