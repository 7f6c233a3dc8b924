import { MAX_SILENT, TURN_TIMES, type GivenTurns, type TurnRequest } from '../../../shared/cluster/limit-turns.ts'

interface Counter {
  originMs: number | null
  next: number
  nodes: Map<string, { at: number; size: number }>
}

/** The counters of rate limits, with the rules of `redis/cluster/limit-turns.ts`. */
export class MemoryTurns {
  readonly #counters = new Map<string, Counter>()

  take({ key, boot, size, count, originMs, from, step, maxStep }: TurnRequest, now: number): GivenTurns {
    const counter: Counter = this.#counters.get(key) ?? { originMs: null, next: 0, nodes: new Map() }
    this.#counters.set(key, counter)
    counter.nodes.set(boot, { at: now, size })
    if (count > 0) counter.originMs ??= originMs
    let silent = 0
    for (const one of counter.nodes.values())
      if (now - one.at >= TURN_TIMES.silentMs && now - one.at <= TURN_TIMES.lostMs) silent += one.size
    if (count === 0 || counter.originMs !== originMs || silent > MAX_SILENT)
      return { originMs: counter.originMs ?? originMs, count: 0, first: 0, step }
    const given = { originMs, count, first: Math.max(counter.next, from), step: Math.min(maxStep, step / (1 - silent)) }
    counter.next = given.first + count * given.step
    return given
  }
}
