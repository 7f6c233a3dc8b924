import { cached } from '../../../shared/cached.ts'
import type { ScriptSpec } from '../../../shared/task/script.ts'
import { LoggedRequest, type RequestLog } from '../measure/log/request-log.ts'
import { scrubberOfScript } from '../request/scrubber.ts'
import type { ScriptWatcher } from './script-recorder.ts'
import { connectionTags } from './script-reply.ts'
import type { ScriptExchange } from './script-requests.ts'
import type { ScriptUser } from './script-user.ts'
import { LoggedMeasurements } from './logged-measurements.ts'

type Exchange = ScriptExchange<ScriptUser>

/** Logs the HTTP requests, WebSocket handshakes and gRPC calls of a script. */
export function loggedScript(
  log: RequestLog,
  script: ScriptSpec,
  numberOf = (id: number): number => id,
): ScriptWatcher {
  const inFlight = log.inFlight<Exchange>()
  const cleanName = cached(scrubberOfScript(script))
  const measurements = log.hasMeasurements ? new LoggedMeasurements(log, script) : undefined
  const begin = (exchange: Exchange): LoggedRequest => {
    // Exchanges are reused. If this one is still known, its earlier request has never ended.
    const earlier = inFlight.get(exchange)
    if (earlier !== undefined) log.cancelled(earlier)
    const { user, target } = exchange
    const request = new LoggedRequest()
    request.user = numberOf(user!.id)
    request.iteration = user!.n
    request.step = cleanName(user!.withoutTokens(exchange.name))
    request.method = exchange.request.method
    request.url = target === null ? exchange.request.url : target.origin + exchange.path
    request.secrets = user!.tokens
    request.dueAt = exchange.dueAt
    request.sentAt = exchange.sentAt
    request.opening = exchange.opening
    request.tags = measurements?.tagsOf(user!, [exchange.request.tags, { name: exchange.request.name }]) ?? null
    return request
  }
  return {
    measurements,
    sent(exchange, bytes) {
      const request = begin(exchange)
      // WebSockets and gRPC count their bytes per connection.
      request.bytesSent = bytes || null
      inFlight.set(exchange, request)
    },
    resent: (exchange, bytes) => log.resent(inFlight.get(exchange)!, bytes),
    ended(exchange, status, failure, head) {
      const request = exchange.sentAt === 0 ? begin(exchange) : inFlight.get(exchange)
      if (request === undefined) return
      inFlight.delete(exchange)
      if (request.tags !== null && head != null) Object.assign(request.tags, connectionTags(head, exchange.target))
      request.headAt = exchange.headAt
      request.status = status || null
      request.bytesReceived = request.bytesSent === null ? null : exchange.received
      log.ended(request, exchange.endedAt, failure)
    },
  }
}
