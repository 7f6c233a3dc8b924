import { msg } from '../../../../shared/messages/en/lanes.ts'
import type { CertificateAnswer } from '../common/certificate-answer.ts'
import type { Phase, Pooled } from '../common/connection-pool.ts'
import type { Attempt, Dial, OpenSocket } from '../common/dial.ts'
import { describeSocketError } from '../common/failure.ts'
import type { Failure } from '../common/failure.ts'
import type { Address } from '../common/resolver.ts'
import { PREFACE } from './http2-frames.ts'
import { Outbox } from './http2-sender.ts'
import type { LaneUser } from '../common/user-connections.ts'

/** The socket of an HTTP/2 connection: opens it, sends the preface, and reports how it ends. */
export abstract class Http2Socket implements Pooled {
  phase: Phase = 'connecting'
  user: LaneUser | null = null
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

  protected readonly attempt: Attempt
  protected readonly outbox: Outbox
  /** Durations of opening the connection, ms; `tlsMs` is NaN over plain TCP. */
  protected connectMs = NaN
  protected tlsMs = NaN
  private answer: CertificateAnswer | null = null

  constructor(dial: Dial, address: Address, deadline: number) {
    this.address = address
    this.deadline = deadline
    this.attempt = dial(address.address, {
      opened: (open) => this.sendPreface(open),
      failed: (failure, error) => this.notOpened(failure, error),
      read: (count, bytes) => this.read(count, bytes),
    })
    this.outbox = new Outbox(this.attempt)
  }

  abstract linger(until: number): void
  abstract destroy(): void

  /** Handles bytes, which are only valid during the call. */
  protected abstract read(count: number, bytes: Uint8Array): boolean
  /** The kernel has accepted everything written so far. */
  protected abstract drained(): void
  protected abstract notOpened(failure: Failure, error: NodeJS.ErrnoException): void
  /** An open connection has ended. @param failure null: the server closed it. */
  protected abstract closed(failure: Failure | null): void

  private sendPreface({ socket, connectMs, tlsMs, answer }: OpenSocket): void {
    this.connectMs = connectMs
    this.tlsMs = tlsMs
    this.answer = answer
    socket.on('drain', () => this.drained())
    socket.on('end', () => this.end())
    socket.on('close', () => this.end())
    socket.on('error', (error) => this.fail(error))
    this.outbox.add(PREFACE)
    this.outbox.flush()
  }

  private end(): void {
    this.ended = true
    if (this.phase === 'closed') return
    if (this.phase === 'connecting') {
      const failure: Failure = { kind: 'eof', message: msg('http2Failure.closedBeforeSettings') }
      return this.notOpened(this.explained(failure), new Error('closed'))
    }
    this.readAt = performance.now()
    this.closed(null)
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
