import { describe, expect, vi } from 'vitest'
import { NO_LIMITS } from '../../../src/main/node/node.ts'
import { measure } from '../../../src/shared/cluster/split.ts'
import { AppError } from '../../../src/shared/errors.ts'
import type { TaskSpec } from '../../../src/shared/task/task.ts'
import { test } from './world-test.ts'
import type { ScriptedEngine, ScriptedRun } from './scripted-engine.ts'
import type { World } from './world.ts'
import { specOf, tallyOf } from '../../contract/fixtures.ts'

const SCENARIOS: NonNullable<TaskSpec['scenarios']> = {
  browse: { load: { rate: 100, duration: '10s' } },
  buy: { load: { rate: 10, duration: '10s' } },
}

const stages = (...all: [seconds: number, target: number][]) =>
  all.map(([seconds, target]) => ({ duration: `${seconds}s`, target }))

/** The engine's latest run of the scenario with this name. */
function scenarioOf({ runs }: ScriptedEngine, name: string): ScriptedRun {
  return runs.findLast(({ plan }) => plan.spec.name.endsWith(`: ${name}`))!
}

/** Starts a run on one node. */
async function underway(world: World, changes: Partial<TaskSpec> = {}) {
  const engine = world.node('a')
  const ids = await world.start({ scenarios: SCENARIOS, ...changes })
  await world.isIn(ids.taskId, 'running')
  const [browse, buy] = [scenarioOf(engine, 'browse'), scenarioOf(engine, 'buy')]
  return { ...ids, engine, browse, buy }
}

const rateOf = ({ profiles }: ScriptedRun): number | undefined => profiles.at(-1)?.pieces.at(-1)?.target

describe('a task with several scenarios', () => {
  test('is one run, whose scenarios start together and are counted together', async ({ world }) => {
    const engines = [world.node('a'), world.node('b')]
    await world.until(async () => (await world.cluster.nodes()).length === 2)
    const { taskId, runId } = await world.start({ scenarios: SCENARIOS })
    await world.isIn(taskId, 'running')
    const [browse, buy] = ['browse', 'buy'].map((name) => engines.map((engine) => scenarioOf(engine, name)))
    expect(engines.map(({ runs }) => runs.length)).toEqual([2, 2])
    const startAts = [...browse!, ...buy!].map(({ startAt }) => startAt!)
    expect(startAts).toEqual(startAts.map(() => world.view(runId).run.startedAt))

    for (const run of browse!) run.measure(50)
    for (const run of buy!) run.measure(5)
    await world.until(async () => (await world.store.points(runId)).length === 1)
    expect((await world.store.points(runId))[0]).toMatchObject({
      started: 110,
      target: 110,
      steps: [{ completed: 100 }, { completed: 10 }],
    })
    expect(world.live.views().map(({ run }) => run.id)).toEqual([runId])
    expect(world.view(runId)).toMatchObject({
      run: { status: 'running', taskId },
      scenarios: [{ name: 'browse' }, { name: 'buy' }],
    })

    for (const run of buy!) run.measure(5, { last: true })
    for (const run of browse!) run.measure(50)
    await world.until(() => world.view(runId).scenarios?.[1]?.status === 'finished')
    expect((await world.store.task(taskId))?.status).toBe('running')
    for (const run of browse!) run.measure(50, { last: true })
    await world.ended(runId)
    await world.isIn(taskId, 'finished')
    const summary = await world.store.summary(runId)
    expect(summary).toMatchObject({
      status: 'finished',
      ledger: { started: 320, completed: 320 },
      scenarios: [
        { name: 'browse', ledger: { started: 300 } },
        { name: 'buy', ledger: { started: 20 } },
      ],
      nodes: [{ completed: 160 }, { completed: 160 }],
    })
    expect(summary?.points.map(({ completed }) => completed)).toEqual([110, 110, 100])
    expect((await world.store.runs({})).map(({ id }) => id)).toEqual([runId])
    expect(world.states).toEqual(['pending-run', 'running', 'finished'])
  })

  test('has a rate for each scenario, and is running again when all nodes follow all of them', async ({ world }) => {
    const { taskId, runId, browse, buy } = await underway(world)
    await world.command(taskId, { type: 'change-rate', rate: 150, rates: { buy: 50 } })
    await world.isIn(taskId, 'running')
    expect([rateOf(browse), rateOf(buy)]).toEqual([undefined, 50])
    await world.command(taskId, { type: 'change-rate', rate: 300, rates: { browse: 200, buy: 100 } })
    await world.command(taskId, { type: 'change-rate', rate: 300, rates: { browse: 250, buy: 50 } })
    await world.isIn(taskId, 'running')
    expect([rateOf(browse), rateOf(buy)]).toEqual([250, 50])
    const plan = await world.until(() => (world.view(runId).plan.at(-1)?.[1] === 300 ? world.view(runId) : null))
    expect(plan.scenarios?.map((scenario) => scenario.plan.at(-1))).toEqual([
      [10_000, 250],
      [10_000, 50],
    ])
  })

  test('is stopped as a whole by its user', async ({ world }) => {
    const { taskId, runId, browse, buy } = await underway(world)
    browse.measure(100)
    buy.measure(10)
    await world.until(async () => (await world.store.points(runId)).length === 1)
    await world.command(taskId, { type: 'stop' })
    await world.ended(runId)
    await world.isIn(taskId, 'finished')
    expect([browse.stops.length, buy.stops.length]).toEqual([1, 1])
    const summary = await world.store.summary(runId)
    expect(summary).toMatchObject({ status: 'finished', ledger: { started: 110 } })
    expect(summary?.events.map(({ kind }) => kind)).toEqual(['stop-requested'])
  })

  test('is stopped as a whole when a threshold of one scenario fails and the task asks for it', async ({ world }) => {
    const scenarios = { ...SCENARIOS, buy: { ...SCENARIOS['buy']!, thresholds: ['errors<1%'], abortOnFail: true } }
    const { taskId, runId, browse, buy } = await underway(world, { scenarios })
    const tally = { ...tallyOf(10), failed: 5 }
    browse.measure(100)
    buy.measure(10, { tally })
    await world.isIn(taskId, 'finished')
    expect([browse.stops.length, buy.stops.length]).toEqual([1, 1])
    const { ending } = await world.store.summary(runId)
    expect(ending.warnings[0].text).toMatch(/because buy: errors<1% had failed and abortOnFail is set/)
  })

  test('is stopped when a threshold of the whole run fails and the task asks for it', async ({ world }) => {
    const { taskId, runId, browse, buy } = await underway(world, { thresholds: ['errors<1%'], abortOnFail: true })
    browse.measure(100, { tally: { ...tallyOf(100), failed: 50 } })
    buy.measure(10)
    await world.isIn(taskId, 'finished')
    expect(await world.store.summary(runId)).toMatchObject({
      verdict: 'failed',
      thresholds: [{ expression: 'errors<1%', ok: false }],
      events: expect.arrayContaining([expect.objectContaining({ detail: { threshold: 'errors<1%' } })]),
    })
  })

  test.for([
    ['the whole', { thresholds: ['errors<10%'], abortOnFail: true }],
    [
      'one scenario',
      { scenarios: { ...SCENARIOS, browse: { ...SCENARIOS.browse, thresholds: ['errors<10%'], abortOnFail: true } } },
    ],
  ])('fails when a threshold of %s stops it, even if that threshold recovers', async ([, task], { world }) => {
    const { taskId, runId, browse, buy } = await underway(world, task)
    world.storeFailure = new Error('the disk is full')
    browse.measure(100, { tally: { ...tallyOf(100), failed: 15 } })
    buy.measure(10)
    await world.until(async () => (await world.live.points(runId, 0))?.points.length === 1)
    world.storeFailure = null
    browse.measure(100)
    buy.measure(10)
    await world.isIn(taskId, 'finished')
    expect(await world.store.summary(runId)).toMatchObject({
      verdict: 'failed',
      reason: expect.stringMatching(/Stopped.*errors<10%/),
    })
  })

  test('is stopped by stop records, which nodes follow without a master', async ({ world }) => {
    const { taskId, browse, buy } = await underway(world)
    const { revision } = (await world.store.task(taskId))!
    for (const part of [1, 2]) await world.cluster.stop({ taskId: `${taskId}.${part}`, orderNo: revision + 1 })
    await world.until(() => browse.stops.length + buy.stops.length === 2)
    await world.isIn(taskId, 'finished')
  })

  test('fails with a reason if no node can execute one of its scenarios, and starts none', async ({ world }) => {
    const engine = world.node('a')
    const prepare = engine.prepare.bind(engine)
    engine.prepare = async (plan) => {
      if (plan.spec.name.endsWith('buy')) throw new AppError('cannot-start', 'The file users.csv is missing.')
      return prepare(plan)
    }
    const { taskId, runId } = await world.start({ scenarios: SCENARIOS })
    await world.ended(runId)
    await world.isIn(taskId, 'failed')
    expect((await world.store.task(taskId))?.reason).toContain('The file users.csv is missing.')
    expect(scenarioOf(engine, 'browse').startAt).toBeNull()
    expect(await world.store.summary(runId)).toMatchObject({ status: 'failed', ledger: { started: 0 } })
  })

  test('is stopped and fails with a reason if no node can continue one of its scenarios', async ({ world }) => {
    const { taskId, runId, browse, buy } = await underway(world)
    browse.measure(100)
    buy.break(new AppError('internal', 'The engine has run out of memory.'))
    await world.isIn(taskId, 'failed')
    expect((await world.store.task(taskId))?.reason).toBe('buy: The engine has run out of memory.')
    expect(browse.stops).toHaveLength(1)
    expect(await world.store.summary(runId)).toMatchObject({ status: 'failed', ledger: { completed: 100 } })
  })

  test('continues under the next master, also when one scenario has ended', async ({ world }) => {
    const engines = [world.node('a'), world.node('b')]
    await world.until(async () => (await world.cluster.nodes()).length === 2)
    const { taskId, runId } = await world.start({ scenarios: SCENARIOS })
    await world.isIn(taskId, 'running')
    const [browse, buy] = ['browse', 'buy'].map((name) => engines.map((engine) => scenarioOf(engine, name)))
    for (const run of browse!) run.measure(50)
    for (const run of buy!) run.measure(5, { last: true })
    await world.until(() => world.view(runId).scenarios?.[1]?.status === 'finished')
    for (const seconds of [2, 3]) {
      const { epoch, ...deposed } = (await world.cluster.master())!
      await world.cluster.release({ epoch, ...deposed })
      await world.until(async () => ((await world.cluster.master())?.epoch ?? 0) > epoch)
      for (const run of browse!) run.measure(50)
      await world.until(async () => (await world.store.points(runId)).length === seconds)
    }
    await world.command(taskId, { type: 'change-rate', rate: 70, rates: { browse: 70 } })
    await world.isIn(taskId, 'running')
    for (const run of browse!) run.measure(50, { last: true })
    await world.isIn(taskId, 'finished')
    expect(await world.store.summary(runId)).toMatchObject({
      status: 'finished',
      ledger: { planned: 410, completed: 410 },
      scenarios: [{ ledger: { completed: 400 } }, { ledger: { completed: 10 } }],
    })
    expect((await world.store.points(runId)).map(({ completed }) => completed)).toEqual([110, 100, 100, 100])
    expect(engines.map(({ runs }) => runs.length)).toEqual([2, 2])
  })

  test('begins again with a new master if the first one was lost before all of its runs were saved', async ({
    world,
  }) => {
    const commit = world.cluster.commitAggregate.bind(world.cluster)
    vi.spyOn(world.cluster, 'commitAggregate').mockImplementation(async (lease, aggregate) =>
      aggregate.runId === 'run-1' && lease.epoch === first.epoch
        ? { ok: false, fenced: null }
        : commit(lease, aggregate),
    )
    const engine = world.node('a')
    const first = await world.until(() => world.cluster.master())
    const { taskId } = await world.start({ scenarios: SCENARIOS })
    await world.isIn(taskId, 'running')
    expect((await world.cluster.master())?.epoch).toBeGreaterThan(first.epoch)
    expect(engine.runs).toHaveLength(2)
  })

  test('keeps a node within its limit, also if one scenario follows the other', async ({ world }) => {
    const engine = world.node('a', { limits: { ...NO_LIMITS, maxRate: 120 } })
    const later = { ...SCENARIOS['buy']!, load: { stages: stages([10, 0], [0, 100], [10, 100]) } }
    const { taskId, runId } = await world.start({ scenarios: { ...SCENARIOS, later } })
    await world.isIn(taskId, 'running')
    expect(engine.runs.map(({ plan }) => measure(plan.share))).toEqual([1, 1, 1])
    expect(world.view(runId).deficitPerSecond).toBe(0)
  })

  test('gives each scenario its large texts, which are stored separately', async ({ world }) => {
    const request = (text: string) => ({ ...specOf().request, method: 'POST', body: text.repeat(100_000) })
    const { browse, buy } = await underway(world, {
      scenarios: {
        browse: { ...SCENARIOS['browse']!, request: request('a') },
        buy: { ...SCENARIOS['buy']!, request: request('b') },
      },
    })
    expect([browse, buy].map(({ plan }) => plan.spec.request.body?.slice(0, 3))).toEqual(['aaa', 'bbb'])
    expect([browse, buy].map(({ plan }) => plan.spec.request.body?.length)).toEqual([100_000, 100_000])
  })

  test('fails to start with a load that never ends', async ({ world }) => {
    world.node('a')
    const { taskId } = await world.start({ scenarios: { ...SCENARIOS, buy: { load: { connections: 2 } } } })
    await world.isIn(taskId, 'failed')
    expect((await world.store.task(taskId))?.reason).toBe('The load never ends.')
  })

  test('can be started again after its end, beside other tasks', async ({ world }) => {
    const { taskId, engine } = await underway(world)
    const other = await world.start(specOf())
    await world.isIn(other.taskId, 'running')
    expect(engine.runs).toHaveLength(3)
    await world.command(taskId, { type: 'stop' })
    await world.isIn(taskId, 'finished')
    await world.command(taskId, { type: 'start', runId: 'again' })
    await world.isIn(taskId, 'running')
    expect(engine.runs.map(({ plan }) => plan.runId).slice(3)).toEqual(['again.1', 'again.2'])
    engine.runs[2]!.measure(100, { last: true })
    await world.isIn(other.taskId, 'finished')
  })
})

describe('a scenario that waits for another', () => {
  const buy = { load: { rate: 10, duration: '10s', after: ['browse'] } }
  const failed = { tally: { ...tallyOf(100), failed: 50 } }
  const aborting = { thresholds: ['errors<1%'], abortOnFail: true }

  test.for([
    ['a threshold of the other', aborting, {}, failed],
    ['a threshold of the task', {}, aborting, failed],
    ['the script of the other', {}, {}, { failure: { message: 'no data', endsRun: true } }],
  ] as const)('does not begin if %s stops the run with the last sample', async ([, own, whole, last], { world }) => {
    const scenarios = { browse: { ...SCENARIOS['browse']!, ...own }, buy }
    const { taskId, runId, ...runs } = await underway(world, { scenarios, ...whole })
    runs.browse.measure(100, { ...last, last: true })
    await world.isIn(taskId, 'finished')
    expect([runs.buy.profiles, runs.buy.stops.length]).toEqual([[], 1])
    expect((await world.store.summary(runId))?.scenarios?.[1]?.ledger.planned).toBe(0)
  })

  test('shows no planned end until it begins, and begins although the other has missed a threshold', async ({
    world,
  }) => {
    const scenarios = { browse: { ...SCENARIOS['browse']!, thresholds: ['errors<1%'] }, buy }
    const { runId, ...runs } = await underway(world, { scenarios })
    expect(world.view(runId)).toMatchObject({ plannedMs: null, scenarios: [{ plannedMs: 10_000 }, { plan: [[0, 0]] }] })
    runs.browse.measure(100, { ...failed, last: true })
    const { waitMs } = await world.until(() => runs.buy.profiles[0])
    await world.until(() => world.view(runId).scenarios?.[1]?.plannedMs === waitMs! + 10_000)
  })

  test('is refused by a node for whose longest run both together are too long', async ({ world }) => {
    world.node('a', { limits: { ...NO_LIMITS, maxDurationMs: 15_000 } })
    const { taskId } = await world.start({ scenarios: { ...SCENARIOS, buy } })
    await world.isIn(taskId, 'failed')
    expect((await world.store.task(taskId))?.reason).toContain('20s')
  })
})
