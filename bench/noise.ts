import { machineTimes, processCpu } from './proc.ts'

/** CPU time used by other work on the machine during a run, in % of one core. */
export interface Noise {
  /**
   * Everything except client, server and this program. It includes some work of the kernel that is not assigned to any
   * process.
   */
  foreignPercent: number
  /** CPU time taken by the hypervisor for other machines. */
  stealPercent: number
}

/**
 * Above either limit, the measurement of a round is not reliable. The limit for stolen time is higher, because it is
 * not charged to any process: it only cools the caches, and affects all contestants of a round equally.
 */
export const LOUD: Noise = { foreignPercent: 25, stealPercent: 40 }

export function isLoud({ foreignPercent, stealPercent }: Noise): boolean {
  return foreignPercent > LOUD.foreignPercent || stealPercent > LOUD.stealPercent
}

export function louder(a: Noise, b: Noise): Noise {
  return {
    foreignPercent: Math.max(a.foreignPercent, b.foreignPercent),
    stealPercent: Math.max(a.stealPercent, b.stealPercent),
  }
}

export function formatNoise({ foreignPercent, stealPercent }: Noise): string {
  return `foreign ${foreignPercent.toFixed(0)} %, steal ${stealPercent.toFixed(0)} %`
}

/**
 * Starts to measure the noise. The returned function takes the CPU seconds of the client, and returns the result.
 * @param servers processes whose CPU time belongs to the measurement
 */
export function watchNoise(servers: readonly number[]): (clientSeconds: number) => Noise {
  const serverCpu = (): number => servers.reduce((sum, pid) => sum + processCpu(pid), 0)
  const before = { at: performance.now(), machine: machineTimes(), servers: serverCpu(), own: process.cpuUsage() }
  return (clientSeconds) => {
    const seconds = (performance.now() - before.at) / 1000
    const now = machineTimes()
    const own = process.cpuUsage(before.own)
    const ours = clientSeconds + (serverCpu() - before.servers) + (own.user + own.system) / 1e6
    return {
      foreignPercent: Math.max(0, ((now.busy - before.machine.busy - ours) / seconds) * 100),
      stealPercent: ((now.steal - before.machine.steal) / seconds) * 100,
    }
  }
}
