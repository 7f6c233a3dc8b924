import { english } from '../../../src/shared/messages/message.ts'
import { describe, expect } from 'vitest'
import { NO_NODE_MS, TIMINGS } from '../../../src/shared/cluster/timings.ts'
import { AppError } from '../../../src/shared/errors.ts'
import { NO_LIMITS } from '../../../src/main/node/node.ts'
import { requiringRights } from '../../../src/main/app/nodes/run-rights.ts'
import type { ScriptedEngine } from './scripted-engine.ts'
import { test } from './world-test.ts'
import type { World } from './world.ts'

const capped = (maxRate: number) => ({ limits: { ...NO_LIMITS, maxRate } })
/** Starts a master and workers. */
async function fleet(world: World, ...options: Parameters<World['node']>[1][]): Promise<ScriptedEngine[]> {
  const engines = options.map((each, index) =>
    world.node('abcdef'[index]!, { role: index === 0 ? 'auto' : 'worker', ...each }),
  )
  await world.until(async () => (await world.cluster.nodes()).length === options.length)
  return engines
}
async function running(
  world: World,
  load: NonNullable<Parameters<World['start']>[0]>['load'] = { rate: 100, duration: '60s' },
): Promise<{ taskId: string; runId: string }> {
  const ids = await world.start({ load })
  await world.isIn(ids.taskId, 'running')
  return ids
}

/** Waits for the next heartbeat of the node, and returns its time. */
async function nextHeartbeat(world: World, id: string): Promise<number> {
  await world.pass(TIMINGS.heartbeatMs)
  const { beat } = (await world.cluster.node(id))!
  await world.until(async () => (await world.cluster.node(id))!.beat > beat)
  return world.time.now
}

describe('before the start of a run', () => {
  test('a node that refuses is left out, the others take over its share, and the reason is recorded', async ({
    world,
  }) => {
    const [a, b] = await fleet(world, {}, {})
    b!.refuse(new AppError('target-not-allowed', 'b-name may not send to 10.0.0.1.'))
    const { runId } = await running(world)
    expect(a!.last.beganWith).toEqual([{ from: 0, to: 1 }])
    expect(b!.last.startAt).toBeNull()
    expect(await world.event(runId, 'node-lost')).toMatchObject({
      detail: { node: 'b-name', share: 0.5, reason: 'b-name may not send to 10.0.0.1.' },
    })
    a!.last.measure(100, { last: true })
    await world.ended(runId)
    expect(await world.store.summary(runId)).toMatchObject({ status: 'finished', ledger: { started: 100, lost: 0 } })
  })

  test('the start is recorded by the clock of the cluster, whatever that of the master says', async ({ world }) => {
    const heartbeat = world.cluster.heartbeat.bind(world.cluster)
    world.cluster.heartbeat = async (...input) => ({ ...(await heartbeat(...input)), now: world.now() - 600_000 })
    const [a] = await fleet(world, {})
    const { runId } = await running(world)
    expect(a!.last.startAt! - world.view(runId).run.startedAt).toBe(600_000)
  })

  test('the run fails only if no node can execute it', async ({ world }) => {
    const engines = await fleet(world, {}, {})
    for (const engine of engines) engine.refuse(new AppError('cannot-start', 'The name nowhere.invalid is not known.'))
    const { taskId, runId } = await world.start()
    await world.ended(runId)
    expect(await world.store.task(taskId)).toMatchObject({
      status: 'failed',
      reason: 'The name nowhere.invalid is not known.',
    })
  })

  test('the last node that is getting ready is waited for, even if its connection has closed', async ({ world }) => {
    const [, b, c] = await fleet(world, {}, {}, {})
    await world.cluster.request({ id: 'drain', op: 'drain', nodeId: 'a' })
    await world.until(async () => (await world.cluster.nodes()).find(({ id }) => id === 'a')?.drained)
    const ready = Promise.withResolvers<void>()
    for (const engine of [b!, c!]) engine.ready = ready.promise
    const { taskId, runId } = await world.start()
    await world.until(() => b!.runs.length + c!.runs.length === 2)
    for (const id of ['b', 'c']) {
      world.cut(id)
      world.cluster.setConnected(`${id}-boot`, false)
    }
    const lost = await world.event(runId, 'node-lost')
    const [id, engine] = lost.detail['node'] === 'b-name' ? (['c', c!] as const) : (['b', b!] as const)
    world.mend(id)
    world.cluster.setConnected(`${id}-boot`, true)
    ready.resolve()
    await world.isIn(taskId, 'running')
    await world.until(() => engine.last.startAt)
    expect((await world.events(runId)).filter(({ kind }) => kind === 'node-lost')).toHaveLength(1)
  })

  test('a node that restarts while it gets ready prepares the run again', async ({ world }) => {
    const [, b] = await fleet(world, {}, {})
    await world.cluster.request({ id: 'drain', op: 'drain', nodeId: 'a' })
    await world.until(async () => (await world.cluster.nodes()).find(({ id }) => id === 'a')?.drained)
    b!.ready = new Promise(() => undefined)
    const { taskId } = await world.start()
    await world.until(() => b!.runs.length === 1)
    world.kill('b')
    const again = world.node('b', { role: 'worker', boot: 'b-again' })
    await world.isIn(taskId, 'running')
    await world.until(() => again.last.startAt)
    expect(again.last.plan.share).toEqual([{ from: 0, to: 1 }])
  })

  test('a node that is lost while it gets ready is left out', async ({ world }) => {
    const [a, b] = await fleet(world, {}, {})
    b!.ready = new Promise(() => undefined)
    const { taskId, runId } = await world.start()
    await world.until(() => b!.runs.length === 1)
    world.kill('b')
    await world.isIn(taskId, 'running')
    expect(a!.last.beganWith).toEqual([{ from: 0, to: 1 }])
    expect(await world.event(runId, 'node-lost')).toMatchObject({ detail: { node: 'b-name' } })
  })

  test('a node that does not execute scripts is left out of a task with one', async ({ world }) => {
    const [a, b] = await fleet(
      world,
      {},
      { admit: requiringRights({ allowScripts: false, allowedHosts: async () => [] }) },
    )
    const script = { file: 'load.js', modules: { 'load.js': 'export default () => {}' } }
    const { taskId, runId } = await world.start({
      script,
      request: { method: 'SCRIPT', url: script.file, headers: {} },
    })
    await world.isIn(taskId, 'running')
    expect(a!.last.shares).toEqual([[{ from: 0, to: 1 }]])
    expect(b!.runs).toEqual([])
    expect(await world.event(runId, 'node-lost')).toMatchObject({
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
    expect(await world.event(runId, 'deficit')).toMatchObject({ detail: { perSecond: 50 } })
    expect(world.view(runId)).toMatchObject({ deficitPerSecond: 50, nodes: [{ name: 'a-name' }, { name: 'b-name' }] })
  })

  test('the run fails with a reason if no node may send anything', async ({ world }) => {
    await fleet(world, capped(0))
    const { taskId } = await world.start()
    await world.isIn(taskId, 'failed')
    expect((await world.store.task(taskId))?.reason).toContain(
      'can execute this load, because all have reached their limits',
    )
  })
})

describe('during a run', () => {
  test('a node with a closed connection is given up after a few heartbeats, and its share moves', async ({ world }) => {
    const [a] = await fleet(world, {}, {})
    const { runId } = await running(world)
    const since = await nextHeartbeat(world, 'b')
    world.kill('b')
    await world.until(() => a!.last.shares.length === 1)
    expect(world.time.now - since).toBe(TIMINGS.goneAfterMs)
    expect(a!.last.shares).toEqual([[{ from: 0, to: 1 }]])
    expect(await world.event(runId, 'shares-moved')).toMatchObject({
      detail: { node: 'b-name', share: 0.5, to: 'a-name' },
    })
    expect(await world.cluster.nodes()).toHaveLength(1)
  })

  test('a silent node is given up later, when it certainly sends nothing more', async ({ world }) => {
    const [a, b] = await fleet(world, {}, {})
    const { runId } = await running(world)
    const since = await nextHeartbeat(world, 'b')
    world.cut('b')
    await world.event(runId, 'node-lost')
    // The master notices it in its first round after the limit.
    expect(world.time.now - since).toBe(TIMINGS.lostAfterMs + 500)
    expect(b!.last.leaseUntilMs).toBe(0)
    await world.until(() => a!.last.shares.length === 1)
  })

  test('a drained node stops exactly when the others take over its share', async ({ world }) => {
    const [a, b] = await fleet(world, {}, {})
    const { runId } = await running(world)
    b!.last.endsWhenStopped = false
    await world.cluster.request({ id: 'd', op: 'drain', nodeId: 'b' })
    await world.until(() => b!.last.stops.length === 1)
    const [stopped] = b!.last.stops
    await world.until(() => a!.last.shares.length === 1)
    b!.last.measure(50, { last: true })
    expect(b!.last.shares).toEqual([[]])
    expect(a!.last.shares).toEqual([[{ from: 0, to: 1 }]])
    expect(a!.last.sharesFromMs).toEqual([stopped!.atMs - 1])
    await world.event(runId, 'node-drained')
    await world.until(async () => (await world.cluster.nodes()).find(({ id }) => id === 'b')?.work.length === 0)
    expect((await world.events(runId)).map(({ kind }) => kind)).toEqual(['shares-moved', 'node-drained'])
    expect((await world.cluster.nodes()).map(({ drained }) => drained)).toEqual([false, true])
  })

  test('a node that leaves counts the requests that got no response in time as cancelled', async ({ world }) => {
    const [a, b] = await fleet(world, {}, {})
    const { runId } = await running(world, { rate: 100, duration: '3s' })
    for (const engine of [a!, b!]) engine.last.endsWhenStopped = false
    const left = world.leave('b')
    await world.until(() => b!.last.stops.some(({ atMs, graceMs }) => atMs === 0 && graceMs === 0))
    b!.last.measure(40, { last: true })
    await world.time.finish(left)
    a!.last.measure(260, { last: true })
    await world.ended(runId)
    expect(await world.store.summary(runId)).toMatchObject({ ledger: { planned: 300, started: 300, lost: 0 } })
    expect((await world.events(runId)).map(({ kind }) => kind)).not.toContain('node-lost')
  })

  test('arrivals that no node executed after the only node left are counted as lost', async ({ world }) => {
    const [a] = await fleet(world, {})
    const { runId } = await running(world, { rate: 100, duration: '3s' })
    a!.last.endsWhenStopped = false
    a!.last.measure(100)
    await world.cluster.request({ id: 'd', op: 'drain', nodeId: 'a' })
    await world.until(() => a!.last.stops.length === 1)
    a!.last.measure(20, { last: true })
    await world.until(() => world.live.summary(runId))
    expect(world.live.summary(runId)).toMatchObject({
      ledger: { planned: 300, started: 120, lost: 180 },
      imbalance: null,
      verdict: 'not-trustworthy',
    })
  })

  test('a node that joined after the start takes over at once when all active nodes leave', async ({ world }) => {
    const [a] = await fleet(world, {})
    const { runId } = await running(world)
    const joiner = world.node('z', { role: 'worker' })
    await world.until(async () => (await world.cluster.nodes()).length === 2)
    a!.last.endsWhenStopped = false
    await world.cluster.request({ id: 'd', op: 'drain', nodeId: 'a' })
    await world.until(() => joiner.runs.length === 1)
    await world.event(runId, 'node-joined')
    a!.last.measure(20, { last: true })
    await world.event(runId, 'node-drained')
    expect((await world.events(runId)).map(({ kind }) => kind)).not.toContain('deficit')
  })

  test('the last node of a run keeps its load when it is drained, until another node is ready', async ({ world }) => {
    const [a] = await fleet(world, {})
    const { runId } = await running(world)
    const joiner = world.node('z', { role: 'worker' })
    let isReady = (): void => undefined
    joiner.ready = new Promise((resolve) => (isReady = resolve))
    await world.until(async () => (await world.cluster.nodes()).length === 2)
    await world.cluster.request({ id: 'd', op: 'drain', nodeId: 'a' })
    await world.until(() => joiner.runs.length === 1)
    await world.until(async () => (await world.cluster.nodes()).find(({ id }) => id === 'a')?.drained)
    expect(a!.last.stops).toEqual([])
    isReady()
    await world.until(() => a!.last.stops.length === 1)
    expect(await world.event(runId, 'node-joined')).toMatchObject({ detail: { share: 1 } })
  })

  test('a node that joins takes over the missing load when it is ready', async ({ world }) => {
    await fleet(world, capped(30))
    const { runId } = await running(world)
    await world.event(runId, 'deficit')
    const joiner = world.node('z', { role: 'worker' })
    await world.event(runId, 'node-joined')
    await world.until(() => joiner.last.startAt !== null)
    const share = (joiner.last.shares.at(-1) ?? joiner.last.plan.share).reduce(
      (sum, { from, to }) => sum + to - from,
      0,
    )
    expect(share).toBeCloseTo(0.7, 6)
    expect(joiner.last.fromMs).toBeGreaterThan(0)
    const deficits = await world.until(async () => {
      const deficitEvents = (await world.events(runId)).filter(({ kind }) => kind === 'deficit')
      return deficitEvents.length === 2 ? deficitEvents : null
    })
    expect(deficits.map(({ detail }) => detail['perSecond'])).toEqual([70, 0])
  })

  test('a node that joins gets no share when no load is missing', async ({ world }) => {
    const [a] = await fleet(world, {})
    const { runId } = await running(world)
    const joiner = world.node('z', { role: 'worker' })
    await world.until(async () => (await world.cluster.nodes()).length === 2)
    await world.command((await world.store.tasks())[0]!.id, { type: 'change-rate', rate: 50 })
    await world.until(() => a!.last.profiles.length === 1)
    expect([joiner.runs, a!.last.shares, await world.events(runId)]).toMatchObject([[], [], [{ kind: 'rate-changed' }]])
  })

  test('a node that joins gets an equal share when rebalancing is on', async ({ world }) => {
    const [a] = await fleet(world, { rebalance: 'on-join' })
    const { runId } = await running(world)
    const joiner = world.node('z', { role: 'worker' })
    await world.until(() => a!.last.shares.length === 1)
    expect(a!.last.shares).toEqual([[{ from: 0, to: 0.5 }]])
    await world.until(() => joiner.last.startAt !== null)
    expect(joiner.last.fromMs).toBe(a!.last.sharesFromMs[0])
    expect(await world.event(runId, 'node-joined')).toMatchObject({ detail: { node: 'z-name', share: 0.5 } })
  })

  test('the share of a node shrinks at the moment when a new rate exceeds its limit', async ({ world }) => {
    const [, b] = await fleet(world, {}, capped(100))
    const { taskId } = await running(world)
    await world.command(taskId, { type: 'change-rate', rate: 400 })
    await world.until(() => b!.last.shares.length === 1)
    expect(b!.last.shares[0]!.reduce((sum, { from, to }) => sum + to - from, 0)).toBeCloseTo(0.25, 6)
    const changed = b!.last.profiles[0]!.pieces[0]!.durationMs
    expect(b!.last.sharesFromMs).toEqual([changed])
  })

  test('a node with a failed engine is left out, and the run continues', async ({ world }) => {
    const [a, b] = await fleet(world, {}, {})
    const { taskId, runId } = await running(world)
    b!.last.break(new AppError('internal', 'Engine thread 1 ended before the run did.'))
    await world.until(() => a!.last.shares.length === 1)
    expect(await world.event(runId, 'node-lost')).toMatchObject({
      detail: { node: 'b-name', reason: 'Engine thread 1 ended before the run did.' },
    })
    expect((await world.store.task(taskId))?.status).toBe('running')
  })

  test('a restarted node counts as a new participant, and prepares for its former share', async ({ world }) => {
    const [a] = await fleet(world, {}, {})
    const { runId } = await running(world)
    world.kill('b')
    const again = world.node('b', { role: 'worker', boot: 'b-again' })
    await world.event(runId, 'node-lost')
    await world.until(() => a!.last.shares.length > 0 && again.runs.length === 1)
    expect(again.last.plan.share).toEqual([{ from: 0.5, to: 1 }])
    expect(a!.last.shares[0]).toEqual([{ from: 0, to: 1 }])
  })
})

describe('a run that is started while all nodes are drained', () => {
  async function waiting(world: World) {
    const [a] = await fleet(world, {})
    await world.cluster.request({ id: '1', op: 'drain', nodeId: 'a' })
    await world.until(async () => (await world.cluster.node('a'))?.drained)
    const { taskId } = await world.start()
    await world.pass(NO_NODE_MS - 2000)
    expect((await world.store.task(taskId))?.status).toBe('pending-run')
    return { a: a!, taskId }
  }

  test('begins if one is resumed in time', async ({ world }) => {
    const { taskId } = await waiting(world)
    await world.cluster.request({ id: '2', op: 'resume', nodeId: 'a' })
    await world.isIn(taskId, 'running')
  })

  test('fails with their names, and sends nothing when one is resumed later', async ({ world }) => {
    const { a, taskId } = await waiting(world)
    await world.pass(4000)
    await world.cluster.request({ id: '2', op: 'resume', nodeId: 'a' })
    await world.pass(5000)
    expect(await world.store.task(taskId)).toMatchObject({
      status: 'failed',
      reason: expect.stringContaining('No node could take the load within 15 s. Drained: a-name.'),
    })
    expect(a.runs).toEqual([])
  })
})

describe('commands for nodes', () => {
  test('drain and priority hold over a restart of the node, which gets no load until it is resumed', async ({
    world,
  }) => {
    const keptOrders = { atStart: { drained: null, priority: null }, save: (orders) => (keptOrders.atStart = orders) }
    await fleet(world, {}, { keptOrders })
    await world.cluster.request({ id: '1', op: 'drain', nodeId: 'b' })
    await world.cluster.request({ id: '2', op: 'set-priority', nodeId: 'b', value: 70 })
    await world.until(async () => (await world.cluster.node('b'))?.priority === 70)
    world.kill('b')
    const again = world.node('b', { role: 'worker', boot: 'b-again', keptOrders })
    await world.until(async () => (await world.cluster.node('b'))?.boot === 'b-again')
    await running(world)
    expect([await world.cluster.node('b'), again.runs]).toMatchObject([{ drained: true, priority: 70 }, []])
    await world.cluster.request({ id: '3', op: 'resume', nodeId: 'b' })
    await world.until(async () => (await world.cluster.node('b'))?.drained === false)
    expect(keptOrders.atStart).toEqual({ drained: false, priority: 70 })
  })

  test('mark-lost removes an idle node from the cluster', async ({ world }) => {
    await fleet(world, {}, {})
    world.kill('b')
    await world.pass(TIMINGS.lostAfterMs + 1000)
    expect(await world.cluster.node('b')).not.toBeNull()
    await world.cluster.request({ id: '1', op: 'mark-lost', nodeId: 'b' })
    await world.until(async () => (await world.cluster.node('b')) === null)
  })

  test('drain, resume and priority reach the node, and the next master knows them', async ({ world }) => {
    world.node('a')
    world.node('b')
    await world.until(async () => (await world.cluster.nodes()).length === 2)
    const master = (await world.until(() => world.cluster.master())).nodeId
    const other = master === 'a' ? 'b' : 'a'
    await world.cluster.request({ id: '1', op: 'drain', nodeId: other })
    await world.cluster.request({ id: '2', op: 'set-priority', nodeId: other, value: 7 })
    const node = async () => (await world.cluster.nodes()).find(({ id }) => id === other)
    await world.until(async () => (await node())?.drained === true && (await node())?.priority === 7)
    await world.cluster.request({ id: '3', op: 'make-master', nodeId: other, reason: 'because' })
    await world.until(async () => (await world.cluster.master())?.nodeId === other)
    expect((await world.cluster.sentinels.elections())[0]).toMatchObject({
      kind: 'handover',
      by: master,
      deputies: [other],
      reason: 'because',
    })
    await world.cluster.request({ id: '4', op: 'set-priority', nodeId: master, value: 3 })
    await world.until(async () => (await world.cluster.nodes()).find(({ id }) => id === master)?.priority === 3)
    expect(await node()).toMatchObject({ drained: true, priority: 7 })
    await world.cluster.request({ id: '5', op: 'resume', nodeId: other })
    await world.until(async () => (await node())?.drained === false)
  })

  test('a run continues while another node becomes master', async ({ world }) => {
    const engines = [world.node('a'), world.node('b')]
    await world.until(async () => (await world.cluster.nodes()).length === 2)
    const { runId } = await running(world)
    const master = (await world.cluster.master())!.nodeId
    const other = master === 'a' ? 'b' : 'a'
    await world.cluster.request({ id: '1', op: 'make-master', nodeId: other })
    const changed = await world.event(runId, 'master-changed')
    expect(changed.detail).toMatchObject({ node: `${other}-name` })
    expect(engines.map(({ last }) => [last.shares, last.stops, last.killed])).toEqual([
      [[], [], false],
      [[], [], false],
    ])
  })

  test('mark-lost is refused for a node that is alive', async ({ world }) => {
    await fleet(world, {}, {})
    await running(world)
    await world.cluster.request({ id: '1', op: 'mark-lost', nodeId: 'b' })
    await world.until(() => world.notices.some(({ text }) => english(text).includes('b-name is alive')))
  })

  test('mark-lost takes effect for a silent node, long before it would count as lost', async ({ world }) => {
    const [a] = await fleet(world, {}, {})
    await running(world)
    await nextHeartbeat(world, 'b')
    world.cut('b')
    await world.pass(TIMINGS.goneAfterMs)
    expect(a!.last.shares).toEqual([])
    await world.cluster.request({ id: '2', op: 'mark-lost', nodeId: 'b' })
    await world.pass(0)
    expect(a!.last.shares).toEqual([[{ from: 0, to: 1 }]])
  })
})
