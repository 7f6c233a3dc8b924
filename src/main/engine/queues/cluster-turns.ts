import { TURN_TIMES, type GivenTurns, type TurnRequest } from '../../../shared/cluster/limit-turns.ts'
import type { Timers } from '../schedule/pacer.ts'
import type { RateSchedule } from './rate-schedule.ts'

export type TakeTurns = (request: Omit<TurnRequest, 'key' | 'boot'>) => Promise<GivenTurns>

/** The gate whose users get the turns. Times are ms of the run. */
export interface TurnUsers {
  nowMs(): number
  waiting(): number
  /** When the limit's time began; null until a user has come. */
  originMs: number | null
  /** Called when there are new turns, or `isCutOff` has changed. */
  serve(): void
}

/** Times, ms. Each is longer if Redis is far away. */
const TIMES = {
  /** The least time between two requests. */
  pause: 5,
  /** While the limit has room, a node has the turns for this long in stock, so that its users wait for no round trip. */
  stock: 20,
  /** A node takes at most its part of the turns of this long, so that those of the nodes alternate. */
  batch: 200,
  /** A turn that nobody has used is dropped this long after the next one was due. */
  valid: 50,
}

/** The turns that one node has taken from the cluster's counter of a rate limit, see `limit-turns.ts`. */
export class ClusterTurns {
  /** Whether the node has to use its own part, because it gets no answers. */
  isCutOff = false
  readonly #take: TakeTurns
  readonly #schedule: RateSchedule
  readonly #users: TurnUsers
  readonly #timers: Timers
  /** Positions, ascending. */
  #turns: number[] = []
  #isAsking = false
  #isClosed = false
  #timer: unknown = null
  #askedMs = -Infinity
  /** No turns are asked for until then, after the cluster state has given none. */
  #refusedUntilMs = -Infinity
  /** When the last answered request was sent. */
  #answeredMs: number
  /** The least that the other nodes leave to this one if it falls silent. */
  #leftSize = 0
  #roundTripMs = 0
  #hasRoom = false
  /** The turns used since `sinceMs`, and the rate before. */
  #pace = { count: 0, sinceMs: 0, perMs: 0 }

  constructor(take: TakeTurns, schedule: RateSchedule, users: TurnUsers, timers: Timers) {
    this.#take = take
    this.#schedule = schedule
    this.#users = users
    this.#timers = timers
    this.#answeredMs = this.#pace.sinceMs = users.nowMs()
  }

  /** The fraction of the limit that the node may use while it is cut off. */
  get leftSize(): number {
    return this.#leftSize
  }

  /** When the next turn is, ms of the limit. Null if the node has none. */
  nextTurn(nowMs: number): number | null {
    const [schedule, turns] = [this.#schedule, this.#turns]
    // Turns that are used late come together with later ones of other nodes.
    const oldest = schedule.positionAt(nowMs - TIMES.valid - 4 * this.#roundTripMs) - 1 / schedule.scale
    while (schedule.mode !== 'catch-up' && turns[0]! < oldest) turns.shift()
    return turns.length === 0 ? null : Math.max(nowMs, schedule.timeOf(turns[0]!))
  }

  useTurn(): void {
    this.#turns.shift()
    this.#pace.count++
  }

  /** Asks for the turns that are missing, now or soon. Call it whenever users have come or turns were used. */
  refill(): void {
    if (this.#isClosed) return
    const nowMs = this.#users.nowMs()
    if (!this.isCutOff && nowMs - this.#answeredMs >= TURN_TIMES.aloneMs) return this.#setCutOff(true)
    const count = this.#missing(nowMs)
    const askMs = this.#askedMs + (count > 0 ? TIMES.pause : TURN_TIMES.askMs)
    if (!this.#isAsking && nowMs >= askMs) void this.#ask(count, nowMs)
    const nextMs = Math.min(
      this.#isAsking ? Infinity : askMs,
      this.isCutOff ? Infinity : this.#answeredMs + TURN_TIMES.aloneMs,
    )
    if (this.#timer !== null) this.#timers.clear(this.#timer)
    this.#timer = nextMs === Infinity ? null : this.#timers.set(() => this.refill(), Math.max(1, nextMs - nowMs))
  }

  /** Tells the others that they need not leave this node its part. */
  close(): void {
    this.#isClosed = true
    if (this.#timer !== null) this.#timers.clear(this.#timer)
    this.#take({ size: 0, count: 0, originMs: 0, from: 0, step: 1, maxStep: 1 }).catch(() => undefined)
  }

  #missing(nowMs: number): number {
    const [{ originMs }, schedule, pace] = [this.#users, this.#schedule, this.#pace]
    if (originMs === null || this.isCutOff || nowMs < this.#refusedUntilMs) return 0
    if (nowMs - pace.sinceMs >= TURN_TIMES.askMs)
      this.#pace = { count: 0, sinceMs: nowMs, perMs: pace.count / (nowMs - pace.sinceMs) }
    const stock = this.#hasRoom ? Math.floor(this.#pace.perMs * this.#stockMs) : 0
    const ofNode = schedule.size * schedule.turnsWithin(nowMs - originMs, TIMES.batch + 4 * this.#roundTripMs)
    const waiting = this.#users.waiting()
    // Lenient users pass before their turn, and saved turns are due at once.
    const isBatched = schedule.mode === 'steady' || (schedule.mode === 'catch-up' && !this.#isBehind(nowMs - originMs))
    const wanted = isBatched ? Math.min(waiting, Math.max(1, Math.ceil(ofNode))) : waiting
    const missing = wanted + stock - this.#turns.length
    return missing >= Math.max(1, stock / 2) || wanted > this.#turns.length ? missing : 0
  }

  #isBehind(nowMs: number): boolean {
    return this.#schedule.firstFree(nowMs) + 1 < this.#schedule.positionAt(nowMs)
  }

  get #stockMs(): number {
    return TIMES.stock + 2 * this.#roundTripMs
  }

  async #ask(count: number, askedMs: number): Promise<void> {
    const [schedule, originMs] = [this.#schedule, this.#users.originMs ?? 0]
    const { size, scale } = schedule
    const [from, step] = [schedule.firstFree(askedMs - originMs), 1 / scale]
    const maxStep = step + schedule.turnsWithin(askedMs - originMs, TURN_TIMES.lostMs) / scale
    this.#isAsking = true
    this.#askedMs = askedMs
    this.#leftSize = Math.min(this.#leftSize, size)
    const given = await this.#take({ size, count, originMs, from, step, maxStep }).catch(() => null)
    this.#isAsking = false
    if (this.#isClosed) return
    if (given !== null && Number.isFinite(given.originMs)) {
      this.#leftSize = size
      this.#answeredMs = askedMs
      this.#receive(given, count, askedMs)
    } else this.#refusedUntilMs = this.#users.nowMs() + TURN_TIMES.askMs
    if (this.isCutOff && this.#users.nowMs() - this.#answeredMs < TURN_TIMES.silentMs) this.#setCutOff(false)
    else this.#users.serve()
  }

  #receive({ originMs, count, first, step }: GivenTurns, wanted: number, askedMs: number): void {
    const [schedule, receivedMs] = [this.#schedule, this.#users.nowMs()]
    // A single slow answer changes it little.
    this.#roundTripMs = Math.min((this.#roundTripMs + receivedMs - askedMs) / 2, 1.25 * this.#roundTripMs + 1)
    if (wanted === 0 || this.isCutOff) return
    if (originMs !== this.#users.originMs) return void (this.#users.originMs = originMs)
    if (count === 0) return void (this.#refusedUntilMs = receivedMs + TURN_TIMES.askMs)
    for (let i = 0; i < count; i++) this.#turns.push(first + i * step)
    schedule.continueAt(first + count * step)
    this.#hasRoom = schedule.timeOf(first) <= receivedMs - originMs + 2 * this.#stockMs
  }

  #setCutOff(isCutOff: boolean): void {
    this.isCutOff = isCutOff
    this.#turns = []
    this.#users.serve()
  }
}
