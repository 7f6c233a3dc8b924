import { expect, test } from 'vitest'
import { secondsOfStep } from '../../../../src/shared/results/views/step-seconds.ts'
import { points, withSteps } from '../../../renderer/synthetic-run.ts'

test('the seconds of a step contain its own values, no target, and no values without data', () => {
  const [first, second] = withSteps(points(2))
  const gap = { ...second!, steps: undefined }
  const [withData, withoutData] = secondsOfStep([first!, gap], { step: 1 })
  const { completed, failed, p50, p99, max, heat } = first!.steps![1]!
  expect(withData).toMatchObject({
    atMs: 1000,
    completed,
    failed,
    p50,
    p99,
    max,
    heat,
    target: 0,
    dropped: 0,
    inFlight: 0,
    lagP99: null,
    errors: [],
  })
  expect(withoutData).toMatchObject({ atMs: 2000, completed: 0, failed: 0, p50: null, max: null, heat: [] })
})
