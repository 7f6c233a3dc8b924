import { VirtualUser, type UserSettings } from './virtual-user.ts'

/** The virtual users of one thread. */
export class UserPool {
  readonly #settings: UserSettings
  readonly #all: VirtualUser[] = []
  readonly #free: VirtualUser[] = []

  constructor(settings: UserSettings) {
    this.#settings = settings
  }

  /** The user for the next iteration. */
  take(): VirtualUser {
    const free = this.#free.pop()
    if (free !== undefined) return free
    const user = new VirtualUser(this.#all.length + 1, this.#settings)
    this.#all.push(user)
    return user
  }

  release(user: VirtualUser): void {
    this.#free.push(user)
  }

  close(): void {
    for (const user of this.#all) user.leave()
  }
}
