import { expect, it } from 'vitest'
import { extendLease, leaseMemory, SharedLease } from '../../../../src/main/engine/threads/run-lease.ts'

const HOUR_MS = 3_600_000

it('a lease ends immediately, but an extension applies only once the thread has received it', () => {
  const now = performance.now()
  const at = performance.timeOrigin + now
  const memory = leaseMemory()
  const lease = new SharedLease(memory)
  expect(lease.holds(now)).toBe(true)
  const end = extendLease(memory, at - HOUR_MS)
  expect(lease.holds(now)).toBe(false)
  lease.receive(end)
  const extension = extendLease(memory, at + HOUR_MS)
  expect(lease.holds(now)).toBe(false)
  lease.receive(extension)
  expect(lease.holds(now)).toBe(true)
})
