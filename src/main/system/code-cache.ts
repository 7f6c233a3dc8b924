import { createRequire, getCompileCacheDir } from 'node:module'
import type { Script } from 'node:vm'

/**
 * Loads the large files of the build, and caches their compiled code between launches. Node's own cache is written
 * before a file runs, so it lacks nearly all functions, because V8 compiles a function only at its first call. This
 * cache is written again after a run, which saves later starts a fifth of their CPU time. `scripts/cached-chunks.ts`
 * prepares the files.
 *
 * Each user has a cache. A package that brings its own Node also ships one, which is only read (ADR 17).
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
const isRestricted = process.permission !== undefined
const givenFolder = isRestricted ? process.env['STAMPEDE_CODE_CACHE'] : undefined

/** The folder that holds the user's cache and nothing else, or undefined if there is none. */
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

/**
 * Where a package has its cache. That of the desktop app lies beside the archive, because the packed app creates it.
 * @param chunks the folder `out/main/chunks`.
 */
export function shippedCacheFolder(chunks: string): string {
  const archive = /^.*?\.asar(?=[\\/])/.exec(chunks)?.[0]
  return paths.join(paths.dirname(archive ?? chunks), 'compiled')
}

/** Returns the function that a CommonJS file exports. The file must consist of `module.exports = (function …)`. */
export function loadWithCache(path: string): unknown {
  const [own, shipped] = [codeCacheFolder(), shippedCacheFolder(paths.dirname(path))]
  const isOff = process.env['NODE_DISABLE_COMPILE_CACHE'] !== undefined || (own === undefined && !existsSync(shipped))
  // Jest runs modules in a context of its own, which only its `require` can reach.
  if (isOff || vm.runInThisContext('globalThis') !== globalThis) return createRequire(path)(path)
  // A thread calls other functions than a main thread, but the code of that one is better than none.
  const names = (isMainThread ? ['main'] : ['thread', 'main']).map((kind) => `${paths.basename(path)}.${kind}`)
  const within = (folder?: string): string[] =>
    folder === undefined ? [] : names.map((name) => paths.join(folder, name))
  const file = isRestricted
    ? new CachedFile(path, undefined, [...within(own), ...within(shipped)])
    : new CachedFile(path, within(own)[0], within(shipped))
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

/**
 * Whether this is the second launch of this build that asks, and no shipped cache fits. The user's cache then outlives
 * launches, which it does not in a pipeline, so it is worth filling with extra work.
 */
export function isSecondLaunchFor(purpose: string): boolean {
  const cachePath = loaded[0]?.cachePath
  if (cachePath === undefined) return false
  const isNew = (launch: number): boolean => {
    try {
      writeFileSync(`${cachePath}.${purpose}-${launch}`, '', { flag: 'wx' })
      return true
    } catch {
      return false
    }
  }
  return !isNew(1) && isNew(2)
}

/** A cache file has a line of text with a checksum and the saved purposes, followed by the data of V8. */
export class CachedFile {
  readonly isFromCache: boolean
  /** Where its code is saved. Undefined if it is not. */
  readonly cachePath: string | undefined
  readonly #script: Script
  readonly #sourceChecksum: number
  #purposes: string[] = []
  #savedBytes = 0

  /** @param readOnly caches of which the first intact one is tried, if `cachePath` has none. If it fits, nothing is saved. */
  constructor(path: string, cachePath: string | undefined, readOnly: readonly string[] = []) {
    const source = readFileSync(path)
    this.#sourceChecksum = crc32(source)
    const own = cachePath === undefined ? null : this.#read(cachePath)
    const cache = readOnly.reduce((found, other) => found ?? this.#read(other), own)
    this.#script = new vm.Script(source.toString('utf8', EXPORT.length), { filename: path, cachedData: cache?.data })
    this.isFromCache = this.#script.cachedDataRejected === false
    this.cachePath = this.isFromCache && own === null ? undefined : cachePath
    if (cache === null || !this.isFromCache) return
    this.#purposes = cache.purposes
    this.#savedBytes = cache.data.length
  }

  run(): unknown {
    this.save('load')
    return this.#script.runInThisContext()
  }

  save(purpose: string): void {
    if (this.cachePath === undefined || this.#purposes.includes(purpose)) return
    const data = this.#script.createCachedData()
    // In a long run, V8 discards the start-up code. Keep the larger cache, which still contains that code.
    if (data.length < this.#savedBytes) return
    this.#purposes.push(purpose)
    this.#savedBytes = data.length
    this.#write(
      this.cachePath,
      Buffer.concat([Buffer.from(`${this.#checksumOf(data)} ${this.#purposes.join(' ')}\n`), data]),
    )
  }

  /** A checksum of both source and data, because V8 checks only the source's length and can crash on damaged data. */
  #checksumOf(data: Buffer): string {
    return String(crc32(data, this.#sourceChecksum))
  }

  #read(cachePath: string): { purposes: string[]; data: Buffer } | null {
    try {
      const bytes = readFileSync(cachePath)
      const lineEnd = bytes.indexOf('\n')
      const [checksum, ...purposes] = bytes.toString('latin1', 0, lineEnd).split(' ')
      const data = bytes.subarray(lineEnd + 1)
      return checksum === this.#checksumOf(data) ? { purposes, data } : null
    } catch {
      return null
    }
  }

  /** Writes the cache file atomically. Errors are ignored, because the program also works without the cache. */
  #write(cachePath: string, bytes: Buffer): void {
    const draft = `${cachePath}.${process.pid}-${threadId}`
    try {
      try {
        writeFileSync(draft, bytes, { mode: 0o600, flag: 'wx' })
        renameSync(draft, cachePath)
      } finally {
        rmSync(draft, { force: true })
      }
    } catch {
      // The folder is read-only or full.
    }
  }
}
