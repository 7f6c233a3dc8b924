import { describe, expect, test } from 'vitest'
import { UserHandover } from '../../../../src/main/node/worker/user-handover.ts'
import { WHOLE } from '../../../../src/shared/cluster/share.ts'

const load = { model: 'closed', connections: 4, requests: 400, durationMs: null, warmupMs: 0 }
const [LEFT, RIGHT] = [[{ from: 0, to: 0.5 }], [{ from: 0.5, to: 1 }]]
const stamp = (revision) => ({ epoch: 1, revision })
const progress = (round) => [{ first: 0, end: 4, round, left: 100 - round }]
const sample = (round, shareFromMs, last = false) => ({ users: { progress: progress(round), shareFromMs }, last })

function begun(share, changes = {}) {
  const handover = new UserHandover(false)
  handover.begin({ load, share, shareFromMs: 0, ...changes }, -1000)
  return handover
}

describe('a node that gives up virtual users', () => {
  test('acknowledges no newer manifest until a sample shows that they have stopped', () => {
    const handover = begun(WHOLE)
    handover.change({ load, share: LEFT, shareFromMs: 3500 }, stamp(2))
    handover.change({ load, share: [], shareFromMs: 4500 }, stamp(3))
    expect([handover.addSample(sample(40, 3500)), handover.stamp]).toEqual([false, stamp(2)])
    expect([handover.addSample(sample(45, 4500)), handover.stamp]).toEqual([true, null])
    expect(handover.progress).toEqual(progress(45))
  })

  test('does not wait if its run ends before the change', () => {
    const handover = begun(WHOLE)
    handover.change({ load, share: [], shareFromMs: 3500 }, stamp(2))
    expect([handover.addSample(sample(100, 0, true)), handover.stamp]).toEqual([true, null])
  })

  test('does not wait if they have no fixed number of iterations', () => {
    const endless = { ...load, requests: null }
    const handover = begun(WHOLE, { load: endless })
    expect(handover.change({ load: endless, share: [], shareFromMs: 3500 }, stamp(2))).toEqual([])
    expect(handover.stamp).toBeNull()
  })
})

describe('a node that gets virtual users', () => {
  test('continues them from the progress that the master sends, without waiting', () => {
    const handover = begun(LEFT)
    expect(handover.change({ load, share: WHOLE, shareFromMs: 2000, users: progress(7) }, stamp(2))).toEqual(
      progress(7),
    )
    expect(handover.stamp).toBeNull()
  })

  test('skips iteration numbers only for the new users, if the master sends no progress', () => {
    expect(begun(LEFT).change({ load, share: WHOLE, shareFromMs: 2000 }, stamp(2))).toEqual([
      { first: 2, end: 4, round: 128_000, left: 400 },
    ])
  })
})

test('an engine that replaces a killed one skips iteration numbers, even for users that have moved away', () => {
  const handover = begun(WHOLE)
  handover.addSample(sample(10, 0))
  handover.loseEngine()
  const expected = [...progress(10), { first: 0, end: 4, round: 320_000, left: 400 }]
  expect(handover.begin({ load, share: LEFT, former: RIGHT, shareFromMs: 2000, users: [] }, 5000)).toEqual(expected)
  expect(handover.progress).toEqual(expected)
})
