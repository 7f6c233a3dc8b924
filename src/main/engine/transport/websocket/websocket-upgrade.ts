import type { Text } from '../../../../shared/messages/message.ts'
import { msg } from '../../../../shared/messages/en/lanes.ts'
import { randomBytes, createHash } from 'node:crypto'
import type { CompiledRequest } from '../common/compiled-request.ts'
import type { Failure } from '../common/failure.ts'
import { statusText, headerValues } from '../common/response-head.ts'
import { statusOf } from '../http1/http1-bytes.ts'
import { MessageDeflate } from './message-deflate.ts'

/** Hashed with the key; the result proves that the server supports WebSockets (RFC 6455 §1.3). */
const GUID = '258EAFA5-E914-47DA-95CA-C5AB0DC85B11'
/** Headers that do not belong in an upgrade request, or that the template writes itself. */
const LEFT_OUT = new Set(['connection', 'content-length', 'sec-websocket-key', 'sec-websocket-version'])
const EXTENSIONS = 'sec-websocket-extensions'

/** The status of the upgrade response, reported for every exchange on a WebSocket. */
export const SWITCHING = 101
const MAX_HEAD_BYTES = 16_384

export interface Upgrade {
  wire: Buffer
  judge: (head: Buffer) => Failure | null
  /** For a head that has passed. Null if no extension was offered. */
  deflateOf: ((head: Buffer) => MessageDeflate | null) | null
}

/** Splits the response to an upgrade after its head. Returns null while the head is incomplete. */
export function splitHead(received: Buffer): { head: Buffer; rest: Buffer } | Failure | null {
  const end = received.indexOf('\r\n\r\n')
  if (end < 0 && received.length > MAX_HEAD_BYTES) return refusal(msg('webSocketFailure.headTooLarge'))
  if (end < 0)
    return 'HTTP/'.startsWith(received.toString('latin1', 0, 5)) ? null : refusal(msg('webSocketFailure.notHttp'))
  // A folded line belongs to the previous one (RFC 9112 §5.2).
  const head = received.toString('latin1', 0, end + 2).replace(/\r\n[ \t]+/g, ' ')
  return { head: Buffer.from(head, 'latin1'), rest: received.subarray(end + 4) }
}

/** Builds the requests that open a WebSocket (RFC 6455 §4). */
export class UpgradeTemplate {
  private readonly request: CompiledRequest
  private lines = ''
  private offered: string[] = []
  private extensions: string[] = []

  constructor(request: CompiledRequest) {
    this.request = request
    this.write(request)
  }

  /**
   * Returns a request with a new key, and a function that checks the response to it. The access token may have changed
   * since the last one.
   */
  next(): Upgrade {
    if (this.request.source !== undefined) this.write(this.request.source.requestFor(0))
    const key = randomBytes(16).toString('base64')
    const accept = createHash('sha1')
      .update(key + GUID)
      .digest('base64')
    return {
      wire: Buffer.from(`${this.lines}Sec-WebSocket-Key: ${key}\r\n\r\n`, 'utf8'),
      judge: (head) => this.judge(head, accept),
      deflateOf: this.extensions.length === 0 ? null : (head) => this.deflateIn(head.toString('latin1')),
    }
  }

  private write({ path, headers }: CompiledRequest): void {
    const own = headers.filter(([name]) => !LEFT_OUT.has(name.toLowerCase()))
    this.lines = `GET ${path} HTTP/1.1\r\n${own.map(([name, value]) => `${name}: ${value}\r\n`).join('')}Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n`
    this.offered = own
      .filter(([name]) => name.toLowerCase() === 'sec-websocket-protocol')
      .flatMap(([, value]) => value.split(',').map((one) => one.trim()))
    this.extensions = own.flatMap(([name, value]) => (name.toLowerCase() === EXTENSIONS ? value : []))
  }

  private deflateIn(head: string): MessageDeflate | null {
    return MessageDeflate.agreed(this.extensions, headerValues(head, EXTENSIONS))
  }

  private judge(head: Buffer, accept: string): Failure | null {
    const status = statusOf(head, 0, head.indexOf('\r\n'))
    if (status < 0) return refusal(msg('webSocketFailure.notHttp'))
    if (status !== SWITCHING) return refusal(msg('webSocketFailure.refused', { status: statusText(status) }))
    const text = head.toString('latin1')
    const has = (name: string, value: string): boolean =>
      headerValues(text, name).some((one) =>
        one
          .toLowerCase()
          .split(/\s*,\s*/)
          .includes(value),
      )
    if (!has('upgrade', 'websocket') || !has('connection', 'upgrade')) return refusal(msg('webSocketFailure.noUpgrade'))
    if (headerValues(text, 'sec-websocket-accept')[0] !== accept) return refusal(msg('webSocketFailure.accept'))
    if (headerValues(text, EXTENSIONS).length > 0 && this.deflateIn(text) === null)
      return refusal(msg('webSocketFailure.extension'))
    const [chosen] = headerValues(text, 'sec-websocket-protocol')
    return chosen === undefined || this.offered.includes(chosen) ? null : refusal(msg('webSocketFailure.subprotocol'))
  }
}

function refusal(message: Text): Failure {
  return { kind: 'protocol', message }
}
