import type { Problem } from '../../../shared/errors.ts'

/** Where a script and its imports are read from. */
export interface ScriptSource {
  read(file: string): string
  /**
   * Returns the file that an import refers to, or null for a module of k6 or of our own library. Throws if there is no
   * such module.
   */
  resolve(specifier: string, from: string): string | null
  /** Further files, which a `require()` with a computed name may ask for. */
  required?: readonly string[]
}

/** A script that was rewritten to await its blocking calls. Plain data, so that it can be sent to threads. */
export interface CompiledScript {
  /** A module comes after those that it imports, the script itself last. */
  modules: CompiledModule[]
  /** Why `require()` cannot load a file, by its path. */
  unloadable?: Record<string, string>
  /** Whether the init code can ask for modules that the compiler has not seen. */
  computesRequire?: boolean
  /** Whether a user may keep something from one iteration for a later one. */
  keepsValues?: boolean
  /** Imports of names that their module does not export. */
  missingExports?: { used: Problem[]; unused: Problem[] }
}

export interface CompiledModule {
  file: string
  /** A function body that takes the parameters listed in `run-modules.ts`. Its line numbers match the source file. */
  code: string
  /** Whether it has an `await` outside of functions. */
  isAsync: boolean
  /**
   * Only for an ES module. Its code returns a generator, whose first step defines its exports. The list has the modules
   * in its `export *` whose names are only known at run time.
   */
  openExports?: number[]
  dependencies: ModuleDependency[]
  /** Only if the file has a source map: the mappings from `code`, without its first `offset` characters, to the file. */
  edits?: { mappings: string; offset: number }
}

export interface ModuleDependency {
  specifier: string
  /** The specifier of a module of k6 or of our own library; null for a file. */
  builtIn: string | null
  /** Position among the modules of the script. Built-in modules are numbered after them. */
  index: number
  /** Whether the file is executed when `require()` is called, and not before the module. */
  isLazy?: boolean
}

/** The body of a function `visit` that may wait is a function of its own, with this prefix before `visit`. */
export const BODY_PREFIX = '$_in_'
