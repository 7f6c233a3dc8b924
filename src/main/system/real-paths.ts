import { lstatSync, readlinkSync, realpathSync } from 'node:fs'
import { basename, dirname, isAbsolute, join, relative, resolve, sep } from 'node:path'

/** Where paths lead through symbolic links, and whether that is within a folder. */

/** As on Linux. */
const MAX_LINKS = 40

/** Like {@link realTargetOf}, but returns the path itself if that cannot be found out. Not for a guard. */
export function realPathOf(path: string): string {
  return realTargetOf(path) ?? path
}

/**
 * Returns the file that reading or writing the path would reach, after all links. Neither the file nor the target of a
 * link need exist. Null if that cannot be found out, as for a loop of links, or a place that this process may not see.
 */
export function realTargetOf(path: string, linksLeft: number = MAX_LINKS): string | null {
  try {
    // The other `realpathSync` looks at each folder above, which a restricted process may not.
    return realpathSync.native(path)
  } catch (error) {
    if (!isMissing(error) || dirname(path) === path || linksLeft === 0) return null
  }
  const folder = realTargetOf(dirname(path), linksLeft)
  if (folder === null) return null
  try {
    if (!lstatSync(path).isSymbolicLink()) return null // it has appeared meanwhile
    return realTargetOf(resolve(folder, readlinkSync(path)), linksLeft - 1)
  } catch (error) {
    return isMissing(error) ? join(folder, basename(path)) : null
  }
}

function isMissing(error: unknown): boolean {
  return ['ENOENT', 'ENOTDIR'].includes((error as NodeJS.ErrnoException).code ?? '')
}

export function isWithin(path: string, folder: string): boolean {
  const way = relative(folder, path)
  return way !== '..' && !way.startsWith(`..${sep}`) && !isAbsolute(way)
}

/**
 * Like {@link isWithin}, but also follows links. The file need not exist.
 * @param folder a real path.
 */
export function isReallyWithin(path: string, folder: string): boolean {
  const real = isWithin(path, folder) ? realTargetOf(path) : null
  return real !== null && isWithin(real, folder)
}
