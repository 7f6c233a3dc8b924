import { describe, expect, vi } from 'vitest'
import { AppError } from '../../../src/shared/errors.ts'
import { test } from './world-test.ts'

describe('after the cluster state returned to an older copy', () => {
  test('the master begins a new term with the remaining data, and the run continues', async ({ world }) => {
    const engine = world.node('a')
    const { taskId, runId } = await world.start()
    await world.isIn(taskId, 'running')
    const { epoch } = (await world.cluster.master())!
    const poll = world.cluster.poll.bind(world.cluster)
    vi.spyOn(world.cluster, 'poll').mockImplementationOnce(async (...input) => {
      const polled = await poll(...input)
      return polled.ok ? { ok: true, value: { ...polled.value, revision: polled.value.revision - 1 } } : polled
    })
    await world.until(async () => ((await world.cluster.master())?.epoch ?? 0) > epoch)
    engine.last.measure(100, { last: true })
    await world.ended(runId)
    expect(engine.runs).toHaveLength(1)
    expect(await world.store.summary(runId)).toMatchObject({ status: 'finished', ledger: { started: 100 } })
  })

  test('a run that no node knows is aborted with a reason', async ({ world }) => {
    const { taskId } = await world.start()
    await world.store.change(taskId, { type: 'started' })
    world.node('a')
    await world.isIn(taskId, 'aborted')
    expect((await world.store.task(taskId))?.reason).toBe('The run was lost: no node is executing it any more.')
  })
})

describe('several nodes', () => {
  test('store the result of a run under the next master if the store was not available at its end', async ({
    world,
  }) => {
    const engines = [world.node('a'), world.node('b')]
    await world.until(async () => (await world.cluster.nodes()).length === 2)
    const { taskId, runId } = await world.start()
    await world.isIn(taskId, 'running')
    for (const { last } of engines) last.measure(50)
    await world.until(async () => (await world.store.points(runId)).length === 1)
    world.storeFailure = new AppError('store-unavailable', 'The disk is full.')
    for (const { last } of engines) last.measure(50, { last: true })
    await world.ended(runId)
    const master = (await world.cluster.master())!
    world.cut(master.nodeId)
    await world.cluster.release(master)
    world.storeFailure = null
    const summary = await world.until(() => world.store.summary(runId))
    expect(summary).toMatchObject({ status: 'finished', ledger: { completed: 200 } })
    expect(summary.points.map(({ atMs }) => atMs)).toEqual([1000, 2000])
    expect((await world.store.task(taskId))?.status).toBe('finished')
  })

  test('share the arrivals, begin together and produce one result', async ({ world }) => {
    const engines = [world.node('a'), world.node('b', { role: 'worker' }), world.node('c', { priority: 0 })]
    await world.until(async () => (await world.cluster.nodes()).length === 3)
    const { taskId, runId } = await world.start({ load: { rate: 90, duration: '10s' } })
    await world.isIn(taskId, 'running')
    const runs = engines.map((engine) => engine.last)
    const borders = runs.flatMap((run) => run.plan.share).sort((a, b) => a.from - b.from)
    expect(borders.map(({ from }) => from)).toEqual([0, ...borders.slice(0, -1).map(({ to }) => to)])
    expect(borders.at(-1)?.to).toBe(1)
    expect(runs.map((run) => run.startAt)).toEqual(runs.map(() => world.view(runId).run.startedAt))
    expect(new Set(runs.map((run) => run.plan.seed)).size).toBe(1)
    for (const run of runs) run.measure(30)
    await world.until(async () => (await world.store.points(runId)).length === 1)
    expect((await world.store.points(runId))[0]).toMatchObject({
      started: 90,
      nodes: [{ started: 30 }, { started: 30 }, { started: 30 }],
    })
    for (const run of runs) run.measure(30, { last: true })
    await world.ended(runId)
    expect(await world.store.summary(runId)).toMatchObject({
      ledger: { planned: 180, completed: 180, lost: 0 },
      nodes: [{ completed: 60 }, { completed: 60 }, { completed: 60 }],
    })
  })

  test('have applied a rate change when the last of them has, and keep their shares', async ({ world }) => {
    const engines = [world.node('a'), world.node('b', { role: 'worker' })]
    await world.until(async () => (await world.cluster.nodes()).length === 2)
    const { taskId } = await world.start()
    await world.isIn(taskId, 'running')
    await world.command(taskId, { type: 'change-rate', rate: 500 })
    await world.until(() => engines.every((engine) => engine.last.profiles.length === 1))
    await world.isIn(taskId, 'running')
    expect(engines[0]!.last.profiles).toEqual(engines[1]!.last.profiles)
    expect(engines.flatMap((engine) => engine.last.shares)).toEqual([])
  })

  test('continue their load without a master, and the next master counts everything once', async ({ world }) => {
    const engines = [world.node('a'), world.node('b')]
    await world.until(async () => (await world.cluster.nodes()).length === 2)
    const { taskId, runId } = await world.start()
    await world.isIn(taskId, 'running')
    for (const { last } of engines) last.measure(50)
    await world.until(async () => (await world.store.points(runId)).length === 1)
    const deposed = (await world.cluster.master())!
    await world.cluster.release(deposed)
    const rival = await world.cluster.acquire('x', 0, 'token')
    if (!rival.acquired) throw new Error('another node was faster')
    for (const { last } of engines) last.measure(50)
    await world.cluster.release(rival.lease)
    const next = await world.until(async () => world.cluster.master())
    expect(next.epoch).toBeGreaterThan(rival.lease.epoch)
    for (const { last } of engines) last.measure(50, { last: true })
    await world.ended(runId)
    expect((await world.store.summary(runId))?.ledger).toMatchObject({ planned: 300, completed: 300 })
    expect((await world.store.points(runId)).map((point) => [point.atMs, point.completed])).toEqual([
      [1000, 100],
      [2000, 100],
      [3000, 100],
    ])
    expect((await world.store.events(runId)).map(({ kind }) => kind)).toEqual(['master-changed'])
    expect(engines.map(({ runs }) => runs.length)).toEqual([1, 1])
    expect(engines.map(({ last }) => last.killed || last.stops.length > 0)).toEqual([false, false])
  })

  test('take over the share of a node that left, and count what was not sent meanwhile as lost', async ({ world }) => {
    const master = world.node('a')
    const gone = world.node('b', { role: 'worker' })
    await world.until(async () => (await world.cluster.nodes()).length === 2)
    const { taskId, runId } = await world.start({ load: { rate: 100, duration: '4s' } })
    await world.isIn(taskId, 'running')
    expect(gone.last.plan.share).toEqual([{ from: 0.5, to: 1 }])
    world.cut('b')
    await world.cluster.leave('b', 'b-boot')
    await world.until(() => master.last.shares.length === 1)
    expect(master.last.shares[0]).toEqual([{ from: 0, to: 1 }])
    master.last.measure(50)
    for (const last of [false, false, true]) master.last.measure(100, { last })
    await world.ended(runId)
    const summary = await world.store.summary(runId)
    expect(summary).toMatchObject({
      status: 'finished',
      verdict: 'not-trustworthy',
      imbalance: null,
      ledger: { planned: 400, started: 350, lost: 50 },
    })
    expect(summary?.events).toMatchObject([
      { kind: 'node-lost', detail: { node: 'b-name', share: 0.5 } },
      { kind: 'shares-moved', detail: { node: 'b-name', share: 0.5, to: 'a-name' } },
    ])
    expect(summary?.nodes).toMatchObject([
      { name: 'a-name', share: 1, lostAtMs: null },
      { name: 'b-name', share: 0, completed: 0 },
    ])
    expect(summary?.reason).toContain('b-name stopped responding')
  })

  test('accept the samples of a node that returns, and keep the new shares', async ({ world }) => {
    const master = world.node('a')
    const back = world.node('b', { role: 'worker' })
    await world.until(async () => (await world.cluster.nodes()).length === 2)
    const { taskId, runId } = await world.start({ load: { rate: 100, duration: '2s' } })
    await world.isIn(taskId, 'running')
    world.cut('b')
    await world.cluster.leave('b', 'b-boot')
    await world.until(() => master.last.shares.length === 1)
    back.last.measure(50)
    master.last.measure(50)
    master.last.measure(100)
    await world.until(async () => (await world.store.points(runId)).length === 2)
    world.mend('b')
    await world.until(() => back.last.shares.length === 1)
    expect(back.last.shares).toEqual([[]])
    expect([back.last.killed, back.last.stops]).toEqual([false, []])
    await world.until(async () =>
      (await world.live.points(runId, 0))?.events.some(({ kind }) => kind === 'node-joined'),
    )
    back.last.measure(0, { last: true })
    master.last.measure(0, { last: true })
    await world.ended(runId)
    const summary = await world.store.summary(runId)
    expect(summary).toMatchObject({
      status: 'finished',
      verdict: 'no-thresholds',
      imbalance: null,
      ledger: { planned: 200, started: 200, lost: 0 },
    })
    expect(summary?.events.map(({ kind }) => kind)).toEqual(['node-lost', 'shares-moved', 'node-joined'])
    expect(summary?.nodes).toMatchObject([{ share: 0.75 }, { share: 0.25, completed: 50, lostAtMs: null }])
  })
})
