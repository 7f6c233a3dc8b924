import type { ConnectionPool } from '../common/connection-pool.ts'
import type { Connector } from '../common/connector.ts'
import type { LaneOptions } from '../common/lane.ts'
import type { Http2Connection } from './http2-connection.ts'

/** How often missing connections are opened while requests are sent, ms. */
const CHECK_MS = 20
/** The same after an attempt has failed. */
const RETRY_MS = 1_000

/**
 * Spreads the requests on shared HTTP/2 connections over all addresses of a name. One connection could often carry them
 * all, and then one server would get the whole load.
 */
export class AddressSpread {
  readonly #pool: ConnectionPool<Http2Connection>
  readonly #connector: Connector
  readonly #limits: Pick<LaneOptions, 'maxConnections'>
  #paths = 1
  #checkAt = 0

  constructor(
    pool: ConnectionPool<Http2Connection>,
    connector: Connector,
    limits: Pick<LaneOptions, 'maxConnections'>,
  ) {
    this.#pool = pool
    this.#connector = connector
    this.#limits = limits
    connector.inUse = () =>
      this.#paths === 1
        ? []
        : pool
            .all()
            .filter(isInUse)
            .map(({ address }) => address)
  }

  /** Takes the connection whose turn it is. */
  acquire(): Http2Connection | null {
    return this.#paths === 1 ? this.#pool.acquire() : this.#pool.acquireInTurn()
  }

  /** A connection is established. The first one shows that the addresses are known. */
  opened(): void {
    if (this.#checkAt === 0) this.check(performance.now())
  }

  /** Opens connections until all addresses have the same number. */
  check(now: number): void {
    if (now < this.#checkAt) return
    const { paths, lastFailure } = this.#connector
    const { open } = this.#pool
    this.#checkAt = now + (lastFailure === null ? CHECK_MS : RETRY_MS)
    this.#paths = paths
    this.#connector.open(Math.min(Math.ceil(open / paths) * paths, this.#limits.maxConnections) - open)
  }
}

function isInUse({ phase }: Http2Connection): boolean {
  return phase === 'connecting' || phase === 'idle' || phase === 'busy'
}
