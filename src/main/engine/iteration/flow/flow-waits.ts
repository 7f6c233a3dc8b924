import { endsByTime, queueUses } from '../../../../shared/task/steps/with-others.ts'
import { usedLimits } from '../../../../shared/task/steps/rate-limits.ts'
import type { Limits, QueueItem, Queues } from '../../queues/queue-messages.ts'
import type { Scrub } from '../../request/scrubber.ts'
import type { RunTime } from '../../schedule/run-time.ts'
import { CodeSecrets, secretsPassedOn } from '../state/code-secrets.ts'
import { WAITING } from './flow-instructions.ts'
import type { FlowProgram } from './flow-program.ts'
import type { Flight } from '../state/flight.ts'
import type { Iteration } from '../state/iteration.ts'
import { LimitWaits, type CountLimit } from './limit-waits.ts'
import { Moments, type MomentParts } from './moments.ts'
import type { VirtualUser } from '../state/virtual-user.ts'
import type { Workload } from '../../../../shared/task/workload.ts'

/** What waiting iterations need of their lane. */
export interface WaitingLane {
  users: { readonly hasMoved: boolean; isMoved(user: VirtualUser): boolean }
  /** Continues the flow. @param dueAt when its next step is due. @param givesUp ends the iteration instead. */
  goOn(iteration: Iteration, dueAt: number, givesUp: boolean): void
  /** Ends the iteration instead of this step. */
  giveUp(flight: Flight): void
  /** Does so for all iterations, from now on. */
  cutOff(now: number): void
}

export interface FlowWaitParts extends Pick<MomentParts, 'timers'> {
  /** @param at on the thread's clock. */
  count: (what: 'punctualUsers' | 'lateUsers' | 'unsentAtEnd' | 'cutShort', at: number) => void
  countLimit?: CountLimit
  spec: Workload
  program: FlowProgram | undefined
  queues: Queues
  /** Without them, nobody waits at a rate limit. */
  limits?: Limits | undefined
  /** Removes the secrets of the task. `secretsOf` returns those of an iteration. */
  scrub: Scrub
  secretsOf: (iteration: Iteration) => readonly string[]
}

/**
 * Executes `put`, `take`, `pauseUntil` and `rateLimit` for the users of a thread, and the queue functions of their code. A
 * wait ends with the load, and when its user moves elsewhere, because it would otherwise act in both places.
 */
export class FlowWaits {
  readonly #parts: FlowWaitParts
  readonly #names: ReadonlySet<string>
  readonly #moments: Moments
  readonly #limits: LimitWaits | null
  /** The functions that end the waits for values, each with its user. */
  readonly #takers = new Map<() => void, VirtualUser>()
  #lane!: WaitingLane

  constructor(parts: FlowWaitParts) {
    this.#parts = parts
    this.#names = new Set(queueUses(parts.spec).map(({ queue }) => queue))
    this.#moments = new Moments({ ...parts, goOn: (...how) => this.#goOn(...how) })
    const { spec, limits, timers, countLimit = () => {} } = parts
    const used = usedLimits(spec).map((name) => [name, spec.rateLimits![name]!] as const)
    this.#limits =
      limits && used.length > 0 ? new LimitWaits(Object.fromEntries(used), limits, timers, countLimit) : null
    if (parts.program !== undefined) parts.program.put = (iteration, queue, item) => this.put(iteration, queue, item)
  }

  get endsByTime(): boolean {
    return endsByTime(this.#parts.spec)
  }

  get holdsUsers(): boolean {
    return (this.#limits?.size ?? 0) > 0
  }

  /** See `LimitWaits.tooLate`. */
  get tooLate(): number {
    return this.#limits?.tooLate ?? 0
  }

  attach(lane: WaitingLane): void {
    this.#lane = lane
  }

  /** Begins the wait of an iteration whose step is {@link WAITING}. */
  start(flight: Flight, dueAt: number): void {
    const { iteration } = flight
    const wait = this.#parts.program!.awaitedBy(iteration)
    if (wait.do === 'put') return this.#goOn(iteration, dueAt, false)
    if (wait.do === 'until') return this.#moments.add(iteration, wait, dueAt)
    if (wait.do === 'limit') return this.pass(flight, wait.names, dueAt, (at) => this.#goOn(iteration, at, false))
    this.take(flight, wait.queue, wait.waitMs, (item) => {
      if (item !== null) wait.store(iteration, item)
      this.#goOn(iteration, this.#parts.timers.now(), item === null)
    })
  }

  /** Waits for a turn at each of these rate limits. If the load ends first, so does the iteration. */
  pass(flight: Flight, limits: readonly string[], dueAt: number, goOn: (at: number) => void): void {
    if (this.#limits === null) return goOn(dueAt)
    const { n, step } = flight
    this.#limits.pass(flight, limits, dueAt, (at) => {
      // It may have been cancelled at the end of the run.
      if (!flight.isActive || flight.iteration.isCleaning || flight.n !== n || flight.step !== step) return
      if (at === null || this.#isRemoved(flight.iteration, at)) this.#lane.giveUp(flight)
      else goOn(at)
    })
  }

  /** Whether the load has fallen since the user began to wait. It still ends an iteration that has sent something. */
  #isRemoved({ sentAt }: Iteration, at: number): boolean {
    return (sentAt === 0 || this.#parts.spec.load.cutOff === true) && this.#limits!.hasSurplus(at) && this.endsByTime
  }

  /** The same for the user of an iteration that has ended. `then` is also called if it gets no turn. */
  takeSkippedTurns(flight: Flight, limits: readonly string[], dueAt: number, then: () => void): void {
    if (this.#limits === null) then()
    else this.#limits.pass(flight, limits, dueAt, then)
  }

  endSkippedTurns(mustEnd: (user: VirtualUser) => boolean = () => true): void {
    this.#limits?.end(({ isActive, user }) => !isActive && mustEnd(user), this.#parts.timers.now())
  }

  /** The iteration has given up before its end, and counts as completed. */
  countCutShort({ dueAt, isCarriedOver }: Iteration): void {
    this.#parts.count('cutShort', isCarriedOver ? this.#parts.timers.now() : dueAt)
  }

  /** The iteration has given up before its first request, and counts as cancelled. */
  countUnsent({ dueAt }: Iteration): void {
    this.#parts.count('unsentAtEnd', dueAt)
  }

  /** Whether the task names this queue. */
  has(queue: string): boolean {
    return this.#names.has(queue)
  }

  put(iteration: Iteration, queue: string, item: QueueItem): void {
    const { queues, scrub, secretsOf } = this.#parts
    const secrets = secretsPassedOn(item.text, secretsOf(iteration), scrub)
    queues.put(queue, secrets.length === 0 ? item : { ...item, secrets })
  }

  /** See `Queues.take`. */
  take({ user }: Flight, queue: string, waitMs: number, answer: (item: QueueItem | null) => void): () => void {
    const end = this.#parts.queues.take(queue, waitMs, (item) => {
      this.#takers.delete(end)
      if (item?.secrets !== undefined)
        (user.codeSecrets ??= new CodeSecrets()).set(`queue ${queue}`, item.text, item.secrets)
      answer(item)
    })
    this.#takers.set(end, user)
    return end
  }

  tick(now: number, time: RunTime): void {
    const { users } = this.#lane
    const isTimed = this.endsByTime
    const endMs = isTimed ? time.endMs : time.stopMs
    const isOver = now - time.startedAt >= endMs
    this.#moments.follow({ ...time, endMs }, now)
    this.#limits?.follow({ ...time, endMs })
    if (!isTimed && this.holdsUsers) this.#limits!.end((_, hasNoTurn) => hasNoTurn, now)
    // If iterations are counted, no other node repeats the one that a moved user has begun.
    if (!isOver && !(isTimed && users.hasMoved)) return
    const mustEnd = (user: VirtualUser): boolean => isOver || users.isMoved(user)
    this.#moments.end(mustEnd, now)
    this.#limits?.end(({ user }) => mustEnd(user), now)
    if (isOver && this.#parts.spec.load.cutOff === true) this.#lane.cutOff(now)
    for (const [end, user] of this.#takers) if (mustEnd(user) && this.#takers.delete(end)) end()
  }

  #goOn(iteration: Iteration, dueAt: number, givesUp: boolean): void {
    // It may have been cancelled at the end of the run.
    if (iteration.isActive && !iteration.isCleaning && iteration.step === WAITING)
      this.#lane.goOn(iteration, dueAt, givesUp)
  }
}
