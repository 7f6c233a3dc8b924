import { msg } from '../../../../shared/messages/en/lanes.ts'
import type { Socket } from 'node:net'
import type { TLSSocket } from 'node:tls'
import { CertificateAnswer } from '../common/certificate-answer.ts'
import type { Phase, Pooled } from '../common/connection-pool.ts'
import { isSecure } from '../common/dial.ts'
import type { Dial } from '../common/dial.ts'
import { describeSocketError } from '../common/failure.ts'
import type { Failure } from '../common/failure.ts'
import type { Address } from '../common/resolver.ts'
import { PREFACE } from './http2-frames.ts'
import { Outbox } from './http2-sender.ts'

/** The socket of an HTTP/2 connection: opens it, sends the preface, and reports how it ends. */
export abstract class Http2Socket implements Pooled {
  phase: Phase = 'connecting'
  ended = false
  /** When to replace the connection by a new one; Infinity: never. */
  renewAt = Infinity
  above: this | null = null
  below: this | null = null
  deadline: number
  slot = -1
  place = 0
  /** When bytes were last read. */
  readAt = 0
  readonly address: Address

  protected readonly socket: Socket
  protected readonly outbox: Outbox
  private readonly startedAt: number
  private tcpAt = NaN
  private secureAt = NaN
  private answer: CertificateAnswer | null = null

  constructor(dial: Dial, address: Address, now: number, deadline: number) {
    this.address = address
    this.startedAt = now
    this.deadline = deadline
    this.socket = dial(address.address, (count, bytes) => this.read(count, bytes))
    this.outbox = new Outbox(this.socket)
    const secure = isSecure(this.socket)
    this.socket.once('connect', () => this.reached(secure))
    if (secure) this.socket.once('secureConnect', () => this.secured())
    this.socket.on('drain', () => this.drained())
    this.socket.on('end', () => this.end())
    this.socket.on('close', () => this.end())
    this.socket.on('error', (error) => this.fail(error))
  }

  abstract linger(until: number): void
  abstract destroy(): void

  /** Durations of opening the connection, ms; `tlsMs` is NaN over plain TCP. */
  protected get connectMs(): number {
    return this.tcpAt - this.startedAt
  }

  protected get tlsMs(): number {
    return this.secureAt - this.tcpAt
  }

  /** Handles bytes, which are only valid during the call. */
  protected abstract read(count: number, bytes: Uint8Array): boolean
  /** The kernel has accepted everything written so far. */
  protected abstract drained(): void
  protected abstract notOpened(failure: Failure, error: NodeJS.ErrnoException): void
  /** An open connection has ended. @param failure null: the server closed it. */
  protected abstract closed(failure: Failure | null): void

  private reached(secure: boolean): void {
    this.tcpAt = performance.now()
    if (!secure) this.sendPreface()
  }

  private secured(): void {
    this.secureAt = performance.now()
    this.answer = CertificateAnswer.after(this.socket, this.startedAt, this.secureAt)
    if ((this.socket as TLSSocket).alpnProtocol === 'h2') this.sendPreface()
    else if (this.phase === 'connecting')
      this.notOpened({ kind: 'protocol', message: msg('http2Failure.alpn') }, new Error('no h2'))
  }

  private sendPreface(): void {
    this.outbox.add(PREFACE)
    this.outbox.flush()
  }

  private end(): void {
    this.ended = true
    if (this.phase === 'closed') return
    if (this.phase === 'connecting') return this.refusedToOpen()
    this.readAt = performance.now()
    this.closed(null)
  }

  private refusedToOpen(): void {
    const failure: Failure =
      Number.isNaN(this.tcpAt) || (isSecure(this.socket) && Number.isNaN(this.secureAt))
        ? describeSocketError(Object.assign(new Error('closed'), { code: 'ECONNRESET' }), true)
        : { kind: 'eof', message: msg('http2Failure.closedBeforeSettings') }
    this.notOpened(this.explained(failure), new Error('closed'))
  }

  private fail(error: NodeJS.ErrnoException): void {
    if (this.phase === 'closed') return
    if (this.phase === 'connecting') return this.notOpened(this.explained(describeSocketError(error, true)), error)
    this.readAt = performance.now()
    this.closed(describeSocketError(error, false))
  }

  private explained(failure: Failure): Failure {
    return this.answer?.explain(failure) ?? failure
  }
}
