import { posix } from 'node:path'
import { AppError, problem } from '../../shared/errors.ts'
import type { CollectionFormat } from '../../shared/imports/collection-formats.ts'
import { msg } from '../../shared/messages/en/imports.ts'
import { refusal } from './common/notes.ts'
import type { BoundedFiles } from './collections/bounded-files.ts'
import { below, joined, parentOf } from './collections/file-tree.ts'
import { collectionKinds } from './collection-kinds.ts'

/** Finds the collection that a file or a folder belongs to, or that a folder contains. */

export interface FoundCollection {
  format: CollectionFormat
  /** Its folder in the tree. */
  root: string
  /** Within that folder. */
  part: string
  /** `file`: it is a collection by itself. `lost`: it belongs to one that was not found. */
  alone?: 'file' | 'lost'
}

type Kinds = ReturnType<typeof collectionKinds>

const MAX_NAMED = 200

export function collectionOfFile(files: BoundedFiles, path: string, format: CollectionFormat): FoundCollection {
  const kinds = collectionKinds(format)
  const alone = kinds[0]?.isRoot === undefined ? 'file' : 'lost'
  return (
    around(files, parentOf(path), path, kinds) ?? { format, root: parentOf(path), part: posix.basename(path), alone }
  )
}

/**
 * Throws AppError `bad-input` unless there is exactly one. With several, each is a problem with the path `collection`.
 * @param chosen one of these problems' messages.
 */
export function collectionOfFolder(files: BoundedFiles, only?: CollectionFormat, chosen?: string): FoundCollection {
  const { opened } = files.tree
  const kinds = collectionKinds(only)
  const outer = around(files, opened, opened, kinds)
  if (outer !== null) return outer
  const exported: string[] = []
  const shown = ({ root, part }: FoundCollection): string => files.tree.shown(joined(root, part))
  const all = within(files, opened, kinds, exported).filter((one) => (chosen ?? shown(one)) === shown(one))
  const [first = loose(files, kinds), second] = all
  const folder = files.tree.shown(opened)
  if (first === undefined)
    throw refusal(
      msg('collection.none', { folder }),
      exported[0] === undefined
        ? msg('collection.kinds')
        : msg('collection.exported', { path: files.tree.shown(exported[0]) }),
    )
  if (second === undefined) return first
  throw new AppError('bad-input', msg('collection.several', { folder, n: all.length }), {
    hint: msg('collection.chooseOne'),
    problems: all.slice(0, MAX_NAMED).map((one) => problem('collection', shown(one))),
  })
}

function rootAt(files: BoundedFiles, folder: string, kinds: Kinds): CollectionFormat | undefined {
  const names = [files.tree.name, ...folder.split('/')].filter((name) => name !== '')
  return kinds.find(({ isRoot }) => isRoot?.(files.from(folder), names) === true)?.format
}

function around(files: BoundedFiles, root: string, path: string, kinds: Kinds): FoundCollection | null {
  const format = rootAt(files, root, kinds)
  if (format !== undefined) return { format, root, part: below(root, path)! }
  return root === '' ? null : around(files, parentOf(root), path, kinds)
}

/** @param exported receives the paths of collections in one JSON file, which are opened by their own name. */
function within(files: BoundedFiles, folder: string, kinds: Kinds, exported: string[]): FoundCollection[] {
  const single = kinds.filter(({ isRoot }) => isRoot === undefined)
  return files.list(folder).flatMap(({ name, isFolder, link }): FoundCollection[] => {
    const path = joined(folder, name)
    if (name.startsWith('.') || link !== undefined) return []
    if (isFolder) {
      const format = rootAt(files, path, kinds)
      return format === undefined ? within(files, path, kinds, exported) : [{ format, root: path, part: '' }]
    }
    if (/postman_collection\.json$/i.test(name)) exported.push(path)
    const format = formatOfFile(files, folder, name, single)
    return format === undefined ? [] : [{ format, root: folder, part: name, alone: 'file' }]
  })
}

/** A folder of a collection whose top is missing, as when only that folder was dropped on a browser. */
function loose(files: BoundedFiles, kinds: Kinds): FoundCollection | undefined {
  const root = files.tree.opened
  const rooted = kinds.filter(({ isRoot }) => isRoot !== undefined)
  const [format] = files
    .list(root)
    .flatMap(({ name, isFolder }) => (isFolder ? [] : (formatOfFile(files, root, name, rooted) ?? [])))
  return format && { format, root, part: '', alone: 'lost' }
}

function formatOfFile(files: BoundedFiles, folder: string, name: string, kinds: Kinds): CollectionFormat | undefined {
  return kinds.find(({ isFile }) => isFile(name, () => files.from(folder).text(name) ?? ''))?.format
}
