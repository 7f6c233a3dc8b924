import { originKey, type CompiledRequest } from '../../transport/common/compiled-request.ts'

/**
 * Steps with the same target share a lane. WebSockets do not share that of the HTTP requests to their server, nor do
 * gRPC calls and requests that answer challenges.
 */
export function stepTarget(request: CompiledRequest): string {
  if (request.login !== undefined) return `login ${originKey(request)}`
  if (request.grpc !== undefined) return `grpc ${originKey(request)}`
  return request.message === null ? originKey(request) : `websocket ${originKey(request)}`
}
