import { expect, test } from 'vitest'
import type { Want } from '../../../../../src/main/backend/redis/files/file-board.ts'
import { ListeningRoom } from '../../../../../src/main/backend/redis/files/piece-subscription.ts'
import { PublishingPlan } from '../../../../../src/main/backend/redis/files/publishing-plan.ts'

const newPlan = () => new PublishingPlan(new Map([['f', { hash: 'f', bytes: 1e9, read: async () => Buffer.alloc(0) }]]))
const want = (from: number, room: number, subscription = 1): Want => ({
  beat: 1,
  ranges: [['f', from, from + 1000]],
  listens: { room, subscription },
})

function published(plan: PublishingPlan, wants: Record<string, Want>): string[] {
  plan.update(new Map(Object.entries(wants)))
  const all: string[] = []
  for (let batch = plan.next(64); batch !== null; batch = plan.next(64))
    for (const { number } of batch.pieces) all.push(`${number} ${batch.receivers.toSorted().join('')}`)
  return all
}

test('the one behind catches up alone, and then nobody gets more than the slowest has room for', () => {
  const plan = newPlan()
  expect(published(plan, { a: want(2, 100), b: want(0, 4) })).toEqual(['0 b', '1 b', '2 ab', '3 ab'])
  expect(published(plan, { a: want(4, 100), b: want(1, 4) })).toEqual(['4 ab'])
})

test('a new subscription gets again what was on its way', () => {
  const plan = newPlan()
  expect(published(plan, { a: want(0, 2) })).toEqual(['0 a', '1 a'])
  expect(published(plan, { a: want(0, 2) })).toEqual([])
  expect(published(plan, { a: want(1, 2, 2) })).toEqual(['1 a', '2 a'])
})

test('Redis buffers at most 1000 pieces for 40 receivers that hang', () => {
  const wants = Object.fromEntries(Array.from({ length: 40 }, (_, i) => [`r${i}`, want(0, 256)]))
  expect(published(newPlan(), wants)).toHaveLength(25)
})

test('a receiver has room for what has just arrived, and for less after a ping that has queued', async () => {
  let now = 0
  const room = new ListeningRoom(() => now)
  const ping = (ms: number) => room.measure(async () => (now += ms))
  await ping(50)
  expect(room.pieces).toBe(2)
  for (let i = 0; i < 98; i++) room.notePiece()
  expect(room.pieces).toBe(100)
  await ping(600)
  expect(room.pieces).toBe(50)
  now += 5000
  expect(room.pieces).toBe(2)
})

test.for([
  [10, 6],
  [640, 2],
] as const)('four pieces that arrive together, before a ping of %i ms, make room for %i', async ([ms, pieces]) => {
  let now = 0
  const room = new ListeningRoom(() => now)
  await room.measure(async () => (now += 10))
  await room.measure(async () => {
    now += ms
    for (let i = 0; i < 4; i++) room.notePiece()
    expect(room.pieces).toBe(pieces)
  })
})
