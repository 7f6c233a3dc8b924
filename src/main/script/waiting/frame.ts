import { types } from 'node:util'
import { ANY_RESULT, current, expectNoWait, missed, type Receiver, type WaitingUser } from './current-wait.ts'

/** Carries a result through a promise, which would otherwise look for a method `then` in it. */
class Boxed {
  readonly value: unknown

  constructor(value: unknown) {
    this.value = value
  }
}

/**
 * One execution of a function that may have to wait. The compiler turns each call `visit()` into
 * `frame.waits(visit()) ? frame.resume(await frame.value) : frame.value`.
 */
export class Frame {
  /** The result of the last call, or the promise to wait for. */
  value: unknown = undefined
  /** What the function returns or throws. */
  result: unknown = undefined
  receiver: Receiver = 'event-loop'
  private readonly isAsync: boolean
  private hasFailed = false
  private isRunning = true
  private hadCaller = current.hasCaller
  private readonly loop = current.hasCaller ? current.loop : (current.loop = null)
  /** The function is at an `await` of the script, where other code of its user may run. */
  private isReleased = false
  /** Set once the function has waited. */
  private user: WaitingUser | null = null
  /** Returns `this` of a constructor. */
  private instance: (() => unknown) | undefined = undefined
  /** Lets the caller of an async function go on. */
  private releaseCaller: (() => void) | null = null

  /** @param isAsync whether the script has declared the function as async. */
  constructor(isAsync = false) {
    expectNoWait()
    this.isAsync = isAsync
    current.hasCaller = true
  }

  /** Takes the result of a call. Returns true if the function has to await {@link value}. */
  waits(result: unknown): boolean {
    this.value = result
    if (current.wait === null) return false
    this.takeWait(result)
    return true
  }

  private takeWait(result: unknown): void {
    const wait = current.wait!
    const { user, placeholder, promise, callee } = wait
    if (placeholder === ANY_RESULT) this.value = promise.then(() => new Boxed(result))
    else if (result === placeholder) this.value = promise
    // Functions such as `group()` return a promise of their own if their callback waits.
    else if (!(result instanceof Promise)) missed(wait)
    if (callee !== null) callee.receiver = this.value === result && result !== placeholder ? 'built-in' : 'script'
    current.wait = null
    this.user = user
    this.pause()
    if (this.isAsync && current.hasCaller) {
      // As in k6, an async function blocks its caller until its first `await`.
      const released = new Promise<void>((resolve) => (this.releaseCaller = resolve))
      current.wait = { user, placeholder: ANY_RESULT, promise: released, callee: null }
    }
  }

  /** Takes the result of the script's own `await`. Returns true if the function has to await its {@link turn}. */
  isHeld(result?: unknown): boolean {
    this.value = result
    return this.isReleased && !current.hasCaller && this.loop !== null && this.loop.isBusy
  }

  turn(): Promise<void> {
    return this.loop!.turn('job')
  }

  /** Follows each `await`, and begins each `catch` and `finally`. Returns the awaited value. */
  resume(value?: unknown): unknown {
    if (!this.isRunning) {
      this.isRunning = true
      this.isReleased = false
      this.hadCaller = current.hasCaller
      current.loop = this.loop
    }
    current.hasCaller = true
    expectNoWait()
    return value instanceof Boxed ? value.value : value
  }

  /** Precedes the script's own `await`, and ends an async function. */
  release(value?: unknown): unknown {
    this.pause()
    this.isReleased = true
    this.releaseCaller?.()
    this.releaseCaller = null
    expectNoWait()
    return value
  }

  private pause(): void {
    if (this.isRunning) current.hasCaller = this.hadCaller
    this.isRunning = false
  }

  fail(error: unknown): void {
    this.hasFailed = true
    this.result = error
  }

  /** Ends the body of a function that is not async. Returns the value for the promise of that body. */
  end(): unknown {
    this.pause()
    if (this.user === null) return undefined
    expectNoWait()
    const { result, instance, receiver } = this
    if (this.hasFailed) throw result
    const value = instance === undefined || Object(result) === result ? result : instance()
    return receiver === 'script' || (receiver === 'built-in' && types.isProxy(value)) ? new Boxed(value) : value
  }

  /**
   * Returns from a function that is not async: its result if the body has not waited, and otherwise a placeholder.
   * @param instance given if the function was called with `new`.
   */
  leave(body: Promise<unknown>, instance?: () => unknown): unknown {
    if (this.user !== null) return this.leaveWaiting(this.user, body, instance)
    if (this.isRunning) {
      // The stack was too full for the body to begin or to end.
      current.hasCaller = this.hadCaller
      body.catch(() => undefined)
      throw new RangeError('Maximum call stack size exceeded')
    }
    expectNoWait()
    if (this.hasFailed) throw this.result
    return this.result
  }

  private leaveWaiting(user: WaitingUser, promise: Promise<unknown>, instance: (() => unknown) | undefined): unknown {
    this.instance = instance
    let placeholder: unknown = promise
    try {
      if (instance !== undefined) placeholder = instance()
    } catch {
      // The constructor has not called `super()` yet.
    }
    if (current.hasCaller) current.wait = { user, placeholder, promise, callee: this }
    return placeholder
  }
}

/** Code of our own that calls the script. It yields what each call returns, and gets the real result back. */
export type Steps<T = unknown> = Generator<unknown, T, unknown>

/** Executes steps like a compiled function: at once, unless one of their calls waits. */
export function runSteps(steps: Steps): unknown {
  const frame = new Frame()
  return frame.leave(bodyOf(steps, frame))
}

async function bodyOf(steps: Steps, frame: Frame): Promise<unknown> {
  try {
    let step = steps.next()
    while (step.done !== true) {
      let value = step.value
      try {
        if (frame.waits(value)) value = frame.resume(await frame.value)
      } catch (error) {
        frame.resume()
        step = steps.throw(error)
        continue
      }
      step = steps.next(value)
    }
    frame.result = step.value
  } catch (error) {
    frame.fail(error)
  }
  return frame.end()
}
