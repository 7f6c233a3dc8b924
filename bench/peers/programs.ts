import { spawnSync } from 'node:child_process'
import { accessSync, constants, existsSync, readFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { installWithoutServices } from '../../scripts/test-tools.mjs'
import { inRepository } from '../bench-context.ts'

/** Required programs, and the Debian packages that contain them. */
const NEEDED = {
  wrk: 'wrk',
  nginx: 'nginx-light',
  taskset: 'util-linux',
  time: 'time',
  perl: 'perl-base',
  openssl: 'openssl',
  h2load: 'nghttp2-client',
}
/** Other tools that Debian has. (Its `bombardier` is a game.) */
const DEBIAN_PEERS = { ab: 'apache2-utils', hey: 'hey', siege: 'siege' }
const AUTOCANNON = '9.0.0'

/** Path of a program: from the environment variable, otherwise from PATH; null if there is none. */
export function findProgram(name: string, variable: string, env: NodeJS.ProcessEnv = process.env): string | null {
  if (env[variable]) return env[variable]
  const folders = [...(env['PATH'] ?? '').split(delimiter), '/usr/sbin', '/usr/bin']
  return folders.map((folder) => join(folder, name)).find(isExecutable) ?? null
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK)
    return true
  } catch {
    return false
  }
}

/** `npm run test:peers` uses the same folder. */
const K6_FOLDER = inRepository('node_modules', '.cache', 'k6', 'program')

/** The k6 that the variable K6 names, the one on PATH, or the one of {@link installK6}; null if there is none. */
export function findK6(): string | null {
  const own = join(K6_FOLDER, 'bin', 'k6')
  return findProgram('k6', 'K6') ?? (isExecutable(own) ? own : null)
}

/** Installs k6 from conda-forge, if there is no k6 but micromamba. */
export function installK6(say: (line: string) => void): void {
  if (findK6() !== null || findProgram('micromamba', '') === null) return
  say('Installing k6 from conda-forge …')
  const packages = ['--override-channels', '--channel', 'conda-forge', 'k6']
  spawnSync('micromamba', ['create', '--yes', '--quiet', '--prefix', K6_FOLDER, ...packages], {
    stdio: ['ignore', 2, 2],
  })
}

/** Installs missing programs if this is Debian and the user is root. Otherwise throws an error that names them. */
export function haveNeeded(withPeers: boolean): void {
  if (withPeers) installMissing(DEBIAN_PEERS)
  const missing = installMissing(NEEDED)
  if (missing.length > 0)
    throw new Error(`The benchmarks need ${missing.join(', ')}. Debian: sudo apt-get install ${missing.join(' ')}`)
}

/** Returns the packages that are still missing. */
function installMissing(programs: Record<string, string>): string[] {
  const missing = (): string[] =>
    Object.keys(programs)
      .filter((name) => findProgram(name, '') === null)
      .map((name) => programs[name] ?? name)
  const wanted = missing()
  if (wanted.length === 0 || process.getuid?.() !== 0 || findProgram('apt-get', '') === null) return wanted
  installWithoutServices(wanted)
  return missing()
}

/**
 * The script of autocannon. It is installed into a separate folder, not among our packages. Null if npm cannot download
 * it.
 */
export function haveAutocannon(say: (line: string) => void): { script: string; version: string } | null {
  const folder = inRepository('.bench', 'peers')
  const home = join(folder, 'node_modules', 'autocannon')
  if (!existsSync(join(home, 'package.json'))) {
    say(`Fetching autocannon ${AUTOCANNON} into .bench/peers …`)
    spawnSync(
      'npm',
      [
        'install',
        '--prefix',
        folder,
        '--no-audit',
        '--no-fund',
        '--loglevel=error',
        '--fetch-retries=1',
        '--fetch-timeout=20000',
        `autocannon@${AUTOCANNON}`,
      ],
      { stdio: ['ignore', 2, 2] },
    )
  }
  if (!existsSync(join(home, 'package.json'))) return null
  const { version } = JSON.parse(readFileSync(join(home, 'package.json'), 'utf8')) as { version: string }
  return { script: join(home, 'autocannon.js'), version }
}
