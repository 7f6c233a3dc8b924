import { msg } from '../../shared/messages/en/monitors.ts'
import type { Text } from '../../shared/messages/message.ts'
import type { MonitorSpec } from '../../shared/task/monitor.ts'
import type { MonitorReading } from '../../shared/results/monitoring.ts'

/** The result of reading a monitor once. */
export interface Reading extends MonitorReading {
  /** When the response began, ms since the epoch. */
  at: number
}

export interface Watching {
  /** Later reads begin a whole number of intervals before or after this time, in ms since the epoch. */
  align(at: number): void
  /** No reading is reported after this call. */
  stop(): Promise<void>
}

export type WatchMonitors = (monitors: readonly MonitorSpec[], onReading: (reading: Reading) => void) => Watching

export function failedReading(monitor: string, reason: Text): Reading {
  const problem = msg('scrape.failed', { monitor, reason })
  return { monitor, at: Date.now(), values: [], recognized: [], failed: true, problem, text: problem.text }
}
