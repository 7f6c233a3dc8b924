import type { CookieJar } from '../../../../shared/cookies.ts'
import type { ModuleContext, ModuleExports } from '../../compile/run-modules.ts'
import type { IterationEnd, IterationNumbers, ScriptHost, VirtualUser } from '../../host.ts'
import { RunAborted, type UsedModules, type UserContext } from '../../user-context.ts'
import { callScript, expectNoWait } from '../../waiting/current-wait.ts'
import { EventLoop, nextTurn } from '../../waiting/event-loop.ts'
import { isExpectedByDefault, type HttpSettings, type StatusTest } from './http-settings.ts'
import { unwatchUser, watchUser, type WatchedUser } from './watched-users.ts'
import { describeError } from './script-error.ts'
import type { SharedState } from './shared-state.ts'
import type { Timers } from './timers.ts'

export interface CallEnd extends IterationEnd {
  /** What the function returned. */
  value: unknown
}

type ScriptFunction = (...args: unknown[]) => unknown

/**
 * One virtual user. It executes a function of the script, allows one blocking call at a time, and finishes when
 * everything that the function started has ended.
 */
export class User implements VirtualUser, UserContext, ModuleContext, WatchedUser {
  readonly id: number
  /** Both can change between iterations, see {@link resume}. */
  host: ScriptHost
  shared: SharedState
  /** `__ITER`, which goes on counting in the next scenario. */
  iteration = 0
  iterationInScenario = 0
  iterationOfRun = 0
  /** Like `iteration`, but it begins at 0 again when the user has moved. */
  iterationHere = 0
  /** The first `iterationInScenario` on this thread. */
  firstInScenario: number | null = null
  #inEarlierScenarios = 0
  #begunHere = 0
  /** False while the init code runs, which cannot send requests. */
  isStarted = false
  loadingFile: string | null = null
  /** The cookies that servers set; null as long as there are none. */
  jar: CookieJar | null = null
  /** Whether a status counts as success; `http.setResponseCallback()` changes it. */
  isExpected: StatusTest = isExpectedByDefault
  /** The path of the current group, such as `::checkout::pay`. */
  group = ''
  /** The tags that the script has set in `exec.vu.tags`. */
  tags: Record<string, unknown> | null = null
  /** `exec.vu.metrics.metadata`. */
  metadata: Record<string, unknown> | null = null
  /** Why the script marked the run as failed. */
  runFailure: string | null = null
  /** The error that `exec.test.abort()` has thrown. The run ends even if the script catches it. */
  aborted: RunAborted | null = null
  /** The value of `globalThis`, if the script uses it. */
  ownGlobal: object | null = null
  /** The value of `__ENV`, if the script uses it. Scripts also store values of a user there, such as its token. */
  ownEnv: Record<string, string> | null = null
  /** The user's copies of `Math` and `JSON`, if the script changes them. */
  ownBuiltIns: Map<object, object> | null = null
  timers: Timers | null = null
  /** WebSockets and gRPC streams that stay open while the script continues; null until the first one is opened. */
  sockets: Set<{ abandon(): void }> | null = null
  loop: EventLoop = new EventLoop(this)
  /** Set by `randomSeed()`. */
  seededRandom: (() => number) | null = null
  /** The iteration has done nothing since the last idle check, see `watched-users.ts`. */
  isIdle = false
  exports: ModuleExports = {}
  /** The function that an iteration calls. */
  main: ScriptFunction | null = null
  /** The argument of `main`: this user's own copy of what `setup()` returned. */
  setupData: unknown = undefined
  #modules: Record<string, object> | null = null
  /** Number of pending calls and timers. */
  #pending = 0
  #isBlocked = false
  /** What a callback threw. */
  #callbackError: string | null = null
  /** Blocking calls that are waiting for the current one to end. */
  #queue: (() => void)[] | null = null
  #onDone: (() => void) | null = null
  #finish: ((end: CallEnd) => void) | null = null
  /** Set while the init code is executed. */
  #failInit: ((error: unknown) => void) | null = null

  constructor(id: number, host: ScriptHost, shared: SharedState) {
    this.id = id
    this.host = host
    this.shared = shared
    watchUser(this)
  }

  get options(): Readonly<Record<string, unknown>> {
    return this.shared.options
  }

  get env(): Readonly<Record<string, string>> {
    return this.shared.env
  }

  get http(): HttpSettings {
    return this.shared.http
  }

  get isWaitingForNothing(): boolean {
    return this.#finish !== null && this.#pending === 0
  }

  /** User 0 reads the script and executes `setup()` and `teardown()`. No other user runs at the same time. */
  get runsAlone(): boolean {
    return this.id === 0
  }

  /** Whether the iteration has ended. Any of its code that is still pending must not run. */
  get isOver(): boolean {
    return this.#finish === null && this.isStarted
  }

  readFile(path: string): Uint8Array {
    if (this.isStarted) throw new Error('Files can only be opened outside of functions.')
    return this.shared.readFile(path)
  }

  random(): number {
    return this.seededRandom === null ? Math.random() : this.seededRandom()
  }

  use<S extends keyof UsedModules>(specifier: S): UsedModules[S] {
    return this.builtIn(specifier) as UsedModules[S]
  }

  builtIn(specifier: string): object {
    this.#modules ??= {}
    return (this.#modules[specifier] ??= this.shared.modules.get(specifier)!(this))
  }

  findModule(specifier: string, from: string): unknown {
    return this.shared.findModule(this, specifier, from)
  }

  globalsOf(file: string): Readonly<Record<string, unknown>> {
    return this.shared.globalsOf(this, file)
  }

  /** Executes the init code. As in k6, it lasts until its timers and the functions that it did not await have ended. */
  async initialize<T>(execute: () => T | Promise<T>): Promise<T> {
    const complete = async (): Promise<T> => {
      const result = await execute()
      await nextTurn()
      await this.#untilDone()
      if (this.aborted !== null) throw this.aborted
      return result
    }
    try {
      return await Promise.race([new Promise<never>((_, reject) => (this.#failInit = reject)), complete()])
    } finally {
      this.#failInit = null
      this.isStarted = true
      this.#endCallbacks()
    }
  }

  iterate({ ofUser, ofRun, loadStart }: IterationNumbers): Promise<IterationEnd> {
    this.iteration = this.#inEarlierScenarios + ofUser
    this.iterationInScenario = ofUser
    this.iterationHere = this.#begunHere++
    this.firstInScenario ??= ofUser
    this.group = ''
    this.iterationOfRun = ofRun
    if (this.shared.startedAt === 0) this.shared.startedAt = loadStart ?? Date.now()
    return this.call(this.main!, this.setupData)
  }

  /** Calls a function of the script. Resolves when everything that it started has ended; never rejects. */
  call(execute: ScriptFunction, argument: unknown): Promise<CallEnd> {
    if (!this.shared.keepsCookies) this.jar = null
    this.isIdle = false
    this.shared.counts.active++
    return new Promise((resolve) => {
      this.#finish = resolve
      void this.#execute(execute, argument, resolve)
    })
  }

  async #execute(execute: ScriptFunction, argument: unknown, finish: (end: CallEnd) => void): Promise<void> {
    let value: unknown
    let error: string | null = null
    try {
      const returned = callScript(this.loop, execute, argument)
      value = returned instanceof Promise ? await returned : returned
      // The function may have called an async function without awaiting it.
      if (!(returned instanceof Promise) || this.shared.usesPromises) await nextTurn()
    } catch (thrown) {
      error = this.#report(thrown)
      this.#endCallbacks()
    }
    if (this.#pending > 0) await this.#untilDone()
    // End the iteration, unless that has happened in the meantime.
    if (this.#finish === finish) this.#end({ value, error })
  }

  async #untilDone(): Promise<void> {
    while (this.#pending > 0) {
      await new Promise<void>((resolve) => (this.#onDone = resolve))
      this.#onDone = null
      // Code that waited for the last call may now start another one.
      await nextTurn()
    }
  }

  #end(end: CallEnd): void {
    const finish = this.#finish
    if (finish === null) return
    this.#finish = null
    const { counts } = this.shared
    counts.active--
    if (this.#pending === 0) counts.completed++
    else counts.interrupted++
    this.#endCallbacks()
    end.error ??= this.#callbackError
    this.#callbackError = null
    if (this.runFailure !== null) end.failsRun = this.runFailure
    finish(end)
  }

  /** A callback of a timer or WebSocket threw an error. This ends the iteration or the init code. */
  fail(error: unknown): void {
    this.#failInit?.(error)
    this.#callbackError ??= this.#report(error)
    this.#endCallbacks()
  }

  #endCallbacks(): void {
    this.timers?.clearAll()
    if (this.sockets !== null) for (const socket of this.sockets) socket.abandon()
  }

  /** Ends the iteration although the script is not done: code that waits is never resumed. */
  endIteration(): void {
    this.#end({ value: undefined, error: null })
  }

  stop(): void {
    this.endIteration()
    unwatchUser(this)
  }

  /** Prepares the user for further iterations, after {@link stop} or in another scenario. It keeps its variables. */
  resume(host: ScriptHost, shared: SharedState): void {
    if (shared !== this.shared) {
      if (this.firstInScenario !== null) this.#inEarlierScenarios = this.iteration + 1
      this.firstInScenario = this.tags = this.metadata = null
    }
    this.host = host
    this.shared = shared
    // The calls of a cancelled iteration never return.
    this.loop = new EventLoop(this)
    this.#pending = 0
    this.#isBlocked = false
    this.#queue = this.#onDone = this.#callbackError = null
    watchUser(this)
  }

  /** Ends the iteration and the whole run: `exec.test.abort()`. */
  abort(reason: string): never {
    this.#end({ value: undefined, error: null, abort: reason })
    this.aborted = new RunAborted(reason)
    throw this.aborted
  }

  /** The message of an error, with its line. */
  describe(error: unknown): string {
    const { place, message } = describeError(error, this.shared)
    return `${place}: ${message}`
  }

  /** Logs what the script threw with its stack, and returns it with its line. */
  #report(error: unknown): string {
    const { place, message, stack } = describeError(error, this.shared)
    if (!(error instanceof RunAborted)) this.host.log('error', message + stack, 'stacktrace')
    return `${place}: ${message}`
  }

  /** Executes a blocking call. As in k6, a user makes only one at a time. */
  async block<T>(call: () => Promise<T>): Promise<T> {
    const turn = this.beginCall()
    if (turn !== null) await turn
    try {
      const result = await call()
      return this.isOver ? await new Promise(() => {}) : result
    } finally {
      this.endCall()
    }
  }

  /**
   * Begins a blocking call like {@link block}, but without the overhead of a callback. Returns a promise if the call
   * has to wait for another one.
   */
  beginCall(): Promise<void> | null {
    if (this.isOver) return new Promise(() => {})
    this.hold()
    this.loop.beginCall()
    if (this.#isBlocked) return new Promise((resolve) => (this.#queue ??= []).push(resolve))
    this.#isBlocked = true
    return null
  }

  endCall(): void {
    const next = this.#queue?.shift()
    if (next === undefined) this.#isBlocked = false
    else next()
    this.loop.endCall()
    this.release()
  }

  async waitFor<T>(promise: Promise<T>): Promise<T> {
    expectNoWait()
    this.hold()
    const { loop } = this
    try {
      return await promise
    } finally {
      if (loop !== this.loop) await new Promise(() => {})
      if (loop.isBusy) await loop.turn('event')
      this.release()
    }
  }

  /** The iteration does not end until {@link release} is called. */
  hold(): void {
    this.#pending++
    this.isIdle = false
  }

  release(): void {
    if (--this.#pending === 0) this.#onDone?.()
  }
}
