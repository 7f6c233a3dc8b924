import { readFileSync } from 'node:fs'
import { availableParallelism, cpus, totalmem } from 'node:os'
import type { CpuInfo } from 'node:os'
import { join } from 'node:path'

/** cgroups v1 reports "no limit" as a number that is larger than any real memory. */
const NO_LIMIT_BYTES = 2 ** 60

/**
 * The processors and memory that this process may use. In a Linux container, the process's cgroup (v1 or v2) or one of
 * its ancestors sets the limits. They are read on every access, because they can change. Without limits, the process
 * may use the whole machine.
 */
export class Container {
  readonly #root: string
  /** Files that do not exist. They never appear later, and trying to read one is expensive. */
  readonly #missing = new Set<string>()

  /** @param root the folder that contains `proc` and `sys`. */
  constructor(root = '/') {
    this.#root = root
  }

  /** The number of usable processors, limited by the CPU quota (`cpu.max`) and by `cpuset`. May be a fraction. */
  get cores(): number {
    const { length } = this.processors ?? { length: availableParallelism() }
    return Math.min(length, this.#cpuLimit() ?? Infinity)
  }

  /** The ids of the processors on which the process may run. Null if the system does not report them. */
  get processors(): number[] | null {
    const list = /^Cpus_allowed_list:\s*([\d,-]+)$/m.exec(this.#read('proc/self/status') ?? '')?.[1]
    return (
      list?.split(',').flatMap((range) => {
        const [first = 0, last = first] = range.split('-').map(Number)
        return Array.from({ length: last - first + 1 }, (_, index) => first + index)
      }) ?? null
    )
  }

  /** CPU time used by the whole container, ms; null if it is not limited. */
  get cpuUsedMs(): number | null {
    if (this.#cpuLimit() === null) return null
    const inMicroseconds = this.#folders('cpu').map((folder) =>
      this.#number(`${folder}/cpu.stat`, /^usage_usec (\d+)$/m),
    )
    const inNanoseconds = this.#folders('cpuacct').map((folder) => this.#number(`${folder}/cpuacct.usage`))
    return (
      [...inMicroseconds.map((us) => us && us / 1000), ...inNanoseconds.map((ns) => ns && ns / 1e6)].find(
        (ms) => ms !== null,
      ) ?? null
    )
  }

  /** Memory in bytes; null if it is not limited. Caches that the system can free immediately do not count as used. */
  get memory(): { active: number; total: number } | null {
    const limits = this.#folders('memory').flatMap((folder) => {
      const total = this.#number(`${folder}/memory.max`) ?? this.#number(`${folder}/memory.limit_in_bytes`)
      return total === null || total >= NO_LIMIT_BYTES ? [] : { folder, total }
    })
    const [tightest] = limits.sort((a, b) => a.total - b.total)
    if (tightest === undefined) return null
    const { folder, total } = tightest
    const used = this.#number(`${folder}/memory.current`) ?? this.#number(`${folder}/memory.usage_in_bytes`) ?? 0
    const cached =
      this.#number(`${folder}/memory.stat`, /^total_inactive_file (\d+)$/m) ??
      this.#number(`${folder}/memory.stat`, /^inactive_file (\d+)$/m) ??
      0
    return { active: Math.max(0, used - cached), total }
  }

  /** Limit of CPU time, in processors; null: no limit. */
  #cpuLimit(): number | null {
    const limits = this.#folders('cpu').flatMap((folder) => {
      const [, quota, period] = /^(\d+) (\d+)/.exec(this.#read(`${folder}/cpu.max`) ?? '') ?? []
      if (quota !== undefined) return Number(quota) / Number(period)
      const [quotaUs, periodUs] = [
        this.#number(`${folder}/cpu.cfs_quota_us`),
        this.#number(`${folder}/cpu.cfs_period_us`),
      ]
      return quotaUs === null || periodUs === null ? [] : quotaUs / periodUs
    })
    return limits.length === 0 ? null : Math.min(...limits)
  }

  /** Folders of the process's cgroup and its ancestors. In a container, its cgroup is often mounted as the root. */
  #folders(controller: string): string[] {
    const groups = (this.#read('proc/self/cgroup') ?? '')
      .split('\n')
      .map((line) => /^\d+:([^:]*):(.*)$/.exec(line))
      .filter((match) => match !== null)
    const own =
      groups.find(([, controllers = '']) => controllers.split(',').includes(controller)) ??
      groups.find(([, controllers]) => controllers === '')
    if (own === undefined) return []
    const [, controllers = '', path = '/'] = own
    const names = path.split('/').filter((name) => name !== '' && name !== '..')
    return Array.from({ length: names.length + 1 }, (_, up) =>
      ['sys/fs/cgroup', controllers, ...names.slice(0, names.length - up)].filter((name) => name !== '').join('/'),
    )
  }

  /** Null if the file does not exist or has no such number, e.g. because it contains `max` or -1. */
  #number(path: string, pattern = /^(\d+)\s*$/): number | null {
    const digits = pattern.exec(this.#read(path) ?? '')?.[1]
    return digits === undefined ? null : Number(digits)
  }

  #read(path: string): string | null {
    if (this.#missing.has(path)) return null
    try {
      return readFileSync(join(this.#root, path), 'utf8')
    } catch {
      this.#missing.add(path)
      return null
    }
  }
}

/** Busy and total time of processors since the start of the machine, ms. */
export function processorTimes(processors: readonly CpuInfo[] = cpus()): { busy: number; total: number } {
  const times = processors.map((processor) => processor.times)
  const total = times.reduce((sum, { user, nice, sys, idle, irq }) => sum + user + nice + sys + idle + irq, 0)
  return { busy: total - times.reduce((sum, { idle }) => sum + idle, 0), total }
}

/** Bytes that this process may use. */
export function memoryLimit(container = new Container()): number {
  return Math.min(totalmem(), container.memory?.total ?? Infinity)
}
