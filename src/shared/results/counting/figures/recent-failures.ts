import { sumOfRequests, withHeld, type RequestCounts } from '../../failed-requests.ts'
import type { MeasuredPart } from '../totals/measured-parts.ts'
import type { TallyTotal } from '../totals/tally-total.ts'
import { listSteps } from '../../more-steps.ts'
import type { Point } from '../../summary.ts'

/** If this share has failed and nothing has succeeded, the few iterations in progress must not make it look like 99 %. */
const OUTAGE_SHARE = 0.8

export interface RecentFailures {
  /** The iterations that could have failed in these seconds, and those that did. */
  iterations: number
  failed: number
  endedRequests: RequestCounts
}

/**
 * Counts the failures of a few seconds. Failed iterations end first, so the ended ones alone would make a few failures
 * look like an outage. All iterations in progress would hide a real one, because most of them are in a pause. So
 * failures are compared with the iterations that passed the busiest place: the start, a step, or the end.
 */
export function recentFailures(
  points: readonly Point[],
  parts: readonly MeasuredPart[],
  total: TallyTotal,
): RecentFailures {
  const sum = (name: 'started' | 'completed' | 'failed'): number => points.reduce((all, point) => all + point[name], 0)
  const [completed, failed] = [sum('completed'), sum('failed')]
  const steps = stepsIn(points, parts)
  const begun = Math.max(1, total.counts.started + total.carriedOver.started)
  // A step in a loop has several requests per iteration.
  const passed = steps.map(({ requests }, i) => requests / Math.max(1, (total.steps[i]?.requests ?? 0) / begun))
  const active = completed + (points.at(-1)?.inFlight ?? 0)
  const lost = points.reduce((all, { held }) => all + (held?.lost ?? 0), 0)
  // Any connection that is still open could have been lost too.
  const held = lost > 0 && 2 * lost >= failed ? lost + (points.at(-1)?.held?.open ?? 0) : 0
  const iterations = Math.max(sum('started'), completed, Math.min(active, Math.round(Math.max(held, ...passed))))
  const isOutage = failed === completed && failed >= OUTAGE_SHARE * iterations
  return {
    iterations: isOutage ? failed : iterations,
    failed,
    endedRequests:
      parts.length === 0 ? { requests: completed, failed } : withHeld(sumOfRequests(steps), { mostOpen: held }),
  }
}

function stepsIn(points: readonly Point[], parts: readonly MeasuredPart[]): (MeasuredPart & RequestCounts)[] {
  const sums = parts.map((part) => ({ ...part, requests: 0, failed: 0 }))
  for (const { steps = [], moreSteps = '' } of points) {
    const later = listSteps(moreSteps).map(([{ step = 0 }, point]) => [step, point] as const)
    for (const [place, { completed, failed }] of [...steps.entries(), ...later]) {
      const sum = sums[place]
      if (sum === undefined) continue
      sum.requests += completed
      sum.failed += failed
    }
  }
  return sums
}

export function sumOfFailures(all: readonly RecentFailures[]): RecentFailures {
  const sum = (name: 'iterations' | 'failed'): number => all.reduce((total, one) => total + one[name], 0)
  return {
    iterations: sum('iterations'),
    failed: sum('failed'),
    endedRequests: sumOfRequests(all.map((one) => one.endedRequests)),
  }
}
