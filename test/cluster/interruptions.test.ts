import { expect, test } from 'vitest'
import type { ClusterState } from '../../src/main/backend/cluster-state.ts'
import { explainRedis } from '../../src/main/backend/redis/link/failures.ts'
import { START_KEPT_MS } from '../../src/shared/cluster/timings.ts'
import { decorated } from '../../src/shared/decorated.ts'
import { AppError } from '../../src/shared/errors.ts'
import { msg } from '../../src/shared/messages/en/engine.ts'
import { interruptionsIn } from '../../src/shared/results/interruptions.ts'
import type { Summary } from '../../src/shared/results/summary.ts'
import type { Starter, TaskEvent, TaskSpec } from '../../src/shared/task/task.ts'
import { specOf } from '../contract/fixtures.ts'
import type { Fleet } from './fleet.ts'
import { withFleet } from './simulate.ts'
import { loadOf, type LoadKind } from './simulated-loads.ts'

const OWN = { machine: 'm1', name: 'laptop-a' }
const OTHER = { machine: 'm2', name: 'laptop-b' }

interface Scene {
  fleet: Fleet
  order(event: TaskEvent): Promise<void>
  /** Redis answers heartbeats and samples with this error. */
  refuse(error: string, ms: number): Promise<void>
}

/** The result of a minute on two nodes, in whose fifth second something happens. */
function runWith(
  happen: (scene: Scene) => Promise<void>,
  {
    starter = { nodeId: 'tester', ...OWN } as Starter,
    kind = 'rate' as LoadKind,
    hasScenarios = false,
    thresholds = [] as string[],
    load = loadOf(kind, 8, 60_000) as object,
    more = {} as Partial<TaskSpec>,
  } = {},
): Promise<Summary> {
  let refusal: string | null = null
  const refused = () => refusal !== null && Promise.reject(explainRedis(new Error(refusal), 'redis://x'))
  const seen = (cluster: ClusterState): ClusterState =>
    decorated(cluster, {
      report: (batch) => refused() || cluster.report(batch),
      heartbeat: (...beat) => refused() || cluster.heartbeat(...beat),
      renew: (...lease) => refused() || cluster.renew(...lease),
    })
  return withFleet(1, { seen, notifications: 1 }, async (fleet) => {
    const { tasks, cluster } = fleet.redis
    for (const id of ['a', 'b']) fleet.node(id)
    await fleet.pass(2000)
    const { id } = await tasks.create(
      specOf({ load, thresholds, ...more, ...(hasScenarios && { scenarios: { x: { load }, y: { load } } }) }),
    )
    const order = async (event: TaskEvent): Promise<void> =>
      void (await cluster.request({ id: `look-${(await tasks.change(id, event)).revision}`, op: 'look' }))
    const refuse = async (error: string, ms: number): Promise<void> => {
      refusal = error
      await fleet.pass(ms)
      refusal = null
    }
    await order({ type: 'start', runId: 'run-1', starter })
    await fleet.pass(5000)
    await happen({ fleet, order, refuse })
    await fleet.until(async () => (await tasks.summary('run-1')) !== null, 200_000, 1000)
    return (await tasks.summary('run-1'))!
  })
}

const causesOf = ({ events }: Summary): string[] => interruptionsIn(events).map(({ cause }) => cause)

test.each([{}, { kind: 'users', hasScenarios: true }] as const)(
  'a stop by another machine is recorded once, also by the next master, with %o',
  async (options) => {
    const summary = await runWith(async ({ fleet, order }) => {
      await order({ type: 'stop', from: OTHER })
      await fleet.pass(100)
      fleet.kill(fleet.master!)
    }, options)

    expect(causesOf(summary).filter((cause) => cause !== 'node-lost')).toEqual(['stopped-by-other'])
    expect(summary).toMatchObject({ verdict: 'not-trustworthy', ending: { cause: 'stopped-by-other' } })
    expect(summary.reason).toMatch(/^laptop-b stopped the run at 00:0/)
  },
)

test.each([
  ['the starting machine', { from: OWN }],
  ['its data folder after a reboot', { from: { ...OTHER, nodeIds: ['tester'] } }],
  ['a pod that has replaced it', { from: { ...OWN, machine: 'm3' } }],
  ['the master', {}],
])('a stop by %s is no interruption', async (_, stop) => {
  const summary = await runWith(({ order }) => order({ type: 'stop', ...stop }))

  expect([causesOf(summary), summary.ending!.cause]).toEqual([[], 'no-thresholds'])
})

test('a stop by a copy of the starting machine, which is still there, is that of another', async () => {
  const { ending } = await runWith(({ order }) => order({ type: 'stop', from: { ...OWN, machine: 'm3' } }), {
    starter: { nodeId: 'a', ...OWN },
  })

  expect(ending!.cause).toBe('stopped-by-other')
})

test.each([false, true])('a stop by another machine hides no failed threshold; scenarios: %s', async (hasScenarios) => {
  const { ending } = await runWith(({ order }) => order({ type: 'stop', from: OTHER }), {
    hasScenarios,
    thresholds: ['requests < 1'],
  })

  expect(ending).toMatchObject({
    cause: 'stopped-by-other',
    warnings: [{ kind: 'earlier-failure', text: expect.stringContaining('requests<1') }],
  })
})

test.each([
  ['a', 30, false],
  ['b', 300, true],
] as const)(
  'a loop on %s is the verdict, even if the master is lost %i ms later; scenarios: %s',
  async (id, ms, hasScenarios) => {
    const { ending, reason } = await runWith(
      async ({ fleet }) => {
        fleet.nodes.get(id)!.engine.runs[0]!.fail(new AppError('internal', msg('thread.endless', { seconds: 30 })))
        await fleet.pass(ms)
        fleet.stop(fleet.master!, 15_000)
      },
      { hasScenarios },
    )

    expect(ending!.cause, reason).toBe('endless-code')
  },
)

/** With these steps, the last sample is due 31 s after the load: the timeout, and the time that code gets to end. */
const WITH_CODE: Partial<TaskSpec> = {
  transport: { ...specOf().transport, timeout: '1s' },
  steps: [{ name: 'buy', request: specOf().request, checks: [], after: 'work()' }],
}

/** Blocks the engine of a node from the last second of the load until 29 s after its last sample was due. */
async function blockAtEnd({ fleet }: Scene, id: string) {
  const run = fleet.nodes.get(id)!.engine.runs[0]!
  await fleet.until(() => run.reported.has(58), 60_000, 100)
  const resume = run.block()
  await fleet.pass(1000 + 31_000 + 29_000)
  return { run, resume }
}

test.each(['a', 'b'])('a loop that %s finds only after the end of the run is the verdict', async (id) => {
  const { ending, reason } = await runWith(
    async (scene) => {
      const { run } = await blockAtEnd(scene, id)
      run.fail(new AppError('internal', msg('thread.endlessAt', { place: 'buy:3', seconds: 30 })))
    },
    { more: WITH_CODE },
  )

  expect([ending!.cause, reason]).toEqual(['endless-code', expect.stringContaining('buy:3')])
})

test('slow code at the end of the run is waited for, and its results count', async () => {
  const summary = await runWith(async (scene) => (await blockAtEnd(scene, 'b')).resume(), { more: WITH_CODE })

  expect([summary.ending!.cause, causesOf(summary)]).toEqual(['no-thresholds', []])
})

test.each([
  ['stays silent', { more: WITH_CODE }, false],
  ['dies', {}, true],
  ['dies in scenarios', { hasScenarios: true }, true],
] as const)('a node that %s at the very end is named in a warning', async (_, options, dies) => {
  const { ending } = await runWith(async ({ fleet }) => {
    const node = [...fleet.nodes.values()].find((one) => one !== fleet.master)!
    const run = node.engine.runs[0]!
    await fleet.until(() => run.reported.has(58), 60_000, 100)
    if (dies) fleet.kill(node)
    else run.block()
  }, options)

  expect(ending!.cause).toBe('no-thresholds')
  expect(ending!.warnings).toContainEqual(
    expect.objectContaining({ kind: 'interrupted', text: expect.stringMatching(/The last results of [ab] never/) }),
  )
})

test.each([
  [4, OTHER, 'load-differs'],
  [16, OTHER, 'no-thresholds'],
  [4, OWN, 'no-thresholds'],
])('a change of the rate from 8 to %i by %o ends as %s', async (rate, from, cause) => {
  const { ending, reason } = await runWith(({ order }) => order({ type: 'change-rate', rate, from }))

  expect(ending!.cause).toBe(cause)
  expect(reason.startsWith('laptop-b lowered the load')).toBe(cause === 'load-differs')
})

test('another machine that holds a ramp below its peak has lowered the load', async () => {
  const load = { stages: [{ target: 60, duration: '60s' }] }
  const { ending, reason } = await runWith(({ order }) => order({ type: 'change-rate', rate: 20, from: OTHER }), {
    load,
  })

  expect([ending!.cause, reason]).toEqual(['load-differs', expect.stringMatching(/^laptop-b lowered the load/)])
})

const DISK = 'MISCONF Errors writing to the AOF file: No space left on device'

test.each([
  [DISK, {}, /is missing\. The load stopped at 00:1\d, because Redis could not write to its disk/],
  [DISK, { kind: 'users', hasScenarios: true }, /is missing\. .* could not write to its disk/],
  ['ECONNREFUSED', {}, /is missing\. .* could not reach Redis/],
] as const)('the verdict names why the nodes have stopped sending: %s, %o', async (error, options, reason) => {
  const summary = await runWith(({ refuse }) => refuse(error, 30_000), options)

  expect(summary.reason).toMatch(reason)
})

test('a full disk is not recorded if the load has gone on', async () => {
  const summary = await runWith(({ refuse }) => refuse(DISK, 3000))

  expect([causesOf(summary), summary.ledger.lost]).toEqual([[], 0])
})

test('the verdict names the first cause, and a warning the stop that has followed', async () => {
  const { reason, ending } = await runWith(async ({ fleet, order, refuse }) => {
    await refuse(DISK, 30_000)
    await fleet.pass(10_000)
    await order({ type: 'stop', from: OTHER })
  })

  expect(reason).toContain('disk')
  expect(ending!.warnings).toContainEqual(
    expect.objectContaining({ kind: 'interrupted', text: expect.stringMatching(/^laptop-b stopped/) }),
  )
})

test.for([
  [START_KEPT_MS - 5000, 'running'],
  [START_KEPT_MS + 1000, 'failed'],
])('a start that a master finds after %i ms is %s', ([ageMs, status]) =>
  withFleet(1, { notifications: 1 }, async (fleet) => {
    const { tasks } = fleet.redis
    fleet.node('a')
    await fleet.pass(2000)
    const { id } = await tasks.create(specOf({ load: loadOf('rate', 8, 60_000) }))
    const starter = { nodeId: 'tester', storedAt: fleet.redis.now - ageMs }
    await tasks.change(id, { type: 'start', runId: 'late', starter })
    await fleet.pass(5000)

    expect([(await tasks.task(id)).status, (await tasks.run('late')) !== null]).toEqual([status, status === 'running'])
  }),
)
