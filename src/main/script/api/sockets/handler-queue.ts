import { callScript } from '../../waiting/current-wait.ts'
import type { User } from '../user/virtual-user.ts'

type Handler = () => unknown

/**
 * Executes the handlers of a WebSocket one after the other. A handler that sends requests or sleeps delays the others,
 * as in k6. A handler that awaits a promise of the script does not, because a later event may resolve that promise.
 */
export class HandlerQueue {
  readonly #user: User
  readonly #handlers: Handler[] = []
  #isClosed = false
  #wake: (() => void) | null = null

  constructor(user: User) {
    this.#user = user
  }

  add(handler: Handler): void {
    if (this.#isClosed) return
    this.#handlers.push(handler)
    this.#wake?.()
  }

  /** Drops the handlers that have not begun, and accepts no others. */
  close(): void {
    this.#isClosed = true
    this.#handlers.length = 0
    this.#wake?.()
  }

  /**
   * Resolves when the queue is closed. Rejects with what a handler throws.
   * @param isWithinCall the handlers are part of a blocking call, and not events of the user's loop.
   */
  async run(isWithinCall = false): Promise<void> {
    const { loop } = this.#user
    while (!this.#isClosed) {
      if (this.#handlers.length === 0) await new Promise<void>((resolve) => (this.#wake = resolve))
      if (!isWithinCall && loop.isBusy) await loop.turn('event')
      // No code of the script is executed after the end of its iteration.
      if (this.#user.isOver) await new Promise(() => {})
      // All messages that have arrived share a turn. Otherwise a fast server would leave the user behind.
      let waiting: Promise<void> | undefined
      while (waiting === undefined && this.#handlers.length > 0 && !this.#user.isOver)
        waiting = callHandler(this.#user, this.#handlers.shift()!)
      if (waiting !== undefined) await waiting
    }
  }
}

/** Calls handlers in order. Returns a promise if one of them has to wait. */
export function callAll(user: User, handlers: readonly Handler[]): Promise<void> | undefined {
  for (const [i, handler] of handlers.entries()) {
    const waiting = callHandler(user, handler)
    if (waiting !== undefined) return waiting.then(() => callAll(user, handlers.slice(i + 1)))
  }
  return undefined
}

function callHandler(user: User, handler: Handler): Promise<void> | undefined {
  const { loop } = user
  const depth = loop.calls
  const result = callScript(loop, handler)
  return result instanceof Promise || loop.calls > depth ? untilIdle(user, result, depth) : undefined
}

/**
 * Resolves once the handler has finished, or once it is waiting for something other than a blocking call.
 * @param depth the number of calls that were in progress before it.
 */
async function untilIdle(user: User, result: unknown, depth: number): Promise<void> {
  await Promise.race([result, user.loop.untilFree(depth)])
  Promise.resolve(result).catch((error: unknown) => user.fail(error))
  if (user.loop.calls > depth) await user.loop.untilFree(depth)
}
