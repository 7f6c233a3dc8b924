import { readFileSync } from 'node:fs'
import type { SocketLimits } from '../../shared/cluster/socket-limits.ts'
import { localIpCount, localIps } from './local-ips.ts'

/** How the settings of the system are read. Both give an empty text if they fail. */
export interface SystemReader {
  platform: string
  file: (path: string) => string
  output: (program: string, ...args: string[]) => Promise<string>
}

const THIS_SYSTEM: SystemReader = {
  platform: process.platform,
  file(path) {
    try {
      return readFileSync(path, 'utf8')
    } catch {
      return ''
    }
  },
  async output(program, ...args) {
    const { execFile } = await import('node:child_process')
    return new Promise<string>((resolve) => {
      execFile(program, args, { timeout: 3000, windowsHide: true }, (_, stdout) => resolve(stdout))
    }).catch(() => '')
  },
}

/** Other systems than Linux tell their limits only through programs, which take time to start. */
export const LIMITS_ARE_CHEAP: boolean = process.platform === 'linux'

/** The limits of this process. Node has already raised its open files as far as the hard limit allows. */
export async function readSocketLimits(system: SystemReader = THIS_SYSTEM): Promise<SocketLimits> {
  const { platform } = system
  const limits = platform === 'linux' ? ofLinux(system) : await (platform === 'win32' ? ofWindows : ofBsd)(system)
  return { platform, ...limits, ...(localIps() !== undefined && { sources: localIpCount() }) }
}

/** Adds the limits to what a node reports. They are read again between runs, because a user may have raised them. */
export function withSocketLimits<T>(
  read: (isBusy: boolean) => Promise<T>,
): (isBusy: boolean) => Promise<T & { sockets?: SocketLimits }> {
  let latest = {}
  let nextAt = 0
  return async (isBusy) => {
    if (nextAt === 0 || (!isBusy && performance.now() >= nextAt)) {
      nextAt = performance.now() + (LIMITS_ARE_CHEAP ? 5000 : 300_000)
      void readSocketLimits().then((sockets) => (latest = { sockets }))
    }
    return { ...(await read(isBusy)), ...latest }
  }
}

type Limits = Omit<SocketLimits, 'platform'>

function ofLinux({ file }: SystemReader): Limits {
  const setting = (name: string): number[] => numbersIn(file(`/proc/sys/net/ipv4/${name}`))
  const [[reuse], [maxTimeWait]] = [setting('tcp_tw_reuse'), setting('tcp_max_tw_buckets')]
  return {
    openFiles: Number(/^Max open files +(\d+)/m.exec(file('/proc/self/limits'))?.[1]) || null,
    ports: sizeOf(...setting('ip_local_port_range')),
    timeWaitMs: 60_000,
    ...(reuse ? { reuse: reuse === 1 ? 'all' : 'loopback' } : {}),
    ...(maxTimeWait !== undefined && { maxTimeWait }),
  }
}

async function ofBsd({ output }: SystemReader): Promise<Limits> {
  const names = [
    'kern.maxfilesperproc',
    'net.inet.ip.portrange.first',
    'net.inet.ip.portrange.last',
    'net.inet.tcp.msl',
  ]
  const text = await output('/bin/sh', '-c', `echo "ulimit: $(ulimit -n)"; /usr/sbin/sysctl ${names.join(' ')}`)
  const [soft = Infinity, perProcess = Infinity, first, last, lifetimeMs = 15_000] = ['ulimit', ...names].map(
    (name) => numbersIn(text.split('\n').find((line) => line.startsWith(`${name}:`)))[0],
  )
  const openFiles = Math.min(soft, perProcess)
  return {
    openFiles: openFiles === Infinity ? null : openFiles,
    ports: sizeOf(first, last),
    timeWaitMs: 2 * lifetimeMs,
  }
}

async function ofWindows({ output }: SystemReader): Promise<Limits> {
  // With a full path, no program of the current folder is started.
  const folder = `${process.env['SystemRoot'] ?? 'C:\\Windows'}\\System32`
  const key = String.raw`HKLM\SYSTEM\CurrentControlSet\Services\Tcpip\Parameters`
  const [range, delay] = await Promise.all([
    output(`${folder}\\netsh.exe`, 'int', 'ipv4', 'show', 'dynamicport', 'tcp'),
    output(`${folder}\\reg.exe`, 'query', key, '/v', 'TcpTimedWaitDelay'),
  ])
  // The labels are translated. The first port is followed by the number of ports.
  const ports = numbersIn(range.match(/: *\d+/g)?.join())[1] ?? null
  // The default is 2 or 4 minutes, depending on the version.
  return { openFiles: null, ports, timeWaitMs: 1000 * (Number(/0x[\da-f]+/i.exec(delay)?.[0]) || 120) }
}

function numbersIn(text = ''): number[] {
  return (text.match(/\d+/g) ?? []).map(Number)
}

function sizeOf(first?: number, last?: number): number | null {
  return first === undefined || last === undefined ? null : Math.abs(last - first) + 1
}
