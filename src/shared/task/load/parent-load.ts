import {
  peakUsers,
  planBorders,
  profileDuration,
  usersUntil,
  type ClosedLoad,
  type LoadPlan,
  type LoadProfile,
} from './load.ts'
import { sum } from '../../sum.ts'

/**
 * The load of all scenarios together. It is open if all of them are, and then its rate is the sum of their rates.
 * Otherwise there is no common target rate, and the load is closed.
 */
export function parentLoad(loads: readonly LoadPlan[]): LoadPlan {
  const open = loads.filter((load) => load.model === 'open')
  const warmupMs = Math.min(...loads.map((load) => load.warmupMs))
  if (open.length === loads.length)
    return {
      model: 'open',
      profile: sumOfProfiles(open.map(({ profile }) => profile)),
      warmupMs,
      arrivals: 'uniform',
      maxConnections: sum(open.map(({ maxConnections }) => maxConnections)),
      maxInFlight: sum(open.map(({ maxInFlight }) => maxInFlight)),
    }
  const closed = loads.filter((load) => load.model === 'closed')
  const ends = loads.map((load) => (load.model === 'open' ? profileDuration(load.profile) : load.durationMs))
  return {
    model: 'closed',
    connections: sum(closed.map(peakUsers)),
    ...(open.length === 0 ? usersOf(closed) : {}),
    durationMs: ends.some((end) => end === null) ? null : Math.max(...ends.map(Number)),
    requests: null,
    warmupMs,
  }
}

/** The number of virtual users of all scenarios, if it changes and every scenario has a planned end. */
function usersOf(loads: readonly ClosedLoad[]): Pick<ClosedLoad, 'users'> {
  const timed = loads.filter((load): load is ClosedLoad & { durationMs: number } => load.durationMs !== null)
  if (timed.length < loads.length) return {}
  const users = sumOfProfiles(timed.map((load) => usersUntil(load, load.durationMs)))
  return users.pieces.every(({ target }) => target === users.startRate) ? {} : { users }
}

/** Adds profiles. The sum is linear between their corner points, so it is computed only at those points. */
export function sumOfProfiles(profiles: readonly LoadProfile[]): LoadProfile {
  const courses = profiles.map(planBorders)
  const corners = [...new Set(courses.flatMap((borders) => borders.map(([ms]) => ms)))].sort((a, b) => a - b)
  const totals = corners.map((ms) => {
    const sides = courses.map((borders) => sidesAt(borders, ms))
    return { ms, before: sum(sides.map(([before]) => before)), after: sum(sides.map(([, after]) => after)) }
  })
  const [start, ...rest] = totals
  let fromMs = 0
  return {
    startRate: start?.after ?? 0,
    pieces: rest.flatMap(({ ms, before, after }, i) => {
      const durationMs = ms - fromMs
      fromMs = ms
      const piece = { durationMs, target: before }
      return before === after || i === rest.length - 1 ? [piece] : [piece, { durationMs: 0, target: after }]
    }),
  }
}

/** The values just before and just after an instant. After its end, a profile is 0. */
function sidesAt(borders: readonly [ms: number, value: number][], at: number): [before: number, after: number] {
  const here = borders.filter(([ms]) => ms === at)
  const next = borders.findIndex(([ms]) => ms > at)
  if (here.length > 0) return [here[0]![1], next < 0 ? 0 : here.at(-1)![1]]
  if (next <= 0) return [0, 0]
  const [[fromMs, from], [toMs, to]] = [borders[next - 1]!, borders[next]!]
  const value = from + ((to - from) * (at - fromMs)) / (toMs - fromMs)
  return [value, value]
}
