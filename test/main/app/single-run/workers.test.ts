import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { waitForWorkers } from '../../../../src/main/app/single-run/workers.ts'
import type { NodeRow } from '../../../../src/shared/contract/contract.ts'
import { nodeOf } from '../../../contract/fixtures.ts'

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] }))
afterEach(() => vi.useRealTimers())

const row = (id: string, changes: Partial<NodeRow> = {}): NodeRow => ({
  info: nodeOf(id),
  isMaster: false,
  isThis: false,
  state: 'ok',
  silentMs: null,
  ...changes,
})
/** Every node sends heartbeats, except those in `silent`. */
function api(rows: () => NodeRow[], silent: string[] = []) {
  let beat = 1
  return {
    'node.list': async () => {
      beat += 1
      return rows().map((one) => ({ ...one, info: { ...one.info, beat: silent.includes(one.info.id) ? 1 : beat } }))
    },
  }
}

test('waitForWorkers waits for the given number of workers, without this node and drained, silent or new ones', async () => {
  const rows = [
    row('here', { isThis: true }),
    row('dead'),
    row('d', { state: 'drained' }),
    row('new', { info: nodeOf('new', { unmeasured: true }) }),
    row('w1'),
  ]
  let isReady = false
  const waiting = waitForWorkers(
    api(() => rows, ['dead']),
    2,
  ).then(() => (isReady = true))
  await vi.advanceTimersByTimeAsync(5000)
  expect(isReady).toBe(false)
  rows.push(row('w2'))
  await vi.advanceTimersByTimeAsync(1000)
  await waiting
})

test('waitForWorkers reports after the timeout which workers are not ready, and why', async () => {
  const waiting = waitForWorkers(
    api(() => [row('dead'), row('d', { state: 'drained' }), row('w1')], ['dead']),
    3,
    2000,
  )
  const refused = expect(waiting).rejects.toMatchObject({
    code: 'cannot-start',
    message: 'Waited 2s for 3 workers; only w1 is ready. Not ready: dead sends no heartbeat, d is drained.',
  })
  await vi.advanceTimersByTimeAsync(3000)
  await refused
})
