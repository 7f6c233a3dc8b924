import { protocolOf, type Protocol } from '../../../../shared/task/protocol.ts'
import type { RequestSpec } from '../../../../shared/task/task.ts'

/** A URL that begins with a variable does not show its protocol, so the form remembers it. */
export interface FormAddress {
  url: string
  variableProtocol?: Protocol
}

export function beginsWithVariable(url: string): boolean {
  return url.trimStart().startsWith('{{')
}

export function protocolOfForm({ url, variableProtocol = 'http' }: FormAddress): Protocol {
  return beginsWithVariable(url) ? variableProtocol : protocolOf(url)
}

/** Chooses a protocol whose form keeps all fields of the request. That of WebSocket also has those of TCP. */
export function addressOf(request: RequestSpec): FormAddress {
  const { url, message, descriptor, send, sendHex, sendBase64, socketio, close, expect, stream, hold } = request
  if (!beginsWithVariable(url) || stream !== undefined) return { url }
  if ((message ?? descriptor) !== undefined) return { url, variableProtocol: 'grpc' }
  const isSocket =
    (send ?? sendHex ?? sendBase64 ?? socketio ?? close ?? expect ?? hold ?? request.heartbeat) !== undefined
  return isSocket ? { url, variableProtocol: 'websocket' } : { url }
}
