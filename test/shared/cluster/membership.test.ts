import { describe, expect, test } from 'vitest'
import { checkHeartbeats, Membership, ConfirmedNodes } from '../../../src/shared/cluster/membership.ts'
import { nodeOf } from '../../contract/fixtures.ts'

/** Reads the list at these times. `beats`: heartbeat number of the node at each reading. */
function read(members: Membership, ...readings: [at: number, beat: number][]): number {
  for (const [at, beat] of readings) {
    members.startReading(at)
    members.see(nodeOf('a', { beat }))
  }
  return members.silentMs('a')
}

describe('the silence of a node', () => {
  test('counts from the reading that showed its last heartbeat', () => {
    expect(read(new Membership(), [0, 1], [500, 1], [1000, 2], [1500, 2], [2500, 2])).toBe(1500)
  })

  test('does not include a pause of the observer', () => {
    expect(read(new Membership(), [0, 1], [1000, 1], [60_000, 1], [61_000, 1])).toBe(2000)
  })

  test('includes part of the time between two readings if the observer reads less often', () => {
    expect(read(new Membership(1500), [0, 1], [10_000, 1], [20_000, 1])).toBe(3000)
  })

  test('starts again when the node is restarted', () => {
    const members = new Membership()
    read(members, [0, 1], [1000, 1])
    members.startReading(2000)
    members.see(nodeOf('a', { boot: 'second', beat: 1 }))
    expect(members.silentMs('a')).toBe(0)
  })

  test('can include time before the first reading', () => {
    const members = new Membership()
    members.startReading(0)
    members.see(nodeOf('a'), 4000)
    expect(members.silentMs('a')).toBe(4000)
    members.confirm('a')
    expect(members.silentMs('a')).toBe(0)
  })
})

test('checkHeartbeats finds the nodes that send a heartbeat while it waits', async () => {
  const lists = [
    [nodeOf('dead'), nodeOf('alive')],
    [nodeOf('dead'), nodeOf('alive', { beat: 2 }), nodeOf('new')],
  ]
  const { alive, silent } = await checkHeartbeats(async () => lists.shift() ?? [], 1)
  expect([alive, silent].map((nodes) => nodes.map(({ id }) => id))).toEqual([['alive', 'new'], ['dead']])
})

test('checkHeartbeats stops waiting when its signal is aborted', async () => {
  const { silent } = await checkHeartbeats(async () => [nodeOf('a')], 600_000, AbortSignal.abort())
  expect(silent).toHaveLength(1)
})

test('a node is proven alive by its first new heartbeat', () => {
  const proven = new ConfirmedNodes()
  for (const beat of [4, 4, 5, 5]) {
    proven.read([nodeOf('dead'), nodeOf('alive', { beat })])
    expect([proven.has('dead'), proven.has('alive')]).toEqual([false, beat === 5])
  }
})
