import { errorReason } from '../../../../shared/errors.ts'
import type { TokenWatcher } from '../../request/access-token.ts'
import { scrubberOf } from '../../request/scrubber.ts'
import { LaneFailure } from '../../transport/common/failure.ts'
import { statusText } from '../../transport/common/response-head.ts'
import { originText } from '../../transport/common/compiled-request.ts'
import { LoggedRequest, RequestLog, type LoggedFailure, type LogTarget } from './request-log.ts'
import type { Workload } from '../../../../shared/task/workload.ts'

/** Logs the requests for OAuth 2.0 tokens. No lane sends them, so their phases and sizes are not known. */
export function loggedTokens(target: LogTarget, spec: Workload): TokenWatcher {
  return (sent, response) => {
    const request = new LoggedRequest()
    request.step = 'OAuth 2.0 token'
    request.method = sent.method
    request.url = originText(sent) + sent.path
    request.dueAt = request.sentAt = performance.now()
    request.bytesSent = request.bytesReceived = null
    const end = (status: number | null, failure: LoggedFailure | null): void => {
      const log = new RequestLog(target, scrubberOf(spec))
      request.status = status
      log.ended(request, performance.now(), failure)
      log.close()
    }
    response.then(
      ({ status }) => end(status, status < 300 ? null : { kind: 'check', message: statusText(status) }),
      (error: unknown) =>
        end(null, { kind: error instanceof LaneFailure ? error.kind : 'other', message: errorReason(error) }),
    )
  }
}
