/**
 * Whether other programs may have slowed a target on this machine. Nobody knows which processes belong to the target, so
 * its CPU is told from theirs only by following its throughput.
 */

export interface CpuReading {
  level: number
  perSecond: number
  /** CPU of everything but Stampede, % of the machine. */
  percent: number
}

/** Below this, the target has not had to wait for a core, %. */
const BUSY = 70
/** Less than this is usual for a desktop, %. */
const NOTICEABLE = 25

/** The CPU in use at a level that has failed, and what the load does not explain, in %. Null if either is small. */
export function unexplainedCpu(
  readings: readonly CpuReading[],
  failed: number,
): { busy: number; others: number } | null {
  const loaded = readings.filter(({ perSecond }) => perSecond > 0)
  const deciding = loaded.findLast(({ level }) => level === failed)
  if (deciding === undefined || deciding.percent < BUSY) return null
  const perRequest = Math.min(...loaded.map(({ percent, perSecond }) => percent / perSecond))
  // Programs that run all the time stand out only at the lowest load.
  const lowest = loaded.reduce((one, other) => (other.level < one.level ? other : one))
  const others = Math.max(...[deciding, lowest].map(({ percent, perSecond }) => percent - perRequest * perSecond))
  return others < NOTICEABLE
    ? null
    : { busy: Math.round(deciding.percent), others: Math.round(Math.min(others, deciding.percent)) }
}
