import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import type { AggregateCommit, ClusterState, Commit, Topic } from '../../src/main/backend/cluster-state.ts'
import type { Lease } from '../../src/shared/cluster/cluster.ts'
import { manifestOf, nodeOf, openRunOf, pointOf, sampleOf, viewOf } from './fixtures.ts'
import { GrowingRun } from './growing-run.ts'

/** An adapter under test, with control over its clock. */
export interface ClusterUnderTest {
  cluster: ClusterState
  /** Waits until a lease expires that is not renewed. */
  expireLease(): Promise<void>
  close(): Promise<void>
}

const NOTHING_APPLIED = { epoch: 0, revision: 0 }

/** Tests that every implementation of `ClusterState` must pass. */
export function describeClusterState(name: string, open: () => Promise<ClusterUnderTest>): void {
  describe(`${name} as ClusterState`, () => {
    let subject: ClusterUnderTest
    let cluster: ClusterState
    beforeEach(async () => {
      subject = await open()
      cluster = subject.cluster
    })
    afterEach(() => subject.close())

    async function becomeMaster(nodeId: string, claimed = 0): Promise<Lease> {
      const reply = await cluster.acquire(nodeId, claimed, `${nodeId}-token-${Math.random()}`)
      if (!reply.acquired) throw new Error(`${reply.holder?.nodeId ?? 'nobody'} is master`)
      return reply.lease
    }

    describe('nodes', () => {
      test('lists all nodes that sent a heartbeat, with their latest data', async () => {
        await cluster.heartbeat(nodeOf('a', { beat: 1 }), NOTHING_APPLIED)
        await cluster.heartbeat(nodeOf('a', { beat: 2, cpuPercent: 55 }), NOTHING_APPLIED)
        await cluster.heartbeat(nodeOf('b'), NOTHING_APPLIED)
        const nodes = await cluster.nodes()
        expect(nodes.map((node) => node.id).sort()).toEqual(['a', 'b'])
        expect(nodes.find((node) => node.id === 'a')).toMatchObject({ beat: 2, cpuPercent: 55 })
      })

      test('returns the latest data of a single node', async () => {
        await cluster.heartbeat(nodeOf('a'), NOTHING_APPLIED)
        await cluster.heartbeat(nodeOf('a', { beat: 2 }), NOTHING_APPLIED)
        expect(await cluster.node('a')).toMatchObject({ id: 'a', beat: 2 })
        expect(await cluster.node('b')).toBeNull()
      })

      test('removes a node that leaves, but not its next process', async () => {
        await cluster.heartbeat(nodeOf('a', { boot: 'second' }), NOTHING_APPLIED)
        await cluster.leave('a', 'first')
        expect(await cluster.nodes()).toHaveLength(1)
        await cluster.leave('a', 'second')
        expect(await cluster.nodes()).toEqual([])
      })

      test('members() lists the same nodes, none of them as disconnected', async () => {
        await cluster.heartbeat(nodeOf('a'), NOTHING_APPLIED)
        await cluster.heartbeat(nodeOf('b'), NOTHING_APPLIED)
        const members = await cluster.members()
        expect(members.map(({ info }) => info)).toEqual(await cluster.nodes())
        expect(members.filter(({ connected }) => connected === false)).toEqual([])
      })

      test('returns the same incarnation as long as its data exists', async () => {
        const first = await cluster.heartbeat(nodeOf('a'), NOTHING_APPLIED)
        const second = await cluster.heartbeat(nodeOf('a', { beat: 2 }), NOTHING_APPLIED)
        expect(second.incarnation).toBe(first.incarnation)
      })
    })

    describe('id of a node', () => {
      const beat = (boot: string, number: number) =>
        cluster.heartbeat(nodeOf('a', { boot, beat: number }), NOTHING_APPLIED)

      test('is given to one of several processes that claim it at once, and not while its process may still run', async () => {
        const replies = await Promise.all(['one', 'two', 'three'].map((boot) => cluster.claim('a', boot, null)))
        expect(replies.map((reply) => reply?.boot ?? null)).toEqual([null, 'one', 'one'])
        expect(await cluster.claim('a', 'one', null)).toBeNull()
        await beat('one', 1)
        expect(await cluster.claim('a', 'two', { boot: 'one', beat: 0 })).toMatchObject({ boot: 'one', beat: 1 })
      })

      test('is given to one of several processes that know that the previous one has ended', async () => {
        await beat('former', 7)
        const former = await cluster.claim('a', 'one', null)
        expect(former).toMatchObject({ boot: 'former', beat: 7 })
        expect(former!.silentMs).toBeGreaterThanOrEqual(0)
        const replies = await Promise.all([cluster.claim('a', 'one', former), cluster.claim('a', 'two', former)])
        expect(replies.map((reply) => reply?.boot ?? null)).toEqual([null, 'one'])
      })

      test('is free after its process has left', async () => {
        await beat('former', 7)
        await cluster.leave('a', 'former')
        expect(await cluster.claim('a', 'one', null)).toBeNull()
      })

      test('two processes with the same id are informed about each other, with or without a master', async () => {
        expect((await beat('one', 1)).other ?? null).toBeNull()
        expect((await beat('two', 1)).other).toMatchObject({ boot: 'one', beat: 1 })
        await becomeMaster('a')
        expect((await beat('one', 2)).other).toMatchObject({ boot: 'two', beat: 1 })
        expect((await beat('one', 3)).other ?? null).toBeNull()
      })
    })

    describe('time of the last heartbeat', () => {
      const heartbeatsSeenBy = async (nodeId: string) => {
        const reply = await cluster.acquire(nodeId, 0, 't')
        return reply.acquired ? reply.snapshot.heard.map(({ nodeId: id, boot, beat }) => [id, boot, beat]).sort() : null
      }

      test('a heartbeat returns the previous beat of the same process, while there is no master', async () => {
        const before = async (changes: { boot?: string; beat: number }) =>
          (await cluster.heartbeat(nodeOf('a', changes), NOTHING_APPLIED)).heardBefore
        expect([await before({ beat: 1 }), await before({ beat: 2 })]).toEqual([0, 1])
        const lease = await becomeMaster('m')
        expect(await before({ beat: 5 })).toBeNull()
        await cluster.release(lease)
        expect(await before({ beat: 6 })).toBe(5)
        expect([await before({ boot: 'another', beat: 1 }), await before({ boot: 'another', beat: 2 })]).toEqual([0, 1])
      })

      test("a new master receives the time of each node's last heartbeat", async () => {
        const first = await cluster.heartbeat(nodeOf('a', { beat: 7 }), NOTHING_APPLIED)
        const second = await cluster.heartbeat(nodeOf('b', { boot: 'second boot' }), NOTHING_APPLIED)
        const reply = await cluster.acquire('m', 0, 't')
        const heartbeats = reply.acquired
          ? new Map(reply.snapshot.heard.map((each) => [each.nodeId, each]))
          : new Map<string, never>()
        expect(heartbeats.get('a')).toMatchObject({ boot: 'a-boot', beat: 7 })
        expect(heartbeats.get('b')).toMatchObject({ boot: 'second boot', beat: 1 })
        expect(Math.abs(heartbeats.get('a')!.at - first.now)).toBeLessThanOrEqual(1)
        expect(Math.abs(heartbeats.get('b')!.at - second.now)).toBeLessThanOrEqual(1)
      })

      test('is removed for nodes that have left or were removed', async () => {
        for (const id of ['a', 'b', 'c']) await cluster.heartbeat(nodeOf(id), NOTHING_APPLIED)
        await cluster.leave('a', 'a-boot')
        const lease = await becomeMaster('m')
        await cluster.commit(lease, { ...commitOf(lease, 0), removed: [{ nodeId: 'b', boot: 'b-boot', beat: 1 }] })
        await cluster.release(lease)
        expect(await heartbeatsSeenBy('n')).toEqual([['c', 'c-boot', 1]])
      })
    })

    describe('lease of the master', () => {
      test('has one holder, which all other nodes can see', async () => {
        const lease = await becomeMaster('a')
        expect(await cluster.acquire('b', 0, 't')).toMatchObject({
          acquired: false,
          holder: { nodeId: 'a', epoch: lease.epoch },
        })
        expect((await cluster.heartbeat(nodeOf('b'), NOTHING_APPLIED)).master).toEqual({
          nodeId: 'a',
          epoch: lease.epoch,
          renews: 0,
        })
        expect(await cluster.master()).toMatchObject({ nodeId: 'a' })
      })

      test('has a higher epoch each time, above any epoch that a node has seen', async () => {
        const first = await becomeMaster('a')
        await cluster.release(first)
        const second = await becomeMaster('b')
        expect(second.epoch).toBeGreaterThan(first.epoch)
        await cluster.release(second)
        const third = await becomeMaster('a', second.epoch + 1000)
        expect(third.epoch).toBeGreaterThan(second.epoch + 1000)
        await cluster.release(third)
        const farAhead = third.epoch + 3_600_000
        expect((await becomeMaster('b', farAhead)).epoch).toBeGreaterThan(farAhead)
      })

      test('counts renewals, so that others can detect a silent master without a clock', async () => {
        const lease = await becomeMaster('a')
        expect(await cluster.renew(lease)).toEqual({ ok: true, value: 'done' })
        expect((await cluster.heartbeat(nodeOf('b'), NOTHING_APPLIED)).master).toMatchObject({ renews: 1 })
      })

      test('expires without renewal, and all writes of the former master are refused', async () => {
        const old = await becomeMaster('a')
        await subject.expireLease()
        const held = await becomeMaster('b')
        const fenced = { ok: false, fenced: { epoch: held.epoch, nodeId: 'b' } }
        expect(await cluster.renew(old)).toEqual(fenced)
        expect(await cluster.poll(old, '')).toEqual(fenced)
        expect(await cluster.commit(old, commitOf(old, 0))).toEqual(fenced)
        expect(await cluster.commitAggregate(old, aggregateOf('run', 0, ''))).toEqual(fenced)
        expect(await cluster.views()).toEqual([])
      })

      test('can be taken over if its number of renewals has not changed', async () => {
        const old = await becomeMaster('a')
        await cluster.renew(old)
        expect(await cluster.acquire('b', 0, 't', { epoch: old.epoch, renews: 0 })).toMatchObject({ acquired: false })
        expect(await cluster.acquire('b', 0, 't', { epoch: old.epoch, renews: 1 })).toMatchObject({
          acquired: true,
          lease: { nodeId: 'b' },
        })
        expect((await cluster.renew(old)).ok).toBe(false)
      })

      test('cannot be released by a former master', async () => {
        const old = await becomeMaster('a')
        await subject.expireLease()
        await becomeMaster('b')
        await cluster.release(old)
        expect(await cluster.master()).toMatchObject({ nodeId: 'b' })
      })

      test('cannot be renewed with the right epoch and a wrong token', async () => {
        const lease = await becomeMaster('a')
        expect((await cluster.renew({ ...lease, token: 'forged' })).ok).toBe(false)
      })

      test('gives a new master the manifests, the revision and the aggregates', async () => {
        const first = await becomeMaster('a')
        await cluster.commit(first, commitOf(first, 0))
        await cluster.commitAggregate(first, aggregateOf('run', 0, '7', { state: 'counted so far' }))
        await cluster.release(first)
        const reply = await cluster.acquire('b', 0, 't')
        expect(reply).toMatchObject({
          acquired: true,
          snapshot: {
            epoch: first.epoch,
            revision: 1,
            manifests: [{ nodeId: 'a', revision: 1 }],
            aggregates: [{ runId: 'run', revision: 1, cursor: '7', state: 'counted so far' }],
          },
        })
      })
    })

    describe('commands', () => {
      test('a heartbeat confirms an applied manifest, and does not confirm a missing one', async () => {
        const orders = async (applied: { epoch: number; revision: number }) => {
          const { manifest, confirmed } = await cluster.heartbeat(nodeOf('a'), applied)
          return { manifest: manifest?.revision ?? null, confirmed }
        }
        expect(await orders(NOTHING_APPLIED)).toEqual({ manifest: null, confirmed: false })
        const lease = await becomeMaster('m')
        await cluster.commit(lease, commitOf(lease, 0))
        expect(await orders(NOTHING_APPLIED)).toEqual({ manifest: 1, confirmed: false })
        expect(await orders({ epoch: lease.epoch, revision: 1 })).toEqual({ manifest: null, confirmed: true })
        expect(
          (await cluster.heartbeat(nodeOf('a', { boot: 'another' }), { epoch: lease.epoch, revision: 1 })).confirmed,
        ).toBe(false)
      })

      test('every heartbeat returns the last epoch, also without a master', async () => {
        const epoch = async () => (await cluster.heartbeat(nodeOf('a'), NOTHING_APPLIED)).epoch
        expect(await epoch()).toBe(0)
        const lease = await becomeMaster('m')
        expect(await epoch()).toBe(lease.epoch)
        await cluster.release(lease)
        expect(await epoch()).toBe(lease.epoch)
      })

      test('a heartbeat returns the manifest until the node has applied it', async () => {
        const lease = await becomeMaster('a')
        await cluster.commit(lease, commitOf(lease, 0))
        expect((await cluster.heartbeat(nodeOf('a'), NOTHING_APPLIED)).manifest).toMatchObject({
          nodeId: 'a',
          revision: 1,
          epoch: lease.epoch,
        })
        expect((await cluster.heartbeat(nodeOf('a'), { epoch: lease.epoch, revision: 1 })).manifest).toBeNull()
      })

      test('a restarted node does not receive the manifest of its previous process', async () => {
        const lease = await becomeMaster('a')
        await cluster.commit(lease, commitOf(lease, 0))
        expect((await cluster.heartbeat(nodeOf('a', { boot: 'another' }), NOTHING_APPLIED)).manifest).toBeNull()
      })

      test('a commit is accepted only for the current revision', async () => {
        const lease = await becomeMaster('a')
        expect(await cluster.commit(lease, commitOf(lease, 0))).toEqual({ ok: true, value: 'done' })
        expect(await cluster.commit(lease, commitOf(lease, 0))).toEqual({ ok: true, value: 'conflict' })
        expect(await cluster.commit(lease, commitOf(lease, 1))).toEqual({ ok: true, value: 'done' })
        expect(await cluster.poll(lease, '')).toMatchObject({ value: { revision: 2 } })
      })

      test('a commit that removes a node fails without changes if the node has sent another heartbeat', async () => {
        await cluster.heartbeat(nodeOf('b', { beat: 5 }), NOTHING_APPLIED)
        const lease = await becomeMaster('a')
        const removed = [{ nodeId: 'b', boot: 'b-boot', beat: 4 }]
        expect(await cluster.commit(lease, { ...commitOf(lease, 0), removed })).toEqual({
          ok: true,
          value: { alive: 'b' },
        })
        expect(await cluster.poll(lease, '')).toMatchObject({ value: { revision: 0 } })
        await cluster.commit(lease, { ...commitOf(lease, 0), removed: [{ nodeId: 'b', boot: 'b-boot', beat: 5 }] })
        expect(await cluster.nodes()).toEqual([])
      })

      test('every heartbeat returns the latest stop of each task', async () => {
        await cluster.stop({ taskId: 'task', orderNo: 7 })
        await cluster.stop({ taskId: 'task', orderNo: 3 })
        expect((await cluster.heartbeat(nodeOf('a'), NOTHING_APPLIED)).stops).toEqual([{ taskId: 'task', orderNo: 7 }])
      })

      test('the master receives a request once', async () => {
        await cluster.request({ id: 'i1', op: 'drain', nodeId: 'b' })
        const lease = await becomeMaster('a')
        expect(await cluster.poll(lease, '')).toMatchObject({
          value: { intents: [{ id: 'i1', op: 'drain', nodeId: 'b' }] },
        })
        expect(await cluster.poll(lease, '')).toMatchObject({ value: { intents: [] } })
      })

      test('only the master receives requests, each once, by either method', async () => {
        const lease = await becomeMaster('a')
        await cluster.request({ id: 'i1', op: 'drain', nodeId: 'b' })
        await cluster.request({ id: 'i2', op: 'mark-lost', nodeId: 'c' })
        expect(await cluster.intents({ ...lease, token: 'forged' })).toMatchObject({ ok: false })
        expect(await cluster.intents(lease)).toEqual({
          ok: true,
          value: [
            { id: 'i1', op: 'drain', nodeId: 'b' },
            { id: 'i2', op: 'mark-lost', nodeId: 'c' },
          ],
        })
        expect(await cluster.intents(lease)).toEqual({ ok: true, value: [] })
        expect(await cluster.poll(lease, '')).toMatchObject({ value: { intents: [] } })
      })
    })

    describe('results of nodes', () => {
      const batch = (seqs: number[], ringFrom = 1, boot = 'a-boot') => ({
        runId: 'run',
        nodeId: 'a',
        boot,
        ringFrom,
        entries: seqs.map((seq) => ({ seq, sample: sampleOf('run', seq - 1) })),
      })
      const seqsAfter = async (lease: Lease, cursor = '') => {
        const polled = await cluster.poll(lease, cursor)
        return polled.ok ? polled.value.results.map((result) => result.seq) : []
      }

      test('are accepted once and in order', async () => {
        const lease = await becomeMaster('a')
        expect(await cluster.report(batch([1, 2]))).toEqual({ accepted: 2 })
        expect(await cluster.report(batch([1, 2, 3]))).toEqual({ accepted: 3 })
        expect(await cluster.report(batch([5]))).toEqual({ accepted: 3 })
        expect(await seqsAfter(lease)).toEqual([1, 2, 3])
        expect((await cluster.heartbeat(nodeOf('a'), NOTHING_APPLIED)).accepted).toEqual({ run: 3 })
      })

      test('are accepted with a gap only if the node has lost the missing ones, and the gap is marked', async () => {
        const lease = await becomeMaster('a')
        await cluster.report(batch([1]))
        expect(await cluster.report(batch([4, 5], 4))).toEqual({ accepted: 5 })
        const polled = await cluster.poll(lease, '')
        expect(polled).toMatchObject({
          value: {
            results: [
              { seq: 1, gapBefore: false },
              { seq: 4, gapBefore: true },
              { seq: 5, gapBefore: false },
            ],
          },
        })
      })

      test('have separate sequence numbers for each process', async () => {
        await cluster.report(batch([1, 2]))
        expect(await cluster.report(batch([1], 1, 'another'))).toEqual({ accepted: 1 })
      })

      test('keep the exact bytes of their histograms', async () => {
        const lease = await becomeMaster('a')
        const sample = sampleOf('run', 0)
        sample.tally.response = Uint8Array.of(0, 1, 127, 128, 255)
        await cluster.report({ ...batch([]), entries: [{ seq: 1, sample }] })
        const polled = await cluster.poll(lease, '')
        expect(polled.ok && [...(polled.value.results[0]?.sample.tally.response ?? [])]).toEqual([0, 1, 127, 128, 255])
      })

      test('are read from a cursor on, and deleted once an aggregate includes them', async () => {
        const lease = await becomeMaster('a')
        await cluster.report(batch([1, 2]))
        const first = await cluster.poll(lease, '')
        if (!first.ok) throw new Error('fenced')
        await cluster.report(batch([3]))
        expect(await seqsAfter(lease, first.value.cursor)).toEqual([3])
        await cluster.commitAggregate(lease, aggregateOf('run', 0, first.value.cursor))
        expect(await seqsAfter(lease)).toEqual([3])
      })

      test('are all returned for a cursor beyond the last one, which means that the state has lost its latest changes', async () => {
        const lease = await becomeMaster('a')
        await cluster.report(batch([1, 2]))
        const polled = await cluster.poll(lease, '')
        if (!polled.ok) throw new Error('fenced')
        const beyond = polled.value.cursor.replace(/\d{10,}/, (moment) => String(Number(moment) + 1_000_000))
        expect(await seqsAfter(lease, beyond)).toEqual([1, 2])
      })

      test('change an aggregate only at its current revision', async () => {
        const lease = await becomeMaster('a')
        expect(await cluster.commitAggregate(lease, aggregateOf('run', 0, '1', { points: [pointOf(1000)] }))).toEqual({
          ok: true,
          value: 'done',
        })
        expect(await cluster.commitAggregate(lease, aggregateOf('run', 0, '2', { points: [pointOf(2000)] }))).toEqual({
          ok: true,
          value: 'conflict',
        })
        expect(await cluster.commitAggregate(lease, aggregateOf('run', 1, '2', { points: [pointOf(2000)] }))).toEqual({
          ok: true,
          value: 'done',
        })
        expect((await cluster.live('run', 0))?.points.map((point) => point.atMs)).toEqual([1000, 2000])
        expect((await cluster.live('run', 1000))?.points.map((point) => point.atMs)).toEqual([2000])
        expect((await cluster.live('run', 0, 1))?.points.map((point) => point.atMs)).toEqual([1000])
      })

      test('are added once if a commit with an unknown outcome is repeated, also without new samples', async () => {
        const lease = await becomeMaster('a')
        const attempt = {
          points: [pointOf(1000)],
          events: [{ atMs: 5, kind: 'rate-changed' as const, detail: { rate: 9 } }],
        }
        expect(await cluster.commitAggregate(lease, aggregateOf('run', 0, '', attempt))).toEqual({
          ok: true,
          value: 'done',
        })
        expect(await cluster.commitAggregate(lease, { ...aggregateOf('run', 0, '', attempt), revision: 2 })).toEqual({
          ok: true,
          value: 'conflict',
        })
        expect((await cluster.live('run', 0))?.events).toHaveLength(1)
        expect((await cluster.live('run', 0))?.points).toHaveLength(1)
      })

      test('are shown with the latest view and all events until the run is deleted', async () => {
        const lease = await becomeMaster('a')
        const run = openRunOf('run', 'task')
        await cluster.commitAggregate(
          lease,
          aggregateOf('run', 0, '', { events: [{ atMs: 5, kind: 'rate-changed', detail: { rate: 9 } }] }),
        )
        await cluster.commitAggregate(lease, aggregateOf('run', 1, '', { view: viewOf({ ...run, status: 'running' }) }))
        expect(await cluster.views()).toMatchObject([{ run: { id: 'run', status: 'running' } }])
        expect((await cluster.live('run', 0))?.events).toEqual([{ atMs: 5, kind: 'rate-changed', detail: { rate: 9 } }])
        await cluster.forget('run')
        expect(await cluster.views()).toEqual([])
        expect(await cluster.live('run', 0)).toBeNull()
      })
    })

    describe('a state that is committed as editions', () => {
      async function commitSeconds(lease: Lease, run: GrowingRun, from: number, to: number): Promise<void> {
        for (let second = from; second < to; second++) {
          const answer = await cluster.commitAggregate(lease, aggregateOf('run', second, `${second}`, run.next()))
          expect(answer).toEqual({ ok: true, value: 'done' })
        }
      }

      test.each([1, 2, 7, 60])(
        'reaches the next master whole after %i commits, and the one after it',
        async (count) => {
          const run = new GrowingRun()
          let lease = await becomeMaster('a')
          for (const [term, nodeId] of ['b', 'c'].entries()) {
            await commitSeconds(lease, run, term * count, (term + 1) * count)
            await cluster.release(lease)
            const answer = await cluster.acquire(nodeId, lease.epoch, `${nodeId}-token`)
            if (!answer.acquired) throw new Error('there is a master')
            const [saved] = answer.snapshot.aggregates
            expect(saved).toEqual({
              runId: 'run',
              revision: (term + 1) * count,
              cursor: `${saved!.revision - 1}`,
              state: run.text,
            })
            lease = answer.lease
          }
        },
      )

      test('is shown with its latest view to a reader that follows it, or looks now and then', async () => {
        const [run, lease] = [new GrowingRun(), await becomeMaster('a')]
        let second = 0
        for (const seconds of [1, 1, 1, 2, 40, 1, 5]) {
          await commitSeconds(lease, run, second, (second += seconds))
          const [view] = await cluster.views()
          expect(view).toEqual(run.view)
          expect((await cluster.views())[0]).toBe(view)
          expect((await cluster.live('run', 0))?.view).toEqual(run.view)
        }
      })

      test('stays right if an edition is left out', async () => {
        const [run, lease] = [new GrowingRun(), await becomeMaster('a')]
        await commitSeconds(lease, run, 0, 3)
        run.next()
        await commitSeconds(lease, run, 3, 5)
        await cluster.release(lease)
        expect(await cluster.acquire('b', 0, 'token')).toMatchObject({
          snapshot: { aggregates: [{ state: run.text }] },
        })
      })
    })

    describe('notifications', () => {
      const expectNotified = (topic: Topic, cause: () => Promise<unknown>) =>
        new Promise<void>((resolve, reject) => {
          cluster.watch(topic, resolve)
          cause().catch(reject)
        })

      test('are sent for each change, to the subscribers of its topic', async () => {
        const lease = await becomeMaster('a')
        await expectNotified('work', () => cluster.commit(lease, commitOf(lease, 0)))
        await expectNotified('work', () => cluster.stop({ taskId: 'task', orderNo: 1 }))
        await expectNotified('intents', () => cluster.request({ id: 'i', op: 'look' }))
        await expectNotified('results', () =>
          cluster.report({ runId: 'run', nodeId: 'a', boot: 'b', ringFrom: 1, entries: [] }),
        )
        await expectNotified('live', () => cluster.commitAggregate(lease, aggregateOf('run', 0, '')))
        await expectNotified('nodes', () => cluster.heartbeat(nodeOf('a'), NOTHING_APPLIED))
        await expectNotified('nodes', () => cluster.release(lease))
        const other = await becomeMaster('b')
        await expectNotified('master', () => cluster.sentinels.handover(other, ['a'], []))
        await expectNotified('master', () => cluster.acquire('a', 0, 't'))
      })

      test('end with the subscription', async () => {
        let notifications = 0
        const unsubscribe = cluster.watch('intents', () => notifications++)
        unsubscribe()
        await expectNotified('intents', () => cluster.request({ id: 'i', op: 'look' }))
        expect(notifications).toBe(0)
      })
    })
  })
}

function commitOf(lease: Lease, expectRevision: number): Commit {
  return {
    expectRevision,
    revision: expectRevision + 1,
    manifests: [manifestOf('a', lease, expectRevision + 1)],
    removed: [],
  }
}

function aggregateOf(
  runId: string,
  expectRevision: number,
  cursor: string,
  changes: Partial<AggregateCommit> = {},
): AggregateCommit {
  return {
    runId,
    expectRevision,
    revision: expectRevision + 1,
    cursor,
    state: '',
    points: [],
    events: [],
    view: viewOf(openRunOf(runId, 'task')),
    summary: null,
    ...changes,
  }
}
