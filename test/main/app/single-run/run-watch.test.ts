import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import type { App } from '../../../../src/main/app/app.ts'
import { RunWatch } from '../../../../src/main/app/single-run/run-watch.ts'
// Imported in advance, because fake timers do not wait for a dynamic import.
import '../../../../src/main/app/single-run/notices.ts'
import '../../../../src/main/app/single-run/run-contact.ts'
import '../../../../src/main/app/single-run/run-copy.ts'
import '../../../../src/main/app/single-run/sending-end.ts'
import { AppError } from '../../../../src/shared/errors.ts'
import { specOf } from '../../../contract/fixtures.ts'

const gone = new AppError('store-unavailable', 'Redis is not available.')
const running = new AppError('conflict', 'The run has not ended.')

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

/** Follows a run on a cluster. `summary` answers `run.summary`, given the minutes since the start. */
function follow(
  summary: (minutes: number) => Promise<unknown>,
  task: { reason: string | null } = { reason: null },
): { ended: Promise<string> } {
  const from = performance.now()
  const ask = () => summary((performance.now() - from) / 60_000)
  const app = {
    cluster: { probe: ask },
    address: 'redis://10.0.0.5',
    tearDown: async () => null,
    on: () => () => undefined,
    api: { 'run.summary': ask, 'task.get': async () => task, 'node.list': async () => [] },
  } as unknown as App
  const listener = { view: vi.fn(), point: vi.fn(), notice: vi.fn() }
  const watch = new RunWatch(app, { id: 'task', prepared: { spec: specOf() } })
  const ended = watch
    .follow('run', listener)
    .then(() => watch.result('run'))
    .then(
      () => 'ended',
      (error: Error) => error.message,
    )
    .finally(() => watch.close())
  return { ended }
}

test('a command that has heard nothing of its run ends with the error of Redis within a minute', async () => {
  const { ended } = follow(async () => Promise.reject(gone))
  await vi.advanceTimersByTimeAsync(60_000)
  expect(await ended).toBe(gone.message)
})

test('a command waits for the end of a run despite repeated Redis outages', async () => {
  const { ended } = follow(async (minutes) => {
    if (minutes > 20) return {}
    throw minutes % 1 < 0.8 ? gone : running
  })
  await vi.advanceTimersByTimeAsync(21 * 60_000)
  expect(await ended).toBe('ended')
})

test('a command ends with the reason of a task that has ended before its run was opened', async () => {
  const task = { reason: null as string | null }
  const onEnd = vi.fn()
  void follow(async () => Promise.reject(running), task).ended.then(onEnd)
  await vi.advanceTimersByTimeAsync(60_000)
  expect(onEnd).not.toHaveBeenCalled()
  task.reason = 'The run was stopped before it began.'
  await vi.advanceTimersByTimeAsync(5000)
  expect(onEnd).toHaveBeenCalledWith(task.reason)
})
