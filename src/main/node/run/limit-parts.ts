import { ActiveUsers } from '../../../shared/cluster/active-users.ts'
import { measure } from '../../../shared/cluster/split.ts'
import { peakRate, peakUsers, rateAt, usersAt, type LoadPlan } from '../../../shared/task/load/load.ts'
import { sendingEndMs } from '../../../shared/task/load/run-rates.ts'
import { sharedLimits, type LimitPart } from '../../../shared/task/steps/rate-limits.ts'
import type { Share } from '../../../shared/cluster/cluster.ts'
import { bootKey } from '../common/process.ts'
import { latestShare } from '../shares/assignments.ts'
import { elapsedOf, type ActiveRunState, type Participant } from './active-run-state.ts'

/** With more users, those of a share are taken to be its fraction of all. */
const MAX_COUNTED_USERS = 200

/** By the name of the limit. Undefined if the node has the whole of each. */
export type PartsOf = (participant: Participant) => Record<string, LimitPart> | undefined

/**
 * Divides the rate limits of a run among its nodes, in proportion to their active users in the scenarios that share a
 * limit. The parts change at most once a second. Most of the time, nodes take turns instead (`limit-turns.ts`).
 * @param all the runs of this master, among them the other scenarios.
 */
export function limitParts(run: ActiveRunState, all: readonly ActiveRunState[], now: number): PartsOf {
  const { spec, scenarioOf } = run.run
  const scenarios = all.filter((one) => one === run || (scenarioOf && one.run.scenarioOf?.runId === scenarioOf.runId))
  const limits = sharedLimits(spec).map((name) => {
    const sharing =
      spec.rateLimits![name]!.per === 'scenario'
        ? [run]
        : scenarios.filter((one) => sharedLimits(one.run.spec).includes(name))
    // A factor that is set during the run changes the limits as one at its start does.
    const scale = Math.max(...sharing.map(({ load }) => load.change?.scale ?? 1))
    const present = weightsOf(sharing, (one) => Math.floor(elapsedOf(one, now) / 1000) * 1000 + 500)
    // Nodes that were given up count too, because they may still be sending.
    const isShared = new Set(sharing.flatMap(({ participants }) => participants.map(bootKey))).size > 1
    return { name, scale, isShared, weights: present.size > 0 ? present : weightsOf(sharing, () => null) }
  })
  return (participant) => {
    const key = bootKey(participant)
    const parts = limits.flatMap(({ name, scale, isShared, weights }) => {
      const total = [...weights.values()].reduce((sum, weight) => sum + weight, 0)
      const size = isShared ? (weights.get(key) ?? 0) / Math.max(total, Number.MIN_VALUE) : 1
      const rank = Math.max(0, [...weights.keys()].indexOf(key))
      return scale === 1 && !isShared ? [] : [[name, { scale, isShared, size, rank }] as const]
    })
    return parts.length === 0 ? undefined : Object.fromEntries(parts)
  }
}

/** The load of each node that has any. @param timeOf ms of the run; null for the peak of the load. */
function weightsOf(
  runs: readonly ActiveRunState[],
  timeOf: (run: ActiveRunState) => number | null,
): Map<string, number> {
  const weights = new Map<string, number>()
  for (const run of runs) {
    const ms = timeOf(run)
    if (ms !== null && ms - 500 >= sendingEndMs(run.load, run.stopAtMs)) continue
    for (const participant of run.participants) {
      const isSending = ['in', 'leaving'].includes(participant.status) && !participant.hasFinalSample
      const weight = isSending ? amountOf(run.load, latestShare(participant), ms) : 0
      if (weight > 0) weights.set(bootKey(participant), (weights.get(bootKey(participant)) ?? 0) + weight)
    }
  }
  return weights
}

/** Users, or iterations per second. */
function amountOf(load: LoadPlan, share: Share, ms: number | null): number {
  if (load.model === 'open') return measure(share) * (ms === null ? peakRate(load.profile) : rateAt(load.profile, ms))
  if (ms === null) return measure(share) * peakUsers(load)
  return peakUsers(load) > MAX_COUNTED_USERS ? measure(share) * usersAt(load, ms) : new ActiveUsers(load, share).at(ms)
}
