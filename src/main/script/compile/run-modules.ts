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
  /** The file whose code outside of functions is being executed. */
  loadingFile: string | null
  /**
   * For a `require()` that the compiler has not resolved. Returns the position of a file, or null once a built-in module
   * is ready. It may block, and throws if there is no such module.
   */
  findModule(specifier: string, from: string): unknown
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
      for (const done of modules.load(entry, true)) if (done instanceof Promise) await done
      return modules.exports[entry]!
    },
  }
}

interface ThreadCode {
  script: CompiledScript
  functions: readonly ModuleFunction[]
  globalNames: readonly string[]
}

interface LinkedFile {
  own: ModuleObject
  /** The paused code of an ES module. */
  body: Steps | null
  isStarted: boolean
  failure: { error: unknown } | null
}

/** The modules of one virtual user. */
class UserModules {
  /** `$modules` */
  readonly exports: ModuleExports[] = []
  readonly #code: ThreadCode
  readonly #user: ModuleContext
  readonly #files: LinkedFile[] = []

  constructor(code: ThreadCode, user: ModuleContext) {
    this.#code = code
    this.#user = user
  }

  /** Executes a file after its imports, at most once. A file that has failed throws the same error again. */
  *load(position: number, canAwait: boolean): Steps<void> {
    const file = this.#link(position)
    if (file.failure !== null) throw file.failure.error
    if (file.isStarted) return
    const module = this.#code.script.modules[position]!
    if (module.isAsync && !canAwait)
      throw new Error(`require() cannot wait for the await in ${module.file}. Use import.`)
    const { body, own } = file
    const outer = this.#user.loadingFile
    file.isStarted = true
    try {
      for (const { builtIn, index, isLazy } of module.dependencies)
        if (builtIn === null && !isLazy) yield* this.load(index, canAwait)
      this.#user.loadingFile = module.file
      yield body === null ? this.#call(position, own) : module.isAsync ? body.next() : runSteps(body)
      if (body === null) this.#files.forEach((_, other) => this.#passOnExports(other, position))
    } catch (error) {
      file.failure = { error }
      throw error
    } finally {
      file.body = null
      this.#user.loadingFile = outer
    }
  }

  /** Defines the exports of a file and of all that it imports, without executing any of them. */
  #link(position: number): LinkedFile {
    if (this.#files[position] !== undefined) return this.#files[position]
    const file: LinkedFile = { own: { exports: {} }, body: null, isStarted: false, failure: null }
    const { openExports, dependencies } = this.#code.script.modules[position]!
    this.#files[position] = file
    if (openExports === undefined) this.exports[position] = namespaceOf(file.own)
    else (file.body = this.#call(position, file.own) as Steps).next()
    for (const { builtIn, index, isLazy } of dependencies) {
      if (builtIn === null && !isLazy) this.#link(index)
      if (builtIn === null || this.exports[index] !== undefined) continue
      this.exports[index] = this.#user.builtIn(builtIn) as ModuleExports
      this.#files.forEach((_, other) => this.#passOnExports(other, index))
    }
    for (const source of openExports ?? []) this.#passOnExports(position, source)
    return file
  }

  #passOnExports(position: number, source: number): void {
    if (this.#code.script.modules[position]!.openExports?.includes(source) === true)
      exportAll(this.exports[position]!, this.exports[source] ?? {})
  }

  #call(position: number, own: ModuleObject): unknown {
    const module = this.#code.script.modules[position]!
    const globals = this.#user.globalsOf(module.file)
    return this.#code.functions[position]!.call(
      own.exports,
      this.exports,
      this.#user,
      support,
      (specifier: unknown) => runSteps(this.#require(module, String(specifier))),
      own,
      own.exports,
      ...this.#code.globalNames.map((name) => globals[name]),
    )
  }

  *#require(from: CompiledModule, specifier: string): Steps {
    const dependency = from.dependencies.find((one) => one.specifier === specifier)
    const index = dependency?.index ?? ((yield this.#user.findModule(specifier, from.file)) as number | null)
    if (index === null || dependency?.builtIn != null) return this.#user.builtIn(specifier)
    yield* this.load(index, false)
    const isCommonJs = this.#code.script.modules[index]!.openExports === undefined
    return isCommonJs ? this.#files[index]!.own.exports : this.exports[index]
  }
}

/** The `module` of a file. */
interface ModuleObject {
  exports: unknown
}

const exportsOf = ({ exports }: ModuleObject): Record<PropertyKey, unknown> =>
  Object(exports) as Record<PropertyKey, unknown>

function exportedValue(module: ModuleObject, name: PropertyKey): unknown {
  const exports = exportsOf(module)
  return name === 'default' && !(name in exports) ? module.exports : exports[name]
}

const NAMESPACE: ProxyHandler<ModuleObject> = {
  get: exportedValue,
  set: (module, name, value) => Reflect.set(exportsOf(module), name, value),
  has: (module, name) => name === 'default' || name in exportsOf(module),
  ownKeys: (module) => [...new Set(['default', ...Object.keys(exportsOf(module))])],
  getOwnPropertyDescriptor: (module, name) =>
    name === 'default' || Object.hasOwn(exportsOf(module), name)
      ? { value: exportedValue(module, name), enumerable: true, writable: true, configurable: true }
      : undefined,
}

/** What an `import` gets from a CommonJS module. As in k6, it follows later changes of `module.exports`. */
function namespaceOf(module: ModuleObject): Readonly<Record<string, unknown>> {
  return new Proxy(module, NAMESPACE) as never
}

/** `export * from …`, for a module whose names the compiler does not know. */
function exportAll(target: object, source: Readonly<Record<string, unknown>>): void {
  for (const name in source) {
    if (name === 'default' || name in target) continue
    Object.defineProperty(target, name, { enumerable: true, get: () => source[name] })
  }
}
