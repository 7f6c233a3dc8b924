import { afterEach, expect, test, vi } from 'vitest'
import type { EventHub } from '../../../src/main/api/events.ts'
import { feedRuns } from '../../../src/main/api/feeds.ts'
import { AppError } from '../../../src/shared/errors.ts'
import { openRunOf, pointOf, viewOf } from '../../contract/fixtures.ts'

afterEach(() => {
  vi.useRealTimers()
  vi.restoreAllMocks()
})

test('the last points and the end of a run are emitted after an outage, without a warning of the process', async () => {
  vi.useFakeTimers()
  const warn = vi.spyOn(process, 'emitWarning')
  const emitted: string[] = []
  let failures = 2
  let announce = (_: string): void => undefined
  const stop = feedRuns(
    {
      view: () => viewOf(openRunOf('run', 'task', { endedAt: 1 })),
      summary: () => null,
      async points() {
        if (failures-- > 0) throw new AppError('store-unavailable', 'Redis did not answer in time')
        return { points: [pointOf(1000)], events: [] }
      },
      watch(listener) {
        announce = listener
        return () => undefined
      },
    },
    { emit: (name: string) => emitted.push(name) } as unknown as EventHub,
  )
  announce('run')
  await vi.advanceTimersByTimeAsync(5000)
  stop()
  expect(emitted).toEqual(['run:point', 'run:changed'])
  expect(warn).not.toHaveBeenCalled()
})
