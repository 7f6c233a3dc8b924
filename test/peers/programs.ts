// Installs and runs the programs that the cases compare.
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { npmCi, quietChild, root, say, which } from '../../scripts/process.mjs'
import { haveTestTools } from '../../scripts/test-tools.mjs'

/** Gets an empty folder. Throws if the tools differ, and otherwise says in a few words what was compared. */
export type Case = (folder: string) => Promise<string>
export type Cases = Record<string, Case>

/** Thrown for a tool that the contributor has to provide. Its message says how. */
export class Skipped extends Error {}

export const STAMPEDE = [process.execPath, join(root, 'out', 'main', 'cli.js'), 'run', '--allow-saturated']
export const CACHE = join(root, 'node_modules', '.cache', 'peers')
export const TIME_LIMIT_MS = 180_000

export function writeFiles(folder: string, files: Record<string, string>): void {
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), content)
  }
}

export function runIn(
  folder: string,
  [program = '', ...args]: string[],
  variables: Record<string, string> = {},
): Promise<{ code: number; output: string }> {
  const env = { ...process.env, STAMPEDE_DATA_DIR: join(folder, '.data'), ...variables }
  return quietChild(program, args, { cwd: folder, env, timeout: TIME_LIMIT_MS })
}

/**
 * Installs the packages of a folder with its own lock file once, and returns their `node_modules`. The other tests do
 * not need them.
 */
export function installPackages(source: string): string {
  const lock = createHash('sha256').update(readFileSync(join(source, 'package-lock.json')))
  const folder = join(CACHE, `${basename(source)}-${lock.digest('hex').slice(0, 8)}`)
  if (!existsSync(join(folder, 'node_modules', '.package-lock.json'))) {
    say(`Installing ${basename(source)} …`)
    for (const file of ['package.json', 'package-lock.json']) cpSync(join(source, file), join(folder, file))
    if (!npmCi('--prefix', folder)) throw new Error(`The packages in ${source} could not be installed.`)
  }
  return join(folder, 'node_modules')
}

/** Installs packages of conda-forge once, and returns the path of one of their programs. */
export function installProgram(program: string, packages: string[]): string {
  const prefix = join(CACHE, program)
  const path = join(prefix, 'bin', program)
  if (existsSync(path)) return path
  if (which('micromamba') === null) throw new Error(`These tests need micromamba to install ${program}.`)
  say(`Installing ${packages.join(' and ')} …`)
  execFileSync('micromamba', ['create', '-y', '-q', '-p', prefix, '-c', 'conda-forge', ...packages])
  return path
}

export function installRedis(): void {
  if (!haveTestTools({ 'redis-server': 'redis-server' })) throw new Error('Redis is missing.')
}
