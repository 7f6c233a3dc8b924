/** The user whose iteration lasts until all timers have ended. */
interface TimerUser {
  readonly isBlocked: boolean
  untilFree(): Promise<void>
  hold(): void
  release(): void
  /** A callback threw an error. Ends all timers. */
  fail(error: unknown): void
}

/** The timers of one user: `setTimeout()` and `setInterval()`. */
export class Timers {
  readonly #user: TimerUser
  readonly #handles = new Map<number, NodeJS.Timeout>()
  #lastId = 0

  constructor(user: TimerUser) {
    this.#user = user
  }

  start(callback: unknown, delayMs: unknown, repeats: boolean, args: unknown[]): number {
    if (typeof callback !== 'function') throw new TypeError('A timer needs a function.')
    const id = ++this.#lastId
    const ms = Number(delayMs) || 0
    const execute = async (): Promise<void> => {
      // As in k6, a timer does not interrupt a request or `sleep()`. The script may clear the timer in the meantime.
      if (this.#user.isBlocked) await this.#user.untilFree()
      if (!this.#handles.has(id)) return
      try {
        await (callback as (...args: unknown[]) => unknown)(...args)
      } catch (error) {
        this.#user.fail(error)
      }
      if (!this.#handles.has(id)) return
      if (repeats)
        this.#handles.set(
          id,
          setTimeout(() => void execute(), ms),
        )
      else this.clear(id)
    }
    this.#user.hold()
    this.#handles.set(
      id,
      setTimeout(() => void execute(), ms),
    )
    return id
  }

  clear(id: unknown): void {
    const handle = this.#handles.get(id as number)
    if (handle === undefined) return
    clearTimeout(handle)
    this.#handles.delete(id as number)
    this.#user.release()
  }

  clearAll(): void {
    for (const id of this.#handles.keys()) this.clear(id)
  }
}
