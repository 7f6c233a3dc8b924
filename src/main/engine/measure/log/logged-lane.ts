import { decorated } from '../../../../shared/decorated.ts'
import { protocolOf } from '../../../../shared/task/protocol.ts'
import type { CreateLane } from '../../transport/load-lane.ts'
import { loggedSink, type RequestDetails } from './logged-sink.ts'
import type { RequestLog } from './request-log.ts'
import { originText } from '../../transport/common/compiled-request.ts'

const SCHEMES = { http: 'http', websocket: 'ws', grpc: 'grpc' }

/**
 * Makes the lane of a single request log what it sends.
 * @param url as the task has it.
 * @param rowSecrets returns the secrets in the data rows of an iteration.
 */
export function loggedLane(
  create: CreateLane,
  log: RequestLog,
  url: string,
  rowSecrets: (n: number) => string[],
): CreateLane {
  return (target, options, sink) => {
    const { source, method } = target
    const protocol = protocolOf(url)
    const origin = protocol === 'tcp' ? '' : originText(target, SCHEMES[protocol])
    /** The URL of the request that was built last. A lane reports a request before it builds the next one. */
    let built = protocol === 'tcp' ? url : origin + target.path
    const describe: RequestDetails['describe'] = (request, n) => {
      request.iteration = n
      request.method = target.message === null ? method : null
      request.url = source !== undefined && request.sentAt === 0 ? url : built
      if (source !== undefined) request.secrets = rowSecrets(n)
    }
    const logged = loggedSink(sink, log, { describe })
    if (source === undefined || protocol !== 'http') return create(target, options, logged)
    const watched = decorated(source, {
      textFor(...input) {
        const text = source.textFor(...input)
        built = origin + text.slice(method.length + 1, text.indexOf(' ', method.length + 1))
        return text
      },
      requestFor(...input) {
        const request = source.requestFor(...input)
        built = origin + request.path
        return request
      },
    })
    return create({ ...target, source: watched }, options, logged)
  }
}
