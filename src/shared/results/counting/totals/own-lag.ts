import { significant } from '../../../format.ts'
import { Histogram } from '../../histogram.ts'
import type { GeneratorVitals, Sample } from '../../sample.ts'
import { shownMs } from './time-figures.ts'

/** The schedule lag of a second has two parts that are kept apart here: the generator's own delay, and connecting. */

/** Iterations are late when they begin. Later requests, which follow a response or a pause, wait for the event loop. */
export function ownLagOf({ scheduleLagMs, loopLagMs }: GeneratorVitals): number {
  return significant(Math.max(scheduleLagMs, loopLagMs))
}

/** Reused, because creating a histogram takes longer than filling it. */
const phase = new Histogram()

/** Undefined without new connections. */
export function connectMsOf({ tally, warmup }: Sample): number | undefined {
  const [connect, tls] = (['connect', 'tls'] as const).map((name) => {
    phase.clear()
    phase.mergeEncoded(tally[name])
    if (warmup !== null) phase.mergeEncoded(warmup[name])
    return shownMs(phase, 95)
  })
  return connect == null ? undefined : significant(connect + (tls ?? 0))
}

/** The field with the highest value of the parts, or no field if none of them has it. */
export function highestField<Name extends 'ownLagMs' | 'connectMs'>(
  name: Name,
  parts: readonly { [key in Name]?: number | undefined }[],
): { [key in Name]?: number } {
  const known = parts.flatMap((part): number | [] => part[name] ?? [])
  return known.length === 0 ? {} : ({ [name]: Math.max(...known) } as Record<Name, number>)
}
