/**
 * The virtual users that a falling stage has stopped during an iteration. As in k6, each may go on for
 * `gracefulRampDown`, and the other users do not wait for it.
 */
export class RampDown<User extends { readonly id: number }> {
  readonly #graceMs: number
  /** The users that are in an iteration and not stopped, by id. */
  readonly #staying: (User | undefined)[] = []
  #stayingCount = 0
  /** No staying user has a higher id. */
  #highestId = 0
  /** When the iteration of each stopped user is cancelled, the earliest first. */
  readonly #deadlines = new Map<User, number>()
  #wanted = 0

  constructor(graceMs: number) {
    this.#graceMs = graceMs
  }

  get size(): number {
    return this.#deadlines.size
  }

  began(user: User): void {
    if (this.#staying[user.id] === undefined) this.#stayingCount++
    this.#staying[user.id] = user
    this.#highestId = Math.max(this.#highestId, user.id)
  }

  ended(user: User): void {
    this.leaveOut(user)
    this.#deadlines.delete(user)
  }

  /** The user will not be stopped in this iteration, and does not count. */
  leaveOut(user: User): void {
    if (this.#staying[user.id] !== user) return
    this.#staying[user.id] = undefined
    this.#stayingCount--
  }

  /**
   * Stops the users with the highest ids, or takes back those that were stopped last, until `wanted` remain. It is called
   * for each user of a falling stage, so it must not look at all of them.
   */
  keep(wanted: number, now: number, isOwn: (user: User) => boolean = () => true): void {
    if (wanted > this.#wanted && this.size > 0 && this.#stayingCount <= wanted)
      for (const user of [...this.#deadlines.keys()].slice(this.#wanted - wanted)) {
        this.#deadlines.delete(user)
        if (isOwn(user)) this.began(user)
      }
    while (this.#stayingCount > wanted) {
      const user = this.#staying[this.#highestId--]
      if (user === undefined) continue
      this.leaveOut(user)
      this.#deadlines.set(user, now + this.#graceMs)
    }
    this.#wanted = wanted
  }

  /** The users whose time is up. */
  *overdue(now: number): Generator<User> {
    for (const [user, deadline] of this.#deadlines) {
      if (deadline > now) return
      yield user
    }
  }
}
