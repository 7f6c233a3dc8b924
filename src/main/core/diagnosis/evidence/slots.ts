import { gotSlower, reached, roseTo, type Overload, type Watched } from './overload.ts'

/** The connections of a pool, or the workers of a server. */
export interface Slots {
  source: string
  used: Watched
  size: Watched
  waiting: Watched
  /** How many were in use; NaN if not known. */
  count: number
}

/** The pools or workers that have been used up since the knee, whether as its cause or as an effect. */
export function fullSlots(overload: Overload, kind: 'pool' | 'workers'): Slots[] {
  const inUse = kind === 'pool' ? 'pool.used' : 'workers.busy'
  const queues = overload.all(`${kind}.waiting`)
  return [...queues, ...overload.all(inUse)].flatMap((one) => {
    const [used, size] = [overload.beside(one, inUse), overload.beside(one, `${kind}.size`)]
    const waiting = queues.includes(one) ? one : overload.beside(one, `${kind}.waiting`)
    const hasRoom = used.max < 0.9 * size.after
    // Servers do not see requests that wait in front of them, but a pool knows its queue.
    const isUncontended = kind === 'pool' && waiting.max === 0
    const isFull = roseTo(waiting, 1) ? !hasRoom : reached(used, size.after, 0.95) && !isUncontended
    return isFull ? [{ source: one.source, used, size, waiting, count: size.after || used.max }] : []
  })
}

/** Whether the slots would be plenty if each request kept one only as long as it did before the knee. */
export function areHeldLonger(overload: Overload, { count }: Slots): boolean {
  return count > 2.5 * overload.healthyConcurrency + 1
}

/** Whether many more queries ran at once than the throughput needs. A request may send many, each only a little slower. */
export function pileUp(overload: Overload, active: Watched): boolean {
  const time = overload.beside(active, 'db.query_time')
  const holdsMostRequests = active.after > 0.7 * overload.change(({ inFlight }) => inFlight).after
  return (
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
  const isCapped = fullSlots(overload, 'pool').length + fullSlots(overload, 'workers').length > 0
  return overload
    .all(signal)
    .filter(
      (time) =>
        overload.explains(time) || (isCapped && gotSlower(time) && time.after - time.before > overload.time.before),
    )
}
