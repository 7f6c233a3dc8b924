/**
 * Milliseconds since the epoch, based on the time when the process started and monotonic from then on. Changes of the
 * system clock therefore cannot shorten a run or extend a lease. For times shown to people, use `Date.now()`.
 */
export function steadyNow(): number {
  return performance.timeOrigin + performance.now()
}
