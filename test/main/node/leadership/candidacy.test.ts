import { describe, expect, test } from 'vitest'
import type { HeartbeatReply } from '../../../../src/main/backend/cluster-state.ts'
import {
  choose,
  recordHeartbeat,
  dependsOnOthers,
  NO_OBSERVATION,
  type MasterObservation,
  type CandidateInfo,
} from '../../../../src/main/node/leadership/candidacy.ts'
import type { Sighting } from '../../../../src/shared/cluster/membership.ts'
import { TIMINGS } from '../../../../src/shared/cluster/timings.ts'
import { nodeOf } from '../../../contract/fixtures.ts'

const replyOf = (changes: Partial<HeartbeatReply>): HeartbeatReply => ({
  now: 0,
  incarnation: 'i',
  master: null,
  epoch: 0,
  manifest: null,
  confirmed: false,
  stops: [],
  accepted: {},
  election: null,
  sentinels: 0,
  heardBefore: 0,
  ...changes,
})
const ledBy = (nodeId: string, epoch: number, renews = 0): Partial<HeartbeatReply> => ({
  master: { nodeId, epoch, renews },
  epoch,
})
const self = (changes: Partial<CandidateInfo> = {}): CandidateInfo => ({
  id: 'm',
  role: 'auto',
  priority: 1,
  cpuPercent: 10,
  remembered: 0,
  hasTried: false,
  ...changes,
})
const peer = (id: string, changes: Parameters<typeof nodeOf>[1] = {}, silentMs = 0): Sighting => ({
  info: nodeOf(id, changes),
  silentMs,
})

/** Replies to heartbeats that were sent once per second, each after 5 ms. */
function after(...replies: Partial<HeartbeatReply>[]): MasterObservation {
  return replies.reduce<MasterObservation>(
    (seen, reply, second) => recordHeartbeat(seen, replyOf(reply), second * 1000, second * 1000 + 5, TIMINGS),
    NO_OBSERVATION,
  )
}
const now = (seen: MasterObservation) => seen.askedAt + 5
const chosen = (seen: MasterObservation, me: Partial<CandidateInfo> = {}, peers: Sighting[] = [], at = now(seen)) =>
  choose(seen, self(me), peers, at, TIMINGS)

describe('a candidate for master', () => {
  test('does not try before it knows the state of the cluster', () => {
    expect(chosen(NO_OBSERVATION, {}, [], 5)).toEqual({ shouldTry: false, inMs: null })
  })

  test('tries at once when there was never a master and no other node is better', () => {
    expect(chosen(after({}), {}, [peer('m'), peer('z')])).toEqual({ shouldTry: true })
  })

  test.each([{ role: 'worker' }, { role: 'sentinel' }, { priority: 0 }] as const)('never tries with %o', (changes) => {
    expect(chosen(after({}), changes)).toEqual({ shouldTry: false, inMs: null })
  })

  test('waits 300 ms for each better node', () => {
    const rivals = [
      peer('m'),
      peer('p', { priority: 9 }),
      peer('idle', { cpuPercent: 0 }),
      peer('a', { cpuPercent: 15 }),
      peer('z'),
    ]
    expect(chosen(after({}), { cpuPercent: 12 }, rivals)).toEqual({ shouldTry: false, inMs: 900 })
    expect(chosen(after({}, {}), { cpuPercent: 12 }, rivals)).toEqual({ shouldTry: true })
  })

  test('lets the last master go first if it is alive, because it may know data that was lost', () => {
    const seen = after(ledBy('b', 7), { epoch: 7 })
    expect(chosen(seen, { priority: 9 }, [peer('b')])).toEqual({ shouldTry: false, inMs: 300 })
    expect(chosen(after(ledBy('m', 7), { epoch: 7 }), {}, [peer('b', { priority: 9 })])).toEqual({ shouldTry: true })
  })

  test('leaves time for the last master until it has restored lost data, even if it has a new epoch already', () => {
    const before = { ...ledBy('b', 7), confirmed: true }
    const lost = { incarnation: 'new', epoch: 8 }
    expect(chosen(after(before, lost))).toEqual({ shouldTry: false, inMs: TIMINGS.sentinelGraceMs })
    expect(chosen(after(before, lost), { remembered: 8 })).toEqual({ shouldTry: true })
    expect(chosen(after(before, { ...lost, ...ledBy('b', 8), confirmed: true }, lost))).toEqual({ shouldTry: true })
  })

  test('does not wait for nodes that are silent or cannot be master', () => {
    const seen = after(ledBy('b', 7), { epoch: 7 })
    const nobody = [
      peer('b', { priority: 9 }, 2500),
      peer('w', { role: 'worker', priority: 9 }),
      peer('p', { priority: 0 }),
      peer('d', { priority: 9 }, 2500),
      peer('v', { priority: 9, protocol: { major: 2, minor: 0 } }),
    ]
    expect(chosen(seen, {}, nobody)).toEqual({ shouldTry: true })
  })

  test('needs the list of nodes only when it affects the decision', () => {
    expect(
      [NO_OBSERVATION, after(ledBy('b', 7)), after({}), after(ledBy('m', 7))].map((seen) =>
        dependsOnOthers(seen, self({ hasTried: true })),
      ),
    ).toEqual([false, false, true, true])
  })

  test('waits while the master renews its lock, and takes over a lock without renewals after twice its lifetime', () => {
    const still = after(...Array.from({ length: 10 }, () => ledBy('b', 7, 3)))
    expect(chosen(still)).toEqual({ shouldTry: false, inMs: 1000 })
    expect(chosen(still, {}, [], 10_005)).toEqual({ shouldTry: true, stale: { epoch: 7, renews: 3 } })
    const moving = after(...Array.from({ length: 20 }, (_, renews) => ledBy('b', 7, renews)))
    expect(chosen(moving)).toEqual({ shouldTry: false, inMs: 10_000 })
  })

  test('takes over a lock in its own name at once, but only if this process has tried to get it', () => {
    const ours = after(ledBy('m', 7, 3))
    expect(chosen(ours, { hasTried: true })).toEqual({ shouldTry: true, stale: { epoch: 7, renews: 3 } })
    // Otherwise the lock belongs to a previous process of this node, and another node may be about to take it over.
    expect(chosen(ours)).toEqual({ shouldTry: false, inMs: 10_000 })
  })

  test('does not act on information from before an outage', () => {
    const seen = after(ledBy('b', 7), {}, {}, {}, {}, {}, {}, {}, {})
    expect(chosen(seen, {}, [])).toEqual({ shouldTry: true })
    expect(chosen(seen, {}, [], now(seen) + 10_000)).toEqual({ shouldTry: false, inMs: null })
  })

  test('does not mistake its own pause for a failure of the master', () => {
    const before = after(...Array.from({ length: 5 }, () => ledBy('b', 7, 3)))
    const late = recordHeartbeat(before, replyOf(ledBy('b', 7, 3)), 20_000, 20_005, TIMINGS)
    expect(chosen(late)).toEqual({ shouldTry: false, inMs: 10_000 })
    expect(recordHeartbeat(before, replyOf({ epoch: 7 }), 5000, 25_000, TIMINGS)).toMatchObject({
      noMasterSince: null,
      reply: { master: { nodeId: 'b' } },
    })
  })
})

describe('a candidate for master with sentinels in the cluster', () => {
  const vacant = { epoch: 7, sentinels: 3 }

  test('leaves the choice to the sentinels for six seconds', () => {
    expect(chosen(after(ledBy('b', 7), vacant))).toEqual({ shouldTry: false, inMs: 6000 })
    expect(chosen(after(ledBy('b', 7), ...Array.from({ length: 7 }, () => vacant)))).toEqual({ shouldTry: true })
  })

  test('tries when the sentinels elected it, but not when they elected others', () => {
    const elected = (deputies: string[]) => ({ ...vacant, election: { deputies, at: 0, epoch: 7, term: 1 } })
    expect(chosen(after(ledBy('b', 7), elected(['x', 'm'])))).toEqual({ shouldTry: true })
    expect(chosen(after(ledBy('b', 7), ...Array.from({ length: 9 }, () => elected(['x']))))).toEqual({
      shouldTry: false,
      inMs: null,
    })
  })

  test('becomes the first master without an election', () => {
    expect(chosen(after({ sentinels: 3 }))).toEqual({ shouldTry: true })
  })

  test('starts to wait again after a gap in its heartbeats', () => {
    const seen = recordHeartbeat(after(ledBy('b', 7), vacant, vacant), replyOf(vacant), 30_000, 30_005, TIMINGS)
    expect(chosen(seen)).toEqual({ shouldTry: false, inMs: 6000 })
  })
})

describe('after the cluster state has lost its data', () => {
  test('the last master goes first and at once, with or without sentinels', () => {
    const seen = after(ledBy('m', 7), { sentinels: 3 })
    expect(chosen(seen, { remembered: 7 }, [peer('p', { priority: 9, maxEpoch: 7 })])).toEqual({ shouldTry: true })
  })

  test('the other nodes wait for it, even if they know its epoch only from other nodes', () => {
    expect(chosen(after(ledBy('b', 7), {}))).toEqual({ shouldTry: false, inMs: 6000 })
    expect(chosen(after({}), {}, [peer('w', { role: 'worker', maxEpoch: 7 })])).toEqual({
      shouldTry: false,
      inMs: 6000,
    })
  })

  test('an earlier master waits for the last one', () => {
    expect(chosen(after(ledBy('b', 7), {}), { remembered: 5 })).toEqual({ shouldTry: false, inMs: 6000 })
    expect(chosen(after({}), { remembered: 5 }, [peer('w', { maxEpoch: 7 })])).toEqual({ shouldTry: false, inMs: 6000 })
  })
})
