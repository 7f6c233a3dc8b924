import { jsonIfValid } from '../../../../shared/if-valid.ts'
import { msg } from '../../../../shared/messages/en/sockets.ts'
import { isRecord } from '../../../../shared/records.ts'
import { withServerReason, type Failure } from '../common/failure.ts'
import type { CompiledRequest } from '../common/compiled-request.ts'

export interface SocketRequest extends CompiledRequest {
  /** Set for Socket.IO. `authFor` returns JSON text, or nothing. */
  socketIo?: { namespaceFor: (n: number) => string; authFor: (n: number) => string }
}

/** A message from the server that can be a reply. */
export interface Incoming {
  /** With Socket.IO, the arguments as a JSON array. */
  body: Buffer
  isPong?: true
  namespace?: string
  event?: string
  /** The id of the event that is acknowledged. */
  ackId?: number
}

export interface SessionEvents {
  write(packet: string): void
  joined(): void
  received(message: Incoming): void
  lost(failure: Failure): void
}

/** The first character is the type in Engine.IO 4, the second one that in the Socket.IO protocol 5. */
const [OPEN, CLOSE, PING, PONG, NOOP] = ['0', '1', '2', '3', '6']
const [CONNECT, DISCONNECT, EVENT, ACK, CONNECT_ERROR, BINARY_ACK] = ['40', '41', '42', '43', '44', '46']
/** Type, number of binary attachments, namespace, id. */
const PACKET = /^(4[0-6])(?:(\d+)-)?(?:(\/[^,]*),?)?(\d*)/
const EVENT_NAME = /^\[\s*("(?:[^"\\]|\\.){0,1000}"|\d+)\s*,?/
const NOT_SOCKET_IO: Failure = { kind: 'protocol', message: msg('socketIo.notSocketIo') }
const DISCONNECTED: Failure = { kind: 'eof', message: msg('socketIo.disconnected'), isOrderly: true }

/**
 * The client side of Socket.IO 3 and 4 on one WebSocket. The official client is not used, because it reconnects and
 * buffers by itself and opens its own connections, which would hide what a load test measures.
 */
export class SocketIoSession {
  readonly #events: SessionEvents
  /** The namespaces that were asked for, and whether the server has accepted each. */
  readonly #joined = new Map<string, boolean>()
  /** Packets that wait for the first packet of the server; null after it. */
  #early: string[] | null = []
  /** A message whose binary attachments are still arriving. */
  #incomplete: { message: Incoming; missing: number } | null = null
  #pingLimitMs = Infinity
  #pingedAt = 0

  constructor(events: SessionEvents) {
    this.#events = events
  }

  hasJoined(namespace: string): boolean {
    return this.#joined.get(namespace) === true
  }

  /** Whether the server has sent no ping for longer than it announced. */
  isSilent(now: number): boolean {
    return now - this.#pingedAt > this.#pingLimitMs
  }

  /** @param auth JSON text, or empty. */
  join(namespace: string, auth: string): void {
    if (this.#joined.has(namespace)) return
    this.#joined.set(namespace, false)
    const packet = start(CONNECT, namespace) + auth
    if (this.#early === null) this.#events.write(packet)
    else this.#early.push(packet)
  }

  leave(): void {
    for (const [namespace, isJoined] of this.#joined) if (isJoined) this.#events.write(start(DISCONNECT, namespace))
  }

  read(data: Buffer, isBinary: boolean, now: number): void {
    if (isBinary) return this.#readAttachment()
    const text = data.toString()
    if (this.#early !== null) this.#open(text, now)
    else if (text === PING) {
      this.#pingedAt = now
      this.#events.write(PONG)
    } else if (text === CLOSE) this.#events.lost(DISCONNECTED)
    else if (text !== NOOP) this.#readPacket(text)
  }

  #open(text: string, now: number): void {
    const settings = text.startsWith(OPEN) ? jsonIfValid(text.slice(1)) : null
    if (!isRecord(settings)) return this.#events.lost(NOT_SOCKET_IO)
    this.#pingLimitMs = Number(settings['pingInterval']) + Number(settings['pingTimeout'])
    this.#pingedAt = now
    for (const packet of this.#early!) this.#events.write(packet)
    this.#early = null
  }

  #readPacket(text: string): void {
    const [prefix = '', type, attachments = '0', namespace = '/', id = ''] = PACKET.exec(text) ?? []
    const json = text.slice(prefix.length)
    if (type === DISCONNECT) return this.#events.lost(DISCONNECTED)
    if (type === CONNECT_ERROR) return this.#events.lost(refusalOf(jsonIfValid(json)))
    // Socket.IO 2 connects by itself, without data, and would ignore `auth`.
    if (type === undefined || json === '') return this.#events.lost(NOT_SOCKET_IO)
    if (type === CONNECT) {
      this.#joined.set(namespace, true)
      return this.#events.joined()
    }
    const isAck = type === ACK || type === BINARY_ACK
    const message = isAck ? { namespace, ackId: Number(id), body: Buffer.from(json) } : eventOf(namespace, json)
    if (message === null) return this.#events.lost(NOT_SOCKET_IO)
    if (!isAck && id !== '') this.#events.write(`${start(ACK, namespace)}${id}[]`)
    if (Number(attachments) === 0) this.#events.received(message)
    else this.#incomplete = { message, missing: Number(attachments) }
  }

  #readAttachment(): void {
    const incomplete = this.#incomplete
    if (incomplete === null) return this.#events.lost(NOT_SOCKET_IO)
    if (--incomplete.missing > 0) return
    this.#incomplete = null
    this.#events.received(incomplete.message)
  }
}

/** @param json the name and the arguments. @param ackId asks for an acknowledgement. */
export function eventPacket(namespace: string, json: Buffer, ackId: number | undefined): Buffer {
  return Buffer.concat([Buffer.from(`${start(EVENT, namespace)}${ackId ?? ''}`), json])
}

function start(type: string, namespace: string): string {
  return namespace === '/' ? type : `${type}${namespace},`
}

/** The arguments are not parsed, so that numbers keep all their digits. */
function eventOf(namespace: string, json: string): Incoming | null {
  const [prefix, name = ''] = EVENT_NAME.exec(json) ?? []
  if (prefix === undefined) return null
  return { namespace, event: String(jsonIfValid(name)), body: Buffer.from(`[${json.slice(prefix.length)}`) }
}

function refusalOf(error: unknown): Failure {
  const reason = isRecord(error) ? error['message'] : error
  const words = typeof reason === 'string' ? reason.slice(0, 200) : ''
  return { kind: 'protocol', message: withServerReason(msg('socketIo.refused'), words) }
}
