import { posix } from 'node:path'
import { isSkippedFolder, type GivenFile } from '../../../shared/imports/collection-formats.ts'
import type { FolderEntry } from './reader.ts'

/** The files among which a collection is looked for. Paths are normalised, have `/`, and begin at the top, which is `''`. */
export interface FileTree {
  /** The file or folder that the user has named. */
  opened: string
  /** In any order; empty if there is no such folder. */
  list(folder: string): TreeEntry[]
  /** Null if there is no such file. Throws an Error whose message is the reason if it cannot be read. */
  read(path: string, max: number): Uint8Array | null
  /** The folders whose files a request may name, besides that of its collection. */
  trusted: readonly string[]
  /** The folder within which hidden files such as `.env` belong to a collection. */
  own: string
  /** The name of the top. */
  name: string
  /** The path as the user would write it. */
  shown(path: string): string
}

export interface TreeEntry extends FolderEntry {
  /** `outside`: a link that is not followed. */
  link?: 'inside' | 'outside'
}

export function joined(...paths: string[]): string {
  const path = posix.join('.', ...paths).replace(/\/$/, '')
  return path === '.' ? '' : path
}

export function parentOf(path: string): string {
  return path.slice(0, Math.max(path.lastIndexOf('/'), 0))
}

/** The rest of a path after a folder, or null if it is not within that folder. */
export function below(folder: string, path: string): string | null {
  if (folder === '' || path === folder) return path.slice(folder.length)
  return path.startsWith(`${folder}/`) ? path.slice(folder.length + 1) : null
}

/** The files that a browser has sent. Without any, the tree for a pasted text. */
export function givenTree(files: readonly GivenFile[]): FileTree {
  const folders = new Map<string, Map<string, TreeEntry>>()
  const contents = new Map<string, string | undefined>()
  for (const { path, base64 } of files) {
    const names = path.split('/').filter((name) => !['', '.', '..'].includes(name))
    if (names.some(isSkippedFolder)) continue
    contents.set(names.join('/'), base64)
    for (const [i, name] of names.entries()) {
      const folder = names.slice(0, i).join('/')
      if (!folders.has(folder)) folders.set(folder, new Map())
      folders.get(folder)!.set(name, { name, isFolder: i < names.length - 1 })
    }
  }
  const [only, ...others] = folders.get('')?.values() ?? []
  return {
    opened: only?.isFolder === true && others.length === 0 ? only.name : '',
    list: (folder) => [...(folders.get(folder)?.values() ?? [])],
    read(path) {
      if (!contents.has(path)) return null
      const base64 = contents.get(path)
      if (base64 === undefined) throw new Error('the browser has not sent it; use the app or the command line')
      return Buffer.from(base64, 'base64')
    },
    trusted: [''],
    own: '',
    name: '',
    shown: (path) => path,
  }
}

/** Opens a text as a file in a folder of the tree. It may have been unpacked or pasted, and have had another name. */
export function withOpenedText(tree: FileTree, folder: string, name: string, text: string): FileTree {
  const opened = joined(folder, name)
  return {
    ...tree,
    opened,
    list: (one) =>
      one === folder
        ? [...tree.list(one).filter((entry) => entry.name !== name), { name, isFolder: false }]
        : tree.list(one),
    read: (path, max) => (path === opened ? Buffer.from(text) : tree.read(path, max)),
  }
}
