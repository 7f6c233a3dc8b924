import { expect, it } from 'vitest'
import { runFlow } from '../../../support/flow-run.ts'
import { manualExample } from '../../../support/manual-example.ts'
import { startSite } from '../../../support/site.ts'
import type { Iteration } from '../../../../src/main/engine/iteration/state/iteration.ts'
import { compilePacing } from '../../../../src/main/engine/iteration/flow/iteration-pauses.ts'
import { until } from '../../../support/until.ts'

/** When one user starts iterations of these lengths, with timers that are 2 ms late. */
function paced(pacing: string, lengths: number[], thinkMs = 0): [start: number, isMissed: boolean][] {
  const pauseAfter = compilePacing(pacing, 1)
  const user = { nextDueAt: -Infinity }
  let now = 0
  return lengths.map((ms, n) => {
    const iteration = { user, n, dueAt: now } as Iteration
    now += ms + pauseAfter(iteration, now + ms, thinkMs) + 2
    return [iteration.dueAt, iteration.missedPacing]
  })
}

it('starts iterations at fixed times, and does not catch up after a long one', () => {
  expect(paced('1s', [10, 900, 2500, 10, 10])).toEqual([
    [0, false],
    [1002, false],
    [2002, true],
    [4504, false],
    [5506, false],
  ])
})

it('counts the last think time as part of the iteration', () => {
  expect(paced('1s', [100, 700, 100], 500)).toEqual([
    [0, false],
    [1002, true],
    [2204, false],
  ])
})

it('draws each time from a range', () => {
  const starts = paced('1s-3s', Array(200).fill(1)).map(([start]) => start)
  const seconds = starts.slice(1).map((start, i) => Math.round((start - starts[i]!) / 1000))
  expect(new Set(seconds)).toEqual(new Set([1, 2, 3]))
})

it('lets each user wait for its next iteration', async () => {
  let requests = 0
  const site = await startSite(() => ({ json: ++requests }))
  const task = { ...manualExample('flow.md', 'pacing:', site), load: { connections: 2, requests: 100 } }
  await runFlow(task, {
    stop: { atMs: 300, graceMs: 1000, after: () => until('the first iterations', async () => requests >= 4) },
  })
  expect(requests).toBe(4)
})
