import { expect, test } from 'vitest'
import type { ApiParts } from '../../src/main/api/parts.ts'
import { SearchRun, type SearchCommands } from '../../src/main/api/search-run.ts'
import { even } from '../../src/main/node/shares/strategies.ts'
import { CapacitySearch, type SearchParts } from '../../src/shared/capacity/capacity-search.ts'
import type { CapacityView } from '../../src/shared/results/capacity.ts'
import type { Summary } from '../../src/shared/results/summary.ts'
import { searchPlan } from '../../src/shared/task/running/search-plan.ts'
import type { TaskEvent } from '../../src/shared/task/task.ts'
import { specOf } from '../contract/fixtures.ts'
import { replaceSleep } from '../support/replaced-sleep.ts'
import type { Defects, Fleet } from './fleet.ts'
import { withFleet } from './simulate.ts'

const DEFECTS: Defects = { notifications: 1, master: (deps) => ({ ...deps, strategy: even }) }

/** A search from 100 to 400 per second, with as much of a console as it needs. Adds each result to `levels`. */
function searchOn({ redis: { tasks, cluster } }: Fleet, levels: Summary[], sweep?: number[]): CapacitySearch {
  const plan = searchPlan(specOf({ load: { rate: 100, duration: '15s' } }), 'rate')
  const spec = { ...plan.spec, load: { ...plan.spec.load, duration: '15s' } }
  let ids = 0
  const order = async (id: string, event: TaskEvent): Promise<void> => {
    await tasks.change(id, event)
    await cluster.request({ id: `order-${++ids}`, op: 'look' })
  }
  const parts = {
    tasks,
    cluster,
    live: { view: () => null },
    newId: () => `id-${++ids}`,
    localTargetMeter: async () => null,
    keepRun: async (_: unknown, level: Summary) => levels.push(level),
  } as unknown as ApiParts
  const commands = {
    start: async (id, task) => {
      await tasks.update(id, task.spec)
      await order(id, { type: 'start', runId: 'search' })
      return { runId: 'search' }
    },
    'task.stop': ({ id }) => order(id, { type: 'stop' }),
    'run.get': async ({ id }) => (await cluster.live(id, Infinity))?.view ?? null,
    'run.points': async ({ id, afterMs, limit }) => cluster.live(id, afterMs, limit),
    'run.summary': ({ id }) => tasks.summary(id),
  } as SearchCommands
  return new CapacitySearch({
    plan,
    from: undefined,
    ceiling: 400,
    about: { by: 'rate', unit: 'req/s', holdMs: 5000, levels: sweep } as SearchParts['about'],
    load: new SearchRun(parts, commands, { spec, saved: spec } as never),
    save: async () => undefined,
    onChange: () => undefined,
  })
}

/** Searches on the master `a` and the node `b`, and kills `a` this long after the first level. */
function searchWithKill(
  afterMs: number,
  sweep?: number[],
): Promise<{ view: CapacityView | undefined; levels: Summary[] }> {
  return withFleet(1, DEFECTS, async (fleet) => {
    replaceSleep((ms) => new Promise((resolve) => setTimeout(resolve, ms)))
    const master = fleet.node('a', 'auto', 9)
    await fleet.pass(1000)
    fleet.node('b')
    await fleet.pass(2000)
    const levels: Summary[] = []
    let view: CapacityView | undefined
    const search = searchOn(fleet, levels, sweep)
    fleet.time.run(fleet.time.process('console'), () => void search.run().then((last) => (view = last)))
    await fleet.until(() => levels.length > 0, 60_000)
    await fleet.pass(afterMs)
    expect(fleet.master).toBe(master)
    fleet.kill(master)
    await fleet.until(() => view !== undefined, 300_000)
    return { view, levels }
  })
}

test.each([
  ['settles', 1000],
  ['is measured', 6000],
])(
  'a capacity search uses all nodes, and reaches its ceiling if the master is killed while a level %s',
  async (_, ms) => {
    const { view, levels } = await searchWithKill(ms)
    expect(view?.status).toBe('finished')
    expect(view?.bounds).toEqual({ holds: 400, failsAt: null, limitedBy: 'ceiling' })
    const sendersOf = ({ nodes }: Summary) => nodes.filter(({ completed }) => completed > 0).map(({ id }) => id)
    expect([levels[0]!, levels.at(-1)!].map(sendersOf)).toEqual([['a', 'b'], ['b']])
  },
)

test('a sweep tests each of its loads once, also if the master is killed', async () => {
  const { view } = await searchWithKill(1000, [100, 150, 400])
  expect(view?.holds.map(({ rate }) => rate)).toEqual([100, 150, 400])
  expect(view?.bounds).toEqual({ holds: 400, failsAt: null, limitedBy: 'ceiling' })
})

test('a level does not hold by seconds in which the load of a killed master was missing', async () => {
  const { view } = await searchWithKill(6000)
  const held = view!.holds.filter(({ outcome }) => outcome === 'held')
  expect(held.filter(({ rate, achievedRate }) => achievedRate! < 0.95 * rate)).toEqual([])
})
