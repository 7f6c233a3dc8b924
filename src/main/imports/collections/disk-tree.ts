import { existsSync, readdirSync, readFileSync, realpathSync, statSync, type Dirent } from 'node:fs'
import { homedir } from 'node:os'
import { basename, dirname, isAbsolute, join, relative, sep } from 'node:path'
import { isSkippedFolder } from '../../../shared/imports/collection-formats.ts'
import type { FileTree, TreeEntry } from './file-tree.ts'

/**
 * The files around a path on the disk, up to the top of their repository. Without one, up to the last folder below the home
 * folder or the root of the disk, so that a downloaded file cannot reach the user's own settings.
 * @param current the current folder of a command. An app has none that the user has chosen.
 */
export function diskTree(path: string, current?: string): FileTree {
  const real = realpathSync.native(path)
  const folder = statSync(real).isDirectory() ? real : dirname(real)
  const around = foldersAround(folder)
  const repository = around.find((one) => existsSync(join(one, '.git')))
  const [top, own] = [repository ?? around.at(-1)!, repository ?? folder]
  const inTree = (one: string): string => relative(top, one).replaceAll(sep, '/')
  const here = current === undefined ? folder : realpathSync.native(current)
  return {
    opened: inTree(real),
    list: (one) => entriesOf(join(top, one), own),
    read: (one, max) => bytesOf(join(top, one), max),
    trusted: [folder, isWithin(here, top) ? top : here].filter((one) => isWithin(top, one)).map(inTree),
    own: inTree(own),
    name: basename(top),
    shown: (one) => join(path, relative(real, join(top, one))),
  }
}

/** Begins with the folder itself. */
function foldersAround(folder: string): string[] {
  const parent = dirname(folder)
  const home = existsSync(homedir()) ? realpathSync.native(homedir()) : ''
  const isLast = [folder, parent].includes(home) || dirname(parent) === parent
  return isLast ? [folder] : [folder, ...foldersAround(parent)]
}

function isWithin(folder: string, path: string): boolean {
  const rest = relative(folder, path)
  return !isAbsolute(rest) && rest.split(sep)[0] !== '..'
}

function entriesOf(folder: string, own: string): TreeEntry[] {
  let entries: Dirent[]
  try {
    entries = readdirSync(folder, { withFileTypes: true })
  } catch (cause) {
    throw new Error(reasonOf(cause), { cause })
  }
  return entries.flatMap((entry): TreeEntry[] => {
    const { name } = entry
    if (entry.isSymbolicLink()) return [linkEntry(folder, name, own)]
    return entry.isFile() || entry.isDirectory() ? [{ name, isFolder: entry.isDirectory() }] : []
  })
}

/** A link must not make visible what is hidden, nor lead to a folder that contains it. */
function linkEntry(folder: string, name: string, own: string): TreeEntry {
  const outside = { name, isFolder: false, link: 'outside' } as const
  if (!existsSync(join(folder, name))) return outside
  const target = realpathSync.native(join(folder, name))
  const stats = statSync(target)
  const isHidden = (one: string): boolean => isSkippedFolder(one) || (one.startsWith('.') && !name.startsWith('.'))
  const isSound =
    isWithin(own, target) &&
    !isWithin(target, realpathSync.native(folder)) &&
    !relative(own, target).split(sep).some(isHidden) &&
    (stats.isFile() || stats.isDirectory())
  return isSound ? { name, isFolder: stats.isDirectory(), link: 'inside' } : outside
}

function bytesOf(path: string, max: number): Uint8Array {
  try {
    if (statSync(path).size <= max) return readFileSync(path)
  } catch (cause) {
    throw new Error(reasonOf(cause), { cause })
  }
  throw new Error(`it is larger than ${max / 2 ** 20} MiB`)
}

function reasonOf(cause: unknown): string {
  const { code } = cause as NodeJS.ErrnoException
  return code === 'EACCES' || code === 'EPERM' ? 'no permission' : String(code ?? cause)
}
