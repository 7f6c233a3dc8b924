import { expect, test } from 'vitest'
import { even } from '../../src/main/node/shares/strategies.ts'
import { AppError } from '../../src/shared/errors.ts'
import { requireTaskSpec } from '../../src/shared/task/schema/task-schema.ts'
import type { Defects, Fleet } from './fleet.ts'
import { withFleet } from './simulate.ts'

const scenario = { load: { rate: 10, duration: '40s' }, request: { url: 'http://shop.test/' } }
const spec = requireTaskSpec({ scenarios: { put: scenario, other: scenario, take: scenario } })

/** The nodes that have the load of each scenario. */
const sendersIn = (fleet: Fleet) => [1, 2, 3].map((n) => [...fleet.sharesOf(`run.${n}`).keys()].join(''))

/** `m` is the master, and sends nothing. @param refuses the scenario that a node does not accept, by its id. */
function withRun(script: (fleet: Fleet) => Promise<void>, refuses: Record<string, string> = {}, starter = '') {
  const setting: Defects = {
    master: (deps) => ({ ...deps, strategy: even }),
    engine: ({ id, engine }) => ({
      prepare: (plan) =>
        plan.runId === refuses[id] ? Promise.reject(new AppError('conflict', 'no')) : engine.prepare(plan),
    }),
  }
  return withFleet(1, setting, async (fleet) => {
    const { tasks, cluster } = fleet.redis
    fleet.node('m', 'auto', 9)
    await fleet.pass(1000)
    for (const id of 'abc') fleet.node(id)
    await cluster.request({ id: 'drain', op: 'drain', nodeId: 'm' })
    await fleet.pass(2000)
    const together = { scenarios: ['put', 'take'], isForTeardown: starter !== '' }
    await tasks.change((await tasks.create(spec)).id, {
      type: 'start',
      runId: 'run',
      starter: { nodeId: starter, together },
    })
    await cluster.request({ id: 'look', op: 'look' })
    await fleet.pass(5000)
    await script(fleet)
  })
}

test('scenarios that pass values have one node, and keep it when it is drained or the master dies', () =>
  withRun(async (fleet) => {
    const [home] = sendersIn(fleet)
    expect(sendersIn(fleet)).toEqual([expect.stringMatching(/^[abc]$/), 'abc', home])
    await fleet.redis.cluster.request({ id: 'drain home', op: 'drain', nodeId: home })
    await fleet.pass(8000)
    expect(sendersIn(fleet)).toEqual([home, 'abc'.replace(home!, ''), home])
    fleet.kill(fleet.nodes.get('m')!)
    await fleet.pass(15_000)
    expect(sendersIn(fleet).filter((_, i) => i !== 1)).toEqual([home, home])
    await fleet.pass(20_000)
    expect((await fleet.redis.tasks.summary('run'))!.ledger).toMatchObject({ completed: 1200, lost: 0 })
  }))

test('their node is one that accepts them all', () =>
  withRun(async (fleet) => expect(sendersIn(fleet)).toEqual(['c', 'abc', 'c']), { a: 'run.3', b: 'run.1' }))

test('for a teardown, it is the node that has started the run', () =>
  withRun(async (fleet) => expect(sendersIn(fleet)).toEqual(['b', 'abc', 'b']), {}, 'b'))

test('a run fails without sending if no node accepts them', () =>
  withRun(
    async (fleet) => {
      await fleet.pass(5000)
      expect(await fleet.redis.tasks.summary('run')).toMatchObject({ status: 'failed', ledger: { started: 0 } })
    },
    { b: 'run.3' },
    'b',
  ))

test('their load is lost with their node, and does not begin again on another or after its restart', () =>
  withRun(async (fleet) => {
    const [home] = sendersIn(fleet)
    fleet.kill(fleet.nodes.get(home!)!)
    await fleet.pass(2000)
    fleet.node(home!)
    await fleet.pass(12_000)
    expect(sendersIn(fleet).filter((_, i) => i !== 1)).toEqual(['', ''])
    await fleet.pass(40_000)
    expect((await fleet.redis.tasks.summary('run'))!.ending!.outcome).not.toMatch(/^(passed|finished)/)
  }))
