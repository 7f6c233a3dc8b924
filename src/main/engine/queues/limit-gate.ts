import { WHOLE_LIMIT, type LimitPart } from '../../../shared/task/steps/rate-limits.ts'
import type { RateLimit } from '../../../shared/task/task.ts'
import type { Timers } from '../schedule/pacer.ts'
import { ClusterTurns, type TakeTurns, type TurnUsers } from './cluster-turns.ts'
import type { Arrival } from './queue-messages.ts'
import { RateSchedule } from './rate-schedule.ts'

/** Users learn of their turn this much ahead, so that a busy node does not delay it. Their thread keeps the time, ms. */
const AHEAD_MS = 100

interface Waiter {
  client: object
  /** The time between its last pass and its arrival; null if it has never passed. */
  awayMs: number | null
  cameMs: number
  answer: (inMs: number | null) => void
}

/**
 * One rate limit on one node: the users who wait at it, and where their turns come from. That is the node's own schedule
 * if it is alone in the run or cut off, and otherwise the cluster.
 */
export class LimitGate implements TurnUsers {
  /** The scenarios that share it here, each with the number of its active users. */
  readonly clients = new Map<object, () => number>()
  originMs: number | null = null
  readonly #timers: Timers
  readonly #schedule: RateSchedule
  /** In the order of their arrival, by client, thread and id. */
  readonly #waiters = new Map<string, Waiter>()
  /** The start of the run on the clock of the timers. */
  #startAt = 0
  #take: TakeTurns | undefined
  #sinceMs = 0
  #part = WHOLE_LIMIT
  #cluster: ClusterTurns | null = null
  #wasCutOff = false
  #leaseUntil = Infinity
  #timer: unknown = null

  constructor(limit: RateLimit, timers: Timers) {
    this.#timers = timers
    this.#schedule = new RateSchedule(limit)
  }

  nowMs(): number {
    return this.#timers.now() - this.#startAt
  }

  waiting(): number {
    return this.#waiters.size
  }

  /** @param startAt on the clock of the timers. All scenarios of a run have the same. */
  begin(startAt: number, take: TakeTurns | undefined): void {
    if (this.#cluster === null) this.#startAt = startAt
    this.#take = take
    this.setPart(this.#part)
  }

  setPart(part: LimitPart): void {
    this.#schedule.setPart((this.#part = part))
    // With equal parts, each user has its own rate, whatever the others need.
    const take = part.isShared && this.#schedule.mode !== 'equal-parts' && this.clients.size > 0 && this.#take
    if (take) this.#cluster ??= new ClusterTurns(take, this.#schedule, this, this.#timers)
    else if (this.#cluster !== null) {
      this.#cluster.close()
      this.#cluster = null
      // Others may have taken turns until now.
      if (this.originMs !== null) this.#schedule.continueAt(this.#schedule.positionAt(this.nowMs() - this.originMs))
    }
    this.serve()
  }

  /** No user passes after this instant of the timers, because the other nodes then take all turns. */
  extendLease(until: number): void {
    this.#leaseUntil = until
    this.serve()
  }

  add(key: string, client: object, { loadMs, joinedMs, awayMs }: Arrival, answer: Waiter['answer']): void {
    this.originMs ??= this.nowMs() - loadMs
    this.#sinceMs = Math.max(this.#sinceMs, joinedMs)
    this.#waiters.set(key, { client, awayMs, cameMs: this.nowMs(), answer })
  }

  remove(key: string): void {
    this.#waiters.delete(key)
  }

  /** Forgets the users of a scenario. */
  leave(client: object): void {
    this.clients.delete(client)
    for (const [key, waiter] of this.#waiters) if (waiter.client === client) this.#waiters.delete(key)
    this.setPart(this.#part)
  }

  /** Answers the users whose turn is near, and waits for the next. */
  serve(): void {
    if (this.#timer !== null) this.#timers.clear(this.#timer)
    this.#timer = null
    const isCutOff = this.#cluster?.isCutOff === true
    if (isCutOff && !this.#wasCutOff && this.originMs !== null)
      this.#schedule.continueAt(this.#schedule.positionAt(this.nowMs() - this.originMs), this.#part.rank)
    this.#wasCutOff = isCutOff
    if (this.#waiters.size > 0 && this.#timers.now() < this.#leaseUntil) {
      if (this.#schedule.mode === 'equal-parts') this.#answerAll()
      else this.#answerInTurn(isCutOff ? null : this.#cluster, isCutOff ? this.#cluster!.leftSize : this.#part.size)
    }
    this.#cluster?.refill()
  }

  #answerAll(): void {
    if (this.#part.size === 0) return
    const runMs = this.nowMs()
    const [nowMs, users] = [runMs - this.originMs!, this.clients.values().reduce((sum, active) => sum + active(), 0)]
    for (const { awayMs, cameMs, answer } of this.#waiters.values()) {
      const passMs = this.#schedule.ownTurn(nowMs, awayMs === null ? null : awayMs + runMs - cameMs, users)
      answer(passMs === Infinity ? null : passMs - nowMs)
    }
    this.#waiters.clear()
  }

  /** @param size the fraction of the limit that the node may use without the cluster. */
  #answerInTurn(cluster: ClusterTurns | null, size: number): void {
    const [schedule, nowMs] = [this.#schedule, this.nowMs() - this.originMs!]
    if (cluster === null && size === 0) return
    for (const [key, { awayMs, answer }] of this.#waiters) {
      const turnMs = cluster === null ? schedule.nextTurn(nowMs, this.#sinceMs) : cluster.nextTurn(nowMs)
      if (turnMs === null) return
      // The cluster may have turns again for a node whose own part has none left.
      if (turnMs === Infinity && this.#wasCutOff) return
      const leadMs = schedule.mode === 'lenient' && turnMs < Infinity ? (awayMs ?? Infinity) : 0
      const waitMs = Math.max(0, turnMs - leadMs - nowMs)
      const hasQueue = schedule.mode !== 'lenient' || this.#wasCutOff
      if (hasQueue && waitMs > AHEAD_MS && waitMs < Infinity)
        return void (this.#timer = this.#timers.set(() => this.serve(), Math.min(60_000, waitMs - AHEAD_MS / 2)))
      if (cluster === null) schedule.useTurn(nowMs, this.#sinceMs, size)
      else cluster.useTurn()
      this.#waiters.delete(key)
      answer(waitMs === Infinity ? null : waitMs)
    }
  }
}
