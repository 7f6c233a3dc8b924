import { releaseOf } from '../../../shared/cluster/releases.ts'
import { translate } from '../../../shared/locales/translate.ts'
import { existsSync } from 'node:fs'
import { readdir, readFile } from 'node:fs/promises'
import { bytes, count, latency } from '../../../shared/format.ts'
import type { ClusterStatus } from '../../app/cluster/cluster-client.ts'
import { Container, memoryLimit } from '../../system/container.ts'
import { REDIS_FILES } from '../../host/redis-files.ts'
import { VERSION } from '../../../shared/version.ts'
import type { ClusterFlags } from '../../config/node-flags.ts'
import { clusterOf } from '../../app/cluster/cluster-config.ts'
import { lineOf, type Check } from '../output/check-line.ts'
import { morePortsCommand, OWN_FILES, type SocketLimits } from '../../../shared/cluster/socket-limits.ts'
import { readSocketLimits } from '../../system/socket-limits.ts'

/**
 * `stampede doctor`: checks this machine and the connection to the cluster for anything that could distort a result.
 * Exits with 0 if all is well, otherwise with 3.
 */
export async function doctor(flags: ClusterFlags & { json?: boolean }): Promise<number> {
  const limits = await readSocketLimits()
  const checks = [
    versions(),
    machine(),
    openFiles(limits),
    ports(limits),
    ...(await Promise.all([timeWait(), clock()])),
    ...(await codeAddress()),
    ...(await redis(flags)),
  ]
  if (flags.json === true) process.stdout.write(`${JSON.stringify({ version: VERSION, checks })}\n`)
  else for (const check of checks) process.stdout.write(`${lineOf(check)}\n`)
  return checks.every((check) => check.ok) ? 0 : 3
}

/** On the first host, whose own worker connects over loopback: whether the join code still leads others to it. */
async function codeAddress(): Promise<Check[]> {
  if (process.platform !== 'linux' || !existsSync(REDIS_FILES.code)) return []
  const name = 'join code'
  if (process.geteuid?.() !== 0)
    return [{ name, ok: true, skipped: true, value: 'only "sudo stampede doctor" can check its address' }]
  const { checkCodeAddress } = await import('./check-code-address.ts')
  return [{ name, ...checkCodeAddress() }]
}

/**
 * Checks each step of the connection to the cluster, if one is configured, then the versions and clocks of its nodes.
 */
async function redis(flags: ClusterFlags): Promise<Check[]> {
  const cluster = await clusterOf(flags)
  if (cluster.redis === null) return []
  const { probeCluster, readClusterStatus } = await import('../../app/cluster/cluster-client.ts')
  const steps = (await probeCluster(cluster.redis)).map(({ step, state, detail, hint }) => ({
    name: `redis ${step}`,
    ok: state !== 'failed',
    warning: state === 'warning',
    skipped: state === 'skipped',
    value: translate('en', detail),
    ...(hint === null ? {} : { cure: translate('en', hint) }),
  }))
  if (steps.some(({ ok }) => !ok)) return steps
  const status = await readClusterStatus(cluster.redis)
  return [...steps, ...versionChecks(status, { version: VERSION }), clockCheck(status)]
}

function versions(): Check {
  const value = `stampede ${VERSION}, node ${process.versions.node}, ${process.platform}-${process.arch}`
  return { name: 'versions', ok: true, value }
}

function machine(): Check {
  const container = new Container()
  const cores = Math.round(container.cores * 100) / 100
  return {
    name: 'machine',
    ok: cores >= 2,
    value: `${cores === 1 ? '1 core' : `${cores} cores`}, ${bytes(memoryLimit(container))} memory`,
    cure: 'Use a machine with 2 cores or more. With fewer, the generator can be too slow for a trustworthy result.',
  }
}

function openFiles(limits: SocketLimits): Check {
  if (limits.platform === 'win32') return { name: 'open files', ok: true, value: 'no such limit on Windows' }
  const limit = limits.openFiles ?? Infinity
  return {
    name: 'open files',
    ok: limit >= 4096,
    value:
      limit === Infinity
        ? 'unlimited'
        : `${count(limit)} at most, so about ${count(Math.max(0, limit - OWN_FILES))} connections`,
    // Node has already raised its soft limit as far as the hard limit allows.
    cure: 'Raise the hard limit: ulimit -n 65536 as root, LimitNOFILE in systemd, or --ulimit nofile in Docker',
  }
}

function ports({ ports: range, platform }: SocketLimits): Check {
  if (range === null)
    return { name: 'ports', ok: true, skipped: true, value: 'unknown, because this system does not show the range' }
  return {
    name: 'ports',
    ok: range > 10_000,
    value: `${count(range)} for outgoing connections${platform === 'linux' ? ' to one address' : ''}`,
    cure: `Allow more ports: ${morePortsCommand(platform)}`,
  }
}

/** Closed connections hold their ports for a while. Many of them mean that keep-alive is off somewhere. */
async function timeWait(): Promise<Check> {
  const tables = await Promise.all(['tcp', 'tcp6'].map((name) => readFile(`/proc/net/${name}`, 'utf8').catch(() => '')))
  if (tables.every((table) => table === ''))
    return {
      name: 'closed, waiting',
      ok: true,
      skipped: true,
      value: 'unknown, because this system does not list them',
    }
  const waiting = tables
    .join('\n')
    .split('\n')
    .filter((line) => line.trim().split(/\s+/)[3] === '06').length
  return {
    name: 'closed, waiting',
    ok: waiting < 10_000,
    value: `${count(waiting)} connections in TIME_WAIT`,
    cure: 'Wait a minute, or use keep-alive.',
  }
}

/** Every request reads the clock, so a slow clock source costs CPU. */
async function clock(): Promise<Check> {
  const sources = await readdir('/sys/devices/system/clocksource').catch(() => [])
  if (sources.length === 0)
    return { name: 'clock', ok: true, skipped: true, value: 'unknown, because this system does not show its source' }
  const source = (
    await readFile('/sys/devices/system/clocksource/clocksource0/current_clocksource', 'utf8').catch(() => 'unknown')
  ).trim()
  return {
    name: 'clock',
    ok: !['acpi_pm', 'hpet'].includes(source),
    value: `source ${source}`,
    cure: 'This clock source is slow and costs CPU time with every request. Use tsc or kvm-clock.',
  }
}

/** A clock offset from Redis above this gets a warning, ms. Runs still work, but logs are harder to compare. */
const APART_MS = 1000
/** How many node names are printed in one line. */
const NAMED = 5

/** Checks that all nodes run the same version of Stampede and of Node.js. */
export function versionChecks({ nodes }: Pick<ClusterStatus, 'nodes'>, own: { version: string }): Check[] {
  if (nodes.length === 0) return [{ name: 'nodes', ok: true, value: 'no node is in the cluster at the moment' }]
  return [
    sameOn(
      'node versions',
      'Stampede',
      [['this command', own.version], ...nodes.map((node): [string, string] => [node.name, releaseOf(node)])],
      'Only machines with the same release work together. Install it on all of them.',
    ),
    sameOn(
      'node runtimes',
      'Node',
      nodes.map(({ name, runtime }): [string, string] => [name, runtime ?? 'unknown']),
      'Nodes on different versions of Node may differ in speed.',
    ),
  ]
}

/**
 * Compares all clocks with that of Redis. The offset is unknown for sentinels, which do not measure it, and for nodes
 * that have only just joined.
 */
export function clockCheck({ nodes, aheadMs }: ClusterStatus): Check {
  const clocks = [
    { name: 'this machine', aheadMs },
    ...nodes.map(({ name, rttMs, clockOffsetMs }) => ({ name, aheadMs: rttMs > 0 ? -clockOffsetMs : null })),
  ]
  const known = clocks.filter((clock): clock is { name: string; aheadMs: number } => clock.aheadMs !== null)
  const unknown = clocks.filter(({ aheadMs }) => aheadMs === null).map(({ name }) => name)
  const apart = known.filter(({ aheadMs }) => Math.abs(aheadMs) > APART_MS)
  const close = known.filter((clock) => !apart.includes(clock))
  const parts = [
    ...apart
      .slice(0, NAMED)
      .map(
        ({ name, aheadMs }) => `${name} is ${latency(Math.abs(aheadMs))} ${aheadMs > 0 ? 'ahead of' : 'behind'} Redis`,
      ),
    ...(apart.length > NAMED ? [`${apart.length - NAMED} more clocks differ from it`] : []),
    ...(close.length > 0
      ? [
          `${listed(close.map(({ name }) => name))} within ${latency(Math.max(...close.map(({ aheadMs }) => Math.abs(aheadMs))))} of Redis`,
        ]
      : []),
    ...(unknown.length > 0 ? [`unknown for ${listed(unknown)}`] : []),
  ]
  if (known.length === 0) return { name: 'clocks', ok: true, skipped: true, value: parts.join('; ') }
  return {
    name: 'clocks',
    ok: true,
    warning: apart.length > 0,
    value: parts.join('; '),
    cure: 'Synchronize the clocks with NTP. Runs work without it, but times in logs and results will differ.',
  }
}

/** Lists the nodes by version, as in `Stampede 0.2.0: w1, w2; 0.1.0: w3`. Warns if the versions differ. */
function sameOn(name: string, what: string, found: [node: string, version: string][], cure: string): Check {
  const byVersion = Map.groupBy(found, ([, version]) => version)
  const isSame = [...byVersion.keys()].filter((version) => version !== 'unknown').length <= 1
  const value = [...byVersion]
    .map(([version, nodes]) => `${version}: ${listed(nodes.map(([node]) => node))}`)
    .join('; ')
  return { name, ok: true, warning: !isSame, value: `${what} ${value}`, cure }
}

function listed(names: string[]): string {
  return names.length <= NAMED
    ? names.join(', ')
    : `${names.slice(0, NAMED).join(', ')} and ${names.length - NAMED} more`
}
