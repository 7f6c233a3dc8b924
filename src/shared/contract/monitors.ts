import type { MessageData } from '../messages/message.ts'
import type { SeriesInfo } from '../results/monitoring.ts'

export interface MonitorApi {
  /** Reads a monitor twice, so that counters have a rate. Throws `bad-input` and `target-not-allowed`. */
  'monitor.test'(input: MonitorTestInput): Promise<MonitorTest>
}

export interface MonitorTestInput {
  /** As in a task file. */
  monitor: unknown
  vars?: Record<string, string>
  env?: Record<string, string>
  /** The task whose stored secrets replace the masks. */
  id?: string
  /** The environment whose variables apply. */
  environment?: string
  /** Public hosts that are allowed for this test only. */
  allow?: string[]
}

export interface MonitorTest {
  /** The address could not be read. */
  failed: boolean
  problem?: MessageData
  recognized: string[]
  series: (Omit<SeriesInfo, 'monitor'> & { value: number | null })[]
}
