import { execFileSync } from 'node:child_process'
import { cpSync, existsSync } from 'node:fs'
import { join } from 'node:path'
import { npmCi, root, say, which } from '../../scripts/process.mjs'

const cache = join(root, 'node_modules', '.cache', 'k6')

/** The k6 in PATH, or else the one of conda-forge. */
export function installK6(): string {
  const own = join(cache, 'program', 'bin', 'k6')
  const found = which('k6') ?? (existsSync(own) ? own : null)
  if (found !== null) return found
  if (which('micromamba') === null) throw new Error('These tests need k6, or micromamba to install it.')
  say('Installing k6 …')
  execFileSync('micromamba', ['create', '-y', '-q', '-p', join(cache, 'program'), '-c', 'conda-forge', 'k6'])
  return own
}

/** Installs the bundlers in a folder. The other tests do not need them, so they have their own lock file. */
export function installBundlers(folder: string): void {
  say('Installing the bundlers …')
  cpSync(new URL('bundlers', import.meta.url), folder, { recursive: true })
  if (!npmCi('--prefix', folder)) throw new Error('The bundlers could not be installed.')
}
