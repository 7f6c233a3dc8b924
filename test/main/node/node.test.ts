import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { ALONE } from '../../../src/shared/cluster/timings.ts'
import { AppError } from '../../../src/shared/errors.ts'
import { NO_LIMITS } from '../../../src/main/node/node.ts'
import type { Sample } from '../../../src/shared/results/sample.ts'
import { rateAt } from '../../../src/shared/task/load/load.ts'
import { tallyOf } from '../../contract/fixtures.ts'
import type { ScriptedEngine, ScriptedRun } from './scripted-engine.ts'
import { World } from './world.ts'

let world: World
beforeEach(() => {
  world = new World()
})
afterEach(() => world.close())

test('a task that is stopped before any node has started it is aborted with that reason', async () => {
  const { taskId } = await world.start()
  await world.command(taskId, { type: 'stop' })
  world.node('a')
  await world.isIn(taskId, 'aborted')
  expect((await world.store.task(taskId))?.reason).toBe('The run was stopped before it began.')
})

test('a machine without a cluster does not poll between samples, and still ends its run at once', async () => {
  const engine = world.node('a', { timings: ALONE })
  const { runId } = await world.start({ load: { rate: 100, duration: '6s' } })
  await world.pass(2000)
  const poll = vi.spyOn(world.cluster, 'poll')
  for (let second = 0; second < 5; second++) {
    engine.last.measure(100)
    await world.pass(1000)
  }
  const polls = poll.mock.calls.length
  engine.last.measure(100, { last: true })
  await world.pass(0)
  expect(polls).toBe(5)
  expect(world.view(runId).run.endedAt).not.toBeNull()
})

describe('a run of which not each second is watched', () => {
  /** Sends a sample each second. Returns how many seconds the store has after each, which is what a crash would leave. */
  async function storedSeconds(engine: ScriptedEngine, runId: string, seconds: number): Promise<number[]> {
    const stored: number[] = []
    for (let second = 0; second < seconds; second++) {
      engine.last.measure(100)
      await world.pass(1000)
      stored.push((await world.store.points(runId)).length)
    }
    return stored
  }

  async function started(isWatched: (atMs: number) => boolean, changes: Parameters<World['start']>[0] = {}) {
    const engine = world.node('a', { timings: ALONE, isWatched })
    const ids = await world.start({ load: { rate: 100, duration: '11s' }, ...changes })
    await world.pass(2000)
    return { engine, ...ids }
  }

  test('loses at most 3 s in a crash, and none at its end', async () => {
    const { engine, runId } = await started(() => false)
    expect(await storedSeconds(engine, runId, 10)).toEqual([0, 0, 0, 4, 4, 4, 4, 8, 8, 8])
    engine.last.measure(100, { last: true })
    await world.ended(runId)
    expect(await world.store.points(runId)).toHaveLength(11)
    expect(world.view(runId).totals.completed).toBe(1100)
  })

  test('saves a watched second at once, with those before it', async () => {
    const { engine, runId } = await started((atMs) => atMs === 2000 || atMs >= 5000)
    expect(await storedSeconds(engine, runId, 7)).toEqual([0, 2, 2, 2, 5, 6, 7])
    expect(world.view(runId).totals.completed).toBe(700)
  })

  test('is stopped by a threshold in the second in which that fails', async () => {
    const { engine } = await started(() => false, { thresholds: ['errors<10%'], abortOnFail: true })
    engine.last.measure(100, { tally: { ...tallyOf(100), failed: 50 } })
    await world.pass(1000)
    expect(engine.last.stops).toHaveLength(1)
  })
})

describe('a single node', () => {
  let engine: ScriptedEngine
  beforeEach(() => {
    engine = world.node('a')
  })

  /** Starts a task and waits until it runs. */
  async function running(
    changes: Parameters<World['start']>[0] = {},
  ): Promise<{ taskId: string; runId: string; run: ScriptedRun }> {
    const ids = await world.start(changes)
    await world.isIn(ids.taskId, 'running')
    return { ...ids, run: engine.last }
  }

  test('executes a task from its start to the stored result', async () => {
    const { taskId, runId, run } = await running({ load: { rate: 100, duration: '2s' } })
    expect(run.plan).toMatchObject({ runId, share: [{ from: 0, to: 1 }], load: { model: 'open' } })
    await world.pass(run.startAt! - world.now())
    for (const last of [false, true]) {
      await world.pass(1000)
      run.measure(100, { last })
    }
    await world.ended(runId)
    expect(world.states).toEqual(['pending-run', 'running', 'finished'])
    const summary = await world.store.summary(runId)
    expect(summary).toMatchObject({
      status: 'finished',
      verdict: 'no-thresholds',
      imbalance: null,
      ledger: { planned: 200, started: 200, completed: 200, lost: 0 },
      run: { id: runId, taskId, lane: 'http1', durationMs: 2000 },
      nodes: [{ id: 'a', name: 'a-name', share: 1 }],
    })
    expect(summary?.points.map((point) => point.atMs)).toEqual([1000, 2000])
    expect(await world.store.run(runId)).toMatchObject({ status: 'finished', headline: { targetRate: 100 } })
    expect(world.notices).toEqual([])
  })

  test('reports a task as running only when it has started', async () => {
    const gate = Promise.withResolvers<void>()
    engine.ready = gate.promise
    const { taskId, runId } = await world.start()
    await world.until(() => world.live.view(runId))
    expect(world.view(runId)).toMatchObject({
      run: { status: 'starting' },
      pending: { order: 'start', waitingFor: ['a-name'], of: 1 },
      sentence: { key: 'verdict.starting' },
    })
    expect(engine.last.startAt).toBeNull()
    expect((await world.store.task(taskId))?.status).toBe('pending-run')
    gate.resolve()
    await world.isIn(taskId, 'running')
    expect(engine.last.startAt).not.toBeNull()
    await world.until(() => world.view(runId).run.status === 'running')
    expect(world.view(runId)).toMatchObject({ pending: null, lane: { lane: 'http1' }, plannedMs: 10_000 })
  })

  test('changes the rate as often as requested, and reports each change as soon as it is applied', async () => {
    const { taskId, runId, run } = await running()
    for (const [index, rate] of [250, 40].entries()) {
      await world.command(taskId, { type: 'change-rate', rate })
      await world.until(() => run.profiles.length === index + 1)
      await world.isIn(taskId, 'running')
      expect(rateAt(run.profiles[index]!, 9999)).toBe(rate)
    }
    expect(world.states).toEqual([
      'pending-run',
      'running',
      'pending-rate-change',
      'running',
      'pending-rate-change',
      'running',
    ])
    run.measure(100)
    await world.until(async () => (await world.live.points(runId, 0))?.points.length)
    const live = (await world.live.points(runId, 0))!
    expect(live.events).toMatchObject([
      { kind: 'rate-changed', detail: { to: 250 } },
      { kind: 'rate-changed', detail: { from: 250, to: 40 } },
    ])
    expect(live.events[0]!.atMs).toBeLessThanOrEqual(live.events[1]!.atMs)
    expect(world.view(runId).plan.at(-1)).toEqual([10_000, 40])
  })

  test('stops a task, waits for its last second, and passes the timeout as the grace period', async () => {
    const { taskId, runId, run } = await running({
      transport: { protocol: 'auto', timeout: '2s', keepAlive: true, insecure: false, follow: false },
    })
    run.endsWhenStopped = false
    run.measure(100)
    await world.command(taskId, { type: 'stop' })
    await world.until(() => run.stops.length === 1)
    expect(run.stops[0]).toMatchObject({ graceMs: 2000 })
    await world.until(() => world.view(runId).pending?.order === 'stop')
    expect(world.view(runId)).toMatchObject({ run: { status: 'stopping' }, pending: { waitingFor: ['a-name'] } })
    expect((await world.store.task(taskId))?.status).toBe('pending-stop')
    run.measure(7, { last: true })
    await world.ended(runId)
    expect(world.states.slice(-2)).toEqual(['pending-stop', 'finished'])
    expect((await world.store.summary(runId))?.ledger).toMatchObject({ planned: 107, completed: 107 })
    expect((await world.store.events(runId)).map((event) => event.kind)).toEqual(['stop-requested'])
  })

  describe('with an error limit', () => {
    const failing = (failed: number): Partial<Sample> => ({
      tally: {
        ...tallyOf(100),
        failed,
        errors: [{ kind: 'check', status: 503, message: 'status 503', count: failed }],
      },
    })
    beforeEach(async () => {
      await world.close()
      world = new World()
      engine = world.node('a', { limits: { ...NO_LIMITS, stopAtErrors: 0.5 } })
    })

    test('stops a run that exceeds the limit for five seconds, and marks it as failed', async () => {
      const { taskId, runId, run } = await running()
      for (let second = 0; second < 4; second++) run.measure(100, failing(100))
      await world.until(async () => (await world.live.points(runId, 0))?.points.length === 4)
      expect(world.states.at(-1)).toBe('running')
      run.measure(100, failing(100))
      await world.isIn(taskId, 'finished')
      expect(world.states.slice(-2)).toEqual(['pending-stop', 'finished'])
      expect(await world.store.summary(runId)).toMatchObject({
        verdict: 'failed',
        imbalance: null,
        events: [{ atMs: 5000, kind: 'error-limit', detail: { errorRate: 1, limit: 0.5 } }, { kind: 'stop-requested' }],
      })
    })

    test('stops a run at the first failed threshold only if the task requires it', async () => {
      const { taskId, runId, run } = await running({ thresholds: ['errors<10%'], abortOnFail: true })
      run.measure(100, failing(5))
      await world.until(async () => (await world.live.points(runId, 0))?.points.length === 1)
      expect(world.states.at(-1)).toBe('running')
      run.measure(100, failing(20))
      await world.isIn(taskId, 'finished')
      const summary = await world.store.summary(runId)
      expect(summary).toMatchObject({ verdict: 'failed', thresholds: [{ ok: false, failingSinceMs: 2000 }] })
      expect(summary?.events.map(({ kind }) => kind)).toEqual(['threshold-crossed', 'stop-requested'])
      expect(summary?.events[1]?.detail).toEqual({ threshold: 'errors<10%' })
      expect(summary?.ending.warnings[0]?.text).toMatch(/because errors<10% had failed and abortOnFail is set/)
      const patient = await running({ thresholds: ['errors<10%'] })
      patient.run.measure(100, failing(20))
      await world.until(async () => (await world.live.points(patient.runId, 0))?.points.length === 1)
      expect(world.states.at(-1)).toBe('running')
    })

    test('stops and fails a run whose threshold recovers before the stop can be stored', async () => {
      const { taskId, runId, run } = await running({ thresholds: ['errors<10%'], abortOnFail: true })
      world.storeFailure = new Error('the disk is full')
      run.measure(100, failing(15))
      await world.until(async () => (await world.live.points(runId, 0))?.points.length === 1)
      world.storeFailure = null
      run.measure(100)
      await world.isIn(taskId, 'finished')
      expect(await world.store.summary(runId)).toMatchObject({
        verdict: 'failed',
        sentence: { key: 'verdict.threshold-stop', params: { expression: 'errors<10%' } },
        thresholds: [{ ok: true }],
      })
    })

    test('does not stop a run that is exactly at the limit, or had its failures earlier', async () => {
      const { runId, run } = await running()
      for (const failed of [100, 0, 50, 50, 50, 100, 0]) run.measure(100, failing(failed))
      await world.until(async () => (await world.live.points(runId, 0))?.points.length === 7)
      expect(world.states.at(-1)).toBe('running')
    })

    test('tries again to stop a run when the store was not available', async () => {
      const { taskId, runId, run } = await running()
      world.storeFailure = new Error('the disk is full')
      for (let second = 0; second < 6; second++) run.measure(100, failing(100))
      await world.until(async () => (await world.live.points(runId, 0))?.points.length === 6)
      expect(world.states.at(-1)).toBe('running')
      world.storeFailure = null
      run.measure(100, failing(100))
      await world.isIn(taskId, 'finished')
      expect((await world.live.points(runId, 0))?.events.filter(({ kind }) => kind === 'error-limit')).toHaveLength(1)
    })
  })

  test('does not store a deleted run again when another node becomes master', async () => {
    const { taskId, runId, run } = await running()
    run.measure(100)
    await world.command(taskId, { type: 'stop' })
    await world.isIn(taskId, 'finished')
    await world.until(() => world.live.summary(runId))
    await world.store.deleteRun(runId)
    await world.time.finish(world.leave('a'))
    engine = world.node('b')
    const next = await running()
    next.run.measure(100)
    await world.until(async () => (await world.live.points(next.runId, 0))?.points.length === 1)
    expect(await world.store.run(runId)).toBeNull()
  })

  test('sends nothing when a task is stopped before it has begun', async () => {
    const gate = Promise.withResolvers<void>()
    engine.ready = gate.promise
    const { taskId, runId } = await world.start()
    await world.until(() => engine.runs.length === 1)
    await world.command(taskId, { type: 'stop' })
    await world.ended(runId)
    gate.resolve()
    await world.until(() => engine.last.killed)
    expect(engine.last.startAt).toBeNull()
    expect(world.states).toEqual(['pending-run', 'pending-stop', 'finished'])
    expect(await world.store.summary(runId)).toMatchObject({
      ledger: { planned: 0 },
      ending: { warnings: [{ kind: 'nothing-sent' }] },
    })
  })

  test('accepts a stop that came without a master and without the store', async () => {
    const { taskId, runId, run } = await running()
    const { revision } = (await world.store.task(taskId))!
    await world.cluster.stop({ taskId, orderNo: revision + 1 })
    await world.ended(runId)
    expect(run.stops).toHaveLength(1)
    expect(world.states.at(-1)).toBe('finished')
  })

  test('ignores a stop that is older than the run', async () => {
    const { taskId, run } = await running()
    await world.cluster.stop({ taskId, orderNo: 1 })
    await world.command(taskId, { type: 'change-rate', rate: 5 })
    await world.until(() => run.profiles.length === 1)
    expect(run.stops).toEqual([])
  })

  test('fails a run that the engine cannot prepare, with its message and hint, and executes the next one', async () => {
    engine.refuse(new AppError('cannot-start', 'The name nowhere.invalid is not known.', { hint: 'Check the host.' }))
    const { taskId, runId } = await world.start()
    await world.ended(runId)
    const reason = 'The name nowhere.invalid is not known. Check the host.'
    expect(await world.store.task(taskId)).toMatchObject({ status: 'failed', reason })
    expect(await world.store.summary(runId)).toMatchObject({
      status: 'failed',
      sentence: { key: 'verdict.could-not-run', params: { reason } },
    })
    engine.ready = Promise.resolve()
    await running()
  })

  test('fails a run when its engine fails, and keeps what was measured', async () => {
    const { taskId, runId, run } = await running()
    run.measure(100)
    run.break(new AppError('internal', 'Engine thread 1 ended before the run did.'))
    await world.ended(runId)
    expect(await world.store.task(taskId)).toMatchObject({
      status: 'failed',
      reason: 'Engine thread 1 ended before the run did.',
    })
    expect((await world.store.points(runId)).map((point) => point.completed)).toEqual([100])
    expect(run.killed).toBe(true)
  })

  test('is not affected when the system clock is changed', async () => {
    const { taskId, runId, run } = await running()
    world.member('a').process.wallOffMs = 3_600_000
    await world.pass(run.startAt! + 1000 - world.now())
    run.measure(100)
    await world.until(async () => (await world.store.points(runId)).length === 1)
    await world.command(taskId, { type: 'change-rate', rate: 7 })
    await world.until(() => run.profiles.length === 1)
    expect(world.view(runId)).toMatchObject({ run: { status: 'running' } })
    expect(world.view(runId).elapsedMs).toBe(1000)
    expect(run.stops).toEqual([])
  })

  test('executes several runs at the same time', async () => {
    const first = await running()
    const second = await running()
    second.run.measure(5, { last: true })
    await world.ended(second.runId)
    expect(world.view(first.runId).run.status).toBe('running')
    expect(first.run.killed).toBe(false)
  })

  test('can run a task again', async () => {
    const { taskId, runId, run } = await running()
    run.measure(1, { last: true })
    await world.ended(runId)
    await world.command(taskId, { type: 'start', runId: 'again' })
    await world.isIn(taskId, 'running')
    expect(engine.runs).toHaveLength(2)
    expect(engine.last.plan.runId).toBe('again')
  })

  describe('with a store that fails during a run', () => {
    const full = new AppError('store-unavailable', 'The disk is full.')

    test('continues, reports the problem once, and still shows the result', async () => {
      const { runId, run } = await running()
      run.measure(100)
      await world.until(async () => (await world.store.points(runId)).length === 1)
      world.storeFailure = full
      run.measure(100)
      run.measure(100)
      await world.until(async () => (await world.live.points(runId, 0))?.points.length === 3)
      run.measure(100, { last: true })
      await world.ended(runId)
      expect(world.live.summary(runId)).toMatchObject({
        status: 'finished',
        ledger: { planned: 400, completed: 400, lost: 0 },
      })
      expect(world.live.summary(runId)?.points).toHaveLength(4)
      expect(world.notices.map(({ text }) => text)).toEqual([
        'The run "checkout" continues, but it is not stored: The disk is full.',
      ])
      expect(await world.store.points(runId)).toHaveLength(1)
    })

    test('stores the missing data when the store works again', async () => {
      const { taskId, runId, run } = await running()
      world.storeFailure = full
      run.measure(100)
      await world.until(async () => (await world.live.points(runId, 0))?.points.length === 1)
      world.storeFailure = null
      run.measure(100)
      run.measure(100, { last: true })
      await world.ended(runId)
      expect((await world.store.summary(runId))?.points.map((point) => point.atMs)).toEqual([1000, 2000, 3000])
      expect(world.notices.map(({ level }) => level)).toEqual(['bad', 'info'])
      expect((await world.store.task(taskId))?.status).toBe('finished')
    })
  })
})
