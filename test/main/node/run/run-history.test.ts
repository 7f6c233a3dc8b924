import { describe, expect, it } from 'vitest'
import type { TaskStore } from '../../../../src/main/backend/task-store.ts'
import { historyOf } from '../../../../src/main/node/run/run-commits.ts'
import type { Point } from '../../../../src/shared/results/summary.ts'

const seconds = (length: number): Point[] => Array.from({ length }, (_, i) => ({ atMs: 1000 * (i + 1) }) as Point)
const storeOf = (all: Point[]): Pick<TaskStore, 'points'> => ({
  points: (_, page) => Promise.resolve(all.slice(page!.afterMs / 1000, page!.afterMs / 1000 + page!.limit)),
})

describe('the points for a diagnosis', () => {
  it('include those of an earlier master', async () => {
    const all = seconds(95)
    expect(await historyOf(storeOf(all), 'run', all.slice(50), 95_000)).toEqual(all)
  })

  it('are a sample from all of a long run', async () => {
    const all = seconds(86_400)
    const points = await historyOf(storeOf(all), 'run', all.slice(-600), 86_400_000)
    expect([points.length, points[0]?.atMs, points.at(-1)?.atMs]).toEqual([3600, 1000, 85_940_000])
  })

  it('need the store only if some are not remembered', async () => {
    const broken = { points: () => Promise.reject(new Error('down')) }
    expect(await historyOf(broken, 'run', seconds(30), 30_000)).toHaveLength(30)
    expect(await historyOf(broken, 'run', seconds(30).slice(5), 30_000)).toEqual([])
  })
})
