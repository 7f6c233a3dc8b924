import { roundedRate, type RatePeriod } from '../../../format.ts'
import { sum } from '../../../sum.ts'
import type { GoodRequests } from '../../../task/thresholds/threshold.ts'
import { withHeld } from '../../failed-requests.ts'
import type { Goodput } from '../../summary.ts'
import type { MeasuredPart } from '../totals/measured-parts.ts'
import type { StepTotal } from '../totals/step-total.ts'
import type { TallyTotal } from '../totals/tally-total.ts'

/**
 * The good requests of a step, or executions of a transaction. Only the last attempt of a request is judged. A step that
 * could not send its request counts as a bad one, or a task that sends nothing would pass.
 */
export function goodOfStep({ requests, retried, failed, rejected, stream }: StepTotal): GoodRequests {
  const { requests: judged } = withHeld({ requests: requests - retried, failed }, stream)
  const passed = Math.max(0, judged - failed - rejected)
  // Connections of the warm-up are judged, but they are no requests of the measured time.
  return { judged, passed, requests: Math.min(passed, requests - retried) }
}

export function goodOfWorkload(total: TallyTotal, parts: readonly MeasuredPart[], isScript: boolean): GoodRequests {
  const { counts, steps } = total
  if (parts.length > 0) return sumOfGood(steps.filter((_, place) => !parts[place]?.transaction).map(goodOfStep))
  // Each iteration is one request, except in a script, which has had none.
  const passed = isScript ? 0 : counts.completed - counts.failed
  return { judged: passed + counts.failed, passed, requests: passed }
}

export function sumOfGood(all: readonly GoodRequests[]): GoodRequests {
  const of = (name: keyof GoodRequests): number => sum(all.map((one) => one[name]))
  return { judged: of('judged'), passed: of('passed'), requests: of('requests') }
}

/** The figure of a result; nothing until a request has ended. */
export function goodputOf(
  { judged, passed, requests }: GoodRequests,
  perSecond: number | null,
  period: RatePeriod,
): { goodput?: Goodput } {
  if (judged === 0) return {}
  return { goodput: { requests, share: passed / judged, perSecond: roundedRate(perSecond ?? 0, period) } }
}
