import { compileFunction } from 'node:vm'
import { runSteps, type Steps } from '../waiting/frame.ts'
import type { CompiledModule, CompiledScript } from './compiled-script.ts'
import * as supportModule from './support.ts'

/** A copy, because the properties of a bundled module are getters, which are slower. */
const support = { ...supportModule }

/**
 * Executes the modules of a compiled script. The code is prepared once per thread; each virtual user executes it again
 * and so has its own variables.
 * If a callback of the script waits for responses, it returns a promise. Built-in functions that run
 * callbacks (`group`, `check`) must then wait for it and return a promise.
 */
export interface PreparedScript {
  /** Returns what the script exports. Rejects with what the script throws. */
  start(user: ModuleContext): Promise<ModuleExports>
}

export type ModuleExports = Readonly<Record<string, unknown>>

/** What the modules need from one virtual user. */
export interface ModuleContext {
  /** `__ITER`: the number of this user's iteration, from 0. It is read whenever the script uses it. */
  readonly iteration: number
  /** The same, counted from the user's first iteration on this thread. */
  readonly iterationHere: number
  /** The values of the global names in one file. `open` depends on the file, as its paths are relative. */
  globalsOf(file: string): Readonly<Record<string, unknown>>
  /** Returns a module of k6 or of our own library, with its functions and `default`. */
  builtIn(specifier: string): object
}

/** Names that the compiler writes into the code. */
const PARAMETERS = ['$modules', '$user', '$support', 'require', 'module', 'exports']

type ModuleFunction = (...args: unknown[]) => unknown

/**
 * Prepares a script for a thread. `globalNames` are the names that the script can use without an import, such as
 * `console`. They shadow Node's globals, so a name without a value is undefined in the script.
 */
export function prepareScript(script: CompiledScript, globalNames: readonly string[]): PreparedScript {
  const functions = script.modules.map(({ code, file }) =>
    compileFunction(code, [...PARAMETERS, ...globalNames], { filename: file }),
  ) as ModuleFunction[]
  return {
    async start(user) {
      const modules = new UserModules({ script, functions, globalNames }, user)
      const entry = script.modules.length - 1
      for (const done of modules.load(entry)) await done
      return modules.exports[entry]!
    },
  }
}

interface ThreadCode {
  script: CompiledScript
  functions: readonly ModuleFunction[]
  globalNames: readonly string[]
}

/** The modules of one virtual user. */
class UserModules {
  /** `$modules` */
  readonly exports: ModuleExports[] = []
  readonly #code: ThreadCode
  readonly #user: ModuleContext
  /** The `module` object of each file that has begun to load. */
  readonly #started: { exports: unknown }[] = []
  readonly #isCommonJs: boolean[] = []
  readonly #failures: { error: unknown }[] = []

  constructor(code: ThreadCode, user: ModuleContext) {
    this.#code = code
    this.#user = user
  }

  /** Executes a file after its imports, at most once. A file that has failed throws the same error again. */
  *load(position: number): Steps<void> {
    if (this.#failures[position]) throw this.#failures[position].error
    if (this.#started[position]) return
    const own = (this.#started[position] = { exports: {} })
    const module = this.#code.script.modules[position]!
    try {
      for (const { builtIn, index, isLazy } of module.dependencies) {
        if (builtIn !== null) this.exports[index] ??= this.#user.builtIn(builtIn) as ModuleExports
        else if (!isLazy) yield* this.load(index)
      }
      const globals = this.#user.globalsOf(module.file)
      const done = this.#code.functions[position]!.call(
        own.exports,
        this.exports,
        this.#user,
        support,
        (specifier: string) => runSteps(this.#require(module, specifier)),
        own,
        own.exports,
        ...this.#code.globalNames.map((name) => globals[name]),
      )
      if (module.isAsync) yield done
    } catch (error) {
      this.#failures[position] = { error }
      throw error
    }
    // An ES module has already stored its exports; a CommonJS module has not.
    this.#isCommonJs[position] = this.exports[position] === undefined
    this.exports[position] ??= { default: own.exports, ...own.exports }
  }

  *#require(from: CompiledModule, specifier: string): Steps {
    const dependency = from.dependencies.find((one) => one.specifier === specifier)
    if (dependency === undefined) throw new Error(`The module ${specifier} cannot be loaded.`)
    const { builtIn, index } = dependency
    if (builtIn === null) yield* this.load(index)
    const isUnfinished = this.exports[index] === undefined
    return isUnfinished || this.#isCommonJs[index] ? this.#started[index]!.exports : this.exports[index]
  }
}
