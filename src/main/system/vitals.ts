import { totalmem, freemem, cpus } from 'node:os'
import { monitorEventLoopDelay } from 'node:perf_hooks'
import type { NodeInfo } from '../../shared/cluster/cluster.ts'
import { Container, processorTimes } from './container.ts'

export type Vitals = Pick<NodeInfo, 'cpuPercent' | 'memoryPercent' | 'memoryBytes' | 'cores' | 'loopLagMs'>

/**
 * The part of `systeminformation` that is used; values in bytes. Its CPU load is not used, because on Linux that starts
 * a shell and blocks this thread for 10 ms.
 */
export interface SystemProbe {
  memory: () => Promise<{ active: number; total: number }>
}

/** Memory use is read rarely, because on macOS that starts other programs. */
const MEMORY_EVERY_MS = 5000
const IDLE_MAC_MEMORY_EVERY_MS = 300_000

/** CPU use is averaged over this time, ms. Shares of the load depend on it, and shorter measurements vary too much. */
const CPU_OVER_MS = 3000
/** Minimum time of the first measurement; the first call waits for it. */
const CPU_AT_LEAST_MS = 400

/**
 * Measures this machine: CPU use over the last seconds, memory use, and the p99 of this thread's event-loop delay. The
 * delay is sampled more often while the node is busy, which `read` assumes by default.
 *
 * In a container, all values are relative to the container's limits. CPU use comes from the kernel's counters. The
 * library that reads memory use is loaded only after `detailAfterMs` (never if that is Infinity), so that it cannot
 * delay the first request of a run.
 */
export function createVitals({
  now = Date.now,
  detailAfterMs = 3000,
  probe = loadProbe,
  container = new Container(),
  platform = process.platform,
}: {
  now?: () => number
  detailAfterMs?: number
  probe?: () => Promise<SystemProbe>
  container?: Container
  platform?: NodeJS.Platform
} = {}): { read: (isBusy?: boolean) => Promise<Vitals>; close: () => void } {
  const bornAt = now()
  const cpu = new CpuCounters(container)
  const lag = new LoopLag()
  let loaded: Promise<SystemProbe | null> | null = null
  let memory = { ...ownMemory(), at: -Infinity }

  const read = async (isBusy = true): Promise<Vitals> => {
    const loopLagMs = lag.read(isBusy)
    await cpu.ready
    const [cpuPercent, cores, limited] = [cpu.percent(), container.cores, container.memory]
    if (limited !== null && limited.total < totalmem())
      return {
        cpuPercent,
        cores,
        loopLagMs,
        memoryPercent: (100 * limited.active) / limited.total,
        memoryBytes: limited.total,
      }
    // On Windows the library has the same values as Node, but starts PowerShell for each reading.
    if (platform !== 'win32' && loaded === null && now() - bornAt >= detailAfterMs) loaded = probe().catch(() => null)
    const detail = await loaded
    const everyMs = platform === 'darwin' && !isBusy ? IDLE_MAC_MEMORY_EVERY_MS : MEMORY_EVERY_MS
    if (detail !== null && now() - memory.at >= everyMs) memory = { ...(await detail.memory()), at: now() }
    else if (detail === null) memory = { ...ownMemory(), at: memory.at }
    return {
      cpuPercent,
      memoryPercent: (100 * memory.active) / memory.total,
      memoryBytes: memory.total,
      cores,
      loopLagMs,
    }
  }
  return { read, close: () => lag.close() }
}

/** Like {@link createVitals}, but measures only once. */
export function firstVitals(): ReturnType<typeof createVitals> {
  const { read, close } = createVitals({ detailAfterMs: Infinity })
  const first = read(false)
  close()
  return { read: () => first, close }
}

function ownMemory(): { active: number; total: number } {
  const total = totalmem()
  return { active: total - freemem(), total }
}

interface CpuReading {
  /** CPU time used by this container, ms; null outside a container. */
  usedMs: number | null
  /** Busy and total time of all processors this process may use, since the start of the machine, ms. */
  busy: number
  total: number
  at: number
}

/**
 * Measures CPU use over the last seconds, in %. The result is the higher of two values: the use of the container's CPU
 * quota, and the total use of the processors that this process shares with others.
 */
class CpuCounters {
  readonly ready = new Promise<void>((resolve) => void setTimeout(resolve, CPU_AT_LEAST_MS).unref())
  readonly #container: Container
  /** Oldest first; the first one is where the current measurement starts. */
  readonly #readings: CpuReading[]

  constructor(container: Container) {
    this.#container = container
    this.#readings = [this.#read()]
  }

  percent(): number {
    const newest = this.#read()
    this.#readings.push(newest)
    while (newest.at - this.#readings[1]!.at >= CPU_OVER_MS) this.#readings.shift()
    const oldest = this.#readings[0]!
    const ofContainer =
      newest.usedMs === null || oldest.usedMs === null
        ? 0
        : (100 * (newest.usedMs - oldest.usedMs)) / (Math.max(1, newest.at - oldest.at) * this.#container.cores)
    const ofProcessors =
      newest.total > oldest.total ? (100 * (newest.busy - oldest.busy)) / (newest.total - oldest.total) : 0
    return Math.min(100, Math.max(ofContainer, ofProcessors))
  }

  #read(): CpuReading {
    const all = cpus()
    const own = this.#container.processors?.flatMap((number) => all[number] ?? []) ?? []
    return { usedMs: this.#container.cpuUsedMs, ...processorTimes(own.length === 0 ? all : own), at: performance.now() }
  }
}

async function loadProbe(): Promise<SystemProbe> {
  const { default: system } = await import('systeminformation')
  return {
    memory: async () => {
      const { active, total } = await system.mem()
      return { active, total }
    },
  }
}

/** Time between two samples of the event-loop delay during a run, and while the program is idle, ms. */
const BUSY_MS = 10
const IDLE_MS = 250

/**
 * Measures the event-loop delay of this thread. Each sample is a timer event; 100 a second cost half a percent of a
 * core. That is acceptable during a run but not while the program is idle.
 */
export class LoopLag {
  readonly #monitors: Record<typeof BUSY_MS | typeof IDLE_MS, ReturnType<typeof monitorEventLoopDelay>>
  #stepMs: typeof BUSY_MS | typeof IDLE_MS = BUSY_MS

  constructor(monitor = monitorEventLoopDelay) {
    this.#monitors = { [BUSY_MS]: monitor({ resolution: BUSY_MS }), [IDLE_MS]: monitor({ resolution: IDLE_MS }) }
    this.#monitor.enable()
  }

  /** Returns the p99 since the last call, ms. Then samples every 10 ms if `isBusy`, otherwise every 250 ms. */
  read(isBusy: boolean): number {
    const lagMs = Math.max(0, this.#monitor.percentile(99) / 1e6 - this.#stepMs)
    this.#monitor.reset()
    this.#sampleEvery(isBusy ? BUSY_MS : IDLE_MS)
    return Number.isFinite(lagMs) ? lagMs : 0
  }

  close(): void {
    this.#monitor.disable()
  }

  get #monitor() {
    return this.#monitors[this.#stepMs]
  }

  #sampleEvery(stepMs: typeof BUSY_MS | typeof IDLE_MS): void {
    if (stepMs === this.#stepMs) return
    this.#monitor.disable()
    this.#stepMs = stepMs
    this.#monitor.enable()
  }
}
