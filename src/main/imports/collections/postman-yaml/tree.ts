import { tracked } from '../../common/accounting.ts'
import { record, text, type Foreign } from '../../common/foreign.ts'
import type { ImportNotes } from '../../common/notes.ts'
import type { CollectionFiles } from '../reader.ts'
import { postmanDocument, requiredDocument } from './documents.ts'
import { definitionIn, REQUEST_ENDING, RESOURCES } from './signs.ts'

/** The folders and requests of a collection, in the order in which Postman sends them. */

export interface TreeNode {
  name: string
  /** With the names of its folders. */
  place: string
  fields: Foreign
  /** For `noteUnread`: a list with the fields under the name of their place. */
  document: unknown
  /** Undefined for a request. */
  children?: TreeNode[]
}

/** @param part the file or folder to read, with the folders around it; `''` for all. */
export function readTree(files: CollectionFiles, name: string, part: string, notes: ImportNotes): TreeNode {
  const isWanted = (path: string): boolean =>
    part === '' || `${path}/`.startsWith(`${part}/`) || part.startsWith(`${path}/`)
  const folderAt = (folder: string, written: string, above: readonly string[] | null): TreeNode => {
    const node = nodeOf(definitionAt(files, folder, notes), written, above)
    const names = above === null ? [] : [...above, node.name]
    const children = files.list(folder).flatMap(({ name: own, isFolder }): TreeNode[] => {
      if (own === RESOURCES || !isWanted(folder + own)) return []
      if (isFolder) return [folderAt(`${folder}${own}/`, own, names)].filter((one) => one.children!.length > 0)
      if (!REQUEST_ENDING.test(own)) return []
      const document = postmanDocument(files.text(folder + own) ?? '')
      if (typeof document !== 'string') return [nodeOf(document, own.replace(REQUEST_ENDING, ''), names)]
      notes.skip(folder + own, 'unreadable', { why: document })
      return []
    })
    return { ...node, children: children.toSorted(inOrder) }
  }
  return folderAt('', name, null)
}

/** Postman ignores a definition without its kind. */
function definitionAt(files: CollectionFiles, folder: string, notes: ImportNotes): Foreign {
  const path = definitionIn(files, folder)
  if (path === undefined) return {}
  const document = requiredDocument(files.text(path) ?? '', path)
  if (document['$kind'] === 'collection' || Object.keys(document).length === 0) return document
  notes.skip(path, 'unreadable', { why: 'it lacks "$kind: collection"' })
  return {}
}

/** @param above the names of its folders; null for the collection. */
function nodeOf(written: Foreign, fileName: string, above: readonly string[] | null): TreeNode {
  const name = text(written['name']) || fileName
  const place = above === null ? 'collection' : [...above, name].join(' / ')
  const document = tracked([{ ...written, name: place }])
  return { name, place, fields: record(document[0]), document }
}

/** Folders and requests are mixed. A missing number counts as 0, and names decide by their code units. */
function inOrder(a: TreeNode, b: TreeNode): number {
  const orderOf = ({ fields }: TreeNode): number => Number(text(fields['order'])) || 0
  return orderOf(a) - orderOf(b) || (a.name < b.name ? -1 : Number(a.name > b.name))
}
