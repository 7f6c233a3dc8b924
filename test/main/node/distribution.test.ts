import { english } from '../../../src/shared/messages/message.ts'
import { describe, expect } from 'vitest'
import { steadyNow } from '../../../src/shared/clock.ts'
import { AppError } from '../../../src/shared/errors.ts'
import type { RunEvent } from '../../../src/shared/results/summary.ts'
import { NO_LIMITS } from '../../../src/main/node/node.ts'
import type { NodeOptions } from '../../../src/main/node/node.ts'
import type { ScriptedEngine } from './scripted-engine.ts'
import { test } from './world-test.ts'
import { isIn, ended, until, type World } from './world.ts'

/** Short timings, because these tests wait in real time. */
const QUICK: NonNullable<NodeOptions['timings']> = {
  heartbeatMs: 50,
  renewMs: 100,
  leaseTtlMs: 1000,
  leaseMarginMs: 100,
  runLeaseMs: 300,
  lostAfterMs: 1400,
  goneAfterMs: 200,
  leaveMs: 200,
}
/** Nothing expires, even if a busy machine holds up the test. */
const PATIENT = {
  ...QUICK,
  leaseTtlMs: 600_000,
  runLeaseMs: 600_000,
  goneAfterMs: 600_000,
  lostAfterMs: 900_000,
  ordersMs: 900_000,
}
const eventsOf = async (world: World, runId: string): Promise<RunEvent[]> =>
  (await world.live.points(runId, 0))?.events ?? []
const event = (world: World, runId: string, kind: RunEvent['kind']) =>
  until(async () => (await eventsOf(world, runId)).find((each) => each.kind === kind))
const capped = (maxRate: number) => ({ limits: { ...NO_LIMITS, maxRate } })
/** Starts a master and workers. */
async function fleet(world: World, ...options: Parameters<World['node']>[1][]): Promise<ScriptedEngine[]> {
  const engines = options.map((each, index) =>
    world.node('abcdef'[index]!, { timings: QUICK, role: index === 0 ? 'auto' : 'worker', ...each }),
  )
  await until(async () => (await world.cluster.nodes()).length === options.length)
  return engines
}
async function running(
  world: World,
  load: NonNullable<Parameters<World['start']>[0]>['load'] = { rate: 100, duration: '60s' },
): Promise<{ taskId: string; runId: string }> {
  const ids = await world.start({ load })
  await isIn(world, ids.taskId, 'running')
  return ids
}

describe.concurrent('before the start of a run', () => {
  test('a node that refuses is left out, the others take over its share, and the reason is recorded', async ({
    world,
  }) => {
    const [a, b] = await fleet(world, {}, {})
    b!.ready = Promise.reject(new AppError('target-not-allowed', 'b-name may not send to 10.0.0.1.'))
    const { runId } = await running(world)
    // On a busy machine, the first manifest that the node reads may have the whole share already.
    expect(a!.last.shares.at(-1) ?? a!.last.plan.share).toEqual([{ from: 0, to: 1 }])
    expect(b!.last.startAt).toBeNull()
    expect(await event(world, runId, 'node-lost')).toMatchObject({
      detail: { node: 'b-name', share: 0.5, reason: 'b-name may not send to 10.0.0.1.' },
    })
    a!.last.measure(100, { last: true })
    await ended(world, runId)
    expect(await world.store.summary(runId)).toMatchObject({ status: 'finished', ledger: { started: 100, lost: 0 } })
  })

  test('the start is recorded by the clock of the cluster, whatever that of the master says', async ({ world }) => {
    const heartbeat = world.cluster.heartbeat.bind(world.cluster)
    world.cluster.heartbeat = async (...input) => ({ ...(await heartbeat(...input)), now: steadyNow() - 600_000 })
    const [a] = await fleet(world, {})
    const { runId } = await running(world)
    expect(Math.round((a!.last.startAt! - world.view(runId).run.startedAt) / 60_000)).toBe(10)
  })

  test('the run fails only if no node can execute it', async ({ world }) => {
    const engines = await fleet(world, {}, {})
    for (const engine of engines)
      engine.ready = Promise.reject(new AppError('cannot-start', 'The name nowhere.invalid is not known.'))
    const { taskId, runId } = await world.start()
    await ended(world, runId)
    expect(await world.store.task(taskId)).toMatchObject({
      status: 'failed',
      reason: 'The name nowhere.invalid is not known.',
    })
  })

  test('the last node that is getting ready is waited for, even if its connection has closed', async ({ world }) => {
    const [, b, c] = await fleet(world, {}, {}, {})
    await world.cluster.request({ id: 'drain', op: 'drain', nodeId: 'a' })
    await until(async () => (await world.cluster.nodes()).find(({ id }) => id === 'a')?.drained)
    const ready = Promise.withResolvers<void>()
    for (const engine of [b!, c!]) engine.ready = ready.promise
    const { taskId, runId } = await world.start()
    await until(() => b!.runs.length + c!.runs.length === 2)
    for (const id of ['b', 'c']) {
      world.cut(id)
      world.cluster.setConnected(`${id}-boot`, false)
    }
    const lost = await event(world, runId, 'node-lost')
    const [id, engine] = lost.detail['node'] === 'b-name' ? (['c', c!] as const) : (['b', b!] as const)
    world.mend(id)
    world.cluster.setConnected(`${id}-boot`, true)
    ready.resolve()
    await isIn(world, taskId, 'running')
    await until(() => engine.last.startAt)
    expect((await eventsOf(world, runId)).filter(({ kind }) => kind === 'node-lost')).toHaveLength(1)
  })

  test('a node that restarts while it gets ready prepares the run again', async ({ world }) => {
    const [, b] = await fleet(world, {}, {})
    await world.cluster.request({ id: 'drain', op: 'drain', nodeId: 'a' })
    await until(async () => (await world.cluster.nodes()).find(({ id }) => id === 'a')?.drained)
    b!.ready = new Promise(() => undefined)
    const { taskId } = await world.start()
    await until(() => b!.runs.length === 1)
    world.cut('b')
    const again = world.node('b', { role: 'worker', timings: QUICK, boot: 'b-again' })
    world.mend('b') // in this test, the previous process and the new one share the link
    await isIn(world, taskId, 'running')
    await until(() => again.last.startAt)
    expect(again.last.plan.share).toEqual([{ from: 0, to: 1 }])
  })

  test('a node that is lost while it gets ready is left out', async ({ world }) => {
    const [a, b] = await fleet(world, {}, {})
    b!.ready = new Promise(() => undefined)
    const { taskId, runId } = await world.start()
    await until(() => b!.runs.length === 1)
    world.cut('b')
    world.cluster.setConnected('b-boot', false)
    await isIn(world, taskId, 'running')
    expect(a!.last.shares.at(-1) ?? a!.last.plan.share).toEqual([{ from: 0, to: 1 }])
    expect(await event(world, runId, 'node-lost')).toMatchObject({ detail: { node: 'b-name' } })
  })

  test('a node that does not execute scripts is left out of a task with one', async ({ world }) => {
    const [a, b] = await fleet(world, {}, { limits: { ...NO_LIMITS, allowScripts: false } })
    const script = { file: 'load.js', modules: { 'load.js': 'export default () => {}' } }
    const { taskId, runId } = await world.start({
      script,
      request: { method: 'SCRIPT', url: script.file, headers: {} },
    })
    await isIn(world, taskId, 'running')
    expect(a!.last.shares).toEqual([[{ from: 0, to: 1 }]])
    expect(b!.runs).toEqual([])
    expect(await event(world, runId, 'node-lost')).toMatchObject({
      detail: {
        node: 'b-name',
        reason: 'b-name rejects the task: The node executes scripts only if it is started with --allow-scripts.',
      },
    })
    a!.last.measure(100, { last: true })
  })

  test('each node gets no more than its limit, and the missing load is reported', async ({ world }) => {
    const engines = await fleet(world, capped(30), capped(20))
    const { runId } = await running(world)
    const parts = engines.map(({ last }) => last.plan.share.reduce((sum, { from, to }) => sum + to - from, 0))
    expect(parts[0]).toBeCloseTo(0.3, 6)
    expect(parts[1]).toBeCloseTo(0.2, 6)
    expect(await event(world, runId, 'deficit')).toMatchObject({ detail: { perSecond: 50 } })
    expect(world.view(runId)).toMatchObject({ deficitPerSecond: 50, nodes: [{ name: 'a-name' }, { name: 'b-name' }] })
  })

  test('the run fails with a reason if no node may send anything', async ({ world }) => {
    await fleet(world, capped(0))
    const { taskId } = await world.start()
    await isIn(world, taskId, 'failed')
    expect((await world.store.task(taskId))?.reason).toContain(
      'can execute this load, because all have reached their limits',
    )
  })
})

describe.concurrent('during a run', () => {
  test('a node with a closed connection is given up after a few heartbeats, and its share moves', async ({ world }) => {
    const [a] = await fleet(world, {}, {})
    const { runId } = await running(world)
    world.cut('b')
    world.cluster.setConnected('b-boot', false)
    await until(() => a!.last.shares.length === 1)
    expect(a!.last.shares).toEqual([[{ from: 0, to: 1 }]])
    expect(await event(world, runId, 'shares-moved')).toMatchObject({
      detail: { node: 'b-name', share: 0.5, to: 'a-name' },
    })
    expect(await world.cluster.nodes()).toHaveLength(1)
  })

  test('a silent node is given up later, when it certainly sends nothing more', async ({ world }) => {
    const [a] = await fleet(world, {}, {})
    const { runId } = await running(world)
    const since = performance.now()
    world.cut('b')
    await event(world, runId, 'node-lost')
    // Less than lostAfterMs, because the last heartbeat can be older than the cut, but well above the 200 ms after
    // which a closed connection is noticed.
    expect(performance.now() - since).toBeGreaterThan(700)
    await until(() => a!.last.shares.length === 1)
  })

  test('a drained node stops exactly when the others take over its share', async ({ world }) => {
    const [a, b] = await fleet(world, {}, {})
    const { runId } = await running(world)
    b!.last.endsWhenStopped = false
    await world.cluster.request({ id: 'd', op: 'drain', nodeId: 'b' })
    await until(() => b!.last.stops.length === 1)
    const [stopped] = b!.last.stops
    await until(() => a!.last.shares.length === 1)
    b!.last.measure(50, { last: true })
    expect(b!.last.shares).toEqual([[]])
    expect(a!.last.shares).toEqual([[{ from: 0, to: 1 }]])
    expect(a!.last.sharesFromMs).toEqual([stopped!.atMs - 1])
    await event(world, runId, 'node-drained')
    await until(async () => (await world.cluster.nodes()).find(({ id }) => id === 'b')?.work.length === 0)
    expect((await eventsOf(world, runId)).map(({ kind }) => kind)).toEqual(['shares-moved', 'node-drained'])
    expect((await world.cluster.nodes()).map(({ drained }) => drained)).toEqual([false, true])
  })

  test('a node that leaves counts the requests that got no response in time as cancelled', async ({ world }) => {
    const [a, b] = await fleet(world, {}, {})
    const { runId } = await running(world, { rate: 100, duration: '3s' })
    for (const engine of [a!, b!]) engine.last.endsWhenStopped = false
    const left = world.leave('b')
    await until(() => b!.last.stops.some(({ atMs, graceMs }) => atMs === 0 && graceMs === 0))
    b!.last.measure(40, { last: true })
    await left
    a!.last.measure(260, { last: true })
    await ended(world, runId)
    expect(await world.store.summary(runId)).toMatchObject({ ledger: { planned: 300, started: 300, lost: 0 } })
    expect((await eventsOf(world, runId)).map(({ kind }) => kind)).not.toContain('node-lost')
  })

  test('arrivals that no node executed after the only node left are counted as lost', async ({ world }) => {
    const [a] = await fleet(world, {})
    const { runId } = await running(world, { rate: 100, duration: '3s' })
    a!.last.endsWhenStopped = false
    a!.last.measure(100)
    await world.cluster.request({ id: 'd', op: 'drain', nodeId: 'a' })
    await until(() => a!.last.stops.length === 1)
    a!.last.measure(20, { last: true })
    await until(() => world.live.summary(runId))
    expect(world.live.summary(runId)).toMatchObject({
      ledger: { planned: 300, started: 120, lost: 180 },
      imbalance: null,
      verdict: 'not-trustworthy',
    })
  })

  test('a node that joined after the start takes over at once when all active nodes leave', async ({ world }) => {
    const [a] = await fleet(world, {})
    const { runId } = await running(world)
    const joiner = world.node('z', { role: 'worker', timings: QUICK })
    await until(async () => (await world.cluster.nodes()).length === 2)
    a!.last.endsWhenStopped = false
    await world.cluster.request({ id: 'd', op: 'drain', nodeId: 'a' })
    await until(() => joiner.runs.length === 1)
    await event(world, runId, 'node-joined')
    a!.last.measure(20, { last: true })
    await event(world, runId, 'node-drained')
    expect((await eventsOf(world, runId)).map(({ kind }) => kind)).not.toContain('deficit')
  })

  test('the last node of a run keeps its load when it is drained, until another node is ready', async ({ world }) => {
    const [a] = await fleet(world, {})
    const { runId } = await running(world)
    const joiner = world.node('z', { role: 'worker', timings: QUICK })
    let isReady = (): void => undefined
    joiner.ready = new Promise((resolve) => (isReady = resolve))
    await until(async () => (await world.cluster.nodes()).length === 2)
    await world.cluster.request({ id: 'd', op: 'drain', nodeId: 'a' })
    await until(() => joiner.runs.length === 1)
    await until(async () => (await world.cluster.nodes()).find(({ id }) => id === 'a')?.drained)
    expect(a!.last.stops).toEqual([])
    isReady()
    await until(() => a!.last.stops.length === 1)
    expect(await event(world, runId, 'node-joined')).toMatchObject({ detail: { share: 1 } })
  })

  test('a node that joins takes over the missing load when it is ready', async ({ world }) => {
    await fleet(world, capped(30))
    const { runId } = await running(world)
    await event(world, runId, 'deficit')
    const joiner = world.node('z', { role: 'worker', timings: QUICK })
    await event(world, runId, 'node-joined')
    await until(() => joiner.last.startAt !== null)
    const share = (joiner.last.shares.at(-1) ?? joiner.last.plan.share).reduce(
      (sum, { from, to }) => sum + to - from,
      0,
    )
    expect(share).toBeCloseTo(0.7, 6)
    expect(joiner.last.fromMs).toBeGreaterThan(0)
    const deficits = await until(async () => {
      const deficitEvents = (await eventsOf(world, runId)).filter(({ kind }) => kind === 'deficit')
      return deficitEvents.length === 2 ? deficitEvents : null
    })
    expect(deficits.map(({ detail }) => detail['perSecond'])).toEqual([70, 0])
  })

  test('a node that joins gets no share when no load is missing', async ({ world }) => {
    const [a] = await fleet(world, {})
    const { runId } = await running(world)
    const joiner = world.node('z', { role: 'worker', timings: QUICK })
    await until(async () => (await world.cluster.nodes()).length === 2)
    await world.command((await world.store.tasks())[0]!.id, { type: 'change-rate', rate: 50 })
    await until(() => a!.last.profiles.length === 1)
    expect([joiner.runs, a!.last.shares, await eventsOf(world, runId)]).toMatchObject([
      [],
      [],
      [{ kind: 'rate-changed' }],
    ])
  })

  test('a node that joins gets an equal share when rebalancing is on', async ({ world }) => {
    const [a] = await fleet(world, { rebalance: 'on-join' })
    const { runId } = await running(world)
    const joiner = world.node('z', { role: 'worker', timings: QUICK })
    await until(() => a!.last.shares.length === 1)
    expect(a!.last.shares).toEqual([[{ from: 0, to: 0.5 }]])
    await until(() => joiner.last.startAt !== null)
    expect(joiner.last.fromMs).toBe(a!.last.sharesFromMs[0])
    expect(await event(world, runId, 'node-joined')).toMatchObject({ detail: { node: 'z-name', share: 0.5 } })
  })

  test('the share of a node shrinks at the moment when a new rate exceeds its limit', async ({ world }) => {
    const [, b] = await fleet(world, {}, capped(100))
    const { taskId } = await running(world)
    await world.command(taskId, { type: 'change-rate', rate: 400 })
    await until(() => b!.last.shares.length === 1)
    expect(b!.last.shares[0]!.reduce((sum, { from, to }) => sum + to - from, 0)).toBeCloseTo(0.25, 6)
    const changed = b!.last.profiles[0]!.pieces[0]!.durationMs
    expect(b!.last.sharesFromMs).toEqual([changed])
  })

  test('a node with a failed engine is left out, and the run continues', async ({ world }) => {
    const [a, b] = await fleet(world, {}, {})
    const { taskId, runId } = await running(world)
    b!.last.break(new AppError('internal', 'Engine thread 1 ended before the run did.'))
    await until(() => a!.last.shares.length === 1)
    expect(await event(world, runId, 'node-lost')).toMatchObject({
      detail: { node: 'b-name', reason: 'Engine thread 1 ended before the run did.' },
    })
    expect((await world.store.task(taskId))?.status).toBe('running')
  })

  test('a restarted node counts as a new participant, and prepares for its former share', async ({ world }) => {
    const [a] = await fleet(world, {}, {})
    const { runId } = await running(world)
    world.cut('b')
    const again = world.node('b', { role: 'worker', timings: QUICK, boot: 'b-again' })
    world.mend('b') // in this test, the previous process and the new one share the link
    await event(world, runId, 'node-lost')
    await until(() => a!.last.shares.length > 0 && again.runs.length === 1)
    expect(again.last.plan.share).toEqual([{ from: 0.5, to: 1 }])
    expect(a!.last.shares[0]).toEqual([{ from: 0, to: 1 }])
  })
})

describe.concurrent('commands for nodes', () => {
  test('drain, resume and priority reach the node, and the next master knows them', async ({ world }) => {
    world.node('a', { timings: QUICK })
    world.node('b', { timings: QUICK })
    await until(async () => (await world.cluster.nodes()).length === 2)
    const master = (await until(() => world.cluster.master())).nodeId
    const other = master === 'a' ? 'b' : 'a'
    await world.cluster.request({ id: '1', op: 'drain', nodeId: other })
    await world.cluster.request({ id: '2', op: 'set-priority', nodeId: other, value: 7 })
    const node = async () => (await world.cluster.nodes()).find(({ id }) => id === other)
    await until(async () => (await node())?.drained === true && (await node())?.priority === 7)
    await world.cluster.request({ id: '3', op: 'make-master', nodeId: other, reason: 'because' })
    await until(async () => (await world.cluster.master())?.nodeId === other)
    expect((await world.cluster.sentinels.elections())[0]).toMatchObject({
      kind: 'handover',
      by: master,
      deputies: [other],
      reason: 'because',
    })
    await world.cluster.request({ id: '4', op: 'set-priority', nodeId: master, value: 3 })
    await until(async () => (await world.cluster.nodes()).find(({ id }) => id === master)?.priority === 3)
    expect(await node()).toMatchObject({ drained: true, priority: 7 })
    await world.cluster.request({ id: '5', op: 'resume', nodeId: other })
    await until(async () => (await node())?.drained === false)
  })

  test('a run continues while another node becomes master', async ({ world }) => {
    const engines = [world.node('a', { timings: QUICK }), world.node('b', { timings: QUICK })]
    await until(async () => (await world.cluster.nodes()).length === 2)
    const { runId } = await running(world)
    const master = (await world.cluster.master())!.nodeId
    const other = master === 'a' ? 'b' : 'a'
    await world.cluster.request({ id: '1', op: 'make-master', nodeId: other })
    const changed = await event(world, runId, 'master-changed')
    expect(changed.detail).toMatchObject({ node: `${other}-name` })
    expect(engines.map(({ last }) => [last.shares, last.stops, last.killed])).toEqual([
      [[], [], false],
      [[], [], false],
    ])
  })

  test('mark-lost is refused for a node that is alive', async ({ world }) => {
    await fleet(world, { timings: PATIENT }, { timings: PATIENT })
    await running(world)
    await world.cluster.request({ id: '1', op: 'mark-lost', nodeId: 'b' })
    await until(() => world.notices.some(({ text }) => english(text).includes('b-name is alive')))
  })

  test('mark-lost takes effect for a silent node, long before it would count as lost', async ({ world }) => {
    const timings = { ...PATIENT, goneAfterMs: QUICK.goneAfterMs }
    const [a] = await fleet(world, { timings }, { timings })
    await running(world)
    world.cut('b')
    await until(async () => {
      await world.cluster.request({ id: '2', op: 'mark-lost', nodeId: 'b' })
      await new Promise((resolve) => setTimeout(resolve, 20))
      return a!.last.shares.length > 0
    })
    expect(a!.last.shares).toHaveLength(1)
  })
})

describe.concurrent('a node of the first release', () => {
  const load = { rate: 100, duration: '60s' }
  const newer = { load, checks: ['$.id is number'] }

  test('gets its share of a task that it can execute', async ({ world }) => {
    await fleet(world, {}, { isFirstRelease: true })
    const { runId } = await running(world)
    expect(world.view(runId).nodes.map(({ share }) => share)).toEqual([0.5, 0.5])
  })

  test('is left out of a task with a newer feature, even if load is missing, and an event says why', async ({
    world,
  }) => {
    const [, old] = await fleet(world, capped(50), { isFirstRelease: true })
    const { runId } = await world.start(newer)
    expect((await event(world, runId, 'node-lost')).detail).toMatchObject({
      node: 'b-name',
      reason: 'The node runs an older version of Stampede, which does not support "$.id is number".',
    })
    await event(world, runId, 'deficit')
    world.node('c', { timings: QUICK, role: 'worker' })
    await event(world, runId, 'node-joined')
    expect(world.view(runId).nodes.map(({ id }) => id)).toEqual(['a', 'c'])
    expect(old!.runs).toEqual([])
  })

  test('makes such a task fail if no other node takes load', async ({ world }) => {
    await fleet(world, { carriesLoad: false }, { isFirstRelease: true })
    const { taskId } = await world.start(newer)
    await isIn(world, taskId, 'failed')
    expect((await world.store.task(taskId))?.reason).toBe(
      'All available nodes run an older version of Stampede, which does not support "$.id is number". Update them.',
    )
  })
})
