import { StreamTotal } from '../../src/shared/results/counting/totals/stream-total.ts'
import { english, type Text } from '../../src/shared/messages/message.ts'
import { expect, onTestFinished, vi } from 'vitest'
import type { GrpcOutcome } from '../../src/main/engine/transport/common/response-reader.ts'
import { compileRequest } from '../../src/main/engine/request/compile-request.ts'
import type { CompiledRequest } from '../../src/main/engine/transport/common/compiled-request.ts'
import { createGrpcLane } from '../../src/main/engine/transport/grpc-lane.ts'
import { createHttp1Lane } from '../../src/main/engine/transport/http1/http1-lane.ts'
import { createHttp2Lane } from '../../src/main/engine/transport/http2/http2-lane.ts'
import { createTcpLane } from '../../src/main/engine/transport/tcp-lane.ts'
import { createWebSocketLane } from '../../src/main/engine/transport/websocket/websocket-lane.ts'
import type { LaneName } from '../../src/main/engine/transport/common/lane-choice.ts'
import type { Lane, LaneOptions, LaneSink } from '../../src/main/engine/transport/common/lane.ts'
import type { ErrorKind } from '../../src/shared/errors.ts'
import type { RequestSpec, TaskSpec, TransportSpec } from '../../src/shared/task/task.ts'
import { TIMEOUT } from '../support/until.ts'
import { useRunningClock } from '../support/running-clock.ts'

export type LaneMaker = (request: CompiledRequest, options: LaneOptions, sink: LaneSink) => Lane

export const MAKERS: Record<LaneName, LaneMaker> = {
  http1: createHttp1Lane,
  http2: createHttp2Lane,
  websocket: createWebSocketLane,
  tcp: createTcpLane,
  grpc: createGrpcLane,
}

/** Outcome of an iteration: a status, or the kind of its error. */
export interface Outcome {
  result: number | ErrorKind | 'cancelled' | 'dropped'
  message: string
  /** The message as it was reported, which can be translated. */
  text: Text
  head: string
  body: string
  bytesReceived: number
  sentAt: number
  headAt: number
  endedAt: number
  grpc: GrpcOutcome | null
}

export interface Target {
  url: string
  request?: Partial<RequestSpec>
  transport?: Partial<TransportSpec>
}

const OPTIONS: LaneOptions = {
  maxConnections: 4,
  maxInFlight: 64,
  timeoutMs: 5_000,
  keepAlive: true,
  maxBodyBytes: 65_536,
  connectsPerTurn: 4,
}
const TICK_MS = 5

export function until(condition: () => boolean): Promise<void> {
  return vi.waitFor(() => expect(condition()).toBe(true), { ...TIMEOUT, interval: 1 })
}

export function specOf({ url, request, transport }: Target): TaskSpec {
  return {
    schema: 'stampede.task/1',
    name: 'conformance',
    load: {},
    request: { method: 'GET', url, headers: {}, ...request },
    checks: [],
    thresholds: [],
    transport: { protocol: 'auto', timeout: '5s', keepAlive: true, insecure: false, follow: false, ...transport },
    tags: {},
  }
}

/**
 * Sends single iterations over a lane and records everything that it reports. Closes the lane after the test. Its
 * timeouts do not count the time in which this process is held up.
 */
export class LaneDriver {
  readonly lane: Lane
  readonly ledger = { accepted: 0, done: 0, failed: 0, cancelled: 0, dropped: 0 }
  sent = 0
  hops = 0
  resent = 0
  idles = 0
  /** Parts of streamed responses. */
  readonly pieces: { first: boolean; ms: number }[] = []
  /** What else is measured of them. */
  readonly stream = new StreamTotal()
  readonly connected: { dnsMs: number; connectMs: number; tlsMs: number }[] = []
  readonly #pending = new Map<number, (outcome: Outcome) => void>()
  readonly #timer: NodeJS.Timeout
  #lastDue = 0

  readonly options: LaneOptions

  constructor(name: LaneName | LaneMaker, target: Target, options: Partial<LaneOptions> = {}) {
    useRunningClock()
    const request = compileRequest(specOf(target))
    this.lane = (typeof name === 'string' ? MAKERS[name] : name)(
      request,
      (this.options = { ...OPTIONS, keepAlive: target.transport?.keepAlive ?? true, ...options }),
      this.#sink(),
    )
    this.#timer = setInterval(() => this.lane.tick(performance.now()), TICK_MS)
    onTestFinished(() => this.close())
  }

  /** Resolves with the outcome of the iteration. Rejects if the lane refuses to send it. */
  send(spentMs = 0): Promise<Outcome> {
    const dueAt = Math.max(performance.now(), this.#lastDue + 1e-3)
    this.#lastDue = dueAt
    return new Promise((resolve, reject) => {
      this.#pending.set(dueAt, resolve)
      if (this.lane.send(dueAt, 0, spentMs)) this.ledger.accepted += 1
      else reject(new Error('refused: too many in flight'))
    })
  }

  /** Accepted iterations without an outcome. Must be 0 at the end. */
  get imbalance(): number {
    const { accepted, done, failed, cancelled, dropped } = this.ledger
    return accepted - done - failed - cancelled - dropped
  }

  close(): void {
    clearInterval(this.#timer)
    this.lane.close()
  }

  #end(dueAt: number, outcome: Partial<Outcome> & Pick<Outcome, 'result'>): void {
    const pending = this.#pending.get(dueAt)
    if (pending === undefined) throw new Error(`reported twice, or never sent: ${dueAt} ${outcome.result}`)
    this.#pending.delete(dueAt)
    pending({
      message: '',
      text: '',
      head: '',
      body: '',
      bytesReceived: 0,
      sentAt: 0,
      headAt: 0,
      endedAt: 0,
      grpc: null,
      ...outcome,
    })
  }

  #sink(): LaneSink {
    const { ledger } = this
    return {
      wantsContent: () => true,
      sent: () => void (this.sent += 1),
      redirected: () => void (this.hops += 1),
      resent: () => void (this.resent += 1),
      streamCounters: () => [
        Object.assign(this.stream, {
          recordPiece: (first: boolean, ms: number) => void this.pieces.push({ first, ms }),
        }),
      ],
      done: (dueAt, sentAt, headAt, endedAt, status, bytesReceived, head, body, _n, grpc = null) => {
        ledger.done += 1
        this.#end(dueAt, {
          result: status,
          bytesReceived,
          sentAt,
          headAt,
          endedAt,
          head: head?.toString('latin1') ?? '',
          body: body?.toString('latin1') ?? '',
          grpc: grpc === null ? null : { ...grpc },
        })
      },
      failed: (dueAt, sentAt, endedAt, kind, message, bytesReceived) => {
        ledger.failed += 1
        this.#end(dueAt, { result: kind, message: english(message), text: message, sentAt, endedAt, bytesReceived })
      },
      cancelled: (dueAt, sentAt) => {
        ledger.cancelled += 1
        this.#end(dueAt, { result: 'cancelled', sentAt })
      },
      dropped: (dueAt) => {
        ledger.dropped += 1
        this.#end(dueAt, { result: 'dropped' })
      },
      connected: (dnsMs, connectMs, tlsMs) => void this.connected.push({ dnsMs, connectMs, tlsMs }),
      idle: () => void (this.idles += 1),
    }
  }
}
