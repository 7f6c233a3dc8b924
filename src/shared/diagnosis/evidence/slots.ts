import { gotSlower, reached, roseTo, type Overload, type Watched } from './overload.ts'
import { mean, sum } from './statistics.ts'
import { inProgress } from './waiting.ts'

export const IN_USE = { pool: 'pool.used', workers: 'workers.busy', proxy: 'proxy.used' } as const
export type SlotKind = keyof typeof IN_USE
export const SLOT_KINDS = Object.keys(IN_USE) as SlotKind[]

/** The connections of a pool or a proxy, or the workers of a server. */
export interface Slots {
  source: string
  used: Watched
  size: Watched
  waiting: Watched
  /** How many were in use; NaN if not known. */
  count: number
}

/** Readings are instants. With few slots or few readings, they can all miss the requests by chance. */
const MIN_SAMPLED_SLOTS = 4
const MIN_EXPECTED = 30

/** The pools or workers that were used up in the slow seconds, whether as their cause or as an effect. */
export function fullSlots(overload: Overload, kind: SlotKind): Slots[] {
  const inUse = IN_USE[kind]
  const queues = overload.all(`${kind}.waiting`)
  return [...queues, ...overload.all(inUse)].flatMap((one) => {
    const [used, size] = [overload.beside(one, inUse), overload.beside(one, `${kind}.size`)]
    const waiting = queues.includes(one) ? one : overload.beside(one, `${kind}.waiting`)
    const hasRoom = used.max < 0.9 * size.after
    // Servers do not see requests that wait in front of them, but pools and proxies know their queue.
    const isUncontended = kind !== 'workers' && waiting.max === 0
    const isFull = roseTo(waiting, 1) ? !hasRoom : reached(used, size.after, 0.95) && !isUncontended
    return isFull && isBinding(overload, waiting, size.after || used.max)
      ? [{ source: one.source, used, size, waiting, count: size.after || used.max }]
      : []
  })
}

/** Without healthy seconds, full slots are a limit only if many of our requests are waiting for them. */
function isBinding(overload: Overload, waiting: Watched, count: number): boolean {
  const { shape, after } = overload.slowdown
  if (shape !== 'constant') return true
  if (waiting.index >= 0) return overload.holders.some(({ index }) => index === waiting.index)
  return mean(after.map((second) => inProgress(second))) >= 2 * count + 1
}

/** Whether the slots would be plenty if each request kept one only as long as it does when all is well. */
export function areKeptLonger(overload: Overload, { count, used }: Slots): boolean {
  if (count > 2.5 * overload.healthyConcurrency + 1) return true
  // A request may need its slot for only a part of its time. The slots in use show how many the healthy load needed.
  const { before, after } = overload.slowdown
  const inUse = overload.valuesOf(used, before)
  const expected = (count * inUse.length * overload.responsesPerSecond(before)) / overload.responsesPerSecond(after)
  return count >= MIN_SAMPLED_SLOTS && expected >= MIN_EXPECTED && sum(inUse) < expected / 4
}

/** Whether many more queries ran at once than the throughput needs. A request may send many, each only a little slower. */
export function pileUp(overload: Overload, active: Watched): boolean {
  const time = overload.beside(active, 'db.query_time')
  const holdsMostRequests =
    overload.holders.some(({ index }) => index === active.index) ||
    active.after > 0.7 * overload.change(({ inFlight }) => inFlight).after
  return (
    active.isFromStart !== true &&
    roseTo(active, 5) &&
    active.after > 2 * overload.healthyConcurrency &&
    (time.index < 0 ? holdsMostRequests : gotSlower(time))
  )
}

/**
 * The series of a time that grew enough to be the cause. Behind full slots a time stops growing, and the rest of the
 * delay is spent waiting for a slot.
 */
export function slowCalls(overload: Overload, signal: 'db.query_time' | 'downstream.time'): Watched[] {
  const isCapped = SLOT_KINDS.some((kind) => fullSlots(overload, kind).length > 0)
  return overload
    .all(signal)
    .filter(
      (time) =>
        overload.explains(time) || (isCapped && gotSlower(time) && time.after - time.before > overload.time.before),
    )
}
