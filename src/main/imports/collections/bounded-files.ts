import { posix } from 'node:path'
import type { AppError } from '../../../shared/errors.ts'
import { isSkippedFolder } from '../../../shared/imports/collection-formats.ts'
import { msg } from '../../../shared/messages/en/imports.ts'
import { decodeText } from '../../../shared/text-encoding.ts'
import { MAX_BODY_BYTES } from '../../../shared/task/schema/parts/body-schema.ts'
import { refusal } from '../common/notes.ts'
import { below, joined, parentOf, type FileTree, type TreeEntry } from './file-tree.ts'
import type { CollectionFiles } from './reader.ts'

export const NO_SUCH_FILE = 'there is no such file'

const MAX_ENTRIES = 200_000
const MAX_FILES = 10_000
const MAX_BYTES = 64 * 2 ** 20
const MAX_OF_TEXT = 16 * 2 ** 20
const MAX_DEPTH = 64

/**
 * Reads a tree for one import, within its limits. A path exists only if the list of each folder on its way has it, so what
 * the lists leave out cannot be reached by name either.
 */
export class BoundedFiles {
  readonly tree: FileTree
  /** The texts that were read, by their paths. */
  readonly texts = new Map<string, string>()
  /** The links that were not followed, and the folders that could not be listed, with the reason. */
  readonly unread = new Map<string, string>()
  readonly #lists = new Map<string, Map<string, TreeEntry>>()
  /** The lists of folders with their `node_modules`. */
  readonly #withPackages = new Map<string, TreeEntry[]>()
  #entries = 0
  #files = 0
  #bytes = 0

  constructor(tree: FileTree) {
    this.tree = tree
  }

  list(folder: string): TreeEntry[] {
    return [...this.#entriesOf(folder).values()]
  }

  isFolder(path: string): boolean {
    return path === '' || this.#entry(path)?.isFolder === true
  }

  /** The files as a reader sees them from the folder of its collection. */
  from(root: string): CollectionFiles {
    return {
      list: (folder) => this.list(joined(root, folder)).map(({ name, isFolder }) => ({ name, isFolder })),
      text: (written) => {
        const path = joined(root, written)
        const isOwn = [root, this.tree.own].some((folder) => below(folder, path) !== null)
        return isOwn || !posix.basename(path).startsWith('.') ? this.#text(path) : null
      },
      named: (written) => this.#named(root, written.replaceAll('\\', '/')),
      ofPackage: (written) => this.#ofPackage(root, joined(root, written)),
    }
  }

  #ofPackage(root: string, path: string): string | null {
    const own = below(root, path) ?? below(this.tree.own, path)
    if (own === null || !/(?:^|\/)node_modules\//.test(own) || /(?:^|\/)\./.test(own)) return null
    let entry: TreeEntry | undefined = { name: '', isFolder: true }
    let folder = ''
    for (const name of path.split('/')) {
      if (entry?.isFolder !== true) return null
      entry = this.#withPackages
        .getOrInsertComputed(folder, (one) => this.#listed(one))
        .find((one) => one.name === name)
      folder = joined(folder, name)
    }
    const bytes = entry?.isFolder === false && entry.link !== 'outside' ? this.#bytesOf(path) : null
    return bytes && new TextDecoder().decode(bytes)
  }

  #text(path: string): string | null {
    const known = this.texts.get(path)
    if (known !== undefined || this.#entry(path)?.isFolder !== false) return known ?? null
    const bytes = this.#bytesOf(path)
    if (bytes === null) return null
    const text = decodeText(bytes, this.tree.shown(path)).replace(/\r\n?/g, '\n')
    this.texts.set(path, text)
    return text
  }

  #bytesOf(path: string): Uint8Array | null {
    let bytes: Uint8Array | null
    try {
      bytes = this.tree.read(path, MAX_OF_TEXT)
    } catch (error) {
      const values = { path: this.tree.shown(path), reason: (error as Error).message }
      throw refusal(msg('collection.unreadable', values), msg('collection.openPart'))
    }
    if (bytes !== null) this.#count(bytes)
    return bytes
  }

  #named(root: string, written: string): Uint8Array {
    const path = joined(root, written)
    const isVisible = (folder: string): boolean =>
      below(folder, path)
        ?.split('/')
        .every((name) => !name.startsWith('.')) === true
    if (/^(?:\/|[a-z]:)/i.test(written) || ![root, ...this.tree.trusted].some(isVisible))
      throw new Error('it is hidden, or outside the folder of the collection and the current folder')
    const entry = this.#entry(path)
    if (entry?.isFolder === true) throw new Error('it is a folder')
    const bytes = entry === undefined ? null : this.tree.read(path, MAX_BODY_BYTES)
    if (bytes === null) throw new Error(this.unread.get(path) ?? NO_SUCH_FILE)
    this.#count(bytes)
    return bytes
  }

  #count({ length }: Uint8Array): void {
    this.#files += 1
    this.#bytes += length
    if (this.#files > MAX_FILES || this.#bytes > MAX_BYTES) throw this.#tooLarge()
  }

  #entry(path: string): TreeEntry | undefined {
    return this.#entriesOf(parentOf(path)).get(posix.basename(path))
  }

  #entriesOf(folder: string): Map<string, TreeEntry> {
    const known = this.#lists.get(folder)
    if (known !== undefined) return known
    const isTooDeep = folder.split('/').length > MAX_DEPTH
    const listed = isTooDeep || !this.isFolder(folder) ? [] : this.#listed(folder)
    if (isTooDeep) this.unread.set(folder, `it lies more than ${MAX_DEPTH} folders deep`)
    if ((this.#entries += listed.length) > MAX_ENTRIES) throw this.#tooLarge()
    const entries = new Map<string, TreeEntry>()
    for (const entry of listed.filter(({ name }) => !isSkippedFolder(name)).toSorted(byName))
      if (entry.link === 'outside') this.unread.set(joined(folder, entry.name), 'it is a link that leads elsewhere')
      else entries.set(entry.name, entry)
    this.#lists.set(folder, entries)
    return entries
  }

  #listed(folder: string): TreeEntry[] {
    try {
      return this.tree.list(folder)
    } catch (error) {
      this.unread.set(folder, (error as Error).message)
      return []
    }
  }

  #tooLarge(): AppError {
    const [entries, files] = [MAX_ENTRIES.toLocaleString('en'), MAX_FILES.toLocaleString('en')]
    return refusal(
      msg('collection.tooLarge', { entries, files, size: MAX_BYTES / 2 ** 20 }),
      msg('collection.openPart'),
    )
  }
}

function byName(a: TreeEntry, b: TreeEntry): number {
  return a.name < b.name ? -1 : 1
}
