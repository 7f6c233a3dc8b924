import { GeneratorDelay } from '../counting/totals/generator-delay.ts'
import { ITERATION_DURATION } from '../counting/figures/iterations.ts'
import type { MeasuredPart } from '../counting/totals/measured-parts.ts'
import type { Sums } from '../counting/figures/measurement.ts'
import { stepAt } from '../counting/totals/step-total.ts'
import { StreamTotal } from '../counting/totals/stream-total.ts'
import { TallyTotal } from '../counting/totals/tally-total.ts'
import type { TimedCheck } from '../counting/figures/without-delay.ts'

/**
 * Adds up the measurements of all scenarios: counts are added, histograms merged. The result has the checks of all
 * scenarios, one after the other, but only the steps that it lists in `parts`.
 * @param named names of the steps and transactions whose results are needed. Those with the same name are merged.
 */
export function mergeTotals(runs: readonly Sums[], named: ReadonlySet<string>): Sums {
  const merged = {
    total: new TallyTotal(),
    delay: new GeneratorDelay({ timeoutMs: Infinity, runMs: Infinity, reads: 1 }),
    parts: [{ name: OTHERS, maxRequests: 1 }] as MeasuredPart[],
    maxRequests: Math.max(1, ...runs.map(({ maxRequests }) => maxRequests)),
    timedChecks: [] as TimedCheck[],
  }
  for (const run of runs) {
    const places = run.parts.map((part) => placeOf(merged.parts, part, named))
    const firstCheck = merged.total.checks.length
    for (const { place, step, ms } of run.timedChecks)
      if (place < run.total.checks.length)
        merged.timedChecks.push({ place: firstCheck + place, step: places[step] ?? 0, ms })
    merged.total.merge(run.total)
    // If every iteration is a single request, its duration is the response time.
    if (run.parts.length === 0 && run.total.times.response.count > 0)
      merged.total.metrics.addTimes(ITERATION_DURATION, run.total.times.response)
    if (run.parts.length === 0) {
      const others = stepAt(merged.total.steps, 0)
      others.requests += run.total.counts.completed
      others.failed += run.total.counts.failed
    }
    merged.delay.merge(run.delay)
    run.total.steps.forEach((step, i) => {
      const place = places[i] ?? 0
      const isCounted = place > 0 || run.parts[i]?.transaction !== true
      const to = stepAt(merged.total.steps, place)
      if (isCounted) to.requests += step.requests
      if (isCounted) to.failed += step.failed
      if (place === 0) return
      to.retried += step.retried
      to.unsent += step.unsent
      to.rejected += step.rejected
      to.ofWarmup += step.ofWarmup
      to.response.merge(step.response)
      to.service.merge(step.service)
      if (step.stream !== undefined) (to.stream ??= new StreamTotal()).merge(step.stream)
    })
  }
  return merged
}

/** Name of the part at index 0, which counts the requests of all parts not in `named`. No real part has this name. */
const OTHERS = ''

function placeOf(parts: MeasuredPart[], part: MeasuredPart, named: ReadonlySet<string>): number {
  if (!named.has(part.name)) return 0
  const known = parts.findIndex(({ name, transaction }) => name === part.name && transaction === part.transaction)
  if (known < 0) return parts.push({ ...part }) - 1
  parts[known]!.maxRequests = Math.max(parts[known]!.maxRequests, part.maxRequests)
  return known
}
