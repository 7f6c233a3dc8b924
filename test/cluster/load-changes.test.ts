import { expect, test } from 'vitest'
import { taskCommands } from '../../src/main/api/task-commands.ts'
import { plannedTotal } from '../../src/shared/task/load/load.ts'
import { requireTaskSpec } from '../../src/shared/task/schema/task-schema.ts'
import { loadAfterEvents } from '../../src/shared/task/workload/changed-load.ts'
import { withFleet } from './simulate.ts'

/** Nodes whose id begins with "old" report protocol 1.2. */
const DEFECTS = { master: (deps) => ({ ...deps, rebalance: 'on-join' }) }

/** Calls `script` 5 s after the start of a task on the master `a` and one worker. */
function during(fields, worker, script) {
  return withFleet(1, DEFECTS, async (fleet) => {
    const { tasks, cluster } = fleet.redis
    fleet.node('a')
    fleet.node(worker, 'worker')
    await fleet.pass(3000)
    const spec = requireTaskSpec({ request: { url: 'http://127.0.0.1/' }, ...fields })
    const { id } = await tasks.create(spec)
    await tasks.change(id, { type: 'start', runId: 'run' })
    await fleet.pass(5000)
    const api = taskCommands(
      { tasks, cluster, newId: () => String(fleet.random()), live: { view: () => ({ elapsedMs: 5000 }) } },
      {},
      {},
    )
    await script({
      fleet,
      spec,
      set: (change) => api['rate' in change ? 'task.setRate' : 'task.setLoad']({ id, ...change }),
      /** Iterations per second, once a change has settled. */
      async rate() {
        await fleet.pass(8000)
        return fleet.traffic.perSecond.get(Math.floor(fleet.time.now / 1000) - 2) ?? 0
      },
      async summary() {
        await fleet.until(async () => (await tasks.summary('run')) !== null, 90_000)
        expect(fleet.traffic.twice).toEqual([])
        return tasks.summary('run')
      },
    })
  })
}

test.each([
  ['stages', { stages: ['10s:20', '10s:20', '10s:0'] }, (seconds) => 1200 - 2 * seconds ** 2],
  ['random arrivals', { rate: 20, duration: '20s', arrivals: 'poisson' }, (seconds) => 1200 - 40 * seconds],
  ['a number of iterations', { rate: 20, requests: 500 }, () => 500],
])('a factor for %s sends exactly the stored plan', (_, load, totalIfAt) =>
  during({ load }, 'b', async ({ fleet, spec, set, summary }) => {
    await set({ scale: 3 })
    const { events, ledger, imbalance } = await summary()
    const planned = plannedTotal(loadAfterEvents(spec, events, 0).profile)
    expect(planned).toBe(Math.round(totalIfAt(events[0].atMs / 1000)))
    expect([fleet.traffic.of('run').size, ledger.completed, ledger.lost, imbalance]).toEqual([
      planned,
      planned,
      0,
      null,
    ])
  }),
)

const steady = (rate) => ({ load: { rate, duration: '1m' } })

test.each([steady(20), { scenarios: { x: steady(15), y: steady(5) } }])(
  'the later of a factor and a rate applies to %j',
  (fields) =>
    during(fields, 'b', async ({ set, rate }) => {
      const rates = []
      for (const change of [{ scale: 2 }, { rate: 12 }, { scale: 2 }, { rate: 12 }, { scale: 1 }]) {
        await set(change)
        rates.push(await rate())
      }
      expect(rates).toEqual([40, 12, 40, 12, 20])
    }),
)
