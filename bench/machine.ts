import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { availableParallelism, cpus, loadavg, release, totalmem } from 'node:os'
import { installedElectron } from '../scripts/test-electron.mjs'
import { inRepository } from './bench-context.ts'
import { isLoud, watchNoise, type Noise } from './noise.ts'
import { GROUPS_WITH_K6, type Options } from './options.ts'
import { findK6 } from './peers/programs.ts'
import { setTimeout as sleep } from 'node:timers/promises'

const NO_OPTIONS = { groups: [], against: null, electron: false }

/** The conditions of the measurement, as pairs for a list. */
export function describeMachine(
  cores: { server: number; client: number },
  { groups, against, electron }: Pick<Options, 'groups' | 'against' | 'electron'> = NO_OPTIONS,
): [string, string][] {
  const peers: [string, string][] = []
  if (groups.some((group) => GROUPS_WITH_K6.includes(group)))
    peers.push(['k6', firstLine(findK6() ?? 'k6', ['version']).replace(/^k6 v?(\S+).*$/, '$1')])
  if (groups.includes('cpu')) peers.push(['autocannon', autocannonVersion()])
  return [
    [
      'machine',
      `${availableParallelism()} × ${cpus()[0]?.model.trim() ?? 'unknown'}, ${Math.round(totalmem() / 2 ** 30)} GiB; server on core ${cores.server}, clients on core ${cores.client}`,
    ],
    ['kernel', `Linux ${release()}`],
    ['Node', electron ? electronsNode() : process.versions.node],
    ['stampede', ownVersion()],
    ...(against === null ? [] : [['compared with', commitOf(against) ?? 'another checkout'] as [string, string]]),
    ['nginx', firstLine('nginx', ['-v']).replace(/^.*nginx\//, '')],
    ['wrk', firstLine('wrk', ['-v']).replace(/^wrk (\S+).*$/, '$1')],
    ...peers,
    ['load average', `${loadavg()[2]?.toFixed(1)} over the last 15 minutes; the benchmark itself causes 1 to 3`],
    ['date', new Date().toISOString().slice(0, 16).replace('T', ' ') + ' UTC'],
  ]
}

function electronsNode(): string {
  const { binary, version } = installedElectron()!
  return `${firstLine('env', ['ELECTRON_RUN_AS_NODE=1', binary, '-p', 'process.versions.node'])} of Electron ${version}`
}

export function ownVersion(): string {
  const { version } = JSON.parse(readFileSync(inRepository('package.json'), 'utf8')) as { version: string }
  const commit = commitOf(inRepository())
  return commit === null ? version : `${version}, commit ${commit}`
}

/** Null if the folder is not a Git checkout. */
export function commitOf(checkout: string): string | null {
  const git = (...args: string[]): string =>
    execFileSync('git', ['-C', checkout, ...args], { encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] }).trim()
  try {
    return `${git('rev-parse', '--short', 'HEAD')}${git('status', '--porcelain', 'src') === '' ? '' : ' with changes'}`
  } catch {
    return null
  }
}

function autocannonVersion(): string {
  const manifest = inRepository('.bench', 'peers', 'node_modules', 'autocannon', 'package.json')
  return existsSync(manifest)
    ? (JSON.parse(readFileSync(manifest, 'utf8')) as { version: string }).version
    : 'not available'
}

/** wrk prints its version to stdout and exits with an error; nginx prints it to stderr. */
function firstLine(program: string, args: string[]): string {
  const { stdout, stderr } = spawnSync(program, args, {
    encoding: 'utf8',
    env: { ...process.env, PATH: `${process.env['PATH']}:/usr/sbin` },
  })
  return `${stdout ?? ''}${stderr ?? ''}`.split('\n')[0] ?? ''
}

/** Chooses the cores for servers and clients: the first two, or those in the environment variables. */
export function chooseCores(
  env: NodeJS.ProcessEnv = process.env,
  available: number = availableParallelism(),
): { server: number; client: number } {
  return { server: Number(env['SERVER_CORE'] ?? 0), client: Number(env['CLIENT_CORE'] ?? (available > 1 ? 1 : 0)) }
}

/** Measures the load of the machine before the benchmarks. */
export async function idleNoise(): Promise<Noise & { loud: boolean }> {
  const endNoise = watchNoise([])
  await sleep(2000)
  const noise = endNoise(0)
  return { ...noise, loud: isLoud(noise) }
}
