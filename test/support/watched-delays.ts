import { onTestFinished } from 'vitest'

/**
 * The delays of the real timers that are set until the test ends. A spy would be restored once more by a later file of
 * the same process, whatever timers that has then.
 */
export function watchedDelays(): number[] {
  const [real, delays] = [setTimeout, [] as number[]]
  onTestFinished(() => void (globalThis.setTimeout = real))
  globalThis.setTimeout = (callback, ms, ...values) => {
    delays.push(ms)
    return real(callback, ms, ...values)
  }
  return delays
}
