import type { LoadChange, TaskSpec } from '../task.ts'
import { changedProfile, taskLoad, withinTotals, withProfile } from './task-load.ts'
import { peakFrom, planBorders, profileDuration, rateAt, until, usersAt, usersUntil } from '../load/load.ts'
import type { ClosedLoad, LoadPlan, LoadProfile, OpenLoad } from '../load/load.ts'
import { scaledUsers } from '../load/scaled-load.ts'
import { movedTo, startingAt, startOf } from '../load/waiting-load.ts'
import { asStarted, type LoadEvent } from '../load/scenario-order.ts'

/** Changes of the load during a run. The master applies them, and screens repeat them from the events of the run. */

/** The load after a change that takes effect at `atMs` of the run. `written` is a task or one scenario. */
export function changedLoad(written: TaskSpec, load: LoadPlan, atMs: number, change: LoadChange): LoadPlan {
  const spec = startingAt(written, startOf(load))
  const changed =
    load.model === 'closed'
      ? withUsers(load, changedUsers(spec, load, atMs, change))
      : withProfile(spec, withLimitScale(spec, load, change), changedRates(spec, load, atMs, change))
  return { ...changed, change: { ...change, atMs } }
}

export function withUsers(load: ClosedLoad, users: LoadProfile): ClosedLoad {
  return { ...movedTo(load, users.waitMs), users, ...(load.isSearch && { durationMs: profileDuration(users) }) }
}

/** The event for the latest change of a load, with the peaks of one that has not begun. Null if a search has only extended it. */
export function changeEvent(before: LoadPlan, after: LoadPlan): LoadEvent<'users-changed' | 'rate-changed'> | null {
  const { atMs, scale, overMs, rate, users } = after.change!
  const amountOf = (load: LoadPlan): number =>
    atMs < startOf(load) ? peakFrom(load, startOf(load)) : amountAt(load, atMs)
  const [from, to] = [amountOf(before), rate ?? users ?? amountOf(after)]
  if (after.isSearch && from === to) return null
  return {
    atMs,
    kind: after.model === 'closed' ? 'users-changed' : 'rate-changed',
    detail: { from, to, ...(scale !== undefined && { scale }), ...(overMs !== undefined && { overMs }) },
  }
}

/** The planned load with the start and the changes that the events of its run record. @param endMs the length of that run. */
export function loadAfterEvents(spec: TaskSpec, events: readonly LoadEvent[], endMs: number): LoadPlan {
  return events.reduce(
    (load, { kind, atMs, detail: { to, scale, overMs } }) => {
      if (kind !== (load.model === 'closed' ? 'users-changed' : 'rate-changed') || typeof to !== 'number') return load
      return changedLoad(spec, load, atMs, {
        ...(typeof scale === 'number' ? { scale } : load.model === 'closed' ? { users: to } : { rate: to }),
        ...(typeof overMs === 'number' && { overMs }),
        ...(load.isSearch && { forMs: Math.max(0, endMs - atMs) }),
      })
    },
    taskLoad(asStarted(spec, events)).load,
  )
}

/** The number of virtual users, or the target rate. */
export function amountAt(load: LoadPlan, ms: number): number {
  return load.model === 'closed' ? usersAt(load, ms) : rateAt(load.profile, ms)
}

function withLimitScale({ load: written }: TaskSpec, load: OpenLoad, change: LoadChange): OpenLoad {
  const scale = change.scale ?? change.limitScale ?? 1
  const hasLimit = (written.userPool ?? written.maxInFlight ?? written.connections) !== undefined
  return hasLimit && scale > (load.limitScale ?? 1) ? { ...load, limitScale: scale } : load
}

function changedRates(spec: TaskSpec, { profile }: OpenLoad, atMs: number, change: LoadChange): LoadProfile {
  const { rate = 0, scale, forMs } = change
  if (scale === undefined && forMs === undefined) return changedProfile(spec, profile, atMs, rate)
  if (atMs >= profileDuration(profile)) return profile
  const planned = taskLoad(spec).load as OpenLoad
  const rest =
    scale === undefined
      ? level(0, rate, { forMs: forMs! })
      : piecesFrom(planned.profile, atMs).map((piece) => ({ ...piece, target: piece.target * scale }))
  return withinTotals(spec, joined(profile, atMs, rest), planned.warmupMs)
}

function changedUsers(spec: TaskSpec, load: ClosedLoad, atMs: number, change: LoadChange): LoadProfile {
  const { users = 0, scale } = change
  const fromMs = Math.max(atMs, load.users?.waitMs ?? 0)
  const profile = usersUntil(load, fromMs)
  if (fromMs >= (load.durationMs ?? Infinity)) return usersUntil(load, load.durationMs!)
  if (scale === undefined) return joined(profile, fromMs, level(usersAt(load, fromMs), users, change))
  const rest = piecesFrom(usersUntil(taskLoad(spec).load as ClosedLoad, fromMs + 1), fromMs)
  return joined(
    profile,
    fromMs,
    rest.map((piece) => ({ ...piece, target: scaledUsers(piece.target, scale) })),
  )
}

type Pieces = LoadProfile['pieces']

function level(from: number, to: number, { overMs = 0, forMs = overMs }: LoadChange): Pieces {
  return [
    ...(overMs > 0 ? [{ durationMs: 0, target: from }] : []),
    { durationMs: overMs, target: to },
    ...(forMs > overMs ? [{ durationMs: forMs - overMs, target: to }] : []),
  ]
}

/** The rest of a profile, beginning with a jump to its value at `ms`. */
function piecesFrom(profile: LoadProfile, ms: number): Pieces {
  const later = planBorders(profile).filter(([at]) => at > ms)
  return [
    { durationMs: 0, target: rateAt(profile, ms) },
    ...later.map(([at, target], i) => ({ durationMs: at - (later[i - 1]?.[0] ?? ms), target })),
  ]
}

function joined(profile: LoadProfile, atMs: number, rest: Pieces): LoadProfile {
  const before = until(profile, atMs)
  return { ...before, pieces: [...before.pieces, ...rest] }
}
