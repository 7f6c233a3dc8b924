import { expect, test } from 'vitest'
import { diagnose } from '../../../../src/shared/diagnosis/diagnose.ts'
import { handoversOf } from '../../../../src/shared/diagnosis/evidence/handovers.ts'
import { ramp } from '../timelines.ts'

const scenario = (target: string, fromMs: number, toMs: number) => ({
  steps: [],
  run: {
    target,
    durationMs: toMs,
    plan: [
      [0, 0],
      [fromMs, 0],
      [fromMs, 3],
      [toMs, 3],
    ],
  },
})

test.each([
  ['follows with other requests', scenario('/read', 5000, 20_000), false],
  ['follows with the same requests', scenario('/create', 5000, 20_000), true],
  ['runs beside it', scenario('/read', 0, 20_000), true],
])('a scenario that %s: whether both make one load curve', (_, other, hasCurve) => {
  const handoversMs = handoversOf([scenario('/create', 0, 5000), other] as never)
  const timeline = ramp((i) => ({ load: i < 5 ? 30 : 40 }), {}, 20)
  expect(diagnose({ ...timeline, handoversMs }).curve !== undefined).toBe(hasCurve)
})
