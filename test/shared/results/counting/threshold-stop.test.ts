import { expect, test } from 'vitest'
import { stoppingThreshold } from '../../../../src/shared/results/counting/threshold-stop.ts'

test('the achieved rate stops a run only after ten seconds', () => {
  const stops = (expression: string, ms: number) =>
    stoppingThreshold(
      {},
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
