import type { LaneUser } from './user-connections.ts'

interface Waiting {
  readonly dueAt: number
  readonly since: number
  readonly n: number
  readonly user: LaneUser
  before: Waiting | null
  after: Waiting | null
}

/**
 * Requests that wait for a connection, if users own their connections. Works like `DueRing`, but the request of a user
 * whose connection has become free can pass the others.
 */
export class UserQueue {
  size = 0
  readonly #userOf: (n: number) => LaneUser
  readonly #byUser = new Map<LaneUser, Waiting[]>()
  #first: Waiting | null = null
  #last: Waiting | null = null

  constructor(userOf: (n: number) => LaneUser) {
    this.#userOf = userOf
  }

  /** Number of users with waiting requests. */
  get users(): number {
    return this.#byUser.size
  }

  get dueAt(): number {
    return this.#first?.dueAt ?? NaN
  }

  get since(): number {
    return this.#first?.since ?? NaN
  }

  /** Like `since`, for the request that times out last; Infinity when empty. */
  get lastSince(): number {
    return this.#last?.since ?? Infinity
  }

  get n(): number {
    return this.#first?.n ?? NaN
  }

  /** The waiting requests of each user. */
  get requests(): ReadonlyMap<LaneUser, readonly unknown[]> {
    return this.#byUser
  }

  has(user: LaneUser): boolean {
    return this.#byUser.has(user)
  }

  /** Keeps the requests in the order in which they time out. */
  push(dueAt: number, since: number, n: number): void {
    const user = this.#userOf(n)
    const request: Waiting = { dueAt, since, n, user, before: null, after: null }
    let before = this.#last
    while (before !== null && before.since > since) before = before.before
    this.#insert(request, before)
    const own = this.#byUser.get(user)
    if (own === undefined) this.#byUser.set(user, [request])
    else own.push(request)
    this.size++
  }

  /** Moves the oldest request of a user to the front. Returns false if the user has none. */
  promote(user: LaneUser): boolean {
    const request = this.#byUser.get(user)?.[0]
    if (request === undefined) return false
    this.#join(request.before, request.after)
    this.#insert(request, null)
    return true
  }

  /** Removes the first request, if there is one. */
  drop(): void {
    const request = this.#first
    if (request === null) return
    this.#join(null, request.after)
    const own = this.#byUser.get(request.user)!
    if (own.length === 1) this.#byUser.delete(request.user)
    else own.splice(own.indexOf(request), 1)
    this.size--
  }

  #insert(request: Waiting, before: Waiting | null): void {
    this.#join(request, before === null ? this.#first : before.after)
    this.#join(before, request)
  }

  #join(before: Waiting | null, after: Waiting | null): void {
    if (before === null) this.#first = after
    else before.after = after
    if (after === null) this.#last = before
    else after.before = before
  }
}
