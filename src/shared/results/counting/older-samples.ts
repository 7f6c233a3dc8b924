import { Histogram } from '../histogram.ts'
import { ITERATION_DURATION } from './iterations.ts'
import { MetricTotals } from './metric-totals.ts'
import type { Sample, StepTally, Tally } from '../sample.ts'

/**
 * Converts a sample from a node of the first release. For a task with steps, such a node reports the times of whole
 * iterations, pauses included, as response and service times. They become `iteration_duration`, and the times of the
 * single requests are taken from the steps. Other samples are returned unchanged.
 */
export function withRequestTimes(sample: Sample): Sample {
  const { tally, warmup } = sample
  // Only the first release leaves out `late`.
  if (tally.late !== undefined || tally.steps === undefined) return sample
  return { ...sample, tally: converted(tally), warmup: warmup === null ? null : converted(warmup) }
}

function converted(tally: Tally): Tally {
  const { steps = [] } = tally
  const metrics = new MetricTotals()
  const iterations = Histogram.decode(tally.response)
  if (iterations.count > 0) metrics.addTimes(ITERATION_DURATION, iterations)
  return { ...tally, response: merged(steps, 'response'), service: merged(steps, 'service'), ...metrics.encoded() }
}

function merged(steps: readonly StepTally[], time: 'response' | 'service'): Uint8Array {
  const all = new Histogram()
  for (const step of steps) all.mergeEncoded(step[time])
  return all.encode()
}
