import { formatDuration } from '../duration.ts'
import { msg } from '../messages/en/capacity.ts'
import type { Message } from '../messages/message.ts'
import type { SearchPlan } from '../task/running/search-plan.ts'
import { LevelLoads } from './level-loads.ts'
import { ENOUGH } from './level-result.ts'
import { PATIENCE, phasesOfLevel } from './level-test.ts'

/** How long a capacity search will take, as far as that can be told before its start. */

type Range = readonly [least: number, most: number]

export interface SearchInputs {
  holdMs: number
  fromRate?: number | undefined
  ceiling?: number | undefined
}

/** The levels that double the load if the limit is 2 to 32 times the first one, and those that narrow it down. */
const DOUBLING: Range = [2, 6]
const NARROWING: Range = [2, 5]
/** Near the limit, slow responses make a visit longer than its pauses. */
const SLOW_VISIT = 1.5
/** The nodes prepare the run, and a target that has failed is checked, in about this time. */
const SHORT_PHASE_MS = 3000

/** For a search that finds a limit. Of a script, the length of a visit is not known and counts as 0. */
export function searchLength(plan: SearchPlan, input: SearchInputs): { levels: Range; ms: Range } {
  const loads = new LevelLoads(plan)
  const { first, highest } = loads.range(input.fromRate, input.ceiling)
  const toHighest = 1 + Math.max(0, Math.ceil(Math.log2(highest / first)))
  const timeOf = (levels: number, slowness: number, mayWait: boolean): number => {
    const visitMs = slowness * loads.visitMs
    const { settleMs, measureMs } = phasesOfLevel({ loginMs: loads.loginMs, visitMs }, input.holdMs)
    const visits = Math.min(first, highest) * (measureMs / (plan.by === 'users' ? visitMs : 1000))
    const levelMs = slowness * loads.rampMs + settleMs + measureMs * (mayWait && visits < ENOUGH.inAll ? PATIENCE : 1)
    // Every second level or so fails, and the target then recovers. At the end, the last visits finish.
    return levels * levelMs + Math.floor(levels / 2) * (visitMs + SHORT_PHASE_MS) + visitMs
  }
  const levels = (end: 0 | 1): number => Math.min(DOUBLING[end], toHighest) + NARROWING[end]
  return { levels: [levels(0), levels(1)], ms: [timeOf(levels(0), 1, false), timeOf(levels(1), SLOW_VISIT, true)] }
}

export function searchLengthText(plan: SearchPlan, input: SearchInputs): Message {
  const { levels, ms } = searchLength(plan, input)
  const stepMs = ms[0] < 60_000 ? 5000 : 60_000
  const time = (rounded: number): string => formatDuration(Math.max(1, rounded) * stepMs)
  const most = ms[1] < 60_000 ? time(Math.ceil(ms[1] / stepMs)) : formatDuration(Math.ceil(ms[1] / 60_000) * 60_000)
  const values = { least: time(Math.floor(ms[0] / stepMs)), most, few: levels[0], many: levels[1] }
  return msg(plan.spec.script === undefined ? 'capacity.length' : 'capacity.length.script', values)
}
