import { hash } from 'node:crypto'
import { readFileSync, realpathSync, statSync } from 'node:fs'
import { join, posix } from 'node:path'
import type { DeletedTask } from '../../shared/contract/bin.ts'
import { isRecord } from '../../shared/records.ts'

/** What a project folder looked like when it was last open. By this, it and its files are recognized after a move. */

export interface FolderRecord {
  identity: string
  /** The names under which its secrets are stored: its own, and then those that it had at former places. */
  secretScopes: string[]
  files: SeenFile[]
  /** Missing folders of which the user has said that they are other projects. */
  declined: string[]
  /** Its deleted task files. */
  bin: BinnedFile[]
  /** The key of the versions of its tasks, so that nobody can test a guessed secret against them. */
  versionKey?: string
}

export interface BinnedFile extends Required<DeletedTask> {
  /** Names the file with its content in the data folder, and its secrets. */
  key: string
}

export interface FileMarks {
  /** Relative to the folder, with `/`. */
  path: string
  identity: string
  /** Hash of the content. */
  content: string
}

export interface SeenFile extends FileMarks {
  id: string
  /** Of the entry from which the marks were taken. */
  version: string
  /** Of the task; empty for a broken file. */
  name: string
  isGone?: boolean
  /** A new file that may be this one. The user decides. */
  maybeAt?: string | undefined
}

/** Relative to the data folder. */
export function recordPath(root: string): string {
  return `projects/${hash('sha256', root).slice(0, 20)}.json`
}

/** A missing or damaged record is empty. Other errors are thrown, so that a locked one is not overwritten. */
export function readRecord(dataDir: string, root: string): FolderRecord {
  const empty = { identity: '', secretScopes: [root], files: [], declined: [], bin: [] }
  try {
    const read: unknown = JSON.parse(readFileSync(join(dataDir, recordPath(root)), 'utf8'))
    const isWhole = isRecord(read) && ['secretScopes', 'files', 'declined'].every((name) => Array.isArray(read[name]))
    return isWhole ? { ...empty, ...read } : empty
  } catch (error) {
    if (error instanceof SyntaxError || isMissing(error)) return empty
    throw error
  }
}

/**
 * Stays the same when a file or folder is moved on its disk, and differs for a copy. Inode numbers are reused, so it is
 * empty if the file system has no creation times.
 */
export function identityOf(path: string): string {
  try {
    const { ino, birthtimeNs } = statSync(path, { bigint: true })
    return ino === 0n || birthtimeNs === 0n ? '' : `${ino} ${birthtimeNs}`
  } catch {
    return ''
  }
}

/** False also if only a link is left at a real path, or if its spelling has changed. */
export function isThere(path: string): boolean {
  try {
    return realpathSync.native(path) === path
  } catch (error) {
    return !isMissing(error)
  }
}

export function isMissing(error: unknown): boolean {
  const { code } = error as NodeJS.ErrnoException
  return code === 'ENOENT' || code === 'ENOTDIR'
}

/** Null if the file cannot be read. */
export function marksOf(root: string, path: string): FileMarks | null {
  const absolute = join(root, path)
  try {
    if (!statSync(absolute).isFile()) return null
    return { path, identity: identityOf(absolute), content: hash('sha256', readFileSync(absolute), 'base64url') }
  } catch {
    return null
  }
}

/** Whether a file is neither known nor has just come back. */
export function isNewFile({ path, content }: FileMarks, seen: readonly SeenFile[]): boolean {
  return !seen.some((one) => one.path === path && (one.isGone !== true || one.content === content))
}

/** What shows that a new file is a missing one, strongest first. */
export const SAME_FILE: readonly ((file: FileMarks) => string)[] = [
  ({ identity }) => identity,
  ({ content, path }) => `${content} ${posix.basename(path)}`,
  ({ content }) => content,
]

/** Pairs missing files with new ones. A sign counts if exactly one file on each side has it. */
export function pairFiles<T, Gone extends T, Added extends T>(
  gone: readonly Gone[],
  added: readonly Added[],
  signs: readonly ((file: T) => string)[],
): Map<Gone, Added> {
  const pairs = new Map<Gone, Added>()
  for (const sign of signs) {
    const taken = new Set(pairs.values())
    const candidates = uniqueBy(
      added.filter((one) => !taken.has(one)),
      sign,
    )
    for (const [key, from] of uniqueBy(
      gone.filter((one) => !pairs.has(one)),
      sign,
    )) {
      const to = candidates.get(key) ?? null
      if (key !== '' && from !== null && to !== null) pairs.set(from, to)
    }
  }
  return pairs
}

/** Null for a sign that several files have. */
function uniqueBy<T>(files: readonly T[], sign: (file: T) => string): Map<string, T | null> {
  const found = new Map<string, T | null>()
  for (const file of files) found.set(sign(file), found.has(sign(file)) ? null : file)
  return found
}
