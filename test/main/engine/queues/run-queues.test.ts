import { expect, test } from 'vitest'
import { RunQueues } from '../../../../src/main/engine/queues/run-queues.ts'
import { FakeTimers } from '../../../support/fake-timers.ts'

function machine(limits?: { values: number; characters: number }) {
  const timers = new FakeTimers()
  const queues = new RunQueues(timers, limits)
  const got: string[] = []
  const join = (name: string) => {
    const client = queues.join(['q', 'r'], (thread, { id, item }) =>
      got.push(`${name}${thread}.${id}=${item?.text ?? '-'}`),
    )
    return {
      ...client,
      put: (text: string, queue = 'q') => client.request(0, [{ do: 'put', queue, item: { text } }]),
      take: (thread: number, id: number, waitMs = 1000) =>
        client.request(thread, [{ do: 'take', queue: 'q', id, waitMs }]),
    }
  }
  return { timers, got, join }
}

test('the oldest value goes to the user who has waited longest, in any scenario or thread', () => {
  const { timers, got, join } = machine()
  const [giver, a, b] = [join('g'), join('a'), join('b')]
  giver.put('1')
  giver.put('2')
  a.take(0, 1)
  giver.put('3')
  for (const [taker, thread, id] of [
    [b, 0, 1],
    [a, 1, 1],
    [b, 1, 1],
    [a, 0, 2],
  ] as const)
    taker.take(thread, id)
  giver.put('4')
  timers.advanceTo(1000)
  expect(got.sort()).toEqual(['a0.1=1', 'a0.2=-', 'a1.1=3', 'b0.1=2', 'b1.1=4'])
  expect([giver, a, b].map((one) => one.drain()[0])).toMatchObject([{ put: 4 }, { taken: 2, givenUp: 1 }, { taken: 2 }])
  expect(a.drain()[0]).toMatchObject({ taken: 0, givenUp: 0 })
})

test('no value goes to a user whose wait or scenario has ended', () => {
  const { timers, got, join } = machine()
  const [giver, a, b] = [join('g'), join('a'), join('b')]
  a.take(0, 1)
  b.take(0, 1)
  b.take(0, 2)
  a.close()
  b.request(0, [{ do: 'end', queue: 'q', id: 1 }])
  giver.put('1')
  b.request(0, [{ do: 'end', queue: 'q', id: 2 }])
  timers.advanceTo(5000)
  expect(got).toEqual(['a0.1=-', 'b0.1=-', 'b0.2=1'])
  expect(b.drain()[0]).toMatchObject({ taken: 1, givenUp: 0, stillWaiting: 1 })
})

test('what exceeds the values of a queue or the characters of all is counted, and taking makes room', () => {
  const giver = machine({ values: 2, characters: 6 }).join('g')
  for (const text of ['a', 'b', 'c']) giver.put(text)
  for (const text of ['12345', '1234']) giver.put(text, 'r')
  giver.take(0, 1)
  giver.put('d')
  giver.put('x', 'unknown')
  expect(giver.drain()).toMatchObject([
    { name: 'q', put: 3, didNotFit: 1 },
    { name: 'r', put: 1, didNotFit: 1 },
  ])
})
