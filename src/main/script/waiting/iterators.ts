import { isWaiting } from './current-wait.ts'
import { runSteps, type Steps } from './frame.ts'

/** Generators that send requests, and the loops that read them. */

type Step = IteratorResult<unknown>

/** A generator of the script. Its compiled body also yields when a call waits; those values are not passed on. */
export class WaitingGenerator {
  readonly #body: Steps

  constructor(body: Steps) {
    this.#body = body
  }

  /** The operand of `yield*`. The outer generator waits for the calls of the inner one. */
  static delegate(source: unknown): unknown {
    return source instanceof WaitingGenerator ? source.#body : source
  }

  next(value?: unknown): unknown {
    return runSteps(this.#advance('next', value))
  }

  throw(error: unknown): unknown {
    return runSteps(this.#advance('throw', error))
  }

  return(value?: unknown): unknown {
    return runSteps(this.#advance('return', value))
  }

  *#advance(method: 'next' | 'throw' | 'return', value: unknown): Steps<Step> {
    for (;;) {
      const step = this.#body[method](value)
      if (!isWaiting() || step.done === true) return step
      try {
        value = yield step.value
        method = 'next'
      } catch (error) {
        value = error
        method = 'throw'
      }
    }
  }
}
Object.setPrototypeOf(WaitingGenerator.prototype, Object.getPrototypeOf(collect.prototype) as object)

/**
 * `for…of` cannot wait for `next()`. So this iterator ends the loop when `next()` waits. An outer loop then waits for
 * {@link pending}, and starts the inner one again.
 */
export class Loop {
  isNew = true
  pending: unknown = undefined
  #goesOn = true
  #source: Iterator<unknown> | undefined
  #arrived: Step | undefined

  goesOn(): boolean {
    const goesOn = this.#goesOn
    this.#goesOn = false
    return goesOn
  }

  over(source: unknown): unknown {
    if (!mayWait(source)) return source
    this.isNew = false
    this.#source = source[Symbol.iterator]()
    return this
  }

  continueWith(step: Step): this {
    this.#arrived = step
    return this
  }

  [Symbol.iterator](): this {
    return this
  }

  next(): Step {
    const step = this.#arrived ?? this.#source!.next()
    this.#arrived = undefined
    if (!isWaiting()) return step
    this.pending = step
    this.#goesOn = true
    return { done: true, value: undefined }
  }

  return(): Step {
    return this.#source!.return?.() ?? { done: true, value: undefined }
  }
}

/** Reads the values for `[...source]`, or the first `limit` ones for `[a, b] = source`. */
export function spreadValues(source: unknown, limit = Infinity): unknown {
  return mayWait(source) ? runSteps(collect(source, limit)) : source
}

function* collect(source: Iterable<unknown>, limit: number): Steps<unknown[]> {
  const iterator = (yield source[Symbol.iterator]()) as Iterator<unknown>
  const values: unknown[] = []
  while (values.length < limit) {
    const step = (yield iterator.next()) as Step
    if (step.done) return values
    values.push(step.value)
  }
  yield iterator.return?.()
  return values
}

/** Whether a value is iterable, and its iterator may be code of the script. */
export function mayWait(source: unknown): source is Iterable<unknown> {
  if (typeof source !== 'object' || source === null || Array.isArray(source) || ArrayBuffer.isView(source)) return false
  return Symbol.iterator in source
}
