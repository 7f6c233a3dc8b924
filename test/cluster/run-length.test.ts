import { describe, expect, test } from 'vitest'
import type { Summary } from '../../src/shared/results/summary.ts'
import { requireTaskSpec } from '../../src/shared/task/schema/task-schema.ts'
import { withFleet } from './simulate.ts'

const request = { url: 'http://127.0.0.1/' }
const rate = (duration: string): object => ({ load: { rate: 30, duration } })

/** The result of a task on one worker. From 4 s after the start on, the master does nothing for `lateMs`. */
function resultOf(task: object, lateMs: number, killsWorker = false): Promise<Summary> {
  return withFleet(1, { notifications: 1 }, async (fleet) => {
    const { tasks, cluster } = fleet.redis
    const master = fleet.node('m')
    await fleet.pass(3000)
    await cluster.request({ id: 'drain', op: 'drain', nodeId: 'm' })
    const worker = fleet.node('w', 'worker')
    await fleet.pass(3000)
    const { id } = await tasks.create(requireTaskSpec({ request, ...task }))
    await tasks.change(id, { type: 'start', runId: 'run' })
    await fleet.until(() => fleet.traffic.of('run').size + fleet.traffic.of('run.1').size > 0, 10_000, 50)
    await fleet.pass(3500)
    if (killsWorker) fleet.kill(worker)
    if (lateMs > 0) fleet.stop(master, lateMs)
    await fleet.until(async () => (await tasks.summary('run')) !== null, 120_000)
    return (await tasks.summary('run'))!
  })
}

describe.each([0, 1800, 4000, 9000])('with a master that stands still for %i ms around the end', (lateMs) => {
  test.each([
    ['whole seconds', rate('5s'), 5000],
    ['a part of a second', rate('5500ms'), 5500],
    ['users', { load: { users: 6, duration: '5s' } }, 5000],
    ['a number of iterations', { load: { users: 6, iterations: 6 * 19 } }, 5000],
  ])('a load of %s is as long as its samples say', async (_, task, durationMs) => {
    expect((await resultOf(task, lateMs)).run.durationMs).toBe(durationMs)
  })

  test('scenarios that end together have one length, and their rates add up', async () => {
    const scenarios = Object.fromEntries(Array.from({ length: 10 }, (_, i) => [`s${i}`, rate('5s')]))
    const summary = await resultOf({ scenarios, thresholds: ['requests > 299/s'] }, lateMs)

    expect(new Set([summary, ...summary.scenarios!].map(({ run }) => run.durationMs))).toEqual(new Set([5000]))
    expect([summary.requests.perSecond, summary.verdict]).toEqual([300, 'passed'])
  })

  test('a run that loses its only worker ends with its last sample, and the rest of its load is lost', async () => {
    const { run, ledger } = await resultOf(rate('25s'), lateMs, true)

    expect(run.durationMs).toBe((ledger.completed / 30) * 1000)
    expect(ledger.lost).toBe(25 * 30 - ledger.completed)
  })
})
