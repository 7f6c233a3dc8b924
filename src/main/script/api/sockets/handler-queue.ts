import { callScript } from '../../waiting/current-wait.ts'
import { nextTurn, type User } from '../user/virtual-user.ts'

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

  /**
   * Makes {@link run} wait for a handler that was called outside the queue, and report its error. Works even if the
   * queue is closed.
   */
  waitFor(handler: Promise<unknown>): void {
    handler.catch(() => {})
    this.#handlers.push(() => handler)
    this.#wake?.()
  }

  /** Drops the handlers that have not begun, and accepts no others. */
  close(): void {
    this.#isClosed = true
    this.#handlers.length = 0
    this.#wake?.()
  }

  /** Resolves when the queue is closed. Rejects with what a handler throws. */
  async run(): Promise<void> {
    for (;;) {
      // No code of the script is executed after the end of its iteration.
      if (this.#user.isOver) await new Promise(() => {})
      if (this.#handlers.length > 0 && this.#user.isBlocked) {
        await this.#user.untilFree()
        continue
      }
      const handler = this.#handlers.shift()
      if (handler !== undefined) {
        const result = callScript(handler)
        if (result instanceof Promise) await untilIdle(this.#user, result)
      } else if (this.#isClosed) return
      else await new Promise<void>((resolve) => (this.#wake = resolve))
    }
  }
}

/** Calls handlers in order. Returns a promise if one of them has to wait. */
export function callAll(user: User, handlers: readonly Handler[]): Promise<void> | undefined {
  for (const [i, handler] of handlers.entries()) {
    const result = callScript(handler)
    if (result instanceof Promise) {
      return untilIdle(user, result).then(() => callAll(user, handlers.slice(i + 1)))
    }
  }
  return undefined
}

/** Resolves once the handler has finished, or once it is waiting for something other than a request or a pause. */
async function untilIdle(user: User, result: Promise<unknown>): Promise<void> {
  let isDone = false
  const done = result.then(() => void (isDone = true))
  for (;;) {
    await Promise.race([done, nextTurn()])
    if (isDone) return
    if (!user.isBlocked) break
    // An empty blocking call queues behind the current one, and so waits for its end.
    await Promise.race([done, user.block(async () => {})])
  }
  done.catch((error: unknown) => user.fail(error))
}
