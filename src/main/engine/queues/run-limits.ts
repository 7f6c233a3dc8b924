import type { TakeTurnsOf } from '../../../shared/cluster/limit-turns.ts'
import { addToLimit, type LimitCounts } from '../../../shared/results/limit-counts.ts'
import { parentOfPart } from '../../../shared/task/scenarios/scenario-parts.ts'
import { WHOLE_LIMIT, type LimitPart } from '../../../shared/task/steps/rate-limits.ts'
import type { RateLimit } from '../../../shared/task/task.ts'
import { SYSTEM_TIMERS, type Timers } from '../schedule/pacer.ts'
import { LimitGate } from './limit-gate.ts'
import type { LimitRequest, QueueAnswer } from './queue-messages.ts'

/** The users of one scenario on this machine. */
export interface LimitClient {
  request(thread: number, requests: readonly LimitRequest[]): void
  /** @param inMs the time until the start of the run. */
  begin(inMs: number): void
  setParts(parts: Record<string, LimitPart>): void
  /** Users may pass for this long from now. */
  extendLease(ms: number): void
  /** The counts of turns since the last call. */
  drain(): LimitCounts[]
  /** Forgets its users, so that the others get their turns. */
  close(): void
}

/** The rate limits of one run on this machine, for all its scenarios, threads and restricted processes. */
export class RunLimits {
  readonly #timers: Timers
  readonly #gates = new Map<string, LimitGate>()

  constructor(timers: Timers = SYSTEM_TIMERS) {
    this.#timers = timers
  }

  /**
   * @param scenario the id of its run.
   * @param limits those that the scenario shares in.
   * @param answer is never called after `close`.
   */
  join(
    scenario: string,
    limits: Record<string, RateLimit>,
    answer: (thread: number, answer: QueueAnswer) => void,
    takeTurns?: TakeTurnsOf,
  ): LimitClient {
    const gates = new Map(Object.entries(limits).map(([name, one]) => [name, this.#gateOf(name, one, scenario)]))
    /** Active users, by thread. */
    const users: number[] = []
    const counts: LimitCounts[] = []
    const client: LimitClient = {
      request: (thread, requests) => {
        for (const request of requests) {
          if (request.do === 'users') users[thread] = request.count
          const gate = request.do === 'users' ? undefined : gates.get(request.limit)
          if (request.do === 'users' || gate === undefined) continue
          const { id } = request
          const key = `${scenario} ${thread} ${id}`
          if (request.do === 'leave') gate.remove(key)
          else
            gate.add(key, client, request, (inMs) => {
              addToLimit(counts, request.limit, 'turns', inMs === null ? 0 : 1)
              answer(thread, { id, item: null, inMs })
            })
        }
        for (const gate of gates.values()) gate.serve()
      },
      begin: (inMs) => {
        for (const [name, gate] of gates) {
          const key = `${limits[name]!.per === 'scenario' ? scenario : (parentOfPart(scenario)?.id ?? scenario)}:${name}`
          gate.begin(this.#timers.now() + inMs, takeTurns && ((request) => takeTurns({ ...request, key })))
        }
      },
      setParts: (parts) => gates.forEach((gate, name) => gate.setPart(parts[name] ?? WHOLE_LIMIT)),
      extendLease: (ms) => gates.forEach((gate) => gate.extendLease(this.#timers.now() + ms)),
      drain: () => counts.splice(0),
      close: () => {
        for (const gate of gates.values()) gate.leave(client)
        gates.clear()
      },
    }
    const activeUsers = (): number => users.reduce((sum, n) => sum + n, 0)
    for (const gate of gates.values()) gate.clients.set(client, activeUsers)
    return client
  }

  #gateOf(name: string, limit: RateLimit, scenario: string): LimitGate {
    const key = limit.per === 'scenario' ? `${name} ${scenario}` : name
    return this.#gates.get(key) ?? this.#gates.set(key, new LimitGate(limit, this.#timers)).get(key)!
  }
}
