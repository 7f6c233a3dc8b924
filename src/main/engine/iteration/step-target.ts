import { originKey, type CompiledRequest } from '../transport/common/compiled-request.ts'

/** Steps with the same target share a lane. WebSockets do not share that of the HTTP requests to their server. */
export function stepTarget(request: CompiledRequest): string {
  return request.message === null ? originKey(request) : `websocket ${originKey(request)}`
}
