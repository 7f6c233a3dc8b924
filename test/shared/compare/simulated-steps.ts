import { distributionOf, shownMs } from '../../../src/shared/results/counting/totals/time-figures.ts'
import { percentileGrid } from '../../../src/shared/results/counting/figures/percentile-grid.ts'
import { heatOf } from '../../../src/shared/results/heat.ts'
import { Histogram } from '../../../src/shared/results/histogram.ts'
import {
  MAX_STEPS_PER_POINT,
  type StepPoint,
  type StepResult,
  type Summary,
} from '../../../src/shared/results/summary.ts'
import { NO_STEP_POINT } from '../../../src/shared/results/views/step-seconds.ts'
import { pointOf, summaryOf } from '../../contract/fixtures.ts'
import { random } from '../../renderer/synthetic-run.ts'
import type { Behaviour } from './simulated-run.ts'

/** Each step drifts independently of the others, which is the worst case for false alarms. */
export interface StepBehaviour extends Omit<Behaviour, 'seconds'> {
  name: string
  transaction?: true
  /** Standard deviation between responses, on a logarithmic scale. */
  spread: number
  /** Share of responses that take ten times as long, as after a cache miss. */
  misses: number
}

const STEP = { perSecond: 5, medianMs: 20, swing: 0.04, memory: 0.5, errors: 0, spread: 0.2, misses: 0 }

/** Steps that are named `s1`, `s2`, … */
export function stepsOf(
  count: number,
  all: Partial<StepBehaviour> = {},
  last: Partial<StepBehaviour> = {},
): StepBehaviour[] {
  return Array.from({ length: count }, (_, i) => ({
    ...STEP,
    name: `s${i + 1}`,
    ...all,
    ...(i === count - 1 ? last : {}),
  }))
}

export function runOfSteps(steps: readonly StepBehaviour[], seed: number, length = 20): Summary {
  const rand = random(seed)
  const seconds = Array.from({ length }, () => new Histogram())
  const simulated = steps.map((step) => simulateStep(step, seconds, rand))
  const whole = new Histogram()
  const points = seconds.map((second, i) => {
    whole.merge(second)
    const own = simulated.map(({ points }) => points[i]!)
    const failed = own.reduce((sum, step) => sum + step.failed, 0)
    const counts = { planned: second.count, started: second.count, completed: second.count, failed }
    return {
      ...pointOf((i + 1) * 1000),
      ...counts,
      p50: shownMs(second, 50),
      heat: heatOf(second),
      steps: own.slice(0, MAX_STEPS_PER_POINT),
    }
  })
  const summary = summaryOf(`run-${seed}`, 'task')
  return {
    ...summary,
    points,
    steps: simulated.map(({ result }) => result),
    responseTime: distributionOf(whole),
    histogram: whole.encode().toBase64(),
    ledger: { ...summary.ledger, completed: whole.count, failed: points.reduce((sum, { failed }) => sum + failed, 0) },
    run: { ...summary.run, durationMs: length * 1000 },
  }
}

/** The run as the first releases stored it. */
export function asReleased({ histogram: _, ...summary }: Summary): Summary {
  return { ...summary, steps: summary.steps.map(({ percentiles: _, ...step }) => step) }
}

const [total, second] = [new Histogram(), new Histogram()]

function simulateStep(
  step: StepBehaviour,
  seconds: Histogram[],
  rand: () => number,
): { points: StepPoint[]; result: StepResult } {
  const normal = (): number => Math.sqrt(-2 * Math.log(rand() + 1e-12)) * Math.cos(2 * Math.PI * rand())
  let deviation = normal() * step.swing
  total.clear()
  const points = seconds.map((ofRun, i) => {
    deviation = step.memory * deviation + Math.sqrt(1 - step.memory ** 2) * normal() * step.swing
    second.clear()
    let failed = 0
    for (let k = Math.floor(i * step.perSecond); k < Math.floor((i + 1) * step.perSecond); k++) {
      const us = 1000 * step.medianMs * Math.exp(deviation + step.spread * normal()) * (rand() < step.misses ? 10 : 1)
      for (const histogram of [second, total, ofRun]) histogram.record(us)
      if (rand() < step.errors) failed++
    }
    return { ...NO_STEP_POINT, completed: second.count, failed, p50: shownMs(second, 50), heat: heatOf(second) }
  })
  const times = distributionOf(total)
  const result = {
    name: step.name,
    ...(step.transaction === undefined ? {} : { transaction: step.transaction }),
    requests: total.count,
    failed: points.reduce((sum, { failed }) => sum + failed, 0),
    responseTime: times,
    serviceTime: times,
    percentiles: percentileGrid(total),
  }
  return { points, result }
}
