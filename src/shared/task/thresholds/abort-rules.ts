import { scenarioName } from '../script.ts'
import type { TaskSpec } from '../task.ts'
import { divideThresholds, joinThresholds, type Thresholds } from './scenario-thresholds.ts'
import { convertedCondition, writtenThresholds } from './written-thresholds.ts'
import { hasScenarios } from '../parts.ts'

/** What the options of a script say about thresholds that stop its run. */
export interface AbortRules {
  /** From when each threshold with `abortOnFail` may stop the run, ms, by its canonical form. */
  afterMs: ReadonlyMap<string, number>
  /**
   * Only some thresholds have `abortOnFail`, or one has a delay. Otherwise `abortOnFail` of the task says the same as the
   * script, and users can switch it off there.
   */
  isDetailed: boolean
}

/** k6 evaluates thresholds for the first time after 2 s. */
const FIRST_EVALUATION_MS = 2000

/** The master asks for the rules of a run several times per second. */
const known = new WeakMap<TaskSpec, AbortRules>()

export function abortRulesOf(spec: TaskSpec): AbortRules {
  return known.getOrInsertComputed(spec, () => rulesIn(thresholdsOfRun(spec)))
}

/** Whether any threshold can stop the run. */
export function mayAbort(spec: TaskSpec): boolean {
  return spec.abortOnFail === true || abortRulesOf(spec).isDetailed
}

export function rulesIn(thresholds: unknown): AbortRules {
  const afterMs = new Map<string, number>()
  let isDetailed = false
  for (const [metric, conditions] of writtenThresholds(thresholds)) {
    for (const condition of conditions) {
      const converted = convertedCondition(metric, condition)
      if (converted.length > 0 && condition.abortAfterMs !== 0) isDetailed = true
      if (condition.abortAfterMs === null) continue
      const ms = Math.max(FIRST_EVALUATION_MS, condition.abortAfterMs)
      for (const one of converted) afterMs.set(one, Math.min(ms, afterMs.get(one) ?? ms))
    }
  }
  return { afterMs, isDetailed: isDetailed && afterMs.size > 0 }
}

/** The thresholds of the script that this run judges: as the parent of scenarios, as one of them, or by itself. */
function thresholdsOfRun(task: TaskSpec): Thresholds {
  const { script } = task
  if (script?.options === undefined) return {}
  const isScenario = script.wholeThresholds !== undefined
  const names = Object.keys(Object(script.options['scenarios']) as object)
  const { whole, ofScenarios } = divideThresholds(script.options['thresholds'], names, isScenario || hasScenarios(task))
  if (hasScenarios(task)) return whole
  return joinThresholds(isScenario ? {} : whole, ofScenarios[scenarioName(script)])
}
