/** The users of a pool that are not in an iteration, in the order in which they get the next ones. */
export class FreeUsers<User extends { readonly number: number }> {
  /** Users that are taken only on demand, the latest first. Those that are not needed stay at the bottom. */
  #stack: User[] = []
  /** Users that take turns: those that are due in this round, in reverse order, and those that wait for the next. */
  #due: User[] = []
  #served: User[] = []
  /** How many users at the bottom of the stack were not taken since {@link findUnused}. */
  #untaken = 0
  /** How many of these it has found unused, and how many of those are disconnected by now. */
  #unused = 0
  #disconnected = 0
  /** How many users at the top of the stack wait for the node's highest rate. */
  #waiting = 0

  get size(): number {
    return this.#stack.length + this.#due.length + this.#served.length
  }

  get stacked(): number {
    return this.#stack.length
  }

  /** Whether some of the waiting users do not exist yet. */
  get lacksWaiting(): boolean {
    return this.#waiting > this.#stack.length
  }

  setWaiting(users: number): void {
    this.#waiting = users
    this.#needAbove(Math.max(0, this.#stack.length - users))
  }

  push(user: User): void {
    this.#stack.push(user)
  }

  /** Puts a user below those with lower numbers, unless several users wait for their turn. */
  putByNumber(user: User): void {
    const stack = this.#stack
    if (this.#waiting > 1 || (stack.at(-1)?.number ?? Infinity) > user.number) return this.push(user)
    let [low, high] = [0, stack.length - 1]
    while (low < high) {
      const middle = (low + high) >> 1
      if (stack[middle]!.number > user.number) low = middle + 1
      else high = middle
    }
    stack.splice(low, 0, user)
    this.#needAbove(low)
  }

  putAtBottom(user: User, isDisconnected: boolean): void {
    this.#stack.unshift(user)
    this.#untaken++
    this.#unused++
    this.#disconnected = isDisconnected ? this.#disconnected + 1 : 0
  }

  /** Of several waiting users, takes the one that has waited longest, so that a limit slows all of them alike. */
  pop(): User | undefined {
    const stack = this.#stack
    const user = this.#waiting > 1 ? stack.splice(Math.max(0, stack.length - this.#waiting), 1)[0] : stack.pop()
    this.#needAbove(stack.length)
    return user
  }

  enqueue(user: User): void {
    this.#served.push(user)
  }

  dequeue(): User | undefined {
    if (this.#due.length === 0) [this.#due, this.#served] = [this.#served.reverse(), this.#due]
    return this.#due.pop()
  }

  /** Removes the users that match, and returns them. */
  remove(matches: (user: User) => boolean): User[] {
    const removed = new Set([...this.#stack, ...this.#due, ...this.#served].filter(matches))
    const stays = (user: User): boolean => !removed.has(user)
    this.#stack = this.#stack.filter(stays)
    this.#due = this.#due.filter(stays)
    this.#served = this.#served.filter(stays)
    this.#needAbove(0)
    return [...removed]
  }

  /**
   * Looks at the connected users that were not taken since the last call, and removes those that do not stay. Returns the
   * number of the others, which are now to be disconnected.
   */
  findUnused(stays: (user: User) => boolean): number {
    const later = this.#stack.splice(this.#untaken)
    const staying = this.#stack.splice(this.#disconnected).filter(stays)
    for (const user of staying.concat(later)) this.#stack.push(user)
    this.#unused = this.#disconnected + staying.length
    this.#untaken = this.#stack.length
    return staying.length
  }

  nextToDisconnect(most: number): User[] {
    const users = this.#stack.slice(this.#disconnected, Math.min(this.#unused, this.#disconnected + most))
    this.#disconnected += users.length
    return users
  }

  /** Notes that all users but so many at the bottom are needed. */
  #needAbove(count: number): void {
    if (count >= this.#untaken) return
    this.#untaken = count
    this.#unused = Math.min(this.#unused, count)
    this.#disconnected = Math.min(this.#disconnected, count)
  }
}
