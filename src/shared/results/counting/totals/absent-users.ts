import type { Absence, Sample } from '../../sample.ts'
import { usersAt, type LoadPlan } from '../../../task/load/load.ts'
import { sum } from '../../../sum.ts'

/** The absences that the nodes of a run have reported. Plain data. */
export interface Absences {
  reported: readonly Absence[]
  /** The beginning of the latest second in which an iteration started. Until then, some were left. */
  lastStartMs: number
}

export const NO_ABSENCES: Absences = { reported: [], lastStartMs: 0 }

/** What the absences of one cause have taken from the load after the warm-up. */
export interface MissedLoad {
  users: number
  longestMs: number
  /** The part of the planned time of all users, 0–1. */
  fraction: number
}

/** Shorter absences are usual: machines never start, and threads never end, at quite the same time. */
const SHORTEST_MS: Record<Absence['cause'], number> = { 'late-start': 250, 'used-up': 1000 }
const SLICES = 1000

export function absencesAfter(known: Absences, { second, tally, absences }: Sample): Absences {
  return {
    reported: absences === undefined ? known.reported : [...known.reported, ...absences],
    lastStartMs: Math.max(known.lastStartMs, tally.started > 0 ? second * 1000 : 0),
  }
}

/** Null if no user was absent for long enough. @param runMs the length of the run. */
export function missedLoad(
  cause: Absence['cause'],
  { reported, lastStartMs }: Absences,
  load: LoadPlan,
  runMs: number,
): MissedLoad | null {
  if (load.model === 'open' || load.isSearch === true) return null
  const endMs = Math.min(runMs, load.durationMs ?? Infinity)
  const periods = reported
    .filter((absence) => absence.cause === cause)
    .map(({ users, atMs }) => ({
      users,
      ofAll: Math.max(users, usersAt(load, atMs)),
      fromMs: Math.max(load.warmupMs, cause === 'late-start' ? 0 : atMs),
      toMs: Math.min(endMs, cause === 'late-start' ? atMs : lastStartMs),
    }))
    .filter(({ fromMs, toMs }) => toMs - fromMs >= SHORTEST_MS[cause])
  if (periods.length === 0) return null
  // While a ramp plans fewer users, fewer are missed.
  const missed = periods.map(({ users, ofAll, fromMs, toMs }) =>
    userTime(fromMs, toMs, (ms) => users * Math.min(1, usersAt(load, ms) / ofAll)),
  )
  const planned = userTime(load.warmupMs, endMs, (ms) => usersAt(load, ms))
  return {
    users: sum(periods.map(({ users }) => users)),
    longestMs: Math.max(...periods.map(({ fromMs, toMs }) => toMs - fromMs)),
    fraction: Math.min(1, sum(missed) / Math.max(1, planned)),
  }
}

function userTime(fromMs: number, toMs: number, usersOf: (ms: number) => number): number {
  const sliceMs = (toMs - fromMs) / SLICES
  return sliceMs * sum(Array.from({ length: SLICES }, (_, i) => usersOf(fromMs + (i + 0.5) * sliceMs)))
}
