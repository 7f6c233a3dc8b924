import { LogMasking } from '../../measure/log/log-masking.ts'
import { maskTokens } from '../../measure/mask-log.ts'
import type { Recorder } from '../../measure/recorder.ts'
import type { Iteration } from '../state/iteration.ts'
import { MetricValues } from './metric-values.ts'
import type { Workload } from '../../../../shared/task/workload.ts'

/** Adds the custom metrics of steps and code to the results. A value is part of the warm-up if its step is. */
export function recordedMetrics(
  spec: Workload,
  recorder: Recorder,
  secretsOf: (iteration: Iteration) => string[],
): MetricValues {
  const masking = new LogMasking(recorder.scrub)
  return new MetricValues(spec, {
    record({ dueAt, stepDueAt }, kind, value) {
      // Shared code runs before the first step is due.
      recorder.tallyFor(Math.max(dueAt, stepDueAt)).metrics.record(kind, value, recorder.runMs(performance.now()))
    },
    masked: (iteration, text) => maskTokens(masking.text(text, secretsOf(iteration))),
  })
}
