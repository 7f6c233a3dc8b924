import type { Login } from '../common/compiled-request.ts'
import type { LaneOptions } from '../common/lane.ts'
import { UserConnections, type LaneUser, type UserLane } from '../common/user-connections.ts'
import type { KeptNonce } from './digest-handshake.ts'

/** A user that takes another account in each iteration must not keep a connection for each. */
const MAX_OF_USER = 5
const MIN_OF_LANE = 1000

/** What one account has on one server. To the lane it is a user, so its requests prefer its own connections. */
export class LaneAccount implements UserLane {
  readonly nonces: KeptNonce[] = []
  readonly #owner: UserConnections
  #lane: UserLane | undefined

  /** @param owner closes the connections of the account with its own. */
  constructor(owner: UserConnections) {
    this.#owner = owner
  }

  on<C>(lane: UserLane): LaneUser<C> {
    this.#lane = lane
    return this.#owner.on(this)
  }

  disconnect(user: LaneUser): void {
    this.#lane?.disconnect(user)
  }

  leave(): void {
    this.#owner.forget(this)
  }
}

/** A wrong password must not pass on a connection that the right one has opened, so it is part of the key. */
export function accountKey(login: Login): string {
  const { type, username, password, domain = '', workstation = '' } = { domain: '', workstation: '', ...login }
  return JSON.stringify([type, username, password, domain, workstation])
}

/** The accounts that were used last: by each user, or by all together if they share the connections. */
export class LaneAccounts {
  readonly #options: LaneOptions
  readonly #shared = new Map<string, LaneAccount>()
  readonly #ofUsers = new WeakMap<object, Map<string, LaneAccount>>()

  constructor(options: LaneOptions) {
    this.#options = options
  }

  /** @param n see Lane.send. */
  find(key: string, n: number): LaneAccount {
    const user = this.#options.connectionsOf?.(n)
    const known = user === undefined ? this.#shared : (this.#ofUsers.get(user) ?? new Map<string, LaneAccount>())
    if (user !== undefined) this.#ofUsers.set(user, known)
    const account = known.get(key) ?? new LaneAccount(user ?? new UserConnections())
    known.delete(key)
    known.set(key, account)
    if (known.size > (user === undefined ? Math.max(MIN_OF_LANE, this.#options.maxConnections + 1) : MAX_OF_USER)) {
      const [oldest, unused] = known.entries().next().value!
      known.delete(oldest)
      unused.leave()
    }
    return account
  }
}
