import type { ImportNotes } from './notes.ts'

/** The last part of `/shop.Orders/CreateOrder`, if it begins with a verb that only reads. */
const READING_CALL =
  /(?:^|[/.])(?:Batch|Stream)?(?:Get|List|Read|Find|Fetch|Search|Query|Lookup|Describe|Count|Check|Watch|Subscribe|Ping|Health|Echo|Say)[^/.]*$/i

export interface OtherRequest {
  isWebSocket: boolean
  hasTests: boolean
  /** Its method, if it is a call of gRPC. Only the name tells whether it writes. */
  call?: string | undefined
}

/** Reports a request of a collection that does not use HTTP. It is a gap if it writes or has tests. */
export function noteOtherProtocol(
  what: string,
  { isWebSocket, hasTests, call }: OtherRequest,
  notes: ImportNotes,
): void {
  const gap = call && !READING_CALL.test(call) ? 'write' : hasTests ? 'verdict' : undefined
  notes.skip({ what, gap }, isWebSocket ? 'websocket' : 'not-http')
}
