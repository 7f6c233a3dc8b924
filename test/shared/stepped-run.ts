import type { StepTally } from '../../src/shared/results/sample.ts'
import type { Summary } from '../../src/shared/results/summary.ts'
import type { StepSpec } from '../../src/shared/task/task.ts'
import { histogramOf, times, type Counts } from './samples.ts'
import { ScenarioRun, steady } from './scenario-run.ts'

export function stepSpecs(count: number): StepSpec[] {
  const request = { method: 'GET', url: 'http://127.0.0.1:8080/', headers: {} }
  return Array.from({ length: count }, (_, i) => ({ name: `s${i + 1}`, request }))
}

export function stepTally(requests: number, ms: number, failed = 0): StepTally {
  const response = histogramOf(times(requests, ms * 1000)).encode()
  return { requests, failed, response, service: response }
}

/**
 * Ten seconds of `browse`, a single request, and `buy`, whose steps s1, s2, … take 20 ms.
 * @param lastMs the time of the last step in a second.
 */
export function shopWithSteps(
  count: number,
  lastMs: (second: number) => number = () => 20,
): { run: ScenarioRun; summary: Summary } {
  const steps = stepSpecs(count)
  const usual = stepTally(10, 20)
  const each = (second: number): Counts => ({
    ...steady(10, 20)(),
    steps: steps.map((_, i) => (i === count - 1 ? stepTally(10, lastMs(second)) : usual)),
  })
  const run = new ScenarioRun({
    browse: { load: { rate: 25, duration: '10s' }, each: steady(25, 10) },
    buy: { load: { rate: 10, duration: '10s' }, steps, each },
  }).until(10)
  return { run, summary: run.end() }
}
