import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import { textOfState } from '../../../src/shared/changes/edition.ts'
import type { AggregateCommit } from '../../../src/main/backend/cluster-state.ts'
import { decorated } from '../../../src/shared/decorated.ts'
import type { Summary } from '../../../src/shared/results/summary.ts'
import { leaveBacklog, responseMsAt } from '../../support/backlog.ts'
import { until } from '../../support/until.ts'
import { RedisWorld } from './redis-world.ts'

let world: RedisWorld
beforeEach(async () => {
  world = await RedisWorld.start()
})
afterEach(() => world.close())

/** Starts a master, and returns the list to which its commits are added. */
async function startMaster(): Promise<AggregateCommit[]> {
  const commits: AggregateCommit[] = []
  const cluster = decorated(world.cluster, {
    commitAggregate: (lease, commit) => {
      commits.push(commit)
      return world.cluster.commitAggregate(lease, commit)
    },
  })
  await world.node('master', { cluster })
  return commits
}

const resultOf = (runId: string): Promise<Summary> => until('the result', () => world.store.summary(runId))
const secondsOf = ({ points }: Summary): unknown[] => points.map(({ completed, max }) => [completed, max])
const expected = (length: number, completed: (second: number) => number): unknown[] =>
  Array.from({ length }, (_, second) => [completed(second), completed(second) === 0 ? null : responseMsAt(second)])
const mostPoints = (commits: AggregateCommit[]): number => Math.max(...commits.map(({ points }) => points.length))
const largestState = (commits: AggregateCommit[]): number =>
  Math.max(...commits.map(({ state }) => textOfState(state).length))

describe('a master that finds a backlog', () => {
  test('counts several runs in pieces, and ends them at their own time', async () => {
    const long = await leaveBacklog(world.cluster, world.store, { seconds: 1000, workers: [11] })
    const short = await leaveBacklog(world.cluster, world.store, { seconds: 400, workers: [1], steps: 2 })
    const commits = await startMaster()
    const summary = await resultOf(long)
    expect(summary).toMatchObject({
      status: 'finished',
      run: { durationMs: 1_000_000 },
      ledger: { completed: 110_000, lost: 0 },
    })
    expect(summary.events.map(({ kind }) => kind)).toEqual(['master-changed'])
    expect(secondsOf(summary)).toEqual(expected(1000, () => 110))
    expect(secondsOf(await resultOf(short))).toEqual(expected(400, () => 10))
    expect(commits.filter((commit) => commit.summary !== null).map(({ runId }) => runId)).toEqual([short, long])
    expect(mostPoints(commits)).toBeLessThanOrEqual(300)
  })

  test('reads scenarios with few and with many samples at the same pace', async () => {
    const runId = await leaveBacklog(world.cluster, world.store, { seconds: 600, workers: [1, 7] })
    const commits = await startMaster()
    expect(secondsOf(await resultOf(runId))).toEqual(expected(600, () => 80))
    expect(largestState(commits)).toBeLessThan(150_000)
  })

  test('passes a long gap in pieces, also if it is longer in one scenario', async () => {
    const runId = await leaveBacklog(world.cluster, world.store, {
      seconds: 3000,
      workers: [1, 1],
      isLost: ({ scenario, second }) => second < (scenario === 0 ? 1000 : 2900),
    })
    const commits = await startMaster()
    const summary = await resultOf(runId)
    expect(summary.ledger).toMatchObject({ completed: 21_000, lost: 39_000 })
    expect(secondsOf(summary)).toEqual(expected(3000, (second) => (second < 1000 ? 0 : second < 2900 ? 10 : 20)))
    expect(mostPoints(commits)).toBeLessThanOrEqual(300)
    expect(largestState(commits)).toBeLessThan(700_000)
  })
})
