import { hash } from 'node:crypto'
import { join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { AppError, errorReason } from '../../shared/errors.ts'
import { isScriptName } from '../../shared/imports/k6-script.ts'
import { msg } from '../../shared/messages/en/project.ts'
import { decodeText, roughText } from '../../shared/text-encoding.ts'
import { maskSpec } from '../../shared/task/secrets/mask-spec.ts'
import type { TaskSpec } from '../../shared/task/task.ts'
import { lightSpec } from '../../shared/task/stored/large-texts.ts'
import { VERSION } from '../../shared/version.ts'
import { candidatesIn, looksLikeTask } from './find-files.ts'
import { readInside, stampOf, statOf } from './folder-files.ts'
import { isMissing } from './folder-record.ts'
import { KeptList } from './kept-list.ts'
import { Moves, type ListedFile } from './moves.ts'
import type { ProjectMemory } from './project-memory.ts'
import { listedSpec, projectFileSource, type ListedSource, type Reading } from './read-file.ts'

/** A file that is meant as a task. */
export interface Entry {
  id: string
  path: string
  /** Changes with the text of the file, and with the files that it uses. */
  version: string
  changedAt: number
  /** Null if the file cannot be parsed. */
  source: ListedSource | null
  /** The masked task for the list, or what is wrong. */
  listed: TaskSpec | AppError
  /** Why the file could not be read after it had changed. The other fields are outdated then. */
  unreadable?: AppError
}

/** Larger files are results or data. */
const MAX_BYTES = 32 * 1024 * 1024
/** After this time, a scan lets other work of the process continue. */
const SLICE_MS = 4

/** Knows which files of a folder are tasks. A file is read again only if it has changed. */
export class FolderIndex {
  readonly moves: Moves
  readonly #reading: Reading
  readonly #memory: ProjectMemory
  readonly #stamps = new Map<string, string>()
  readonly #entries = new Map<string, Entry>()
  readonly #changed: (id: string) => void
  /** Whether `moves` knows the entries as they are now. */
  #isFollowed = false
  /** Only for the first scan. */
  #kept: KeptList | null

  constructor(reading: Reading, memory: ProjectMemory, changed: (id: string) => void) {
    this.#reading = reading
    this.#memory = memory
    this.#changed = changed
    this.moves = new Moves(reading.root, memory)
    this.#kept = new KeptList(reading.dataDir, reading.root)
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

  /** Remembers the folder, and takes over what it had at a former path. */
  async enter(): Promise<void> {
    const former = ifPossible(() => {
      this.#memory.register()
      return this.moves.findFormerFolder()
    })
    if (former === undefined) return
    await this.scan()
    await this.#memory.takeOver(former, [...this.#entries.keys()])
    this.invalidate()
  }

  async scan(): Promise<void> {
    const before = new Map(this.#entries)
    const paths = new Set([...(await candidatesIn(this.#reading.root)), ...before.keys()])
    let since = performance.now()
    for (const path of this.#stamps.size === 0 ? this.#newestFirst([...paths]) : paths) {
      if (this.#stamps.get(path) !== this.#stampOf([path, ...(before.get(path)?.source?.uses ?? [])]))
        await this.#read(path)
      if (performance.now() - since < SLICE_MS) continue
      await setImmediate()
      since = performance.now()
    }
    ifPossible(() => this.#kept?.save())
    this.#kept = null
    // If the whole folder is gone, its record must stay as it is, to recognize it elsewhere.
    if (this.#isFollowed || statOf(this.#reading.root) === undefined) return
    const offers = this.moves.offers.length
    ifPossible(() => {
      this.moves.follow([...this.#entries.values()].map(listedFile))
      this.#isFollowed = true
    })
    for (const { id, path } of [...this.#entries.values()]) if (id !== this.#memory.idOf(path)) await this.#read(path)
    if (this.moves.offers.length !== offers) this.#changed('project')
  }

  /** Reads a file that the app has changed. Undefined if it is gone, or no task. */
  async read(path: string): Promise<Entry | undefined> {
    const entry = await this.#read(path)
    if (entry !== undefined) ifPossible(() => this.moves.note(listedFile(entry)))
    return entry
  }

  async #read(path: string): Promise<Entry | undefined> {
    const former = this.#entries.get(path)
    const stamp = this.#stampOf([path])
    const bytes = this.#bytesOf(path)
    if (bytes instanceof AppError) {
      // On Windows, another program can have the file locked for a moment.
      this.#stamps.delete(path)
      if (former !== undefined) this.#entries.set(path, { ...former, unreadable: bytes })
      return undefined
    }
    // A task that loses its fields is shown as broken; it does not just vanish.
    const entry =
      bytes !== null && (former !== undefined || looksLikeTask(path, roughText(bytes)))
        ? await this.#entryOf(path, bytes)
        : undefined
    this.#stamps.set(path, stamp + this.#stampOf(entry?.source?.uses ?? []))
    if (entry === undefined) this.#entries.delete(path)
    else this.#entries.set(path, entry)
    const stateOf = (one?: Entry): string => `${one?.id} ${one?.version} ${one?.listed instanceof AppError}`
    if ((entry ?? former) !== undefined) this.#isFollowed = false
    if (stateOf(entry) === stateOf(former)) return entry
    // A file that the task uses may have been locked, so an error is checked once more.
    if (entry?.listed instanceof AppError) this.#stamps.delete(path)
    this.#changed((entry ?? former)!.id)
    return entry
  }

  /** Whether the files of an entry are still as they were read. */
  isCurrent({ path, source, version }: Entry): boolean {
    const bytes = this.#bytesOf(path)
    return !(bytes instanceof AppError) && version === this.#versionOf(bytes ?? Buffer.of(), source)
  }

  /** The order of the list, whose top is shown before all files are read. */
  #newestFirst(paths: string[]): string[] {
    const times = new Map(paths.map((path) => [path, statOf(join(this.#reading.root, path))?.mtimeMs ?? 0]))
    return paths.sort((a, b) => times.get(b)! - times.get(a)!)
  }

  async #entryOf(path: string, bytes: Buffer): Promise<Entry> {
    const { root } = this.#reading
    const id = this.#memory.idOf(path)
    let source: ListedSource | null = null
    let listed: Entry['listed']
    try {
      const text = decodeText(bytes, path)
      const kept = this.#kept?.find(path, (uses) => this.#keyOf(id, bytes, uses))
      if (kept === undefined) {
        const parsed = (source = await projectFileSource(root, path, text))
        const { uses, script } = parsed
        // Before the files are read, because they may change meanwhile.
        const key = this.#kept && this.#keyOf(id, bytes, uses)
        listed = lightSpec(maskSpec(await listedSpec(this.#reading, parsed, this.#memory.secretsOf(id))), () => '')
        // Which files a script uses depends on which exist.
        if (key !== null && script === null) this.#kept?.add(path, { key, uses, listed })
      } else [source, listed] = [{ path, text, script: null, uses: kept.uses }, kept.listed]
    } catch (error) {
      listed = error instanceof AppError ? error : new AppError('bad-input', errorReason(error))
    }
    const changedAt = Math.round(statOf(join(root, path))?.mtimeMs ?? 0)
    return { id, path, version: this.#versionOf(bytes, source), changedAt, source, listed }
  }

  /** Null if there is no file that could be a task; an error if there is one that cannot be read. */
  #bytesOf(path: string): Buffer | AppError | null {
    const { root } = this.#reading
    try {
      return (statOf(join(root, path))?.size ?? 0) > MAX_BYTES ? null : readInside(root, path)
    } catch (error) {
      if (error instanceof AppError || isMissing(error)) return null
      const reason = String((error as NodeJS.ErrnoException).code)
      return new AppError('store-unavailable', msg('project.notRead', { path, reason }))
    }
  }

  /** Includes the secrets of the task, in a form from which they cannot be guessed. */
  #keyOf(id: string, bytes: Buffer, uses: string[]): string {
    const { variables, parsedWith } = this.#reading
    const version = JSON.stringify([VERSION, variables, parsedWith?.(), this.#versionOf(bytes, { uses })])
    return this.#memory.versionOf({ id, version })
  }

  #versionOf(bytes: Buffer, source: Pick<ListedSource, 'uses'> | null): string {
    return hash('sha256', roughText(bytes) + this.#stampOf(source?.uses ?? []), 'base64url').slice(0, 22)
  }

  #stampOf(paths: readonly string[]): string {
    return paths.map((path) => `${stampOf(this.#reading.root, path)};`).join('')
  }
}

function listedFile({ id, path, version, changedAt, listed }: Entry): ListedFile {
  return { id, path, version: `${version} ${changedAt}`, name: listed instanceof AppError ? '' : listed.name }
}

/** Tasks can be listed and saved even while the data folder is full or locked. Only moves are not noticed then. */
function ifPossible<T>(remember: () => T): T | undefined {
  try {
    return remember()
  } catch (error) {
    if (error instanceof Error && 'code' in error) return undefined
    throw error
  }
}
