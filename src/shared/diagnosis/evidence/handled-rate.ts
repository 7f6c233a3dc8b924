import { lastPart, type Slowdown } from './slowdown.ts'
import { highest, mean, split } from './statistics.ts'
import { responsesIn } from './symptoms.ts'
import type { Second, Timeline } from './timeline.ts'

/**
 * The target rate that the target could just have kept up with, from the throughput of the slow step. The rate at which it
 * got slow may be higher, because the step comes some time after the start of its iteration. Infinity if it kept up, and
 * for virtual users, who wait.
 */
export function handledRate({ symptom: { step, kind }, after }: Slowdown, timeline: Timeline): number {
  const perIteration = step === undefined ? 1 : timeline.perIteration?.[step]
  if (timeline.unit === 'users' || kind === 'silence' || perIteration === undefined) return Infinity
  const rateIn = (seconds: readonly Second[]): number =>
    mean(seconds.map((second) => responsesIn(second, step)?.completed ?? 0)) / perIteration
  const [first = NaN, , last = NaN] = split(after, 3).map(rateIn)
  // The mean is the steadiest figure, unless the throughput has still risen, or has collapsed.
  const handled = highest([rateIn(after), ...[first, last].filter((rate) => rate > 1.2 * rateIn(after))])
  return handled > 0 && handled < 0.9 * mean(lastPart(after).map(({ load }) => load)) ? handled : Infinity
}
