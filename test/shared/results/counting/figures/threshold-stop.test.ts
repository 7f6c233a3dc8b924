import { expect, test } from 'vitest'
import { stoppingThreshold } from '../../../../../src/shared/results/counting/figures/threshold-stop.ts'
import { expandedTask } from '../../../../../src/shared/task/scenarios/scenarios.ts'
import { specOf } from '../../../../contract/fixtures.ts'

test('the achieved rate stops a run only after ten seconds', () => {
  const stops = (expression: string, ms: number) =>
    stoppingThreshold(
      expandedTask(specOf()),
      {
        atMs: ms,
        inProgress: 0,
        ledger: () => ({ completed: 10 }),
        load: { warmupMs: 0 },
        thresholds: () => [{ expression, ok: false }],
      },
      true,
    ) === expression
  expect([stops('rate>=95%', 3000), stops('rate>=95%', 10_000), stops('errors<1%', 1000)]).toEqual([false, true, true])
})

test.each(['errors<5%', 'stopped<5%'])('%s is not missed by one failure among the first visits', (expression) => {
  const stops = (value: number) =>
    stoppingThreshold(
      expandedTask(specOf()),
      {
        atMs: 1000,
        inProgress: 14,
        ledger: () => ({ completed: 1 }),
        load: { warmupMs: 0 },
        thresholds: () => [{ expression, ok: false, value }],
      },
      true,
    )
  expect([stops(6.7), stops(40)]).toEqual([null, expression])
})
