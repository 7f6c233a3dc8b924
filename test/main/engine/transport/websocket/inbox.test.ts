import { expect, it } from 'vitest'
import { Heartbeat, HeartbeatClock } from '../../../../../src/main/engine/transport/websocket/heartbeat.ts'
import { Inbox, type Listener } from '../../../../../src/main/engine/transport/websocket/inbox.ts'

function inboxOf(own: Partial<Listener> = {}) {
  const listener = { mayAccept: () => true, isFixed: true, takesEarlier: true, wantsAll: true, ...own }
  const other = { ...listener, mayAccept: () => false }
  const counts = { unread: 0 }
  const inbox = new Inbox([listener, other], { extraReply: () => {}, unread: () => counts.unread++ })
  return {
    inbox,
    listener,
    other,
    counts,
    add: (text: string, at = 0) => inbox.add({ body: Buffer.from(text) }, at, false),
    take: (since: number, text = '') => inbox.take(listener, ({ body }) => body.includes(text), since)?.body.toString(),
  }
}

it('an inbox counts the messages that it has no room for, and keeps only those that a step may take', () => {
  const { add, take, counts } = inboxOf({ mayAccept: ({ body }) => !body.includes('other') })
  for (let i = 0; i < 1005; i++) [`${i}`, 'other'].forEach((text) => add(text))
  expect([counts.unread, take(1)]).toEqual([5, '5'])
})

it('an inbox does not give the late message of a wait to the next iteration', () => {
  const { inbox, listener, other, add, take, counts } = inboxOf()
  inbox.waitTimedOut(listener)
  add('late', 1)
  inbox.take(other, other.mayAccept, 2)
  add('own', 3)
  expect([take(2), counts.unread]).toEqual(['own', 1])
})

it('an inbox counts only the messages that match the values of a step', () => {
  const { inbox, add, take, counts } = inboxOf({ isFixed: false })
  for (const text of ['for ann', 'for bob', 'for ann']) add(text)
  take(0, 'ann')
  inbox.clear()
  expect(counts.unread).toBe(1)
})

it('a heartbeat waits for the echo of a slow server, takes it once, and expects none on a new WebSocket', () => {
  const body = Buffer.from('beat')
  const messageFor = () => () => ({ opcode: 1, payload: body })
  const heartbeat = new Heartbeat({ everyMs: 100, messageFor, answer: 'echo', reply: null }, 1)
  expect([100, 200].map((now) => heartbeat.next(now)?.payload)).toEqual([body, undefined])
  expect(heartbeat.awaitedSince).toBe(100)
  const messages = [{ body: Buffer.from('news') }, { body }, { body }]
  expect(messages.map((one) => heartbeat.takeAnswer(one))).toEqual([false, true, false])
  heartbeat.next(300)
  heartbeat.follow(null)
  expect(heartbeat.takeAnswer({ body })).toBe(false)
})

it('a heartbeat that expects no answer waits for none', () => {
  const messageFor = () => () => ({ opcode: 1, payload: Buffer.from('beat') })
  const heartbeat = new Heartbeat({ everyMs: 100, messageFor, answer: null, reply: null }, 1)
  expect([100, 200].map((now) => heartbeat.next(now))).not.toContain(null)
  expect(heartbeat.awaitedSince).toBe(Infinity)
})

it('heartbeats keep their interval despite late ticks, and do not pile up in a stall', () => {
  const times: number[] = []
  const socket = { beat: () => void times.push(now) }
  const clock = new HeartbeatClock()
  let now = 0
  clock.set(socket, 100, now)
  clock.set(socket, 100, 50)
  for (now of [99, 130, 200, 1000, 1050, 1100]) clock.tick(now)
  clock.remove(socket)
  clock.tick(2000)
  expect(times).toEqual([130, 200, 1000, 1100])
})
