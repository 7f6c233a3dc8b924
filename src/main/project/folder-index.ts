import { hash } from 'node:crypto'
import { join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { AppError, reasonOf } from '../../shared/errors.ts'
import { isScriptName } from '../../shared/imports/k6-script.ts'
import { decodeText } from '../../shared/task/data/encoding.ts'
import { maskSpec } from '../../shared/task/secrets/mask-spec.ts'
import type { TaskSpec } from '../../shared/task/task.ts'
import { lightSpec } from '../../shared/task/workload/large-texts.ts'
import { candidatesIn, looksLikeTask } from './find-files.ts'
import { readInside, stampOf, statOf } from './folder-files.ts'
import type { ProjectMemory } from './project-memory.ts'
import { listedSpec, sourceOf, type Reading, type Source } from './read-file.ts'

/** A file that is meant as a task. */
export interface Entry {
  id: string
  path: string
  /** Changes with the text of the file, and with the files that it uses. */
  version: string
  changedAt: number
  /** Null if the file cannot be parsed. */
  source: Source | null
  /** The masked task for the list, or what is wrong. */
  listed: TaskSpec | AppError
}

/** Larger files are results or data. */
const MAX_BYTES = 32 * 1024 * 1024
/** After this time, a scan lets other work of the process continue. */
const SLICE_MS = 4

/** Knows which files of a folder are tasks. A file is read again only if it has changed. */
export class FolderIndex {
  readonly #reading: Reading
  readonly #memory: ProjectMemory
  readonly #stamps = new Map<string, string>()
  readonly #entries = new Map<string, Entry>()
  readonly #changed: (id: string) => void

  constructor(reading: Reading, memory: ProjectMemory, changed: (id: string) => void) {
    this.#reading = reading
    this.#memory = memory
    this.#changed = changed
  }

  /** A script that a task file names is part of that task. */
  entries(): Entry[] {
    const all = [...this.#entries.values()]
    const named = new Set(all.map(({ path, source }) => (isScriptName(path) ? null : source?.script)))
    return all.filter(({ path }) => !named.has(path)).sort((a, b) => (a.path < b.path ? -1 : 1))
  }

  find(id: string): Entry | undefined {
    return [...this.#entries.values()].find((entry) => entry.id === id)
  }

  /** Makes the next scan read all tasks again. */
  invalidate(): void {
    for (const path of this.#entries.keys()) this.#stamps.delete(path)
  }

  async scan(): Promise<void> {
    const before = new Map(this.#entries)
    const paths = new Set([...(await candidatesIn(this.#reading.root)), ...before.keys()])
    let since = performance.now()
    for (const path of this.#stamps.size === 0 ? this.#newestFirst([...paths]) : paths) {
      if (this.#stamps.get(path) !== this.#stampOf([path, ...(before.get(path)?.source?.uses ?? [])]))
        await this.read(path)
      if (performance.now() - since < SLICE_MS) continue
      await setImmediate()
      since = performance.now()
    }
    for (const gone of before.values()) {
      if (this.#entries.has(gone.path) || gone.source === null) continue
      const renamed = [...this.#entries.values()].find(
        ({ path, source }) => !before.has(path) && source?.text === gone.source?.text,
      )
      if (renamed === undefined) continue
      before.set(renamed.path, renamed)
      this.#memory.assign(renamed.path, gone.id)
      await this.read(renamed.path)
    }
  }

  /** Reads a file now. Undefined if it is gone, or no task. */
  async read(path: string): Promise<Entry | undefined> {
    const former = this.#entries.get(path)
    const stamp = this.#stampOf([path])
    const text = this.#textOf(path)
    // A task that loses its fields is shown as broken; it does not just vanish.
    const entry =
      text !== null && (former !== undefined || looksLikeTask(path, text)) ? await this.#entryOf(path, text) : undefined
    this.#stamps.set(path, stamp + this.#stampOf(entry?.source?.uses ?? []))
    if (entry === undefined) this.#entries.delete(path)
    else this.#entries.set(path, entry)
    const stateOf = (one?: Entry): string => `${one?.id} ${one?.version} ${one?.listed instanceof AppError}`
    if (stateOf(entry) !== stateOf(former)) this.#changed((entry ?? former)!.id)
    return entry
  }

  /** Whether the files of an entry are still as they were read. */
  isCurrent({ path, source, version }: Entry): boolean {
    return version === this.#versionOf(this.#textOf(path) ?? '', source)
  }

  /** The order of the list, whose top is shown before all files are read. */
  #newestFirst(paths: string[]): string[] {
    const times = new Map(paths.map((path) => [path, statOf(join(this.#reading.root, path))?.mtimeMs ?? 0]))
    return paths.sort((a, b) => times.get(b)! - times.get(a)!)
  }

  async #entryOf(path: string, text: string): Promise<Entry> {
    const { root } = this.#reading
    const id = this.#memory.idOf(path)
    let source: Source | null = null
    let listed: Entry['listed']
    try {
      source = await sourceOf(root, path, text)
      listed = lightSpec(maskSpec(await listedSpec(this.#reading, source, this.#memory.secretsOf(id))), () => '')
    } catch (error) {
      listed = error instanceof AppError ? error : new AppError('bad-input', reasonOf(error))
    }
    const changedAt = Math.round(statOf(join(root, path))?.mtimeMs ?? 0)
    return { id, path, version: this.#versionOf(text, source), changedAt, source, listed }
  }

  #textOf(path: string): string | null {
    const { root } = this.#reading
    try {
      const bytes = (statOf(join(root, path))?.size ?? 0) > MAX_BYTES ? null : readInside(root, path)
      return bytes && decodeText(bytes)
    } catch {
      return null
    }
  }

  #versionOf(text: string, source: Source | null): string {
    return hash('sha256', text + this.#stampOf(source?.uses ?? []), 'base64url').slice(0, 22)
  }

  #stampOf(paths: readonly string[]): string {
    return paths.map((path) => `${stampOf(this.#reading.root, path)};`).join('')
  }
}
