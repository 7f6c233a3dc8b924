import { existsSync, lstatSync, readlinkSync, realpathSync } from 'node:fs'
import { homedir, tmpdir } from 'node:os'
import { basename, dirname, isAbsolute, join, relative, resolve, sep } from 'node:path'

const REPOSITORIES = ['.git', '.hg', '.svn']
const MANIFESTS = ['package.json', 'go.mod', 'pom.xml', 'build.gradle', 'pyproject.toml', 'Cargo.toml', 'composer.json']
const SYSTEM_FOLDER =
  /^(?:\/private)?\/(?:etc|var(?:\/lib|\/tmp)?|usr|opt|srv|mnt|media|run|dev|tmp|root|Volumes|(?:home|Users)(?:\/[^/]+)?)$/
/** Entries of the home folder that hold the settings and credentials of programs. */
export const PRIVATE_ENTRY: RegExp = /^(?:\.(?!env\b).*|AppData|Library)$/i
const PERSONAL_FOLDER = /^(?:Desktop|Documents|Downloads|OneDrive.*)$/
/** As on Linux. */
const MAX_LINKS = 40

/**
 * Returns the folder of the project that a script belongs to: its repository, or else the outermost folder with a file
 * such as package.json, or else the folder above its own. Null if its own folder holds unrelated things.
 */
export function projectOf(folder: string, home: string = homedir()): string | null {
  const candidates: string[] = []
  for (let above = folder; !isGeneral(above, home); above = dirname(above)) candidates.push(above)
  const has = (names: string[]) => (place: string) => names.some((name) => existsSync(join(place, name)))
  return (
    candidates.find(has(REPOSITORIES)) ??
    candidates.slice(1).findLast(has(MANIFESTS)) ??
    candidates[1] ??
    candidates[0] ??
    null
  )
}

function isGeneral(folder: string, home: string): boolean {
  const real = realPathOf(folder)
  if (dirname(folder) === folder || containsHome(real, home)) return true
  if (SYSTEM_FOLDER.test(real) || real === realPathOf(tmpdir())) return true
  return (
    dirname(real) === realPathOf(home) && [PRIVATE_ENTRY, PERSONAL_FOLDER].some((name) => name.test(basename(real)))
  )
}

/** Whether this is the home folder or one above it, such as `/`. */
export function containsHome(folder: string, home: string): boolean {
  return isWithin(realPathOf(home), realPathOf(folder))
}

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
