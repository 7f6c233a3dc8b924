import { format } from 'node:util'
import type { LogLevel } from '../../../shared/contract/script-log.ts'
import type { Flight } from '../iteration/state/flight.ts'
import { SHARE, userFunction, type CompiledCode, type TaskCode } from './compiled-code.ts'
import { insomniaOf } from './insomnia.ts'
import { LIBRARY_GLOBALS } from './libraries.ts'
import type { LoadedModules } from './loaded-modules.ts'
import { OLDER_GLOBALS } from './older-api.ts'
import { Pm, type RunningScript, type ScriptContext } from './pm.ts'
import { ScriptCall, type CallWatcher } from './script-call.ts'
import type { StatusWatch } from './status-watch.ts'
import type { UserVariables } from './user-variables.ts'
import { UnknownName, Watch, WATCH } from './watched-text.ts'
import type { FlowWaits } from '../iteration/flow/flow-waits.ts'
import type { Sharing } from './code-shared.ts'

export type CodeLog = (level: LogLevel, text: string) => void
/** The text of a line is made only if the line is wanted, because that can cost more than the rest of a step. */
type LazyLog = (level: LogLevel, text: string | (() => string)) => void

/** What the code of all users of a thread has in common. */
export interface CodeSurroundings {
  code: TaskCode
  log(flight: Flight, ...line: Parameters<LazyLog>): void
  modules: LoadedModules
  /** What `require` gives for the adapters that scripts name. */
  adapters: ReadonlyMap<string, (user: CodeUser) => unknown>
  sharing: Sharing
  waits: FlowWaits | undefined
}

/** Globals of Node that Postman's scripts do not have, and that would make a library take its way for Node. */
const HIDDEN = new Set(['process', 'navigator', 'localStorage', 'sessionStorage', 'MessageChannel', 'MessagePort'])

/** The globals that differ between users, or that only code has. Each is made when a user first names it. */
const OWN_GLOBALS: Readonly<Record<string, (user: CodeUser) => unknown>> = {
  console: ({ surroundings, variables }) => codeConsole((...line) => surroundings.log(variables.flight, ...line)),
  require: (user) => (name: unknown) => {
    const { modules, adapters } = user.surroundings
    return adapters.get(String(name))?.(user) ?? modules.require(String(name))
  },
  insomnia: ({ pm }) => insomniaOf(pm),
  globalThis: (user) => user.globalObject(),
  global: (user) => user.globalObject(),
  [WATCH]: (user) => new Watch(user),
  setTimeout: (user) => timerFunction(user, false),
  setInterval: (user) => timerFunction(user, true),
  setImmediate:
    (user) =>
    (callback: unknown, ...values: unknown[]) =>
      user.running.call.setTimer(callback, 0, values, false),
  clearTimeout: clearFunction,
  clearInterval: clearFunction,
  clearImmediate: clearFunction,
  queueMicrotask: () => (callback: () => void) => void Promise.resolve().then(callback),
  crypto: webCrypto,
  Function: ({ globals }) =>
    new Proxy(Function, {
      apply: (_, __, parts: unknown[]) => userFunction(globals, parts),
      construct: (_, parts: unknown[]) => userFunction(globals, parts) as object,
    }),
}

/** The global names of code, besides those that the thread has anyway. */
export const GIVEN_GLOBALS: readonly string[] = [
  'pm',
  ...Object.keys({ ...LIBRARY_GLOBALS, ...OWN_GLOBALS, ...OLDER_GLOBALS }),
]

/**
 * The code of one virtual user: its `pm` and its global names. It executes one script at a time. A thread may have
 * thousands, so it is itself the handler of its proxy, and creates its other parts only when they are needed.
 */
export class CodeUser implements ProxyHandler<object> {
  readonly surroundings: CodeSurroundings
  readonly variables: UserVariables
  readonly pm: Pm
  /** What scripts find under the names that they have not declared. */
  readonly globals: object
  /** How many iterations it has begun. */
  iterations = 0
  /** Its shared code has been executed without an error. */
  isReady = false
  /** `Object.create(null)` would allocate a hash table at once. */
  readonly #assigned = Object.setPrototypeOf({}, null) as Record<string, unknown>
  #made: Map<string, unknown> | undefined
  #running: RunningScript | null = null
  /** Scripts of parallel steps that wait for the running one. */
  #waiting: { call: ScriptCall; start: () => void }[] | undefined

  constructor(surroundings: CodeSurroundings, variables: UserVariables) {
    this.surroundings = surroundings
    this.variables = variables
    this.pm = new Pm(this)
    this.globals = new Proxy(this.#assigned, this)
  }

  get running(): RunningScript {
    if (this.#running === null) throw new Error('The script has ended.')
    return this.#running
  }

  /** Of the response that the running script has. */
  get statusWatch(): StatusWatch | undefined {
    return this.#running?.context.statusWatch
  }

  /** `globalThis`. It has the same names as {@link globals}, but a missing one is undefined. */
  globalObject(): object {
    const isGiven = (name: string | symbol): boolean => typeof name === 'string' && this.#isGiven(name)
    const handler: ProxyHandler<object> = {
      has: (own, name) => name in own || isGiven(name),
      get: (own, name) => (name in own || isGiven(name) ? this.get(own, name) : Reflect.get({}, name)) as unknown,
      set: (own, name, value) => this.set(own, name, value),
    }
    return this.once('global object', () => new Proxy(this.#assigned, handler))
  }

  #isGiven(name: string): boolean {
    return GIVEN_GLOBALS.includes(name) || (name in globalThis && !HIDDEN.has(name))
  }

  /** Calls `ended` when the script has ended, which is often before this returns. */
  run(code: CompiledCode, flight: Flight, context: ScriptContext & CallWatcher, ended: () => void): ScriptCall {
    const call = new ScriptCall(code, context)
    const share = (declared: object): void =>
      void Object.defineProperties(this.#assigned, Object.getOwnPropertyDescriptors(declared))
    const start = (): void => {
      this.#running = { call, context }
      this.variables.enter(flight, context.habits, () => context.refreshRequest())
      call.start(
        () =>
          this.surroundings.modules.calledBy({ call, flight }, () =>
            code.run(this.globals, () => this.globalObject(), share),
          ),
        () => {
          reportOlderTests(call, context)
          this.#running = null
          // The step first executes its other scripts and builds its request, with the values that it has set.
          ended()
          this.#startWaiting()
        },
      )
    }
    if (this.#running === null) start()
    else (this.#waiting ??= []).push({ call, start })
    return call
  }

  /** Creates a part of this user when it is first needed. */
  once<T>(name: string, create: (user: CodeUser) => T): T {
    const made = (this.#made ??= new Map<string, unknown>())
    if (!made.has(name)) made.set(name, create(this))
    return made.get(name) as T
  }

  cancel(call: ScriptCall): void {
    call.cancel()
    this.#waiting = this.#waiting?.filter((one) => one.call !== call)
    if (this.#running?.call === call) this.#running = null
    this.#startWaiting()
  }

  #startWaiting(): void {
    if (this.#running === null) this.#waiting?.shift()?.start()
  }

  has(_: object, name: string | symbol): boolean {
    return name !== SHARE
  }

  get(_: object, name: string | symbol): unknown {
    if (typeof name !== 'string') return name === Symbol.unscopables ? undefined : Reflect.get(this.#assigned, name)
    const { code } = this.surroundings
    if (name in this.#assigned) {
      // It may be a function of another script that starts promises.
      if (code.usesPromises && this.#running !== null) this.#running.call.usesPromises = true
      return this.#assigned[name]
    }
    if (name === 'pm') return this.pm
    if (Object.hasOwn(LIBRARY_GLOBALS, name)) return LIBRARY_GLOBALS[name]!()
    if (Object.hasOwn(OWN_GLOBALS, name)) return this.once(name, OWN_GLOBALS[name]!)
    if (Object.hasOwn(OLDER_GLOBALS, name)) {
      const ofScript = (this.running.call.globals ??= new Map<string, unknown>())
      if (!ofScript.has(name)) ofScript.set(name, OLDER_GLOBALS[name]!(this.pm, ofScript))
      return ofScript.get(name)
    }
    if (name in globalThis && !HIDDEN.has(name)) return Reflect.get(globalThis, name)
    throw new UnknownName(name)
  }

  set(_: object, key: string | symbol, value: unknown): true {
    const name = key as string
    const isOfScript = !(name in this.#assigned) && Object.hasOwn(OLDER_GLOBALS, name)
    if (isOfScript) (this.running.call.globals ??= new Map()).set(name, value)
    else this.#assigned[name] = value
    return true
  }
}

/** `tests['name'] = condition` is the older form of `pm.test`. */
function reportOlderTests({ globals }: ScriptCall, context: ScriptContext): void {
  if (globals === null) return
  for (const [name, result] of Object.entries(globals.get('tests') ?? {}))
    context.tested(name, result ? null : new Error(`expected ${String(result)} to be truthy`))
}

function timerFunction(user: CodeUser, repeats: boolean): unknown {
  return (callback: unknown, ms: unknown, ...values: unknown[]) =>
    user.running.call.setTimer(callback, ms, values, repeats)
}

function clearFunction(user: CodeUser): unknown {
  return (id: unknown) => user.running.call.clearTimer(id)
}

/** WebCrypto, whose operations keep their script alive. */
function webCrypto(user: CodeUser): object {
  const operation =
    (name: string | symbol) =>
    (...values: unknown[]): unknown => {
      const { subtle } = crypto
      const promise = Reflect.apply(
        Reflect.get(subtle, name) as () => Promise<unknown>,
        subtle,
        values,
      ) as Promise<unknown>
      user.running.call.waitFor(promise)
      // A promise of its own, so that a rejection without a handler is noticed.
      return promise.then()
    }
  return {
    getRandomValues: (array: Uint8Array<ArrayBuffer>) => crypto.getRandomValues(array),
    randomUUID: () => crypto.randomUUID(),
    subtle: new Proxy({}, { get: (_, name) => (name in crypto.subtle ? operation(name) : undefined) }),
  }
}

const SILENT_CONSOLE: object = Object.fromEntries(Object.keys(console).map((name) => [name, () => {}]))

export function codeConsole(log: LazyLog): object {
  const writer =
    (level: LogLevel) =>
    (...values: unknown[]): void =>
      log(level, () => format(...values))
  const info = writer('info')
  const written = {
    log: info,
    info,
    dir: info,
    table: info,
    debug: writer('debug'),
    warn: writer('warn'),
    error: writer('error'),
  }
  return Object.assign(Object.create(SILENT_CONSOLE) as object, written)
}
