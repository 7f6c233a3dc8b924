import type { JudgedThreshold } from '../counting/figures/evidence.ts'
import type { ThresholdResult } from '../summary.ts'

/** The thresholds of a run or its view, then those of its scenarios. */
export function allThresholds({
  thresholds,
  scenarios = [],
}: {
  thresholds: readonly ThresholdResult[]
  scenarios?: readonly { name: string; thresholds: readonly ThresholdResult[] }[]
}): JudgedThreshold[] {
  return [
    ...thresholds,
    ...scenarios.flatMap((scenario) =>
      scenario.thresholds.map((threshold) => ({ ...threshold, scenario: scenario.name })),
    ),
  ]
}
