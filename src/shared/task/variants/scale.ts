import { exact } from '../../quantity.ts'
import { defined } from '../../records.ts'
import { isClosed, rateStages, userStages } from '../load/load.ts'
import { scaledLimit, scaledUsers } from '../load/scaled-load.ts'
import type { LoadSpec } from '../task.ts'
import { PERIOD_SECONDS } from '../../format.ts'

/** A load times a factor. Its times stay the same. */
export function scaledLoad(load: LoadSpec, factor: number): LoadSpec {
  if (factor === 1) return load
  const { rate, stages, connections, requests } = load
  if (!isClosed(load))
    return defined<LoadSpec>({
      ...load,
      ...scaledLimits(load, factor),
      rate: rate && scaledRate(rate, factor, load),
      stages: stages && rateStages(load).map((stage) => ({ ...stage, target: scaledRate(stage.target, factor, load) })),
      requests: requests && scaledUsers(requests, factor),
    })
  const users = connections && scaledUsers(connections, factor)
  return defined<LoadSpec>({
    ...load,
    connections: users,
    stages: stages && userStages(load).map((stage) => ({ ...stage, users: scaledUsers(stage.users, factor) })),
    // Follows the rounded users, so that each has as many iterations as before.
    requests: requests && scaledUsers(requests, users === undefined ? factor : users / connections!),
  })
}

/** Rounds in the period of the load, so that twice `600/h` is exactly `1200/h`. */
export function scaledRate(rate: number, factor: number, { shownPer }: LoadSpec): number {
  const seconds = PERIOD_SECONDS[shownPer ?? 's']
  return exact(rate * seconds * factor) / seconds
}

/** What limits a rate. It is rounded up, so that it is never tighter than before. */
export function scaledLimits({ connections, maxInFlight, userPool }: LoadSpec, factor: number): LoadSpec {
  const scaled = (limit: number | undefined): number | undefined => limit && scaledLimit(limit, factor)
  return defined<LoadSpec>({
    connections: scaled(connections),
    maxInFlight: scaled(maxInFlight),
    userPool: scaled(userPool),
  })
}
