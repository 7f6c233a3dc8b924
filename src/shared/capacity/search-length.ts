import { formatDuration } from '../duration.ts'
import { msg } from '../messages/en/capacity.ts'
import type { Message } from '../messages/message.ts'
import type { SearchPlan } from '../task/running/search-plan.ts'
import { LevelLoads } from './level-loads.ts'
import { phasesOfLevel } from './level-test.ts'

export interface SearchInputs {
  holdMs: number
  fromRate?: number | undefined
  ceiling?: number | undefined
  levels?: readonly number[] | undefined
}

/** Means of simulated searches: the levels up to the first failure, and those that follow. */
const LEVELS = { brief: 3.8, full: 2.8 }
/** A change of the load takes effect after about this time, ms. */
const CHANGE_MS = 1500

/**
 * How long a capacity search will take. The limit is not known, but it changes only the number of brief levels.
 * @param loads with what is known about the length of visits.
 */
export function searchLengthText(plan: SearchPlan, input: SearchInputs, loads = new LevelLoads(plan)): Message {
  const { first, highest } = loads.range(input.fromRate, input.ceiling)
  const levelMs = (isBrief: boolean): number => {
    const { settleMs, measureMs } = phasesOfLevel(loads, input.holdMs, isBrief)
    return settleMs + measureMs + 2 * CHANGE_MS
  }
  const brief = Math.min(LEVELS.brief, 1 + Math.max(0, Math.log2(highest / first)))
  // The load falls once, and the target recovers.
  const searchMs = brief * levelMs(true) + loads.visitMs + LEVELS.full * levelMs(false)
  const ms = input.levels === undefined ? searchMs : input.levels.length * levelMs(false)
  const stepMs = ms < 60_000 ? 5000 : ms < 300_000 ? 15_000 : 60_000
  const time = formatDuration(Math.round(ms / stepMs) * stepMs)
  if (input.levels !== undefined) return msg('sweep.length', { time })
  return msg(loads.knowsVisits ? 'capacity.length' : 'capacity.length.unknownVisits', { time })
}
