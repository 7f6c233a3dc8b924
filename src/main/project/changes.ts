import { constants, rmSync } from 'node:fs'
import { chmod, copyFile, mkdir } from 'node:fs/promises'
import { dirname, posix } from 'node:path'
import {
  ignoreInGit,
  inside,
  isFree,
  isPrivate,
  numberedPath,
  readInside,
  writeAtomically,
  writePrivately,
} from './folder-files.ts'
import { decodeText } from '../../shared/text-encoding.ts'

/** The files that one save writes. New files are written at once and can be taken back; others change at the end. */
export class Changes {
  readonly root: string
  readonly #added: string[] = []
  readonly #replaced = new Map<string, Buffer>()

  constructor(root: string) {
    this.root = root
  }

  /** Adds a file under this or a numbered name, unless it is there already. Returns its path. */
  add(wanted: string, content: Buffer, isSecret = false): string {
    const path = numberedPath(wanted, (one) => this.accepts(one, content))
    if (!isFree(this.root, path)) return path
    ;(isSecret ? writePrivately : writeAtomically)(this.root, path, content)
    this.#added.push(path)
    return path
  }

  /** Adds a copy of a file of any size. The path must be free. */
  async copy(path: string, from: string, isSecret = false): Promise<void> {
    const target = inside(this.root, path)
    if (isSecret) ignoreInGit(this.root, path)
    await mkdir(dirname(target), { recursive: true })
    await copyFile(from, target, constants.COPYFILE_EXCL | constants.COPYFILE_FICLONE)
    this.#added.push(path)
    if (isSecret) await chmod(target, 0o600)
  }

  /** Whether the path is free or has this content. */
  accepts(path: string, content: Buffer): boolean {
    return isFree(this.root, path) || readInside(this.root, path)?.equals(content) === true
  }

  freePath(wanted: string): string {
    return numberedPath(wanted, (path) => isFree(this.root, path))
  }

  replace(path: string, content: Buffer): void {
    if (readInside(this.root, path)?.equals(content) !== true) this.#replaced.set(path, content)
  }

  /** The text that is about to replace a file. */
  pending(path: string): string | undefined {
    return this.#replaced.has(path) ? decodeText(this.#replaced.get(path)!, path) : undefined
  }

  /** Copies the files that are about to be replaced, and `further` ones. Returns the path of the copy of each. */
  keepCopies(further: readonly string[]): Map<string, string> {
    const copies = new Map<string, string>()
    for (const path of new Set([...this.#replaced.keys(), ...further])) {
      const content = readInside(this.root, path)
      if (content !== null) copies.set(path, this.add(conflictPath(path), content, isPrivate(this.root, path)))
    }
    return copies
  }

  commit(): void {
    for (const [path, content] of this.#replaced) writeAtomically(this.root, path, content)
    this.#added.length = 0
  }

  /** Does nothing after {@link commit}. */
  takeBack(): void {
    for (const path of this.#added.splice(0)) rmSync(inside(this.root, path), { force: true })
  }
}

/** Where the other side of a conflict is kept. */
export function conflictPath(path: string): string {
  const { dir, name, ext } = posix.parse(path)
  return posix.join(dir, `${name}.conflict${ext}`)
}
