import { describe, expect, test } from 'vitest'
import type { SentinelView } from '../../../../src/main/backend/cluster-state.ts'
import {
  NEW_SENTINEL,
  majorityOf,
  step,
  type Effect,
  type Observation,
  type SentinelConfig,
  type SentinelMemory,
} from '../../../../src/main/node/leadership/sentinel-decisions.ts'
import { nodeOf } from '../../../contract/fixtures.ts'

const EPOCH = 7

/** One of three sentinels, with input from the test. Its clock is `at`, ms. */
class Sentinel {
  at = 0
  memory: SentinelMemory = NEW_SENTINEL
  readonly #config: SentinelConfig = { sentinelId: 's1', configured: 3 }
  #beat = 0

  /**
   * Polls the cluster after `afterMs`; the poll takes `tookMs`. The nodes send heartbeats, but the master renews its
   * lease only if `view` says so.
   */
  sees(
    view: Partial<SentinelView> = {},
    { afterMs = 500, tookMs = 0, progress = null as number | null } = {},
  ): Effect[] {
    const askedAt = (this.at += afterMs)
    this.at += tookMs
    const nodes = ['a', 'b', 'c'].map((id) => nodeOf(id, { beat: this.#beat }))
    this.#beat += 1
    const whole: SentinelView = {
      now: 0,
      epoch: EPOCH,
      master: { nodeId: 'a', epoch: EPOCH, renews: 1 },
      nodes,
      registered: 3,
      alive: 3,
      down: 0,
      term: 0,
      candidate: null,
      election: null,
      ...view,
    }
    return this.takes({ type: 'seen', poll: { view: whole, askedAt, at: this.at, progress } })
  }

  /** Polls every 500 ms for the given time. */
  seesFor(ms: number, view: Partial<SentinelView> = {}): Effect[] {
    return Array.from({ length: ms / 500 }, () => this.sees(view)).at(-1) ?? []
  }

  opined(down: number): Effect[] {
    return this.takes({ type: 'opinions', down, at: this.at, random: 0.5 })
  }

  takes(observation: Observation): Effect[] {
    const { memory, effects } = step(this.memory, observation, this.#config)
    this.memory = memory
    return effects
  }
}

const opinion = (down: boolean): Effect => ({ type: 'opinion', epoch: EPOCH, down })
const candidate = (sentinelId: string, term: number): Partial<SentinelView> => ({
  term,
  candidate: { sentinelId, term, epoch: EPOCH },
})

/** A sentinel that considers the master down. */
function convinced(): Sentinel {
  const sentinel = new Sentinel()
  sentinel.sees()
  sentinel.seesFor(4000)
  return sentinel
}

describe('a sentinel', () => {
  test('considers a master down when its lock was not renewed for four seconds', () => {
    const sentinel = new Sentinel()
    sentinel.sees()
    expect(sentinel.seesFor(3500)).toEqual([])
    expect(sentinel.sees()).toContainEqual(opinion(true))
  })

  test('repeats its opinion at every poll, and withdraws it at the first renewal', () => {
    const sentinel = convinced()
    expect(sentinel.sees()).toEqual([opinion(true)])
    expect(sentinel.sees({ master: { nodeId: 'a', epoch: EPOCH, renews: 2 } })).toEqual([opinion(false)])
    expect(sentinel.sees({ master: { nodeId: 'a', epoch: EPOCH, renews: 3 } })).toEqual([])
  })

  test('waits only one second when no node holds the lock', () => {
    const sentinel = new Sentinel()
    sentinel.sees()
    expect(sentinel.sees({ master: null })).toEqual([])
    expect(sentinel.sees({ master: null })).toContainEqual(opinion(true))
  })

  test('has no opinion when there was never a master', () => {
    const sentinel = new Sentinel()
    expect(sentinel.seesFor(20_000, { epoch: 0, master: null })).toEqual([])
  })

  test('considers a master down that renews its lock for eight seconds without making progress', () => {
    const sentinel = new Sentinel()
    const renewing = (renews: number) =>
      sentinel.sees({ master: { nodeId: 'a', epoch: EPOCH, renews } }, { progress: 5 })
    for (let renews = 0; renews < 16; renews++) expect(renewing(renews)).toEqual([])
    expect(renewing(16)).toContainEqual(opinion(true))
  })

  test('does not judge a master without information about its progress', () => {
    const sentinel = new Sentinel()
    for (let renews = 0; renews < 40; renews++)
      expect(sentinel.sees({ master: { nodeId: 'a', epoch: EPOCH, renews } })).toEqual([])
  })

  test('measures again after a pause of more than two seconds, and reports it', () => {
    const sentinel = new Sentinel()
    sentinel.sees()
    sentinel.seesFor(3500)
    expect(sentinel.sees({}, { afterMs: 2100 })).toEqual([
      {
        type: 'notify',
        text: expect.objectContaining({
          text: 'This sentinel could not observe the cluster for a while, so it starts its measurements again.',
        }),
      },
    ])
    expect(sentinel.seesFor(3500)).toEqual([])
    expect(sentinel.sees()).toContainEqual(opinion(true))
  })

  test('withdraws its opinion after a pause', () => {
    expect(convinced().sees({}, { afterMs: 5000 })).toContainEqual(opinion(false))
  })

  test('ignores a reply that took more than two seconds', () => {
    const sentinel = new Sentinel()
    sentinel.sees()
    sentinel.seesFor(3500)
    const before = sentinel.memory
    expect(sentinel.sees({}, { tookMs: 2100 })).toEqual([])
    expect(sentinel.memory).toBe(before)
  })

  test('needs a majority of the configured or the registered sentinels, whichever are more', () => {
    expect(
      [
        [1, 0],
        [2, 0],
        [3, 0],
        [3, 5],
        [5, 3],
        [4, 4],
      ].map(([configured, registered]) => majorityOf(configured!, registered!)),
    ).toEqual([1, 2, 2, 3, 3, 3])
  })

  test('becomes a candidate when a majority agrees, after a random delay, with a term above all known ones', () => {
    const sentinel = convinced()
    sentinel.sees({ term: 40 })
    expect(sentinel.opined(1)).toEqual([])
    expect(sentinel.opined(2)).toEqual([{ type: 'poll-again', inMs: 150 }])
    sentinel.sees({}, { afterMs: 150 })
    expect(sentinel.opined(2)).toEqual([{ type: 'stand', claimed: 40, epoch: EPOCH }])
  })

  test('ignores an agreement that arrives late', () => {
    const sentinel = convinced()
    expect(sentinel.takes({ type: 'opinions', down: 3, at: sentinel.at + 2001, random: 0 })).toEqual([])
  })

  test('does not become a candidate when no node could be the next master', () => {
    const sentinel = convinced()
    sentinel.sees({ nodes: [nodeOf('a'), nodeOf('w', { role: 'worker' })] })
    expect(sentinel.opined(3)).toEqual([])
  })

  test('ignores a candidate against an earlier master', () => {
    const sentinel = convinced()
    sentinel.sees({ term: 10, candidate: { sentinelId: 's2', term: 10, epoch: EPOCH - 1 } })
    expect(sentinel.opined(2)).toEqual([{ type: 'poll-again', inMs: 150 }])
  })

  test('does not become a candidate while an election is in force', () => {
    const sentinel = convinced()
    sentinel.sees({ election: { deputies: ['b'], at: 0, epoch: EPOCH, term: 3 } })
    expect(sentinel.opined(3)).toEqual([])
  })

  test('votes for another candidate, but only once per term and never for an earlier term', () => {
    const sentinel = convinced()
    sentinel.sees(candidate('s2', 10))
    expect(sentinel.opined(2)).toContainEqual({ type: 'vote', term: 10 })
    for (const [id, term] of [
      ['s3', 10],
      ['s3', 9],
    ] as const) {
      sentinel.sees(candidate(id, term))
      expect(sentinel.opined(2).filter(({ type }) => type === 'vote')).toEqual([])
    }
    sentinel.sees(candidate('s3', 11))
    expect(sentinel.opined(2)).toContainEqual({ type: 'vote', term: 11 })
  })

  test('does not vote against a master that it considers alive, whatever others think', () => {
    const sentinel = new Sentinel()
    sentinel.sees()
    sentinel.sees({ down: 2, ...candidate('s2', 10) })
    expect(sentinel.opined(2)).toEqual([])
  })

  test('becomes a candidate itself when another one has not succeeded after 1.5 s', () => {
    const sentinel = convinced()
    for (let k = 0; k < 3; k++) {
      sentinel.sees(candidate('s2', 10))
      expect(sentinel.opined(2)).toContainEqual({ type: 'vote', term: 10 })
    }
    sentinel.sees(candidate('s2', 10))
    expect(sentinel.opined(2)).toEqual([{ type: 'poll-again', inMs: 150 }])
    sentinel.sees(candidate('s2', 10))
    expect(sentinel.opined(2)).toEqual([{ type: 'stand', claimed: 10, epoch: EPOCH }])
  })

  test('elects a master with a majority of votes, only for its own term, and not if the count arrives late', () => {
    const sentinel = convinced()
    const counted = (term: number, votes: number | null, lateMs = 0) =>
      sentinel.takes({ type: 'votes', term, votes, at: sentinel.at + lateMs })
    expect(sentinel.takes({ type: 'candidacy', term: 12, at: sentinel.at })).toContainEqual({ type: 'vote', term: 12 })
    expect([counted(12, 1), counted(12, null), counted(11, 3), counted(12, 3, 2001)]).toEqual([[], [], [], []])
    expect(counted(12, 2)).toMatchObject([
      { type: 'elect', proposal: { sentinelId: 's1', configured: 3, term: 12, epoch: EPOCH, deputies: ['b', 'c'] } },
    ])
  })

  test('remembers its vote when the cluster state has lost the term', () => {
    const sentinel = convinced()
    sentinel.sees(candidate('s2', 10))
    sentinel.opined(2)
    sentinel.sees(candidate('s3', 3))
    expect(sentinel.opined(2)).toEqual([{ type: 'poll-again', inMs: 100 }])
    expect(sentinel.memory.highestTerm).toBe(10)
  })
})
