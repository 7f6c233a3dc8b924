import { hash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { isAbsolute, join, relative, sep } from 'node:path'
import { isRecord } from '../../shared/records.ts'
import { isNewFile, isThere, marksOf, pairFiles, readRecord, SAME_FILE } from './folder-record.ts'

/** Which task a file is. The command line asks before each run, so this module imports little. */

export const PROJECTS_FILE = 'projects.json'
export const FILE_ID_PREFIX = 'file-'

/** The content of {@link PROJECTS_FILE}. All paths are real and absolute. */
export interface KnownProjects {
  /** The folder that the desktop app opens at its start. */
  open: string | null
  /** The folders that have been opened as projects. */
  folders: string[]
  /** The folders that the desktop app offers, the latest first. */
  recent: string[]
  /** Paths by task id, for tasks whose id does not follow from their path. */
  paths: Record<string, string>
}

/** The id that the app gives this file. Null unless a project that has been opened would list it. */
export function taskIdOfFile(dataDir: string, realPath: string): string | null {
  const { folders, paths } = readKnownProjects(dataDir)
  const roots = folders.filter((folder) => isListedIn(folder, realPath))
  if (roots.length === 0) return null
  return roots.flatMap((root) => idBeforeMove(dataDir, root, realPath) ?? [])[0] ?? fileIds(paths)(realPath)
}

/** For a file that was moved since its folder was last open. */
function idBeforeMove(dataDir: string, root: string, realPath: string): string | undefined {
  try {
    const { files } = readRecord(dataDir, root)
    const marks = marksOf(root, relative(root, realPath).replaceAll(sep, '/'))
    if (marks === null || !isNewFile(marks, files)) return undefined
    const gone = files.filter(({ path }) => !isThere(join(root, path)))
    return [...pairFiles(gone, [marks], SAME_FILE).keys()][0]?.id
  } catch {
    return undefined
  }
}

export function readKnownProjects(dataDir: string): KnownProjects {
  return upgradeProjects(readJson(join(dataDir, PROJECTS_FILE)))
}

/** Converts the file of any release to today's format, and leaves out what is damaged. */
function upgradeProjects({ open, folders, recent, paths }: Record<string, unknown>): KnownProjects {
  const isText = (value: unknown): value is string => typeof value === 'string'
  const entries = Object.entries(isRecord(paths) ? paths : {})
  return {
    open: isText(open) ? open : null,
    // Release 0.2.0 has only the last folder.
    folders: [folders ?? open].flat().filter(isText),
    recent: [recent].flat().filter(isText),
    paths: Object.fromEntries(entries.filter((entry): entry is [string, string] => isText(entry[1]))),
  }
}

/** Returns the function that finds the id of an absolute path. */
export function fileIds(paths: KnownProjects['paths']): (path: string) => string {
  const assigned = new Map(Object.entries(paths).map(([id, path]) => [path, id]))
  return (path) => {
    if (assigned.has(path)) return assigned.get(path)!
    let id = path
    // A renamed file has taken the id of its former path along.
    do id = FILE_ID_PREFIX + hash('sha256', id).slice(0, 20)
    while (Object.hasOwn(paths, id))
    return id
  }
}

/** Folders of other programs, such as `.git`. They contain no tasks, and are never written to. */
export function isForeignFolder(name: string): boolean {
  return name.startsWith('.') || name === 'node_modules'
}

function isListedIn(folder: string, path: string): boolean {
  const within = relative(folder, path)
  // `..` begins with a dot too.
  return within !== '' && !isAbsolute(within) && !within.split(sep).some(isForeignFolder)
}

/** Empty if the file is missing or damaged. */
function readJson(path: string): Record<string, unknown> {
  try {
    const value: unknown = JSON.parse(readFileSync(path, 'utf8'))
    return isRecord(value) ? value : {}
  } catch {
    return {}
  }
}
