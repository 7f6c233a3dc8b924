import type { Pooled } from './connection-pool.ts'
import type { Dial, TlsSession } from './dial.ts'
import type { LaneUser } from './user-connections.ts'

interface Visitor {
  session: TlsSession
  /** Connections that were opened for the user. Those that are no longer connecting are removed at the next attempt. */
  attempts: Pooled[]
}

/**
 * The TLS sessions of one lane: one for each virtual user, or one for all if connections are shared. Usually a new
 * connection goes to the user that has waited longest. To resume a session, it must have its user before the handshake.
 */
export class TlsSessions<C extends Pooled> {
  readonly #shared: TlsSession | null
  readonly #visitors = new WeakMap<LaneUser, Visitor>()
  readonly #opened = new WeakMap<C, { user: LaneUser | null; session: TlsSession }>()

  constructor(isShared: boolean) {
    this.#shared = isShared ? { ticket: undefined } : null
  }

  /** @param waiting users with the number of connections that each needs, the most urgent first. */
  open(dial: Dial, waiting: Iterable<[LaneUser, number]>, create: (dial: Dial) => C): C {
    const user = this.#firstUnserved(waiting)
    const visitor = user === null ? null : this.#visitorOf(user)
    const session = this.#shared ?? visitor?.session ?? { ticket: undefined }
    const connection = create((address, events) => dial(address, { ...events, session }))
    if (visitor !== null) visitor.attempts = [...visitor.attempts.filter(isConnecting), connection]
    this.#opened.set(connection, { user, session })
    return connection
  }

  /** Null for a connection that is shared, or was opened in advance. */
  userOf(connection: C): LaneUser<C> | null {
    return this.#opened.get(connection)!.user as LaneUser<C> | null
  }

  /** A user that takes a connection which was opened in advance gets its session too. */
  assigned(connection: C, user: LaneUser): void {
    const opened = this.#opened.get(connection)!
    if (opened.user === null) this.#visitorOf(user).session = opened.session
  }

  #firstUnserved(waiting: Iterable<[LaneUser, number]>): LaneUser | null {
    for (const [user, needed] of waiting)
      if (this.#visitorOf(user).attempts.filter(isConnecting).length < needed) return user
    return null
  }

  #visitorOf(user: LaneUser): Visitor {
    let visitor = this.#visitors.get(user)
    if (visitor === undefined) this.#visitors.set(user, (visitor = { session: { ticket: undefined }, attempts: [] }))
    return visitor
  }
}

function isConnecting({ phase }: Pooled): boolean {
  return phase === 'connecting'
}
