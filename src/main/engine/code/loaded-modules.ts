import { AsyncLocalStorage } from 'node:async_hooks'
import { compileFunction } from 'node:vm'
import type { CodePlace } from '../../../shared/task/code.ts'
import { findCodeModule, isRelativeModule } from '../../../shared/task/code-modules.ts'
import type { Flight } from '../iteration/state/flight.ts'
import { LIBRARY_GLOBALS, requireLibrary } from './libraries.ts'
import type { ScriptCall } from './script-call.ts'
import { watchedText } from './watched-text.ts'

/**
 * The CommonJS modules of `code.modules`. Each is executed once per thread, when code first requires it, so all users of
 * the thread share its state. A module has no `pm`.
 */

interface Module {
  exports: unknown
}

type Callback = (...values: unknown[]) => void

export interface ModuleSurroundings {
  console: Console
  /** For `process.env`. */
  env: Record<string, unknown>
  /** Modules that take their names from a user are watched like its scripts. */
  isWatched?: boolean
}

/** The script for which the code of a module is running. */
interface Caller {
  call: ScriptCall
  flight: Flight
}

export class LoadedModules {
  readonly surroundings: ModuleSurroundings
  readonly #places: ReadonlyMap<string, CodePlace>
  readonly #loaded = new Map<string, Module>()
  readonly #globals: Record<string, unknown>
  readonly #callers = new AsyncLocalStorage<Caller>()
  #latest: Caller | undefined

  /** @param places by the names of the modules. */
  constructor(places: ReadonlyMap<string, CodePlace>, surroundings: ModuleSurroundings) {
    this.#places = places
    this.surroundings = surroundings
    this.#globals = moduleGlobals(surroundings, () => this.caller)
  }

  /** Also known after the module has waited, while other users have run. */
  get caller(): Caller | undefined {
    return this.#callers.getStore() ?? this.#latest
  }

  /** Executes a script. Following its callbacks costs time, which tasks without modules are spared. */
  calledBy(caller: Caller, script: () => unknown): unknown {
    if (this.#places.size === 0) return script()
    this.#latest = caller
    return this.#callers.run(caller, script)
  }

  has(name: string): boolean {
    return this.#places.has(name)
  }

  /** @param from the module that asks; empty for a script. */
  require(specifier: string, from = ''): unknown {
    if (/^(?:node:)?process$/.test(specifier)) return this.#globals['process']
    if (!isRelativeModule(specifier)) return requireLibrary(specifier)
    const name = findCodeModule(specifier, from, (one) => this.#places.has(one))
    if (name === undefined) throw new Error(`Cannot find module '${specifier}' in code.modules.`)
    return (this.#loaded.get(name) ?? this.#execute(name)).exports
  }

  #execute(name: string): Module {
    const { text: written, label } = this.#places.get(name)!
    const text = this.surroundings.isWatched === true ? watchedText(written) : written
    const module: Module = { exports: {} }
    const around = { ...this.#globals, __filename: name, __dirname: name.replace(/\/?[^/]*$/, '') || '.' }
    // The inner function lets the module declare the names around it again.
    const outer = compileFunction(`return function (exports, require, module) {${text}\n}`, Object.keys(around), {
      filename: label,
    }) as (...values: unknown[]) => Callback
    const inner = outer(...Object.values(around))
    this.#loaded.set(name, module)
    try {
      inner.call(module.exports, module.exports, (specifier: unknown) => this.require(String(specifier), name), module)
    } catch (error) {
      this.#loaded.delete(name)
      throw error
    }
    return module
  }
}

/** Timers belong to the thread, so a script does not wait for them, and they can outlive it. */
function moduleGlobals(surroundings: ModuleSurroundings, caller: () => Caller | undefined): Record<string, unknown> {
  /** An exception must not end the thread. It ends the script that has started the timer. */
  const guarded = (callback: Callback, values: unknown[]): (() => void) => {
    const owner = caller()?.call
    return () => {
      try {
        callback(...values)
      } catch (error) {
        if (owner?.isOver !== false) return surroundings.console.error(String(error))
        owner.fail(error)
        owner.leave()
      }
    }
  }
  const timer =
    (start: (callback: () => void, ms: number) => NodeJS.Timeout) =>
    (callback: Callback, ms: number, ...values: unknown[]): NodeJS.Timeout =>
      start(guarded(callback, values), Math.max(0, ms || 0)).unref()
  const wait = (ms: number, value: unknown): Promise<unknown> =>
    new Promise((resolve) => setTimeout(resolve, Math.max(0, ms || 0), value).unref())
  const soon = (callback: Callback, ...values: unknown[]): void => queueMicrotask(guarded(callback, values))
  const { platform, version, versions, hrtime, pid } = process
  return {
    console: surroundings.console,
    JSON: LIBRARY_GLOBALS['JSON']!(),
    process: {
      env: surroundings.env,
      argv: [],
      platform,
      version,
      versions,
      hrtime,
      pid,
      nextTick: soon,
      cwd: () => '.',
    },
    setTimeout: Object.assign(timer(setTimeout), { [Symbol.for('nodejs.util.promisify.custom')]: wait }),
    setInterval: timer(setInterval),
    setImmediate: (callback: Callback, ...values: unknown[]) => setImmediate(guarded(callback, values)),
    queueMicrotask: soon,
  }
}
