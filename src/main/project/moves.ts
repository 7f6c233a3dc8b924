import { existsSync } from 'node:fs'
import { join, posix } from 'node:path'
import type { PossibleMove } from '../../shared/contract/project.ts'
import {
  identityOf,
  isNewFile,
  isThere,
  marksOf,
  pairFiles,
  SAME_FILE,
  type FolderRecord,
  type SeenFile,
} from './folder-record.ts'
import type { ProjectMemory } from './project-memory.ts'

export type ListedFile = Pick<SeenFile, 'id' | 'path' | 'version' | 'name'>

/** A missing file can come back, for example with another branch. */
const MAX_GONE = 1000
const SIMILAR_FILE: readonly ((file: SeenFile) => string)[] = [({ path }) => posix.basename(path), ({ name }) => name]

/**
 * Lets tasks keep their ids, and so their runs and secrets, when files or the whole folder are moved. What is certain is
 * followed; what is only likely is offered to the user.
 */
export class Moves {
  readonly #root: string
  readonly #memory: ProjectMemory
  #similarFolders: string[] = []
  #similarFiles: PossibleMove[] = []

  constructor(root: string, memory: ProjectMemory) {
    this.#root = root
    this.#memory = memory
  }

  get offers(): PossibleMove[] {
    return [...this.#similarFolders.map((from) => ({ from, to: this.#root })), ...this.#similarFiles]
  }

  /**
   * Returns the path that this very folder had before. Equal files prove nothing: anybody can have a copy of them, with
   * other servers in its environments.
   */
  findFormerFolder(): string | undefined {
    const [root, memory, identity] = [this.#root, this.#memory, identityOf(this.#root)]
    const others = memory.folders.filter((path) => path !== root).map((path) => ({ path, ...memory.recordOf(path) }))
    const same = others.find(
      (one) =>
        identity !== '' && one.identity === identity && !(isThere(one.path) && identityOf(one.path) === identity),
    )
    const { declined } = memory.recordOf(root)
    this.#similarFolders = others
      .filter((one) => same === undefined && !declined.includes(one.path) && this.#resembles(one) && !isThere(one.path))
      .map(({ path }) => path)
    memory.changeRecord(() => ({ identity }))
    return same?.path
  }

  /** Gives new files the ids of missing ones, and remembers all. */
  follow(listed: readonly ListedFile[]): void {
    this.#changeFiles((seen) => {
      const known = new Map(seen.flatMap((one) => (one.isGone === true ? [] : [[one.path, one] as const])))
      const present = listed.flatMap((one) => this.#seen(one, known.get(one.path)) ?? [])
      const ids = new Set(present.map(({ id }) => id))
      const unlisted = seen.filter(({ id }) => !ids.has(id))
      const gone = unlisted.filter(({ path }) => !isThere(join(this.#root, path)))
      const added = present.filter((one) => !known.has(one.path) && isNewFile(one, seen))
      const moved = pairFiles(gone, added, SAME_FILE)
      for (const [from, to] of moved) to.id = from.id
      const linked = [...moved.values()]
      if (linked.length > 0) this.#memory.assignAll(linked)
      const justGone = gone.filter((one) => !moved.has(one) && one.isGone !== true)
      const similar = pairFiles(
        justGone,
        added.filter((one) => !linked.includes(one)),
        SIMILAR_FILE,
      )
      const rest = unlisted
        .filter((one) => !moved.has(one))
        .map((one) => (justGone.includes(one) ? { ...one, isGone: true, maybeAt: similar.get(one)?.path } : one))
      return [...present, ...rest.slice(0, MAX_GONE)]
    })
  }

  /** Remembers a file that the app has written, so that it is never taken for a moved one. */
  note(file: ListedFile): void {
    const own = this.#seen(file)
    if (own !== undefined)
      this.#changeFiles((seen) => [own, ...seen.filter(({ id, path }) => id !== own.id && path !== own.path)])
  }

  /** Carries out or drops one of the {@link offers}. */
  async answer({ from, to }: PossibleMove, isSame: boolean): Promise<void> {
    const memory = this.#memory
    if (to === this.#root) {
      if (isSame) await memory.takeOver(from)
      else memory.changeRecord(({ declined }) => ({ declined: [...declined, from] }))
      this.#similarFolders = this.#similarFolders.filter((path) => !isSame && path !== from)
      return
    }
    const gone = memory.recordOf(this.#root).files.find(({ path, maybeAt }) => path === from && maybeAt === to)
    if (gone !== undefined && isSame) await memory.link([{ path: to, id: gone.id }])
    this.#changeFiles((seen) => seen.filter(({ id }) => id !== gone?.id))
  }

  #seen(file: ListedFile, before?: SeenFile): SeenFile | undefined {
    const marks = before?.version === file.version ? before : marksOf(this.#root, file.path)
    // Another process may have followed the file already.
    return marks === null ? before : { ...marks, ...file, id: this.#memory.idOf(file.path) }
  }

  #changeFiles(change: (seen: SeenFile[]) => SeenFile[]): void {
    const { files } = this.#memory.changeRecord(({ files: seen }) => ({ files: change(seen) }))
    this.#similarFiles = files.flatMap(({ path, maybeAt }) =>
      maybeAt !== undefined && existsSync(join(this.#root, maybeAt)) ? { from: path, to: maybeAt } : [],
    )
  }

  /** Whether this folder has most of the task files of another, or one of them unchanged. */
  #resembles({ files }: FolderRecord): boolean {
    const former = files.filter(({ isGone }) => isGone !== true)
    const here = former.filter(({ path }) => existsSync(join(this.#root, path)))
    return (
      here.length > former.length / 2 ||
      here.some(({ path, content }) => marksOf(this.#root, path)?.content === content)
    )
  }
}
