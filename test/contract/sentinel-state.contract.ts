import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import type { ClusterState, Proposal, SentinelState } from '../../src/main/backend/cluster-state.ts'
import type { Lease } from '../../src/shared/cluster/cluster.ts'
import { nodeOf } from './fixtures.ts'

const HOUR_MS = 3_600_000

export interface SentinelsUnderTest {
  cluster: ClusterState
  /** Advances the clock of the cluster for the rules of sentinels, ms. A negative time sets it back. */
  pass(ms: number): Promise<void>
  /** Waits until a lease expires that is not renewed. */
  expireLease(): Promise<void>
  close(): Promise<void>
}

/** Tests that every implementation of `SentinelState` must pass. */
export function describeSentinelState(name: string, open: () => Promise<SentinelsUnderTest>): void {
  describe(`${name} as SentinelState`, () => {
    let subject: SentinelsUnderTest
    let cluster: ClusterState
    let sentinels: SentinelState
    beforeEach(async () => {
      subject = await open()
      cluster = subject.cluster
      sentinels = cluster.sentinels
    })
    afterEach(() => subject.close())

    async function becomeMaster(nodeId: string): Promise<Lease> {
      const reply = await cluster.acquire(nodeId, 0, `${nodeId}-token`)
      if (!reply.acquired) throw new Error(`${reply.holder?.nodeId ?? 'nobody'} is master`)
      return reply.lease
    }

    const proposalOf = (term: number, epoch: number, changes: Partial<Proposal> = {}): Proposal => ({
      sentinelId: 's1',
      term,
      epoch,
      deputies: ['b', 'c'],
      configured: 3,
      considered: [{ nodeId: 'b', chosen: true, why: 'priority 2' }],
      ...changes,
    })

    /** Lets s1 win the vote against the master of this epoch. */
    async function won(epoch: number): Promise<number> {
      const term = (await sentinels.stand('s1', 0, epoch))?.term ?? 0
      expect(await sentinels.vote('s2', term)).toBe(2)
      return term
    }

    async function elected(lease: Lease): Promise<void> {
      expect(await sentinels.elect(proposalOf(await won(lease.epoch), lease.epoch))).toBe('done')
    }

    describe('watch()', () => {
      test('returns the master, its nodes and the number of sentinels', async () => {
        await cluster.heartbeat(nodeOf('a'), { epoch: 0, revision: 0 })
        const lease = await becomeMaster('a')
        await sentinels.watch('s1')
        expect(await sentinels.watch('s2')).toMatchObject({
          epoch: lease.epoch,
          master: { nodeId: 'a', epoch: lease.epoch, renews: 0 },
          nodes: [{ id: 'a' }],
          registered: 2,
          alive: 2,
          down: 0,
          candidate: null,
          election: null,
        })
        expect(await cluster.heartbeat(nodeOf('a'), { epoch: 0, revision: 0 })).toMatchObject({
          sentinels: 2,
          election: null,
        })
      })

      test('counts a silent sentinel for the majority for ten minutes, but not as alive', async () => {
        await sentinels.watch('s1')
        await subject.pass(6000)
        expect(await sentinels.watch('s2')).toMatchObject({ registered: 2, alive: 1 })
        await subject.pass(600_001)
        expect(await sentinels.watch('s2')).toMatchObject({ registered: 1, alive: 1 })
      })
    })

    describe('opinions that the master is down', () => {
      test('are added up, can be withdrawn and expire after three seconds', async () => {
        const { epoch } = await becomeMaster('a')
        expect(await sentinels.opinion('s1', epoch, true)).toEqual({ down: 1 })
        expect(await sentinels.opinion('s1', epoch, true)).toEqual({ down: 1 })
        expect(await sentinels.opinion('s2', epoch, true)).toEqual({ down: 2 })
        expect(await sentinels.opinion('s2', epoch, false)).toEqual({ down: 1 })
        expect(await sentinels.watch('s3')).toMatchObject({ down: 1 })
        await subject.pass(3001)
        expect(await sentinels.watch('s3')).toMatchObject({ down: 0 })
      })

      test('apply to one epoch only', async () => {
        const first = await becomeMaster('a')
        await sentinels.opinion('s1', first.epoch, true)
        await cluster.release(first)
        const second = await becomeMaster('b')
        expect(await sentinels.opinion('s2', second.epoch, true)).toEqual({ down: 1 })
      })
    })

    describe('candidacy of a sentinel', () => {
      test('starts a term above all previous ones and counts as its own vote', async () => {
        const { epoch } = await becomeMaster('a')
        const first = await sentinels.stand('s1', 0, epoch)
        expect(await sentinels.watch('s2')).toMatchObject({
          term: first?.term,
          candidate: { sentinelId: 's1', term: first?.term, epoch },
        })
        await subject.pass(1501)
        const second = await sentinels.stand('s2', (first?.term ?? 0) + 100_000, epoch)
        expect(second?.term).toBeGreaterThan((first?.term ?? 0) + 100_000)
        expect(await sentinels.vote('s2', second?.term ?? 0)).toBe(1)
      })

      test('is refused while another one is recent, or after the master has changed', async () => {
        const { epoch } = await becomeMaster('a')
        expect(await sentinels.stand('s1', 0, epoch - 1)).toBeNull()
        expect(await sentinels.stand('s1', 0, epoch)).not.toBeNull()
        expect(await sentinels.stand('s2', 0, epoch)).toBeNull()
        await subject.pass(1501)
        expect(await sentinels.stand('s2', 0, epoch)).not.toBeNull()
      })

      test('does not block the next one if the clock is set back', async () => {
        const { epoch } = await becomeMaster('a')
        await sentinels.stand('s1', 0, epoch)
        await subject.pass(-HOUR_MS)
        expect(await sentinels.stand('s2', 0, epoch)).not.toBeNull()
      })

      test('accepts one vote of each sentinel, and none after its term', async () => {
        const { epoch } = await becomeMaster('a')
        const term = (await sentinels.stand('s1', 0, epoch))?.term ?? 0
        expect(await sentinels.vote('s2', term)).toBe(2)
        expect(await sentinels.vote('s2', term)).toBe(2)
        expect(await sentinels.vote('s3', term - 1)).toBeNull()
        await subject.pass(1501)
        await sentinels.stand('s3', 0, epoch)
        expect(await sentinels.vote('s4', term)).toBeNull()
      })
    })

    describe('election of a master', () => {
      test('ends the lease of the old master and lists its possible successors with the reasons', async () => {
        const lease = await becomeMaster('a')
        await elected(lease)
        expect(await cluster.master()).toBeNull()
        expect((await cluster.renew(lease)).ok).toBe(false)
        expect(await cluster.heartbeat(nodeOf('b'), { epoch: 0, revision: 0 })).toMatchObject({
          election: { deputies: ['b', 'c'], epoch: lease.epoch },
        })
        expect(await sentinels.elections()).toMatchObject([
          {
            kind: 'election',
            by: 's1',
            epoch: lease.epoch,
            deputies: ['b', 'c'],
            considered: [{ nodeId: 'b', chosen: true, why: 'priority 2' }],
          },
        ])
      })

      test('needs a majority of both the configured and the registered sentinels', async () => {
        const { epoch } = await becomeMaster('a')
        const term = await won(epoch)
        expect(await sentinels.elect(proposalOf(term, epoch, { configured: 4 }))).toBe('refused')
        for (const id of ['s1', 's2', 's3', 's4']) await sentinels.watch(id)
        expect(await sentinels.elect(proposalOf(term, epoch))).toBe('refused')
        expect(await sentinels.vote('s3', term)).toBe(3)
        expect(await sentinels.elect(proposalOf(term, epoch))).toBe('done')
      })

      test('is refused unless the sentinel is the candidate of this term and epoch', async () => {
        const lease = await becomeMaster('a')
        const term = await won(lease.epoch)
        expect(await sentinels.elect(proposalOf(term, lease.epoch, { sentinelId: 's2' }))).toBe('refused')
        expect(await sentinels.elect(proposalOf(term - 1, lease.epoch))).toBe('refused')
        expect(await sentinels.elect(proposalOf(term, lease.epoch - 1))).toBe('refused')
        await cluster.release(lease)
        const next = await becomeMaster('b')
        expect(await sentinels.elect(proposalOf(term, lease.epoch))).toBe('refused')
        expect((await cluster.renew(next)).ok).toBe(true)
      })

      test('succeeds once per term', async () => {
        const lease = await becomeMaster('a')
        const term = await won(lease.epoch)
        expect(await sentinels.elect(proposalOf(term, lease.epoch))).toBe('done')
        expect(await sentinels.elect(proposalOf(term, lease.epoch))).toBe('refused')
        expect(await sentinels.stand('s2', 0, lease.epoch)).toBeNull()
      })

      test('lets only the listed successors become master, in their order', async () => {
        await elected(await becomeMaster('a'))
        expect(await cluster.acquire('x', 0, 't')).toEqual({ acquired: false, holder: null })
        expect(await cluster.acquire('c', 0, 't')).toEqual({ acquired: false, holder: null })
        await subject.pass(2001)
        expect(await cluster.acquire('x', 0, 't')).toEqual({ acquired: false, holder: null })
        expect(await cluster.acquire('c', 0, 't')).toMatchObject({ acquired: true })
        expect(await sentinels.watch('s1')).toMatchObject({ master: { nodeId: 'c' }, election: null })
      })

      test('lets the first successor become master at once', async () => {
        await elected(await becomeMaster('a'))
        expect(await cluster.acquire('b', 0, 't')).toMatchObject({ acquired: true })
      })

      test('ends after eight seconds: then every node can become master', async () => {
        await elected(await becomeMaster('a'))
        await subject.pass(8001)
        expect(await cluster.acquire('x', 0, 't')).toMatchObject({ acquired: true })
      })

      test('ends if the clock is set back, and does not apply again when the clock has caught up', async () => {
        await elected(await becomeMaster('a'))
        await subject.pass(-HOUR_MS)
        expect(await sentinels.watch('s1')).toMatchObject({ election: null })
        await cluster.release(await becomeMaster('x'))
        await subject.pass(HOUR_MS)
        expect(await sentinels.watch('s1')).toMatchObject({ election: null })
      })

      test('also names successors if the lease has already expired', async () => {
        const lease = await becomeMaster('a')
        await subject.expireLease()
        await elected(lease)
        expect(await cluster.acquire('x', 0, 't')).toEqual({ acquired: false, holder: null })
        expect(await cluster.acquire('b', 0, 't')).toMatchObject({ acquired: true })
      })
    })

    describe('handover', () => {
      test('passes the lease to the node that the master names', async () => {
        const lease = await becomeMaster('a')
        expect(
          await sentinels.handover(
            lease,
            ['b'],
            [
              {
                nodeId: 'b',
                name: 'box',
                chosen: true,
                why: 'requested',
                said: [{ key: 'succession.asked', params: {} }],
              },
            ],
            'a is to be updated',
          ),
        ).toEqual({ ok: true, value: 'done' })
        expect(await cluster.acquire('a', 0, 't')).toEqual({ acquired: false, holder: null })
        expect(await cluster.acquire('b', 0, 't')).toMatchObject({ acquired: true })
        expect(await sentinels.elections()).toMatchObject([
          {
            kind: 'handover',
            by: 'a',
            deputies: ['b'],
            considered: [{ name: 'box', why: 'requested', said: [{ key: 'succession.asked' }] }],
            reason: 'a is to be updated',
          },
        ])
      })

      test('is refused to a former master', async () => {
        const old = await becomeMaster('a')
        await subject.expireLease()
        const held = await becomeMaster('b')
        expect(await sentinels.handover(old, ['c'], [])).toEqual({
          ok: false,
          fenced: { epoch: held.epoch, nodeId: 'b' },
        })
        expect(await cluster.master()).toMatchObject({ nodeId: 'b' })
      })
    })

    test('stores the reasons of the first fifty nodes only', async () => {
      const considered = Array.from({ length: 5000 }, (_, i) => ({
        nodeId: `node-${i}`,
        chosen: i === 0,
        why: `place ${i + 1}: priority 5, CPU 41 %`,
      }))
      expect(await sentinels.handover(await becomeMaster('a'), ['node-0'], considered)).toEqual({
        ok: true,
        value: 'done',
      })
      expect((await sentinels.elections())[0]?.considered).toEqual(considered.slice(0, 50))
    })

    test('elections() lists the latest first', async () => {
      await elected(await becomeMaster('a'))
      const second = await cluster.acquire('b', 0, 't')
      if (second.acquired) await sentinels.handover(second.lease, ['c'], [])
      expect((await sentinels.elections()).map(({ by }) => by)).toEqual(['b', 's1'])
    })
  })
}
