import { parseDuration } from '../../duration.ts'
import type { MonitorSpec } from '../monitor.ts'

/** The time between two reads of a monitor, ms. */
export function intervalOf({ type, interval }: MonitorSpec): number {
  return parseDuration(interval ?? '') ?? (type === 'prometheus' ? 5000 : 1000)
}
