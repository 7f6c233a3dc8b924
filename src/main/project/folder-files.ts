import * as fs from 'node:fs'
import { dirname, posix, resolve } from 'node:path'
import { AppError } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/project.ts'
import { isReallyWithin, realPathOf } from '../system/real-paths.ts'
import { replaceFile } from '../system/replace-file.ts'
import { isForeignFolder } from './file-ids.ts'

/** All access to the files of a project. `root` is the real path of its folder; other paths are relative to it. */

/** Returns the absolute path. Throws AppError `bad-input` if the path, or a link on it, leads out of the folder. */
export function inside(root: string, path: string): string {
  const absolute = resolve(root, path)
  if (isReallyWithin(absolute, root)) return absolute
  throw new AppError('bad-input', msg('project.outside', { path }), { hint: msg('project.copyInside') })
}

/** Throws AppError `store-unavailable` if the folder is gone. It would look empty, and a write would create it again. */
export function requireFolder(root: string): void {
  if (!isFolder(root))
    throw new AppError('store-unavailable', msg('project.missing', { path: root }), { hint: msg('project.bringBack') })
}

export function isFolder(path: string): boolean {
  return statOf(path)?.isDirectory() === true
}

/** Null if there is no regular file. */
export function readInside(root: string, path: string): Buffer | null {
  const absolute = inside(root, path)
  return statOf(absolute)?.isFile() === true ? fs.readFileSync(absolute) : null
}

export function statOf(path: string): fs.Stats | undefined {
  try {
    return fs.statSync(path, { throwIfNoEntry: false })
  } catch {
    return undefined
  }
}

/** A text that changes whenever the file does. */
export function stampOf(root: string, path: string): string {
  const stats = statOf(resolve(root, path))
  return stats === undefined ? '' : `${stats.ino} ${stats.size} ${stats.mtimeMs} ${stats.ctimeMs}`
}

/** Throws AppError `bad-input` for a path that must not be written, or `store-unavailable`. */
export function writeAtomically(root: string, path: string, content: string | Uint8Array, mode = 0o666): void {
  const target = realPathOf(inside(root, path))
  if (dirname(target).slice(root.length).split(/[\\/]/).some(isForeignFolder))
    throw new AppError('bad-input', msg('project.reserved', { path }))
  try {
    fs.mkdirSync(dirname(target), { recursive: true })
    replaceFile(target, content, mode)
  } catch (cause) {
    const reason = String((cause as NodeJS.ErrnoException).code)
    throw new AppError('store-unavailable', msg('project.notWritten', { path, reason }), { cause })
  }
}

/** Writes a file with secrets: only this user can read it, and git ignores it. */
export function writePrivately(root: string, path: string, content: string | Uint8Array): void {
  ignoreInGit(root, path)
  writeAtomically(root, path, content, 0o600)
}

export function ignoreInGit(root: string, path: string): void {
  const { list, line, text } = ignoreRule(root, path)
  const end = text.includes('\r\n') ? '\r\n' : '\n'
  if (!isPrivate(root, path))
    writeAtomically(root, list, `${text}${text === '' || text.endsWith('\n') ? '' : end}${line}${end}`)
}

export function isPrivate(root: string, path: string): boolean {
  const { line, text } = ignoreRule(root, path)
  return text.split(/\r?\n/).includes(line)
}

function ignoreRule(root: string, path: string): { list: string; line: string; text: string } {
  const list = posix.join(posix.dirname(path), '.gitignore')
  const line = `/${posix.basename(path).replace(/[\\*?[ ]/g, '\\$&')}`
  return { list, line, text: readInside(root, list)?.toString() ?? '' }
}

/** Returns the first of `a.csv`, `a-2.csv`, … that `fits`. */
export function numberedPath(path: string, fits: (path: string) => boolean): string {
  const { dir, name, ext } = posix.parse(path)
  for (let n = 1; ; n++) {
    const numbered = posix.join(dir, n === 1 ? `${name}${ext}` : `${name}-${n}${ext}`)
    if (fits(numbered)) return numbered
  }
}

export function isFree(root: string, path: string): boolean {
  return fs.lstatSync(resolve(root, path), { throwIfNoEntry: false }) === undefined
}
