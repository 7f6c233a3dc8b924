import { expect, test } from 'vitest'
import { findStep, inScenario, listSteps, MAX_MORE_STEPS, writeSteps } from '../../../src/shared/results/more-steps.ts'
import { explainSecond } from '../../../src/shared/results/views/explain-second.ts'
import { NO_STEP_POINT, secondsOfStep } from '../../../src/shared/results/views/step-seconds.ts'
import { shopWithSteps } from '../stepped-run.ts'

test('steps are read as they were written, and idle ones take no space', () => {
  const answered = {
    completed: 9,
    failed: 1,
    p50: 0,
    p90: 0.25,
    p95: 0.25,
    p99: 1200,
    p999: 1200,
    max: 1210,
    serviceP99: null,
    heat: [3, 8, 40, 1],
  }
  const refused = { ...NO_STEP_POINT, completed: 2, failed: 2 }
  const text = inScenario(writeSteps([answered, NO_STEP_POINT, refused], 20), 11)
  expect(listSteps(text)).toEqual([
    [{ scenario: 11, step: 20 }, answered],
    [{ scenario: 11, step: 22 }, refused],
  ])
  expect(findStep(text, { scenario: 11, step: 22 })).toEqual(refused)
  for (const other of [{ scenario: 1, step: 20 }, { scenario: 11, step: 2 }, { step: 20 }])
    expect(findStep(text, other)).toBeUndefined()
})

test.each([3, 30])('a slow second names step %i of a scenario', (count) => {
  const { points } = shopWithSteps(count, (second) => (second === 4 ? 900 : 20)).summary
  expect(explainSecond(points[4]!, points, true).slice(1)).toEqual([
    { what: { kind: 'step', place: { scenario: 1, step: count - 1 } }, value: 900, usual: 20 },
  ])
})

test('of too many steps, a second keeps the slowest, and the others have a gap instead of a rate of 0', () => {
  const count = MAX_MORE_STEPS + 30
  const { points } = shopWithSteps(count, (second) => (second === 4 ? 900 : 1)).summary
  expect(listSteps(points[0]!.moreSteps!)).toHaveLength(MAX_MORE_STEPS + 20)
  expect(secondsOfStep(points, { scenario: 1, step: count - 1 })).toMatchObject([{ atMs: 5000, p99: 900 }])
})
