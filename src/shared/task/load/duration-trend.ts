/**
 * Sums over iterations, for a linear regression of their durations on their due times. Sums of threads, nodes and
 * seconds can be added. Times are in ms; due times count from the start of the run.
 */
export interface DurationSums {
  count: number
  due: number
  dueSquared: number
  duration: number
  durationSquared: number
  product: number
}

/** How long iterations took, and how that changed during the run. */
export interface DurationTrend {
  meanMs: number
  deviationMs: number
  meanDueMs: number
  /** How much longer an iteration took for each ms that it was due later. 0 if chance explains the change. */
  slope: number
}

/** A difference of up to this many standard errors is put down to chance. */
export const STANDARD_ERRORS = 3

export function noDurations(): DurationSums {
  return { count: 0, due: 0, dueSquared: 0, duration: 0, durationSquared: 0, product: 0 }
}

export function recordDuration(sums: DurationSums, dueMs: number, durationMs: number): void {
  sums.count++
  sums.due += dueMs
  sums.dueSquared += dueMs * dueMs
  sums.duration += durationMs
  sums.durationSquared += durationMs * durationMs
  sums.product += dueMs * durationMs
}

export function addDurations(to: DurationSums, from: DurationSums): void {
  for (const name of Object.keys(to) as (keyof DurationSums)[]) to[name] += from[name]
}

/** Null without any iterations. */
export function durationTrend(sums: DurationSums): DurationTrend | null {
  const { count } = sums
  if (count === 0) return null
  const meanMs = sums.duration / count
  const meanDueMs = sums.due / count
  const variance = Math.max(0, sums.durationSquared / count - meanMs ** 2)
  const dueVariance = sums.dueSquared / count - meanDueMs ** 2
  const slope = dueVariance > 0 ? (sums.product / count - meanMs * meanDueMs) / dueVariance : 0
  const explained = slope ** 2 * dueVariance
  const isChance = count > 2 && explained * (count - 2) <= STANDARD_ERRORS ** 2 * (variance - explained)
  return { meanMs, deviationMs: Math.sqrt(variance), meanDueMs, slope: isChance ? 0 : slope }
}
