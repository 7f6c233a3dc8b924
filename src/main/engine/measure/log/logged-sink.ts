import { decorated } from '../../../../shared/decorated.ts'
import type { LaneSink } from '../../transport/common/lane.ts'
import { LoggedRequest, type LoggedFailure, type RequestLog } from './request-log.ts'

/** Knows what the numbers that a lane reports stand for. */
export interface RequestDetails {
  /** Adds who sends the request, and to where. */
  describe(request: LoggedRequest, n: number): void
  /** Called after the response was checked. Returns why it has failed. */
  checked?(request: LoggedRequest, n: number, now: number): LoggedFailure | null
  /** Returns false if the response has been checked. Otherwise it calls `then` once that is so. */
  defer?(n: number, then: () => void): boolean
}

/** Returns a sink that also logs each request. Runs without a log do not have it, so they pay nothing. */
export function loggedSink(sink: LaneSink, log: RequestLog, details: RequestDetails): LaneSink {
  const inFlight = log.inFlight<number>()
  /** Of the connection that has just opened. Its first request is sent in the same turn. */
  let opening: LoggedRequest['opening'] = null
  const begin = (dueAt: number, sentAt: number, n: number): LoggedRequest => {
    const request = new LoggedRequest()
    request.dueAt = dueAt
    request.sentAt = sentAt
    if (sentAt > 0) request.opening = opening
    details.describe(request, n)
    return request
  }
  const take = (n: number): LoggedRequest | undefined => {
    const request = inFlight.get(n)
    if (inFlight.delete(n)) request!.answer = sink.detailsOf?.(n)?.answer ?? null
    return request
  }
  return decorated(sink, {
    connected(...phases) {
      opening = { lookingUp: phases[0], connecting: phases[1], tlsHandshaking: phases[2] }
      queueMicrotask(() => (opening = null))
      sink.connected(...phases)
    },
    sent(dueAt, sentAt, bytes, n) {
      const request = begin(dueAt, sentAt, n)
      request.bytesSent = bytes
      inFlight.set(n, request)
      opening = null
      sink.sent(dueAt, sentAt, bytes, n)
    },
    resent(dueAt, bytes, n, challenge) {
      if (inFlight.has(n)) log.resent(inFlight.get(n)!, bytes, challenge)
      sink.resent?.(dueAt, bytes, n, challenge)
    },
    done(dueAt, sentAt, headAt, now, status, bytes, head, body, n, ...more) {
      const request = take(n)
      log.refusal = null
      sink.done(dueAt, sentAt, headAt, now, status, bytes, head, body, n, ...more)
      if (request === undefined) return
      request.headAt = headAt
      request.status = status || null
      request.bytesReceived = bytes
      const finish = (): void => {
        inFlight.delete(n)
        log.ended(request, now, details.checked?.(request, n, now) ?? log.refusal)
      }
      if (details.defer?.(n, finish) === true) inFlight.set(n, request)
      else finish()
    },
    failed(dueAt, sentAt, now, kind, message, bytes, n) {
      const request = take(n) ?? begin(dueAt, sentAt, n)
      Object.assign(request, { status: sink.detailsOf?.(n)?.errorStatus || null, bytesReceived: bytes })
      log.ended(request, now, { kind, message })
      sink.failed(dueAt, sentAt, now, kind, message, bytes, n)
    },
    cancelled(dueAt, sentAt, n) {
      if (inFlight.has(n)) log.cancelled(Object.assign(take(n)!, { answer: null }))
      sink.cancelled(dueAt, sentAt, n)
    },
  })
}
