import type { LoadSpec } from '../task.ts'
import { AWAITED_START_MS, type LoadPlan, type LoadProfile } from './load.ts'

/**
 * The load of a scenario with `after`. It is held in the far future until the others have ended. The master then moves
 * it to its real start, and from there on it is a load with `startAfter`.
 */

/** The rates, or the numbers of users. Undefined if the number of users never changes. */
export function courseOf(load: LoadPlan): LoadProfile | undefined {
  return load.model === 'open' ? load.profile : load.users
}

/** When a load begins, ms of the run. */
export function startOf(load: LoadPlan): number {
  return courseOf(load)?.waitMs ?? 0
}

/** Whether the load still waits for the end of other scenarios. */
export function awaitsStart(load: LoadPlan): boolean {
  return startOf(load) >= AWAITED_START_MS
}

/** Moves a load that has not begun, with its changes. A load that begins with the run stays as it is. */
export function movedTo<Load extends LoadPlan>(load: Load, startMs: number | undefined): Load {
  const course = courseOf(load)
  if (startMs === undefined || course?.waitMs === undefined || startMs === course.waitMs) return load
  const byMs = startMs - course.waitMs
  let passedMs = 0
  const rest = course.pieces.filter(({ durationMs }) => (passedMs += durationMs) - durationMs > course.waitMs! - 0.5)
  const moved = { ...course, pieces: [{ durationMs: startMs, target: 0 }, ...rest], waitMs: startMs }
  const warmupMs = load.warmupMs + byMs
  if (load.model === 'open') return { ...load, warmupMs, profile: moved }
  return { ...load, warmupMs, users: moved, durationMs: load.durationMs === null ? null : load.durationMs + byMs }
}

/** Replaces the `after` of a scenario with the time at which it begins, ms of the run. Others stay as they are. */
export function startingAt<Spec extends { load: LoadSpec }>(spec: Spec, startMs: number | undefined): Spec {
  const { after, ...load } = spec.load
  return after === undefined || startMs === undefined
    ? spec
    : { ...spec, load: { ...load, startAfter: `${startMs}ms` } }
}
