import { existsSync } from 'node:fs'
import { homedir, tmpdir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { isWithin, realPathOf } from '../../system/real-paths.ts'

const REPOSITORIES = ['.git', '.hg', '.svn']
const MANIFESTS = ['package.json', 'go.mod', 'pom.xml', 'build.gradle', 'pyproject.toml', 'Cargo.toml', 'composer.json']
const SYSTEM_FOLDER =
  /^(?:\/private)?\/(?:etc|var(?:\/lib|\/tmp)?|usr|opt|srv|mnt|media|run|dev|tmp|root|Volumes|(?:home|Users)(?:\/[^/]+)?)$/
/** Entries of the home folder that hold the settings and credentials of programs. */
export const PRIVATE_ENTRY: RegExp = /^(?:\.(?!env\b).*|AppData|Library)$/i
const PERSONAL_FOLDER = /^(?:Desktop|Documents|Downloads|OneDrive.*)$/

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
