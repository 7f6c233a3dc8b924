import { addToLimit, type LimitCounts } from '../../../shared/results/limit-counts.ts'
import type { LimitPart } from '../../../shared/task/steps/rate-limits.ts'
import type { RateLimit } from '../../../shared/task/task.ts'
import { SYSTEM_TIMERS, type Timers } from '../schedule/pacer.ts'
import type { LimitRequest, QueueAnswer } from './queue-messages.ts'
import { RateSchedule } from './rate-schedule.ts'

/** Users learn of their turn this much ahead, so that a busy node does not delay it. Their thread keeps the time, ms. */
const AHEAD_MS = 100

/** The users of one scenario on this machine. */
export interface LimitClient {
  request(thread: number, requests: readonly LimitRequest[]): void
  setParts(parts: Record<string, LimitPart>): void
  /** The counts of turns since the last call. */
  drain(): LimitCounts[]
  /** Forgets its users, so that the others get their turns. */
  close(): void
}

interface Waiter {
  client: object
  /** When it has last passed, on the clock of the timers. */
  passedAt: number | null
  cameAt: number
  /** @param awaitedTurns see `LimitCounts`. */
  answer: (inMs: number | null, awaitedTurns: number) => void
}

interface Gate {
  schedule: RateSchedule
  /** The start of the load on the clock of the timers; null until a user has come. */
  startAt: number | null
  sinceMs: number
  /** In the order of their arrival, by client, thread and id. */
  waiters: Map<string, Waiter>
  activeUsers(): number
  timer: unknown
}

/** The rate limits of one run on this machine, for all its scenarios, threads and restricted processes. */
export class RunLimits {
  readonly #timers: Timers
  readonly #gates = new Map<string, Gate>()
  /** Active users, by scenario and thread. */
  readonly #users = new Map<string, number[]>()

  constructor(timers: Timers = SYSTEM_TIMERS) {
    this.#timers = timers
  }

  /** @param limits those that the scenario shares in. @param answer is never called after `close`. */
  join(
    scenario: string,
    limits: Record<string, RateLimit>,
    answer: (thread: number, answer: QueueAnswer) => void,
  ): LimitClient {
    const gates = new Map(Object.entries(limits).map(([name, one]) => [name, this.#gateOf(name, one, scenario)]))
    const users: number[] = []
    this.#users.set(scenario, users)
    const counts: LimitCounts[] = []
    const client: LimitClient = {
      request: (thread, requests) => {
        if (this.#users.get(scenario) !== users) return
        for (const request of requests) {
          if (request.do === 'users') users[thread] = request.count
          const gate = request.do === 'users' ? undefined : gates.get(request.limit)
          if (request.do === 'users' || gate === undefined) continue
          const { id } = request
          const key = `${scenario} ${thread} ${id}`
          if (request.do === 'leave') gate.waiters.delete(key)
          else
            this.#add(gate, key, request, client, (inMs, awaitedTurns) => {
              addToLimit(counts, request.limit, 'turns', inMs === null ? 0 : 1)
              addToLimit(counts, request.limit, 'awaitedTurns', awaitedTurns)
              answer(thread, { id, item: null, inMs })
            })
        }
        for (const gate of gates.values()) this.#serve(gate)
      },
      setParts: (parts) => {
        for (const [name, gate] of gates) {
          gate.schedule.setPart(parts[name] ?? { size: 1, rank: 0 })
          this.#serve(gate)
        }
      },
      drain: () => counts.splice(0),
      close: () => {
        if (this.#users.get(scenario) === users) this.#users.delete(scenario)
        for (const gate of gates.values()) {
          for (const [key, waiter] of gate.waiters) if (waiter.client === client) gate.waiters.delete(key)
          this.#serve(gate)
        }
      },
    }
    return client
  }

  #gateOf(name: string, limit: RateLimit, scenario: string): Gate {
    const isOwn = limit.per === 'scenario'
    const key = isOwn ? `${name} ${scenario}` : name
    const activeUsers = (): number =>
      (isOwn ? (this.#users.get(scenario) ?? []) : [...this.#users.values()].flat()).reduce((sum, n) => sum + n, 0)
    const fresh = { schedule: new RateSchedule(limit), startAt: null, sinceMs: 0, timer: null, activeUsers }
    return this.#gates.get(key) ?? this.#gates.set(key, { ...fresh, waiters: new Map() }).get(key)!
  }

  #add(
    gate: Gate,
    key: string,
    { loadMs, joinedMs, awayMs }: Extract<LimitRequest, { do: 'pass' }>,
    client: object,
    answer: Waiter['answer'],
  ): void {
    const now = this.#timers.now()
    gate.startAt ??= now - loadMs
    gate.sinceMs = Math.max(gate.sinceMs, joinedMs)
    gate.waiters.set(key, { client, passedAt: awayMs === null ? null : now - awayMs, cameAt: now, answer })
  }

  #serve(gate: Gate): void {
    const { schedule, waiters, sinceMs } = gate
    if (gate.timer !== null) this.#timers.clear(gate.timer)
    gate.timer = null
    if (waiters.size === 0 || !schedule.isOpen) return
    const now = this.#timers.now()
    const [nowMs, users] = [now - gate.startAt!, gate.activeUsers()]
    for (const [key, { passedAt, cameAt, answer }] of waiters) {
      const waitMs = schedule.hasQueue ? schedule.nextTurn(nowMs, sinceMs) - nowMs : 0
      if (waitMs > AHEAD_MS && waitMs < Infinity)
        return void (gate.timer = this.#timers.set(() => this.#serve(gate), waitMs - AHEAD_MS / 2))
      const passMs = schedule.take(nowMs, sinceMs, passedAt === null ? null : now - passedAt, users)
      waiters.delete(key)
      if (passMs === Infinity) answer(null, 0)
      else answer(passMs - nowMs, schedule.awaitedTurns(cameAt - gate.startAt!, passMs))
    }
  }
}
