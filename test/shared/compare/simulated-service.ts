import type { Summary } from '../../../src/shared/results/summary.ts'
import { random } from '../../renderer/synthetic-run.ts'
import { runOfSteps, stepsOf, type StepBehaviour } from './simulated-steps.ts'

/**
 * A service with 100 operations of 5 to 150 ms, of which a few users call each 3 to 40 times in a run. Quick operations
 * vary more than slow ones, some responses take ten times as long, and each run as a whole is a little faster or slower.
 * @param first the step that can be made slower. By default it is drawn like the others.
 */
export function service(
  seed: number,
  first?: { medianMs: number; requests: number },
): (run: number, isSlower?: boolean) => Summary {
  const rand = random(seed)
  const between = (low: number, high: number): number => low * (high / low) ** rand()
  const seconds = Math.round(between(20, 60))
  const steps = stepsOf(100).map((step, i) => {
    const { medianMs, requests } = (i === 0 && first) || { medianMs: between(5, 150), requests: between(3.5, 40) }
    const spread = between(0.7, 1.4) * Math.hypot(0.06, 1.5 / Math.sqrt(medianMs + 15))
    return { ...step, medianMs, spread, misses: 0.01, perSecond: requests / seconds }
  })
  return (run, isSlower = false) => {
    const factor = 0.95 + 0.1 * random(seed * 1000 + run)()
    const all = steps.map((step, i) => {
      const own = i === 0 && isSlower ? slowedDown(step) : step
      return { ...own, medianMs: own.medianMs * factor }
    })
    return runOfSteps(all, seed * 1000 + run, seconds)
  }
}

/** A wait that makes it 30 % and 60 ms slower. It adds no variation. */
function slowedDown(step: StepBehaviour): StepBehaviour {
  const medianMs = Math.max(step.medianMs * 1.3, step.medianMs + 60)
  return { ...step, medianMs, spread: (step.spread * step.medianMs) / medianMs }
}
