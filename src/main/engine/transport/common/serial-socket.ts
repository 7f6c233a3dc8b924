import { msg } from '../../../../shared/messages/en/lanes.ts'
import { english } from '../../../../shared/messages/message.ts'
import type { Socket } from 'node:net'
import type { CertificateAnswer } from './certificate-answer.ts'
import type { Phase } from './connection-pool.ts'
import type { Attempt, Dial, OpenSocket } from './dial.ts'
import { describeSocketError, isClosing } from './failure.ts'
import type { Failure } from './failure.ts'
import type { Holder } from './holder.ts'
import type { Address } from './resolver.ts'
import type { ResponseCollector } from './response-collector.ts'
import type { SerialConnection, SerialOwner } from './serial-lane.ts'
import type { LaneUser } from './user-connections.ts'

/** One socket with the exchange on it. Reused for every iteration: starting one sets a few numbers and writes. */
export abstract class SerialSocket implements SerialConnection {
  phase: Phase = 'connecting'
  user: LaneUser | null = null
  /** Times of the exchange in flight, `performance.now()` ms. */
  dueAt = 0
  sentAt = 0
  n = 0
  headAt = 0
  received = 0
  collector: ResponseCollector | null = null
  holder: Holder | null = null
  wasIdle = false
  responses = 0
  renewAt = Infinity
  /** The server has closed its side. */
  ended = false

  above: this | null = null
  below: this | null = null
  deadline: number
  slot = -1
  place = 0

  readonly address: Address
  protected readonly owner: SerialOwner
  /** Set before {@link ready} is called. */
  protected socket!: Socket
  /** When bytes were last read. Used as the timestamp of everything that those bytes complete. */
  protected readAt = 0
  /** Set if the server accepts or refuses the client certificate only after the handshake. */
  protected answer: CertificateAnswer | null = null
  /** Null once the socket is open. */
  private attempt: Attempt | null
  private connectMs = NaN
  private tlsMs = NaN
  private readyAt = NaN

  constructor(owner: SerialOwner, dial: Dial, address: Address, deadline: number) {
    this.owner = owner
    this.address = address
    this.deadline = deadline
    this.attempt = dial(address.address, {
      opened: (open) => this.reached(open),
      failed: (failure, error) => owner.notOpened(this, failure, error),
      read: (count, bytes) => this.read(count, bytes),
    })
  }

  /** The beginning of the response has been read. */
  get hasResponse(): boolean {
    return this.headAt !== 0
  }

  begin(dueAt: number, now: number, deadline: number): number {
    this.phase = 'busy'
    this.dueAt = dueAt
    this.sentAt = now
    this.headAt = 0
    this.received = 0
    this.deadline = deadline
    return this.send()
  }

  /** Continues an exchange whose connection was closed. */
  resume(lost: this): number {
    this.n = lost.n
    return this.begin(lost.dueAt, lost.sentAt, lost.deadline)
  }

  /** Waits for the server to close the connection, because the side that closes first keeps the port in TIME_WAIT. */
  linger(until: number): void {
    this.phase = 'lingering'
    this.deadline = until
  }

  destroy(): void {
    this.phase = 'closed'
    if (this.attempt === null) this.socket.destroy()
    else this.attempt.destroy()
  }

  /** Writes the request of an iteration; returns its size in bytes. */
  protected abstract send(): number
  /** Handles bytes of a response, which are only valid during the call. */
  protected abstract receive(bytes: Uint8Array, count: number): void
  /**
   * The server closed the connection during an exchange. Returns the failure, or null if that completed the response.
   */
  protected abstract ending(): Failure | null

  /**
   * Whether a request may be resent after the server closed without responding.
   * @param refused writing the request to the socket failed.
   */
  protected mayResend(_refused: boolean): boolean {
    return false
  }

  /** TCP (and TLS, if used) is established. */
  protected ready(): void {
    this.established()
  }

  /** Marks the connection as idle. It expires when it is due to be replaced. */
  protected rest(): void {
    this.phase = 'idle'
    this.deadline = this.renewAt
  }

  /** The connection can carry exchanges. */
  protected established(): void {
    // The upgrade of a WebSocket is part of connecting.
    const further = Math.max(0, this.readAt - this.readyAt)
    this.rest()
    this.owner.opened(this, this.connectMs + further, this.tlsMs)
  }

  protected read(count: number, bytes: Uint8Array): boolean {
    if (this.phase === 'busy') {
      this.readAt = performance.now()
      this.received += count
      this.receive(bytes, count)
    } else if (this.phase === 'held') {
      this.readAt = performance.now()
      this.holder!.received(count, this.readAt)
      this.receive(bytes, count)
    } else if (this.phase === 'idle') {
      this.owner.lost(this)
    }
    return true
  }

  protected completed(status: number, reusable: boolean, endedAt = this.readAt): void {
    this.wasIdle = true
    this.responses++
    this.rest()
    this.owner.responded(this, this.readAt, status, reusable, endedAt)
  }

  protected broken(failure: Failure): void {
    if (this.phase === 'busy') this.owner.broke(this, this.readAt, failure)
    else if (this.phase === 'connecting') this.owner.notOpened(this, failure, new Error(english(failure.message)))
    else if (this.phase !== 'closed') {
      this.owner.lost(this)
      this.holder?.lost(failure)
    }
  }

  private reached({ socket, connectMs, tlsMs, at, answer }: OpenSocket): void {
    this.attempt = null
    this.socket = socket
    this.connectMs = connectMs
    this.tlsMs = tlsMs
    this.readyAt = at
    this.answer = answer
    const end = (): void => this.end()
    socket.on('end', end).on('close', end)
    socket.on('error', (error) => this.fail(error))
    this.ready()
  }

  private end(): void {
    this.ended = true
    if (this.phase === 'closed') return
    if (this.phase === 'connecting') return this.fail(Object.assign(new Error('closed'), { code: 'ECONNRESET' }))
    if (this.phase === 'held') return this.broken({ kind: 'eof', message: msg('connection.closed') })
    if (this.phase !== 'busy') return this.owner.lost(this)
    this.readAt = performance.now()
    const failure = this.ending()
    if (failure !== null) this.closedByServer(failure, false)
  }

  private fail(error: NodeJS.ErrnoException): void {
    if (this.phase === 'closed') return
    if (this.phase === 'connecting')
      return this.owner.notOpened(this, this.explained(describeSocketError(error, true)), error)
    this.readAt = performance.now()
    const failure = describeSocketError(error, false)
    if (this.phase === 'busy' && isClosing(failure)) this.closedByServer(failure, error.syscall === 'write')
    else this.broken(failure)
  }

  /**
   * Resends only if the connection was reused or idle, because the server may have closed it for being too old. If the
   * server closes a new connection, the request itself is the cause.
   */
  protected closedByServer(failure: Failure, refused: boolean): void {
    if (this.wasIdle && this.received === 0 && this.mayResend(refused)) this.owner.returned(this, failure)
    else this.owner.broke(this, this.readAt, this.explained(failure))
  }

  private explained(failure: Failure): Failure {
    return this.answer?.explain(failure) ?? failure
  }
}
