import type { Lane, LaneSink } from '../../src/main/engine/transport/common/lane.ts'
import type { Timers } from '../../src/main/engine/schedule/pacer.ts'

export interface LaneScript {
  /** Time until an iteration is completed, ms. Infinity: never. */
  serviceMs: number
  connections: number
  maxInFlight: number
  status?: number
}

interface Waiting {
  dueAt: number
  n: number
}

interface Busy extends Waiting {
  sentAt: number
  timer: unknown
}

/**
 * A lane without sockets on a fake clock. Each of its connections is busy with an iteration for the given time. Calls
 * its sink like a real lane.
 */
export class ScriptedLane implements Lane {
  inFlight = 0
  idleUntil: number | undefined
  readonly tickAts: number[] = []
  readonly dueAts: number[] = []
  readonly sentAts: number[] = []
  /** Numbers of the iterations. */
  readonly numbers: number[] = []
  readonly #busy = new Set<Busy>()
  readonly #queue: Waiting[] = []
  readonly #script: LaneScript
  readonly #sink: LaneSink
  readonly #timers: Timers

  constructor(script: LaneScript, sink: LaneSink, timers: Timers) {
    this.#script = script
    this.#sink = sink
    this.#timers = timers
  }

  get queued(): number {
    return this.#queue.length
  }

  get connections(): number {
    return this.#script.connections
  }

  send(dueAt: number, n = 0): boolean {
    if (this.inFlight + this.queued >= this.#script.maxInFlight) return false
    this.dueAts.push(dueAt)
    this.numbers.push(n)
    this.#queue.push({ dueAt, n })
    this.#serve()
    return true
  }

  async warm(): Promise<void> {}

  tick(now: number): void {
    this.tickAts.push(now)
  }

  cancel(): void {
    for (const { dueAt, n, sentAt, timer } of this.#busy) {
      this.#timers.clear(timer)
      this.inFlight--
      this.#sink.cancelled(dueAt, sentAt, n)
    }
    this.#busy.clear()
    for (const { dueAt, n } of this.#queue.splice(0)) this.#sink.dropped(dueAt, n)
  }

  close(): void {}

  #serve(): void {
    while (this.#busy.size < this.#script.connections) {
      const next = this.#queue.shift()
      if (next === undefined) return
      this.#start(next)
    }
  }

  #start({ dueAt, n }: Waiting): void {
    const sentAt = this.#timers.now()
    const exchange: Busy = { dueAt, n, sentAt, timer: undefined }
    this.sentAts.push(sentAt)
    this.#busy.add(exchange)
    this.inFlight++
    this.#sink.sent(dueAt, sentAt, 100, n)
    if (this.#script.serviceMs !== Infinity)
      exchange.timer = this.#timers.set(() => this.#finish(exchange), this.#script.serviceMs)
  }

  #finish(exchange: Busy): void {
    this.#busy.delete(exchange)
    this.inFlight--
    const now = this.#timers.now()
    const status = this.#script.status ?? 200
    const kept = this.#sink.wantsContent(status, exchange.n)
    this.#sink.done(
      exchange.dueAt,
      exchange.sentAt,
      now,
      now,
      status,
      300,
      kept ? Buffer.from(`HTTP/1.1 ${status} X\r\n\r\n`) : null,
      kept ? Buffer.from('body') : null,
      exchange.n,
    )
    this.#serve()
    this.#sink.idle(now)
  }
}
