import { readdirSync } from 'node:fs'
import { constants, getPriority, setPriority } from 'node:os'
import { app, type ProcessMetric } from 'electron'

/**
 * On Linux, this leaves the window a quarter of a core that it shares with the load. With a tenth, it reacts many seconds
 * late on an overloaded machine. Windows has no smaller step than "below normal".
 */
const LOWER_BY = process.platform === 'win32' ? constants.priority.PRIORITY_BELOW_NORMAL : 5

/** The processes that Chromium starts for pages, drawing and the network. The load is sent by none of them. */
function windowProcesses(): ProcessMetric[] {
  return app.getAppMetrics().filter(({ pid }) => pid !== process.pid)
}

/**
 * Lets the load go before the drawing of its charts. Call it again during a run: pages can start later, and Chromium
 * sets priorities itself when a window is hidden or shown.
 *
 * Linux's class SCHED_IDLE would delay requests less. But it gets almost no CPU while all cores are busy, so the Stop
 * button would freeze, and an ordinary user cannot leave that class again.
 */
export function lowerWindowPriority(): void {
  const lower = Math.min(constants.priority.PRIORITY_LOW, getPriority() + LOWER_BY)
  for (const { pid } of windowProcesses())
    try {
      // On Linux, each thread has a priority of its own.
      const ids = process.platform === 'linux' ? readdirSync(`/proc/${pid}/task`).map(Number) : [pid]
      for (const id of ids) if (getPriority(id) < lower) setPriority(id, lower)
    } catch {
      // The process or one of its threads has just ended.
    }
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
