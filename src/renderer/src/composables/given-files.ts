import { AppError } from '../../../shared/errors.ts'
import {
  isSkippedFolder,
  MAX_GIVEN_BYTES,
  MAX_GIVEN_FILES,
  type GivenFile,
} from '../../../shared/imports/collection-formats.ts'
import { msg } from '../../../shared/messages/en/imports.ts'
import { roughText } from '../../../shared/text-encoding.ts'

/**
 * Prepares the folder of a collection in a browser, which knows no paths on the disk. The folder may be a whole repository,
 * and the console on another machine, so it gets the contents only of the files that a collection can need.
 */

export interface FolderFile {
  path: string
  open: () => Promise<File>
}

/** Requests, settings and environments. */
const OF_COLLECTION =
  /\.(?:bru|http|rest|ya?ml|env)$|(?:^|\/)(?:\.env[\w.-]*|bruno\.json|\.vscode\/settings\.json)$|\.(?:env|environment|globals)\.json/i
const WORD = /[\p{L}\d_.-]+/gu

export function isRequestFileName(name: string): boolean {
  return /\.(?:bru|http|rest|request\.ya?ml)$/i.test(name)
}

/** @param files as a file field for folders gives them, or several single files. */
export function pickedFiles(files: readonly File[]): FolderFile[] {
  return files
    .map((file) => ({ path: file.webkitRelativePath || file.name, open: () => Promise.resolve(file) }))
    .filter(({ path }) => !path.split('/').some(isSkippedFolder))
}

/** Stops a little above the limit, for which {@link givenFiles} refuses the folder. */
export async function droppedFiles(top: FileSystemDirectoryEntry, signal: AbortSignal): Promise<FolderFile[]> {
  const found: FolderFile[] = []
  const folders = [top]
  for (const folder of folders) {
    const reader = folder.createReader()
    const next = (): Promise<FileSystemEntry[]> => new Promise((resolve, reject) => reader.readEntries(resolve, reject))
    // Each call returns only some of the entries.
    for (let entries = await next(); entries.length > 0; entries = await next()) {
      signal.throwIfAborted()
      for (const entry of entries.filter(({ name }) => !isSkippedFolder(name))) {
        const open = (): Promise<File> =>
          new Promise((resolve, reject) => (entry as FileSystemFileEntry).file(resolve, reject))
        if (entry.isDirectory) folders.push(entry as FileSystemDirectoryEntry)
        else found.push({ path: entry.fullPath.slice(1), open })
      }
      if (found.length > MAX_GIVEN_FILES) return found
    }
  }
  return found
}

/** Reads the files of collections, then those whose names these mention. Throws AppError `bad-input`. */
export async function givenFiles(files: readonly FolderFile[], signal: AbortSignal): Promise<GivenFile[]> {
  if (files.length > MAX_GIVEN_FILES)
    throw new AppError('bad-input', msg('collection.tooManyFiles', { most: MAX_GIVEN_FILES.toLocaleString('en') }), {
      hint: msg('collection.openPart'),
    })
  const contents = new Map<FolderFile, string | undefined>()
  const words = new Set<string>()
  let left = MAX_GIVEN_BYTES
  let wanted = files.filter(({ path }) => OF_COLLECTION.test(path))
  while (wanted.length > 0) {
    for (const one of wanted) {
      signal.throwIfAborted()
      const file = await one.open()
      const bytes = file.size > left ? undefined : new Uint8Array(await file.arrayBuffer())
      contents.set(one, bytes && bytes.toBase64())
      left -= bytes?.length ?? 0
      // Other YAML files, such as those of a pipeline, mention what no collection needs.
      const mayName =
        isRequestFileName(one.path) || /(?:collection|folder|definition)\.ya?ml$|\.(?:c?js|yml)$/.test(one.path)
      if (bytes !== undefined && mayName) for (const [word] of roughText(bytes).matchAll(WORD)) words.add(word)
    }
    wanted = files.filter((one) => !contents.has(one) && isMentioned(one.path, words))
  }
  return files.map((one) => {
    const base64 = contents.get(one)
    return base64 === undefined ? { path: one.path } : { path: one.path, base64 }
  })
}

/** Scripts name their modules without the ending. */
function isMentioned(path: string, words: ReadonlySet<string>): boolean {
  const name = path.match(WORD)?.at(-1) ?? ''
  return words.has(name) || words.has(name.replace(/\.(?:c?js|json)$/, ''))
}
