import { type Translatable, texts } from '../../../shared/messages/message.ts'
import type { ErrorKind } from '../../../shared/errors.ts'
import { StreamTotal } from '../../../shared/results/counting/totals/stream-total.ts'
import type { ModelAnswer } from '../../../shared/results/model-answer.ts'
import { ExchangeDetails } from './common/exchange-details.ts'
import type { CompiledRequest } from './common/compiled-request.ts'
import type { LaneOptions, LaneSink } from './common/lane.ts'
import type { GrpcOutcome } from './common/response-reader.ts'
import type { CreateLane } from './load-lane.ts'

/** The response to a single iteration that is not recorded. */
export interface SingleResponse {
  status: number
  /** Copies of the collected head and body. */
  head: Buffer | null
  body: Buffer | null
  bytesReceived: number
  grpc: GrpcOutcome | null
  firstByteMs: number
  totalMs: number
  /** Number of pieces of a streamed response. */
  chunks: number
  answer: ModelAnswer | null
}

export type SingleOutcome =
  | { ok: true; response: SingleResponse }
  | { ok: false; error: { kind: ErrorKind; message: string } & Translatable; totalMs: number }

const TICK_MS = 20

/** Sends one iteration on a lane of its own. Rejects with AppError `bad-input` for an unusable certificate. */
export async function exchangeOnce(
  createLane: CreateLane,
  request: CompiledRequest,
  options: Pick<LaneOptions, 'timeoutMs' | 'keepAlive' | 'maxBodyBytes' | 'mayReach' | 'mayStillReach' | 'tracer'>,
  connected: LaneSink['connected'] = () => {},
): Promise<SingleOutcome> {
  const { promise, resolve } = Promise.withResolvers<SingleOutcome>()
  const lane = createLane(
    request,
    { ...options, maxConnections: 1, maxInFlight: 1, connectsPerTurn: 1 },
    sinkOf(resolve, connected),
  )
  const timer = setInterval(() => lane.tick(performance.now()), TICK_MS)
  try {
    lane.send(performance.now(), 1)
    return await promise
  } finally {
    clearInterval(timer)
    lane.close()
  }
}

/** Stores the whole result. Head, body and gRPC outcome are copied, because they are valid only during the call. */
function sinkOf(resolve: (outcome: SingleOutcome) => void, connected: LaneSink['connected']): LaneSink {
  const nothing = (): void => {}
  const stream = new StreamTotal()
  const details = new ExchangeDetails()
  return {
    wantsContent: () => true,
    sent: nothing,
    cancelled: nothing,
    dropped: nothing,
    idle: nothing,
    connected,
    streamCounters: () => [stream],
    detailsOf: () => details,
    done: (dueAt, sentAt, headAt, now, status, bytesReceived, head, body, _n, grpc = null) => {
      const kept = {
        head: head === null ? null : Buffer.from(head),
        body: body === null ? null : Buffer.from(body),
        grpc: grpc === null ? null : { ...grpc },
        chunks: stream.chunks,
        answer: details.answer,
      }
      resolve({
        ok: true,
        response: { status, bytesReceived, ...kept, firstByteMs: headAt - sentAt, totalMs: now - dueAt },
      })
    },
    failed: (dueAt, _sentAt, now, kind, message) =>
      resolve({ ok: false, error: { kind, ...texts({ message }) }, totalMs: now - dueAt }),
  }
}
