import { compileFunction } from 'node:vm'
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
      const modules: ModuleExports[] = []
      const commonJs = new Map<number, unknown>()
      for (const [position, module] of script.modules.entries()) {
        for (const { builtIn, index } of module.dependencies) {
          if (builtIn !== null) modules[index] ??= user.builtIn(builtIn) as ModuleExports
        }
        const own = { exports: {} as unknown }
        const globals = user.globalsOf(module.file)
        const done = functions[position]!.call(
          own.exports,
          modules,
          user,
          support,
          (specifier: string) => required(module, specifier, modules, commonJs),
          own,
          own.exports,
          ...globalNames.map((name) => globals[name]),
        )
        if (module.isAsync) await done
        // An ES module has already stored its exports in `modules`; a CommonJS module has not.
        if (modules[position] === undefined) {
          commonJs.set(position, own.exports)
          modules[position] = { default: own.exports, ...(own.exports as object) }
        }
      }
      return modules[script.modules.length - 1]!
    },
  }
}

function required(
  module: CompiledModule,
  specifier: string,
  modules: readonly ModuleExports[],
  commonJs: ReadonlyMap<number, unknown>,
): unknown {
  const dependency = module.dependencies.find((one) => one.specifier === specifier)
  if (dependency === undefined) throw new Error(`The module ${specifier} cannot be loaded.`)
  return commonJs.get(dependency.index) ?? modules[dependency.index]
}
