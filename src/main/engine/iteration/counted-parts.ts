import { decorated } from '../../../shared/decorated.ts'
import type { Recorder } from '../measure/recorder.ts'
import type { CompiledStep } from './compile-steps.ts'
import type { IterationSink } from './iteration.ts'

/** Returns a sink that also counts the requests with `auth` and with each header that waits for a value. */
export function countOptionalParts(
  sink: IterationSink,
  recorder: Recorder,
  steps: readonly CompiledStep[],
): IterationSink {
  const partsOf = steps.map(({ counted = [] }) =>
    counted.map(({ header, needs }) => ({ field: header === null ? 'auth' : `headers.${header}`, needs })),
  )
  return decorated(sink, {
    sent(iteration, sentAt, bytes) {
      const { step, stepDueAt, values, redirect } = iteration
      if (redirect === null)
        for (const { field, needs } of partsOf[step]!) {
          const counts = (recorder.tallyFor(stepDueAt).sentWith ??= {})
          counts[field] = (counts[field] ?? 0) + Number(needs.every((place) => values[place] !== null))
        }
      sink.sent(iteration, sentAt, bytes)
    },
  })
}
