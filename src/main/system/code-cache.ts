import { createRequire, getCompileCacheDir } from 'node:module'
import type { Script } from 'node:vm'

/**
 * Loads the large files of the build, and caches their compiled code between launches. Node's own cache is written
 * before a file runs, so it lacks nearly all functions, because V8 compiles a function only at its first call. This
 * cache is written again after a run, which saves later starts a fifth of their CPU time. `scripts/cached-chunks.ts`
 * prepares the files.
 */

// Not `import`, which would also load the optional parts of these modules in each thread.
const { existsSync, mkdirSync, readFileSync, realpathSync, renameSync, rmSync, writeFileSync } =
  process.getBuiltinModule('node:fs')
const paths = process.getBuiltinModule('node:path')
const vm = process.getBuiltinModule('node:vm')
const { isMainThread, threadId } = process.getBuiltinModule('node:worker_threads')
const { crc32 } = process.getBuiltinModule('node:zlib')

const EXPORT = 'module.exports = '

const loaded: CachedFile[] = []

/** A restricted process reads the cache of the program that has started it. It cannot write to it. */
const givenFolder = process.permission === undefined ? undefined : process.env['STAMPEDE_CODE_CACHE']

// Before version 13, V8 refuses code from a process with another heap limit. Without the flag, the limit stays in force.
if (givenFolder !== undefined && Number.parseInt(process.versions.v8) < 13 && process.execArgv.some(isHeapLimit))
  process.getBuiltinModule('node:v8').setFlagsFromString('--max-old-space-size=0')

function isHeapLimit(flag: string): boolean {
  return flag.startsWith('--max-old-space-size=')
}

/** The folder that holds this cache and nothing else, or undefined if there is no cache. */
export function codeCacheFolder(): string | undefined {
  const parent = getCompileCacheDir()
  if (parent === undefined) return givenFolder
  try {
    const folder = paths.join(realpathSync.native(parent), 'stampede')
    mkdirSync(folder, { recursive: true, mode: 0o700 })
    return folder
  } catch {
    return undefined
  }
}

/** Returns the function that a CommonJS file exports. The file must consist of `module.exports = (function …)`. */
export function loadWithCache(path: string): unknown {
  const folder = codeCacheFolder()
  // Jest runs modules in a context of its own, which only its `require` can reach.
  if (folder === undefined || vm.runInThisContext('globalThis') !== globalThis) return createRequire(path)(path)
  const base = paths.join(folder, paths.basename(path))
  const isOfThread = !isMainThread && (givenFolder === undefined || existsSync(`${base}.thread`))
  const file = new CachedFile(path, `${base}.${isOfThread ? 'thread' : 'main'}`)
  loaded.push(file)
  return file.run()
}

/**
 * Adds the functions that this thread has compiled so far to the cache. That takes about 20 ms, so it is done only once
 * for each purpose, not in every launch.
 * @param purpose one word that names the work the thread has done, such as `run`.
 */
export function saveCompiledCode(purpose: string): void {
  for (const file of loaded) file.save(purpose)
}

/** A cache file has a line of text with a checksum and the saved purposes, followed by the data of V8. */
export class CachedFile {
  readonly isFromCache: boolean
  readonly #script: Script
  readonly #cachePath: string
  readonly #sourceChecksum: number
  #purposes: string[] = []
  #savedBytes = 0

  constructor(path: string, cachePath: string) {
    const source = readFileSync(path)
    this.#cachePath = cachePath
    this.#sourceChecksum = crc32(source)
    const cache = this.#read()
    this.#script = new vm.Script(source.toString('utf8', EXPORT.length), { filename: path, cachedData: cache?.data })
    this.isFromCache = this.#script.cachedDataRejected === false
    if (cache === null || !this.isFromCache) return
    this.#purposes = cache.purposes
    this.#savedBytes = cache.data.length
  }

  run(): unknown {
    this.save('load')
    return this.#script.runInThisContext()
  }

  save(purpose: string): void {
    if (givenFolder !== undefined || this.#purposes.includes(purpose)) return
    const data = this.#script.createCachedData()
    // In a long run, V8 discards the start-up code. Keep the larger cache, which still contains that code.
    if (data.length < this.#savedBytes) return
    this.#purposes.push(purpose)
    this.#savedBytes = data.length
    this.#write(Buffer.concat([Buffer.from(`${this.#checksumOf(data)} ${this.#purposes.join(' ')}\n`), data]))
  }

  /** A checksum of both source and data, because V8 checks only the source's length and can crash on damaged data. */
  #checksumOf(data: Buffer): string {
    return String(crc32(data, this.#sourceChecksum))
  }

  #read(): { purposes: string[]; data: Buffer } | null {
    try {
      const bytes = readFileSync(this.#cachePath)
      const lineEnd = bytes.indexOf('\n')
      const [checksum, ...purposes] = bytes.toString('latin1', 0, lineEnd).split(' ')
      const data = bytes.subarray(lineEnd + 1)
      return checksum === this.#checksumOf(data) ? { purposes, data } : null
    } catch {
      return null
    }
  }

  /** Writes the cache file atomically. Errors are ignored, because the program also works without the cache. */
  #write(bytes: Buffer): void {
    const draft = `${this.#cachePath}.${process.pid}-${threadId}`
    try {
      try {
        writeFileSync(draft, bytes, { mode: 0o600, flag: 'wx' })
        renameSync(draft, this.#cachePath)
      } finally {
        rmSync(draft, { force: true })
      }
    } catch {
      // The folder is read-only or full.
    }
  }
}
