import { noteRunningStep } from '../../system/running-step.ts'
import type { Habits } from '../../../shared/task/code/habits.ts'
import type { CompiledCode } from './compiled-code.ts'

/** The longest pause of a task. A script may wait as long. */
export const MAX_WAIT_MS = 600_000
export const LONG_WAIT_MS = 15_000

/** Thrown to leave a script that has ended itself, as with `skipRequest`. */
export const LEFT = new Error('The script has ended itself.')

export interface CallWatcher {
  /** Empty for shared code. */
  readonly stepName: string
  readonly habits: Pick<Habits, 'keepsTypes'>
  threw(call: ScriptCall, error: unknown, isInCallback: boolean): void
  /** It has waited for a long time, and not for a timer of its own. */
  waitsLong(call: ScriptCall): void
  timedOut(call: ScriptCall): void
  /** Code has kept the thread busy for this long, ms. */
  ran(ms: number): void
}

/**
 * One execution of a script. It ends when the script has returned, and its timers, requests and promises have ended.
 * Most scripts start none of them, and end within {@link start}.
 */
export class ScriptCall {
  /** The call whose code has run last. A promise that is rejected without a handler is most likely its. */
  static latest: ScriptCall | null = null
  /** False while a debugger may pause the code of this thread. */
  static hasTimeLimit = true
  /** Promise callbacks are `due` to be timed, or `running` and being timed. */
  static #callbacks: 'due' | 'running' | null = null
  readonly code: CompiledCode
  /** Global names that last for only one script, such as `tests`. Null until one is used. */
  globals: Map<string, unknown> | null = null
  /** Promises may be about to continue, so the end must wait for the next turn of the event loop. */
  usesPromises: boolean
  isOver = false
  readonly #watcher: CallWatcher
  #ended: (() => void) | null = null
  #pending = 0
  #timers: Map<number, NodeJS.Timeout> | null = null
  /** They end the waits of {@link suspendUntil}. */
  #waits: Set<() => void> | null = null
  #lastTimer = 0
  #limit: NodeJS.Timeout | undefined

  constructor(code: CompiledCode, watcher: CallWatcher) {
    this.code = code
    this.usesPromises = code.usesPromises
    this.#watcher = watcher
  }

  get keepsTypes(): boolean {
    return this.#watcher.habits.keepsTypes
  }

  /** @param ended is not called if the call is cancelled. */
  start(script: () => unknown, ended: () => void): void {
    this.#ended = ended
    this.#pending++
    this.#continue(() => {
      const result = script()
      if (result instanceof Promise) this.waitFor(result.catch((error: unknown) => this.fail(error)))
    })
    if (this.isOver || !ScriptCall.hasTimeLimit) return
    this.#limit = setTimeout(() => this.#waitedLong(), LONG_WAIT_MS)
  }

  #waitedLong(): void {
    if ((this.#timers?.size ?? 0) + (this.#waits?.size ?? 0) === 0) this.#watcher.waitsLong(this)
    this.#limit = setTimeout(() => {
      this.#watcher.timedOut(this)
      this.#end()
    }, MAX_WAIT_MS - LONG_WAIT_MS)
  }

  fail(error: unknown, isInCallback = false): void {
    if (error !== LEFT && !this.isOver) this.#watcher.threw(this, error, isInCallback)
  }

  /** Keeps the call alive. The returned function continues it with some code, and must be called once. */
  suspend(): (code: () => void) => void {
    this.#pending++
    this.usesPromises = true
    return (code) => this.#continue(code, true)
  }

  /** Like {@link suspend}, for a wait with a limit of its own. @param end is called if the call ends first. */
  suspendUntil(end: () => void): (code: () => void) => void {
    const resume = this.suspend()
    ;(this.#waits ??= new Set()).add(end)
    return (code) => {
      this.#waits!.delete(end)
      resume(code)
    }
  }

  /** Keeps the call alive until the promise has settled. */
  waitFor(promise: Promise<unknown>): void {
    const resume = this.suspend()
    const settled = (): void => resume(() => {})
    promise.then(settled, settled)
  }

  setTimer(callback: unknown, ms: unknown, values: unknown[], repeats: boolean): number {
    const id = ++this.#lastTimer
    if (typeof callback !== 'function' || this.isOver) return id
    const timers = (this.#timers ??= new Map<number, NodeJS.Timeout>())
    const resume = this.suspend()
    const fire = (): void => {
      if (repeats) this.#pending++
      else timers.delete(id)
      resume(() => void Reflect.apply(callback, undefined, values))
    }
    const delayMs = Math.min(Math.max(0, Number(ms) || 0), 2 * MAX_WAIT_MS)
    timers.set(id, (repeats ? setInterval : setTimeout)(fire, delayMs))
    return id
  }

  clearTimer(id: unknown): void {
    const timer = this.#timers?.get(id as number)
    if (timer === undefined) return
    clearTimeout(timer)
    this.#timers!.delete(id as number)
    this.#pending--
    this.#endIfIdle()
  }

  /** Ends the call in the next turn of the event loop, whatever it waits for. */
  leave(): void {
    const ended = this.#ended
    this.cancel()
    this.#ended = ended
    setImmediate(() => this.#end())
  }

  cancel(): void {
    this.isOver = true
    this.#ended = null
    clearTimeout(this.#limit)
    for (const timer of this.#timers?.values() ?? []) clearTimeout(timer)
    if (this.#waits !== null) for (const end of this.#waits) end()
    if (ScriptCall.latest === this) ScriptCall.latest = null
  }

  #continue(code: () => void, isCallback = false): void {
    if (this.isOver) return
    const since = performance.now()
    ScriptCall.latest = this
    noteRunningStep(this.#watcher.stepName)
    if (this.usesPromises) this.#timeCallbacks()
    try {
      code()
    } catch (error) {
      this.fail(error, isCallback)
    }
    this.#watcher.ran(ScriptCall.#callbacks === 'running' ? 0 : performance.now() - since)
    this.#pending--
    this.#endIfIdle()
  }

  /** What follows an `await` runs outside of {@link #continue}. Node calls `nextTick` when all of that has ended. */
  #timeCallbacks(): void {
    if (ScriptCall.#callbacks !== null) return
    ScriptCall.#callbacks = 'due'
    queueMicrotask(() => {
      const since = performance.now()
      ScriptCall.#callbacks = 'running'
      process.nextTick(() => {
        ScriptCall.#callbacks = null
        this.#watcher.ran(performance.now() - since)
      })
    })
  }

  #endIfIdle(): void {
    if (this.isOver || this.#pending > 0) return
    if (!this.usesPromises) return this.#end()
    setImmediate(() => !this.isOver && this.#pending === 0 && this.#end())
  }

  #end(): void {
    const ended = this.#ended
    this.cancel()
    ended?.()
  }
}
