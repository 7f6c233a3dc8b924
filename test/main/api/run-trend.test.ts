import { describe, expect, test } from 'vitest'
import { readTrend } from '../../../src/main/api/run-trend.ts'
import type { Run } from '../../../src/shared/results/run.ts'
import { openRunOf } from '../../contract/fixtures.ts'

const HOUR_MS = 3_600_000

/** The ids of the runs whose summaries are read. @param hours lengths of the runs, newest first. */
async function readOf(...hours: number[]): Promise<string[]> {
  const runs = hours.map((length, i) => ({
    ...openRunOf(`${i}`, 'task'),
    headline: { durationMs: length * HOUR_MS } as Run['headline'],
  }))
  const read: string[] = []
  const summary = async (id: string): Promise<null> => {
    read.push(id)
    return null
  }
  await readTrend({ runs: async () => runs, summary }, { taskId: 'task' })
  return read
}

describe('the trend of a task', () => {
  test('reads the newest two runs and older ones of up to 24 hours in total, the oldest first', async () => {
    expect(await readOf(1, 1, 8, 16)).toEqual(['3', '2', '1', '0'])
  })

  test('skips the runs that would exceed the total of 24 hours', async () => {
    expect(await readOf(1, 1, 20, 20, 1, 3, 1)).toEqual(['5', '4', '2', '1', '0'])
  })

  test('always reads the newest two, however long they are', async () => {
    expect(await readOf(100, 100, 1, 30)).toEqual(['2', '1', '0'])
  })
})
