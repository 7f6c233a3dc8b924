import { LogMasking } from '../../measure/log/log-masking.ts'
import { maskTokens } from '../../measure/mask-log.ts'
import type { Recorder } from '../../measure/recorder.ts'
import type { Flight } from '../state/flight.ts'
import { MetricValues } from './metric-values.ts'
import type { Workload } from '../../../../shared/task/workload.ts'

/** Adds the custom metrics of steps and code to the results. A value is part of the warm-up if its step is. */
export function recordedMetrics(
  spec: Workload,
  recorder: Recorder,
  secretsOf: (flight: Flight) => string[],
): MetricValues {
  const masking = new LogMasking(recorder.scrub)
  return new MetricValues(spec, {
    record({ iteration, dueAt }, kind, value) {
      // Shared code runs before the first step is due.
      recorder.tallyFor(Math.max(iteration.dueAt, dueAt)).metrics.record(kind, value, recorder.runMs(performance.now()))
    },
    masked: (flight, text) => maskTokens(masking.text(text, secretsOf(flight))),
  })
}
