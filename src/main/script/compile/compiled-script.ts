/** Where a script and its imports are read from. */
export interface ScriptSource {
  read(file: string): string
  /**
   * Returns the file that an import refers to, or null for a module of k6 or of our own library. Throws if there is no
   * such module.
   */
  resolve(specifier: string, from: string): string | null
}

/** A script that was rewritten to await its blocking calls. Plain data, so that it can be sent to threads. */
export interface CompiledScript {
  /** A module comes after those that it imports, the script itself last. */
  modules: CompiledModule[]
}

export interface CompiledModule {
  file: string
  /** A function body that takes the parameters listed in `run-modules.ts`. Its line numbers match the source file. */
  code: string
  /** Whether the top-level code may wait. */
  isAsync: boolean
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
