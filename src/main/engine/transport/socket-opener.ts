import { msg } from '../../../shared/messages/en/lanes.ts'
import type { Socket } from 'node:net'
import { Connector } from './common/connector.ts'
import type { ConnectorOwner } from './common/connector.ts'
import type { Attempt, Destination, Dial } from './common/dial.ts'
import { LaneFailure } from './common/failure.ts'
import type { Failure } from './common/failure.ts'
import type { LaneOptions, LaneSink } from './common/lane.ts'
import type { Address } from './common/resolver.ts'
import { setAwakeTimeout } from '../../system/awake-clock.ts'

const TOO_LATE: Failure = { kind: 'connect-timeout', message: msg('connection.notInTime') }

type OpenerOptions = Pick<LaneOptions, 'timeoutMs' | 'mayReach' | 'mayStillReach' | 'forbidden' | 'certifiedFor'>

/** A call of {@link SocketOpener.open} that has no socket yet. */
interface Caller {
  resolve: (socket: Socket) => void
  reject: (failure: LaneFailure) => void
  timer: NodeJS.Timeout
}

/**
 * Opens sockets for a library such as `ws` or undici, with the same proxy, certificates and permissions as the lanes.
 * Throws AppError `bad-input` if a certificate cannot be used.
 */
export class SocketOpener implements ConnectorOwner {
  readonly #connector: Connector
  readonly #destination: Destination
  readonly #options: OpenerOptions
  readonly #connected: LaneSink['connected']
  /** Oldest first. The oldest caller gets the next socket that opens. */
  readonly #callers = new Set<Caller>()
  /** The connections that are being opened, each with the timer for its timeout. */
  readonly #attempts = new Map<Attempt, NodeJS.Timeout>()
  /** Each opens one socket for {@link openOther}. */
  readonly #others = new Set<SocketOpener>()

  constructor(destination: Destination, options: OpenerOptions, connected: LaneSink['connected'] = () => {}) {
    // Not spread, because the options for redirects inherit their fields.
    const unlimited = Object.create(options, { connectsPerTurn: { value: Infinity } }) as LaneOptions
    this.#connector = new Connector(this, destination, unlimited)
    this.#destination = destination
    this.#options = options
    this.#connected = connected
  }

  /** Rejects with a LaneFailure. */
  open(): Promise<Socket> {
    return new Promise((resolve, reject) => {
      const caller: Caller = {
        resolve,
        reject,
        timer: setAwakeTimeout(() => this.#fail(caller, TOO_LATE), this.#options.timeoutMs),
      }
      this.#callers.add(caller)
      this.mayOpen()
      const { lookupFailure } = this.#connector
      if (lookupFailure !== null) setImmediate(() => this.#fail(caller, lookupFailure))
    })
  }

  /** Like {@link open}, with the certificate of the user of iteration `n` if users have their own. */
  async openFor(n: number): Promise<Socket> {
    const [{ tls }, { certifiedFor }] = [this.#destination, this.#options]
    if (tls?.isOfUser !== true || certifiedFor === undefined) return this.open()
    return this.openOther({ ...this.#destination, tls: certifiedFor(tls, n) }, this.#options)
  }

  /** Like {@link open}, for another destination. Rejects with AppError `bad-input` if its certificate cannot be used. */
  async openOther(destination: Destination, options: OpenerOptions): Promise<Socket> {
    const own = new SocketOpener(destination, options, this.#connected)
    this.#others.add(own)
    try {
      return await own.open()
    } finally {
      this.#others.delete(own)
      own.close()
    }
  }

  /** Rejects all pending calls of {@link open}. Sockets that were already returned are not closed. */
  close(): void {
    this.#connector.close()
    for (const own of this.#others) own.close()
    for (const attempt of this.#attempts.keys()) {
      this.#forget(attempt)
      attempt.destroy()
    }
    this.unreachable({ kind: 'aborted', message: msg('failure.cancelled') })
  }

  mayOpen(): void {
    this.#connector.open(this.#callers.size)
  }

  connect(dial: Dial, address: Address, now: number, deadline: number): void {
    const failed = (failure: Failure, error: NodeJS.ErrnoException | null): void => {
      this.#forget(attempt)
      attempt.destroy()
      const [first] = this.#callers
      const counts = this.#connector.failed(address, failure, error)
      // A timeout rejects no caller, because each caller has its own timer.
      if (counts && failure.kind !== 'connect-timeout' && first) this.#fail(first, failure)
      this.mayOpen()
    }
    const attempt = dial(address.address, {
      failed,
      opened: ({ socket, connectMs, tlsMs }) => {
        // The caller adds its own listener later.
        socket.on('error', () => {})
        this.#forget(attempt)
        this.#connected(this.#connector.succeeded(address), connectMs, tlsMs)
        this.#handOver(socket)
      },
    })
    this.#attempts.set(
      attempt,
      setAwakeTimeout(() => failed(TOO_LATE, null), deadline - now),
    )
  }

  unreachable(failure: Failure): void {
    for (const caller of this.#callers) this.#fail(caller, failure)
  }

  #handOver(socket: Socket): void {
    const [first] = this.#callers
    if (first === undefined) return void socket.destroy()
    this.#remove(first)
    first.resolve(socket)
  }

  #fail(caller: Caller, { kind, message }: Failure): void {
    this.#remove(caller)
    caller.reject(new LaneFailure(kind, message))
  }

  #remove(caller: Caller): void {
    clearTimeout(caller.timer)
    this.#callers.delete(caller)
  }

  #forget(attempt: Attempt): void {
    clearTimeout(this.#attempts.get(attempt))
    this.#attempts.delete(attempt)
  }
}
