import { msg } from '../../shared/messages/en/scrape.ts'
import type { MessageData, Text } from '../../shared/messages/message.ts'
import type { MonitorSpec } from '../../shared/task/monitor.ts'
import type { SeriesValue } from './samples.ts'

/** The result of reading a monitor once. */
export interface Reading {
  monitor: string
  /** When the response began, ms since the epoch. */
  at: number
  /** Empty if the read failed. */
  values: SeriesValue[]
  recognized: string[]
  failed: boolean
  /** Only the first problem of a monitor is reported. A read that partly succeeded can have one too. */
  problem?: MessageData
  /** The problem in English. */
  text?: string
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
