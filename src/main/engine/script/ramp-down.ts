/**
 * The virtual users that a falling stage has stopped during an iteration. As in k6, each may go on for
 * `gracefulRampDown`, and the other users do not wait for it.
 */
export class RampDown<User extends { readonly id: number }> {
  readonly #graceMs: number
  /** When the iteration of each stopped user is cancelled, the earliest first. */
  readonly #deadlines = new Map<User, number>()
  #wanted = 0

  constructor(graceMs: number) {
    this.#graceMs = graceMs
  }

  get size(): number {
    return this.#deadlines.size
  }

  /**
   * Stops the users with the highest ids, or takes back those that were stopped last, until `wanted` remain.
   * @param busy all users that are in an iteration.
   * @param isOwn false for a user that moves to another node. It ends its iteration without a limit.
   */
  keep(wanted: number, busy: ReadonlySet<User>, isOwn: (user: User) => boolean, now: number): void {
    if (busy.size <= wanted && this.size === 0) return
    const surplus = busy.size - this.size - wanted
    if (surplus > 0) {
      const staying = [...busy].filter((user) => isOwn(user) && !this.#deadlines.has(user)).sort((a, b) => a.id - b.id)
      for (const user of staying.slice(wanted).reverse()) this.#deadlines.set(user, now + this.#graceMs)
    } else if (wanted > this.#wanted) {
      const returning = [...this.#deadlines.keys()].slice(this.#wanted - wanted)
      for (const user of returning) this.#deadlines.delete(user)
    }
    this.#wanted = wanted
  }

  ended(user: User): void {
    this.#deadlines.delete(user)
  }

  /** The users whose time is up. */
  *overdue(now: number): Generator<User> {
    for (const [user, deadline] of this.#deadlines) {
      if (deadline > now) return
      yield user
    }
  }
}
