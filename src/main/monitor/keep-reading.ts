import type { Monitor } from './monitor.ts'
import type { Reading, Watching } from './readings.ts'

const MIN_SPACING_MS = 250

/** Reads at once and then at every interval, without drift. Reads never overlap, and missed ones are left out. */
export function keepReading(
  monitor: Pick<Monitor, 'read' | 'intervalMs'>,
  report: (reading: Reading) => void,
): Pick<Watching, 'align'> {
  let origin = performance.now()
  let began = origin
  let timer: NodeJS.Timeout | undefined
  const planNext = (): void => {
    const { intervalMs } = monitor
    const now = performance.now()
    // A rate between two reads that are close together would be imprecise.
    const earliest = Math.max(now, began + MIN_SPACING_MS)
    clearTimeout(timer)
    timer = setTimeout(() => void read(), origin + Math.ceil((earliest - origin) / intervalMs) * intervalMs - now)
  }
  const read = async (): Promise<void> => {
    timer = undefined
    began = performance.now()
    report(await monitor.read())
    planNext()
  }
  void read()
  return {
    align(at) {
      origin = performance.now() + at - Date.now()
      if (timer !== undefined) planNext()
    },
  }
}
