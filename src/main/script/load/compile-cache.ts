import { createHash } from 'node:crypto'
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { CompiledScript } from '../compile/compiled-script.ts'

/** Returns the text of a module, or throws. */
export type ReadModule = (module: string) => string

interface Entry {
  /** The modules that the compiler has asked for, in order, with their hashes. Null: it could not be read. */
  reads: [module: string, hash: string | null][]
  script: CompiledScript
}

const MAX_ENTRIES = 30

/** Keeps the compiled code of one script between launches. Without a usable folder, it is compiled each time. */
export class CompileCache {
  readonly #folder: string
  readonly #path: string

  /** @param key names the script and the version of the compiler. */
  constructor(folder: string, key: readonly string[]) {
    this.#folder = folder
    this.#path = join(folder, hashOf(JSON.stringify(key)))
  }

  /** Reads the modules as the compiler would, up to the first that has changed. Returns null if one has. */
  find(read: ReadModule): CompiledScript | null {
    try {
      const { reads, script } = JSON.parse(readFileSync(this.#path, 'utf8')) as Entry
      return reads.every(([module, hash]) => currentHash(read, module) === hash) ? script : null
    } catch {
      return null
    }
  }

  /** Calls `compile`, and saves its result with what it has read. */
  fill(read: ReadModule, compile: (read: ReadModule) => CompiledScript): CompiledScript {
    const reads = new Map<string, string | null>()
    const script = compile((module) => {
      reads.set(module, null)
      const text = read(module)
      reads.set(module, hashOf(text))
      return text
    })
    this.#save({ reads: [...reads], script })
    return script
  }

  #save(entry: Entry): void {
    const draft = `${this.#path}.${process.pid}`
    try {
      mkdirSync(this.#folder, { recursive: true, mode: 0o700 })
      writeFileSync(draft, JSON.stringify(entry), { mode: 0o600 })
      renameSync(draft, this.#path)
      const paths = readdirSync(this.#folder).map((name) => join(this.#folder, name))
      const newest = paths.map((path) => ({ path, at: statSync(path).mtimeMs })).sort((a, b) => b.at - a.at)
      for (const { path } of newest.slice(MAX_ENTRIES)) rmSync(path)
    } catch {
      // The folder is read-only or full.
    }
  }
}

function currentHash(read: ReadModule, module: string): string | null {
  try {
    return hashOf(read(module))
  } catch {
    return null
  }
}

function hashOf(text: string): string {
  return createHash('sha256').update(text).digest('hex')
}
