import { readFileSync, readdirSync } from 'node:fs'

/** Linux reports CPU time to programs in units of 1/100 s, independent of its own timer frequency. */
const TICKS_PER_SECOND = 100

/** CPU time of the whole machine since it started, seconds. */
export interface MachineTimes {
  /** Everything except idle time, waiting for disks, and stolen time. */
  busy: number
  /** Time taken by the hypervisor for other machines. */
  steal: number
}

/** @param text of /proc/stat. */
export function parseMachineTimes(text: string): MachineTimes {
  const [user = 0, nice = 0, system = 0, , , irq = 0, softirq = 0, steal = 0] = text
    .slice(0, text.indexOf('\n'))
    .trim()
    .split(/\s+/)
    .slice(1)
    .map(Number)
  return { busy: (user + nice + system + irq + softirq) / TICKS_PER_SECOND, steal: steal / TICKS_PER_SECOND }
}

/**
 * Returns the user and system time of a process with all its threads and ended children, seconds.
 * @param text content of /proc/PID/stat; its second field may contain spaces and parentheses
 */
export function parseProcessCpu(text: string): number {
  const fields = text.slice(text.lastIndexOf(')') + 2).split(' ')
  return fields.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks), 0) / TICKS_PER_SECOND
}

/**
 * Reads a line such as `VmRSS:   70000 kB`, in MB (2^20 bytes). Returns NaN if it is missing.
 * @param text content of /proc/PID/status
 */
export function parseMemory(text: string, field: 'VmRSS' | 'VmHWM'): number {
  return Number(new RegExp(`^${field}:\\s+(\\d+) kB$`, 'm').exec(text)?.[1] ?? NaN) / 1024
}

/**
 * Returns the proportional set size (PSS) of some processes together, in MB, as it would be if they ran alone. The
 * kernel's own figure also gives a part of the pages of Node to every other Node on the machine, such as this one, which
 * would favour Stampede. So a mapped file counts once, with as many pages as the process that has most of them.
 * @param texts content of /proc/PID/smaps of each process
 */
export function parsePss(texts: readonly string[]): number {
  const mapping = /^[\da-f]+-[\da-f]+ \S+ (\S+ \S+ \d+)[^]*?^Rss: +(\d+) kB[^]*?^Anonymous: +(\d+) kB/gm
  const fileKb = new Map<string, number>()
  let ownKb = 0
  for (const text of texts) {
    for (const [, place = '', resident, anonymous] of text.matchAll(mapping)) {
      ownKb += Number(anonymous)
      fileKb.set(place, Math.max(fileKb.get(place) ?? 0, Number(resident) - Number(anonymous)))
    }
  }
  return [...fileKb.values()].reduce((sum, kb) => sum + kb, ownKb) / 1024
}

/**
 * Returns the soft limit of open files.
 * @param text content of /proc/PID/limits
 */
export function parseOpenFiles(text: string): number {
  const limit = /^Max open files\s+(\S+)/m.exec(text)?.[1]
  return limit === 'unlimited' ? Infinity : Number(limit ?? NaN)
}

export const machineTimes = (): MachineTimes => parseMachineTimes(readFileSync('/proc/stat', 'utf8'))
export const processCpu = (pid: number): number => parseProcessCpu(readFileSync(`/proc/${pid}/stat`, 'utf8'))
export const residentMb = (pid: number): number => parseMemory(readFileSync(`/proc/${pid}/status`, 'utf8'), 'VmRSS')
export const openFiles = (): number => parseOpenFiles(readFileSync('/proc/self/limits', 'utf8'))

/** The running child processes; none if the process has ended. */
export function childrenOf(pid: number): number[] {
  try {
    const threads = readdirSync(`/proc/${pid}/task`)
    return threads
      .flatMap((thread) => readFileSync(`/proc/${pid}/task/${thread}/children`, 'utf8').trim().split(' '))
      .filter((text) => text !== '')
      .map(Number)
  } catch {
    return []
  }
}

/** CPU seconds of a process and all of its running descendants. */
export function treeCpu(pid: number): number {
  return processCpu(pid) + childrenOf(pid).reduce((sum, child) => sum + treeCpu(child), 0)
}
