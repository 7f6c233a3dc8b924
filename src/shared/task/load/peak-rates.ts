import { instantOf, peakRate, profileDuration, type LoadPlan } from './load.ts'

/** The iterations per second that loads reserve of a `--max-rate`. Virtual users reserve none. */

/** Returns the highest rate of the scenario `load` while the scenario `other` is also sending. */
export function peakDuring(load: LoadPlan, other: LoadPlan, fromMs: number): number {
  if (load.model === 'closed' || other.model === 'closed') return peakOf(load, fromMs)
  const beginsMs = instantOf(other.profile, other.profile.phase ?? 0.5)
  return peakRate(load.profile, Math.max(fromMs, beginsMs), profileDuration(other.profile))
}

export function peakOf(load: LoadPlan, fromMs: number): number {
  return load.model === 'closed' ? 0 : peakRate(load.profile, fromMs)
}
