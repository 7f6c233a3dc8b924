import { expect, test } from 'vitest'
import { Limits } from '../../../../src/main/app/nodes/limits.ts'

test('a slow read of the settings does not bring back a limit that has been changed since', async () => {
  let stored = { limits: {} }
  const slow = Promise.withResolvers()
  const delays = [slow.promise]
  const read = async () => {
    const settings = stored
    await delays.shift()
    return settings
  }
  const limits = new Limits(undefined, read, () => false)
  const api = limits.following({ 'settings.set': async (wanted) => (stored = wanted) })

  const earlier = limits.refresh()
  await expect.poll(() => delays).toEqual([])
  const changed = api['settings.set']({ limits: { maxInFlight: 8 } })
  setImmediate(() => slow.resolve())
  await Promise.all([earlier, changed])

  expect(limits.maxInFlight).toBe(8)
})
