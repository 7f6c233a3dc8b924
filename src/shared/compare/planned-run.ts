import { roundedRate } from '../format.ts'
import { msg } from '../messages/en/results.ts'
import type { Message } from '../messages/message.ts'
import { measuredMs } from '../results/run-length.ts'
import { scenarioAsRun } from '../results/scenarios/scenario-as-run.ts'
import type { Summary } from '../results/summary.ts'
import { targetOf } from '../results/verdict/summarize.ts'
import { levelsOf, peakUsers, plannedIterations } from '../task/load/load.ts'
import { plannedRate, sendingEndMs } from '../task/load/run-rates.ts'
import type { TaskSpec } from '../task/task.ts'
import { taskLoad } from '../task/workload/task-load.ts'
import type { ComparableRun } from './compare.ts'
import { obstaclesOfBase, otherPlans, otherScenarios, type Plan } from './obstacles.ts'
import { differenceOf, scenarioOf } from './other-load.ts'
import { hasScenarios } from '../task/parts.ts'
import { workloadsIn } from '../task/scenarios/scenarios.ts'

/** Why a run of this task could not be compared with its baseline, as far as its plan tells. Null if it may be. */
export function whyNotPlannedAlike(base: ComparableRun, spec: TaskSpec): Message | null {
  const tasks = hasScenarios(spec) ? workloadsIn(spec) : undefined
  const [obstacle] = [...obstaclesOfBase(base.summary), ...otherScenarios([base.summary, { scenarios: tasks }])]
  if (obstacle !== undefined || tasks === undefined) return obstacle ?? otherPlan(base.summary, base.spec, spec)
  for (const { name, spec: own } of tasks) {
    const place = base.summary.scenarios!.findIndex((one) => one.name === name)
    const sentence = otherPlan(scenarioAsRun(base.summary, place)!, scenarioOf(base, name)!.spec, own)
    if (sentence !== null) return msg('verdict.scenario', { name, sentence })
  }
  return null
}

function otherPlan(base: Summary, ofBase: TaskSpec | null, spec: TaskSpec): Message | null {
  const { load } = taskLoad(spec)
  const endMs = sendingEndMs(load, null)
  // Only the run shows when such a load begins or ends.
  const isTimed = spec.load.after === undefined && (load.model === 'open' || plannedIterations(load) === null)
  const target = isTimed ? plannedRate(load, null, load.warmupMs, endMs) : null
  const planned: Plan = {
    run: { ...targetOf(spec), model: load.model, ...(load.model === 'closed' && { users: peakUsers(load) }) },
    rate: { target: target && roundedRate(target) },
  }
  // Which seconds count as warm-up also depends on the other scenarios, so the course is then left to the run.
  const isAllMeasured = load.warmupMs === 0 && measuredMs(base) === base.run.durationMs
  const course = { durationMs: endMs, ...(isTimed && isAllMeasured && { plan: levelsOf(load, endMs) }) }
  return (
    otherPlans(base, [planned])[0] ??
    differenceOf({ summary: base, spec: ofBase }, { summary: { run: course, points: [] }, spec })
  )
}
