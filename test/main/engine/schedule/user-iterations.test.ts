import { expect, test } from 'vitest'
import { UserIterations } from '../../../../src/main/engine/schedule/user-iterations.ts'
import { progressAfterLoss } from '../../../../src/shared/cluster/user-progress.ts'
import { compileLoad, type ClosedLoad } from '../../../../src/shared/task/load/load.ts'
import { runScript } from '../../../support/script-run.ts'

const ALL = [{ from: 0, to: 1 }]
const SECOND_HALF = [{ from: 0.5, to: 1 }]
const LOAD: ClosedLoad = {
  model: 'closed',
  connections: 2,
  requests: 120,
  durationMs: null,
  warmupMs: 0,
  keepsNumbers: true,
}

/** The progress, as it arrives over the network, of a node whose users have executed these numbers of iterations. */
function progressAfter(counts: number[], perUser: boolean) {
  const node = new UserIterations(LOAD, ALL, perUser)
  counts.forEach((count, index) => Array.from({ length: count }, () => node.begin(index + 1, 1, false)))
  return JSON.parse(JSON.stringify(node.progress))
}

async function continued(progress: ReturnType<typeof progressAfter>) {
  const seen: { user: number; ofUser: number; ofRun: number }[] = []
  await runScript({ connections: 2, requests: 120 }, async (_, iteration) => void seen.push(iteration), {
    scenario: { executor: 'per-vu-iterations', vus: 2, iterations: 60 },
    progress,
  })
  return (id: number) => seen.filter(({ user }) => user === id)
}

test('moved users execute exactly their remaining iterations', async () => {
  const of = await continued(progressAfter([60, 57], true))
  expect(of(1)).toEqual([])
  expect(of(2).map(({ ofUser }) => ofUser)).toEqual([57, 58, 59])
})

test('lost users skip what they may have executed, and stay below the total', async () => {
  const last = { progress: progressAfter([50, 20], true), lastHeartbeatMs: 11_000 }
  const of = await continued(progressAfterLoss(LOAD, ALL, 14_000, last))
  expect(of(1)).toEqual([])
  expect(of(2)[0]!.ofUser).toBe(32)
  expect(of(2).at(-1)).toMatchObject({ ofUser: 59, ofRun: 119 })
})

test('users that share the iterations go on counting', () => {
  const node = new UserIterations(LOAD, [], false)
  node.setShare(SECOND_HALF, progressAfter([9, 4], false))
  expect(node.begin(2, 14, true)).toBe(4)
})

test('at a rate, only moved users skip ahead', () => {
  const node = new UserIterations(compileLoad({ rate: 10, duration: '1m' }), SECOND_HALF, false)
  node.noteShare(ALL, true)
  expect(new Set([1, 2, 3, 4].map((id) => node.begin(id, 100, true)))).toEqual(new Set([0, 99]))
})
