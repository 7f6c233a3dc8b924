import { existsSync, readFileSync, statSync } from 'node:fs'
import { homedir } from 'node:os'
import { dirname, extname, posix, relative, resolve, sep } from 'node:path'
import { MAX_LOCAL_FILE_BYTES } from '../../../shared/task/script.ts'
import { isReallyWithin, isWithin, realPathOf, realTargetOf } from '../../system/real-paths.ts'
import { containsHome, PRIVATE_ENTRY, projectOf } from './project-folder.ts'

/** Where the files of a script are. Plain data, so that it can be sent to another process. */
export interface ScriptFolders {
  /** Paths of files are relative to this folder. */
  root: string
  /** The script may read the files in these folders: that of its project, and the current one. */
  readable: string[]
  /** The script itself, if the user has named it. It is read even if it is a link to another place. */
  named?: string
  project: string | null
  home: string
  /** Nothing outside of the root can be read, not even through a link. */
  isConfined?: true
  /** The entries of an archive of k6, which replace the disk and the web. */
  archive?: Map<string, Uint8Array>
}

/** A file that k6 would read. The user must be told, even if the script catches the error. */
export class RefusedRead extends Error {}

/**
 * Returns the folders of a script, and its path in them.
 * @param path of the script, as the user wrote it.
 */
export function foldersOf(
  path: string,
  current = process.cwd(),
  home = homedir(),
): { folders: ScriptFolders; file: string } {
  const script = throughFolder(current, resolve(current, path))
  const own = dirname(script)
  const root = isWithin(script, current) ? current : own
  const project = projectOf(own, home)
  // Containers start in `/` and terminals in the home folder, without anybody choosing that.
  const readable = [...new Set([project ?? own, ...(containsHome(current, home) ? [] : [current])])]
  return {
    folders: { root, readable, named: script, project, home: realPathOf(home) },
    file: relative(root, script).split(sep).join('/'),
  }
}

/** Like {@link foldersOf}, for a script that can only read the folder `root`. Both paths are absolute. */
export function confinedFolders(path: string, root: string): { folders: ScriptFolders; file: string } {
  return {
    folders: { root, readable: [root], project: root, home: realPathOf(homedir()), isConfined: true },
    file: relative(root, path).split(sep).join('/'),
  }
}

/**
 * If a link on the path leads to the folder or into it, returns the path by way of the folder. A shell keeps links in
 * `$PWD`, while the system resolves them in the current folder.
 */
function throughFolder(folder: string, path: string): string {
  if (isWithin(path, folder)) return path
  const real = realPathOf(folder)
  let found = path
  for (let above = dirname(path); above !== dirname(above); above = dirname(above)) {
    const target = realPathOf(above)
    if (isWithin(target, real)) found = resolve(folder, relative(real, target), relative(above, path))
  }
  return found
}

/**
 * Reads a file of the script. The message of the error says why it cannot be read.
 * @param file its path with `/`: relative to the root, or absolute.
 * @param room how many more bytes the script may read.
 */
export function readScriptFile(folders: ScriptFolders, file: string, room = MAX_LOCAL_FILE_BYTES): Buffer {
  const { root, archive } = folders
  const checkSize = (size: number): void => {
    if (size > room)
      throw new RefusedRead(`With ${file}, the files of the script are larger than 200 MiB. Keep only what it needs.`)
  }
  if (archive !== undefined) {
    const bytes = archive.get(entryName(root, file))
    if (bytes === undefined) throw new Error(`There is no file ${file} in the archive.`)
    checkSize(bytes.length)
    return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  }
  const path = resolve(root, file)
  if (path !== folders.named) requireReadable(folders, path, file)
  const size = statSync(path, { throwIfNoEntry: false })?.size
  if (size === undefined) throw new Error(`There is no file ${file}.${suggestion(path)}`)
  checkSize(size)
  return readFileSync(path)
}

/** Throws {@link RefusedRead}. The real path decides, because a cloned project can bring links to anywhere. */
function requireReadable({ root, readable, home, isConfined }: ScriptFolders, path: string, file: string): void {
  if (isConfined && !isReallyWithin(path, root)) throw new RefusedRead(`${file} is outside of the project folder.`)
  const refusal = (how: string): RefusedRead =>
    new RefusedRead(
      `${file} ${how} of the script's project and of the current folder. Start Stampede in a folder that contains the file, other than / and your home folder.`,
    )
  if (!readable.some((folder) => isWithin(path, folder))) throw refusal('is outside')
  const real = realTargetOf(path)
  const around = real === null ? [] : readable.map(realPathOf).filter((folder) => isWithin(real, folder))
  if (real === null || around.length === 0) throw refusal('leads through a link to a place outside')
  // Within reach of a script that lies directly in the home folder.
  if (
    isWithin(real, home) &&
    PRIVATE_ENTRY.test(relative(home, real).split(sep)[0]!) &&
    around.every((folder) => isWithin(home, folder))
  )
    throw new RefusedRead(`${file} belongs to the settings in your home folder. Copy it to the folder of the script.`)
  // Within reach of a script whose own folder is `/`. They show the environment variables of other processes.
  if (/^\/(?:proc|sys|dev(?!\/shm\/))\//.test(real) && around.every((folder) => folder === '/'))
    throw new RefusedRead(`${file} belongs to the operating system. Scripts cannot read it.`)
}

/** Suggests adding `.js` or `.ts` if such a file exists. As in k6, imports need the file's extension. */
function suggestion(path: string): string {
  const missing = extname(path) === '' ? ['.js', '.ts'].find((extension) => existsSync(path + extension)) : undefined
  return missing === undefined ? '' : ` Add the extension ${missing}.`
}

/** The name of a file or URL in an archive. There, `C:` is the folder `/C`, and every user is called `nobody`. */
export function entryName(root: string, file: string): string {
  if (file.startsWith('https://')) return file.replace('://', '/')
  const path = posix.resolve(root, file.replace(/^\/?([a-z]):/i, '/$1'))
  return `file${path.replace(/(?<=^(?:\/[a-z])?\/(?:home|Users|Documents and Settings)\/)[^/]+/i, 'nobody')}`
}
