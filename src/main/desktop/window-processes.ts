import { app, type ProcessMetric } from 'electron'

/** The processes that Chromium starts for pages, drawing and the network. The load is sent by none of them. */
function windowProcesses(): ProcessMetric[] {
  return app.getAppMetrics().filter(({ pid }) => pid !== process.pid)
}

/** Returns a function for the CPU time that these processes have used so far, ms. Those that have ended still count. */
export function windowCpuClock(): () => number {
  let last = new Map<number, number>()
  let totalMs = 0
  return () => {
    const now = new Map(windowProcesses().map(({ pid, cpu }) => [pid, 1000 * (cpu.cumulativeCPUUsage ?? 0)]))
    for (const [pid, ms] of now) totalMs += Math.max(0, ms - (last.get(pid) ?? 0))
    last = now
    return totalMs
  }
}
