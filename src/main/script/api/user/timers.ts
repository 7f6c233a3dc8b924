import { callScript } from '../../waiting/current-wait.ts'
import type { EventLoop } from '../../waiting/event-loop.ts'

/** The longest delay that Node supports. A timer with a longer one would fire at once. */
export const MAX_DELAY_MS = 2 ** 31 - 1

/** The user whose iteration lasts until all timers have ended. */
interface TimerUser {
  readonly loop: EventLoop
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
    const ms = Math.min(Math.max(0, Number(delayMs) || 0), MAX_DELAY_MS)
    const schedule = (): void => {
      const handle = setTimeout(() => void fire(), ms)
      this.#handles.set(id, handle)
    }
    const fire = async (): Promise<void> => {
      // As in k6, a timer does not interrupt a request or `sleep()`. The script may clear the timer in the meantime.
      if (this.#user.loop.isBusy) await this.#user.loop.turn('event')
      if (!this.#handles.has(id)) return
      await this.#execute(() => (callback as (...args: unknown[]) => unknown)(...args))
      if (repeats && this.#handles.has(id)) schedule()
      else this.clear(id)
    }
    this.#user.hold()
    schedule()
    return id
  }

  /**
   * Runs a timer's callback and waits until its blocking calls, including `ws.connect()`, have returned. Other promises
   * are not awaited, so that they cannot delay the next call of `setInterval`.
   */
  async #execute(callback: () => unknown): Promise<void> {
    const { loop } = this.#user
    new Promise((resolve) => resolve(callScript(loop, callback))).catch((error: unknown) => this.#user.fail(error))
    if (loop.calls > 0) await loop.untilFree()
  }

  clear(id: unknown): void {
    const handle = this.#handles.get(Number(id))
    if (handle === undefined) return
    clearTimeout(handle)
    this.#handles.delete(Number(id))
    this.#user.release()
  }

  clearAll(): void {
    for (const id of this.#handles.keys()) this.clear(id)
  }
}
