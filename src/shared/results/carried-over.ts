const NAMES = ['started', 'completed', 'failed', 'unanswered', 'cancelled'] as const

/**
 * Iterations that began in the warm-up and had a request after it. They count as started with that request, and as
 * failed only for what happened from then on. They are kept apart from the iterations that the load plans after the
 * warm-up, whose number is checked. A connection that is lost between two iterations of its user counts as a failed one
 * here too.
 */
export type CarriedOver = Record<(typeof NAMES)[number], number>

export function noneCarriedOver(): CarriedOver {
  return { started: 0, completed: 0, failed: 0, unanswered: 0, cancelled: 0 }
}

export function addCarriedOver(to: CarriedOver, from: CarriedOver | undefined): void {
  if (from !== undefined) for (const name of NAMES) to[name] += from[name]
}

/** The field of a tally, which is left out if there are none. */
export function carriedOverField(counts: CarriedOver): { carriedOver?: CarriedOver } {
  return NAMES.some((name) => counts[name] > 0) ? { carriedOver: { ...counts } } : {}
}
