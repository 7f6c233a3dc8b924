import type { RequestSpec } from '../../../shared/task/task.ts'
import { expectationOf } from '../../../shared/task/workload/socket-steps.ts'
import type { CompiledRequest } from '../transport/common/compiled-request.ts'
import type { SocketRequest } from '../transport/websocket/socket-io-session.ts'

/** Compiles a request over Socket.IO as one over a plain WebSocket, whose message is the JSON text of the event. */
export function compileSocketIo(request: RequestSpec, compile: (plain: RequestSpec) => CompiledRequest): SocketRequest {
  const { socketio: { namespace = '/', auth = '', emit } = {}, ...rest } = request
  const plain = { ...rest, url: engineUrl(request.url), expect: expectationOf(request) }
  const textOf = (send: string): ((n: number) => string) => {
    const { source } = compile({ ...plain, send })
    return (n) => source?.payloadFor(n).toString() ?? send
  }
  return {
    ...compile(emit === undefined ? plain : { ...plain, send: emit }),
    socketIo: { namespaceFor: textOf(namespace), authFor: textOf(auth) },
  }
}

/** Adds what the client of Socket.IO adds: the default path, a final slash, the version and the transport. */
function engineUrl(url: string): string {
  const [, origin = '', path = '', query = ''] = /^(\w+:\/\/[^/?]*)([^?]*?)\/?(?:\?(.*))?$/s.exec(url) ?? []
  const own = query.split('&').filter((parameter) => !/^(?:$|EIO=|transport=)/.test(parameter))
  return `${origin}${path || '/socket.io'}/?${[...own, 'EIO=4', 'transport=websocket'].join('&')}`
}
