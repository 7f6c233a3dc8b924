import { formatDuration } from '../duration.ts'
import { parseWrittenTask } from './written-task.ts'
import { AppError, changingResult, problem, type Problem } from '../errors.ts'
import { msg } from '../messages/en/start.ts'
import { isOwnLoad, tagsWith, variantName, variantOf, type LoadVariant } from '../task/load/load-variant.ts'
import { durationInMs } from '../task/load/load.ts'
import { workloadsIn } from '../task/scenarios/scenarios.ts'
import { scenarioName } from '../task/script.ts'
import type { LoadSpec, ScenarioSpec, TaskSpec } from '../task/task.ts'
import { metricOfThreshold } from '../task/thresholds/metric-table.ts'
import { parseThreshold } from '../task/thresholds/threshold-parser.ts'
import { failsOnlyAtEnd, holds } from '../task/thresholds/threshold.ts'
import { visitLength } from '../task/workload/visit-length.ts'
import { hasSeveralStarts, mapLimits, peakOfLimit } from '../task/steps/rate-limits.ts'
import { profileLimit, profileLoads, shortestMs } from '../task/variants/profiles.ts'
import { scaledLoad } from '../task/variants/scale.ts'
import { withLoadOptions } from '../task/variants/script-options.ts'
import { mapScenarios, mapTaskAndScenarios, scenariosOrTask } from '../task/parts.ts'

interface WithWarnings {
  spec: TaskSpec
  warnings: Problem[]
}

/**
 * Gives a task the load of a profile and a factor. The result is checked as if it had been written that way, and gets
 * the warnings of the new load instead of those of the old. Throws AppError `bad-input`.
 */
export function applyVariant({ spec: own, warnings }: WithWarnings, variant: LoadVariant): WithWarnings {
  const tagged = { ...own, tags: tagsWith(own.tags, variant) }
  // A task that was copied from a run still has the tags of that run.
  if (isOwnLoad(variant)) return { spec: isOwnLoad(variantOf(own)) ? own : tagged, warnings }
  const notes: Problem[] = []
  const [loads, { profile: name, scale = 1 }] = [loadsOf(own, variant, notes), variant]
  const loaded = withLoads(tagged, loads)
  const workloads = workloadsIn(loaded).map((one) => one.spec)
  const limited = mapLimits(loaded, (limit, key) => {
    const shaped = profileLimit(limit, loads, { name, scale })
    if (name === undefined || shaped.stages === undefined || !hasSeveralStarts(key, workloads)) return shaped
    notes.push(problem('', msg('variant.steadyLimit', { name: key })))
    const { stages: _, ...settings } = shaped
    return { ...settings, rate: peakOfLimit(shaped) }
  })
  const spec = withFittingThresholds(limited, variant, notes)
  const parsed = parseWrittenTask(spec)
  if (!parsed.ok)
    throw new AppError('bad-input', msg('variant.refused', { name: variantName(variant) }), {
      problems: parsed.problems,
    })
  const [before, after] = [parseWrittenTask(own).warnings, parsed.warnings]
  const has = (list: Problem[], { message }: Problem): boolean => list.some((one) => one.message === message)
  const kept = warnings.filter((one) => has(after, one) || !has(before, one))
  return { spec, warnings: [...kept, ...after.filter((one) => !has(before, one)), ...notes] }
}

function loadsOf(task: TaskSpec, { profile: name, scale = 1, duration }: LoadVariant, notes: Problem[]): LoadSpec[] {
  const specs = workloadsIn(task).map(({ spec }) => spec)
  if (name === undefined) return specs.map(({ load }) => scaledLoad(load, scale))
  const workloads = specs.map((spec) => ({ load: spec.load, visitMs: visitMsOf(spec) }))
  const durationMs = duration === undefined ? null : durationInMs(duration)
  const neededMs = shortestMs(name, Math.max(...workloads.map(({ visitMs }) => visitMs)))
  if (durationMs !== null && durationMs < neededMs)
    notes.push(problem('', msg('variant.tooShort', { duration: formatDuration(Math.ceil(neededMs / 1000) * 1000) })))
  return profileLoads(workloads, { name, scale, durationMs })
}

/** Of a script, only the pauses that are written as numbers are known. */
function visitMsOf(spec: TaskSpec): number {
  if (spec.script === undefined) return visitLength(spec)!.ms
  const pauses = Object.values(spec.script.modules).flatMap((text) => [...text.matchAll(/\bsleep\((\d*\.?\d+)\)/g)])
  return pauses.reduce((sum, [, seconds]) => sum + 1000 * Number(seconds), 0)
}

function withLoads(task: TaskSpec, loads: readonly LoadSpec[]): TaskSpec {
  const { script } = task
  const changes = scenariosOrTask(task).map(([name, { load }], i) => ({
    name: name || scenarioName(script ?? {}),
    before: load,
    after: loads[i]!,
  }))
  return {
    ...mapScenarios(task, (scenario, _, i) => ({ ...scenario, load: loads[i]! })),
    load: loads[0]!,
    ...(script && { script: withLoadOptions(script, changes) }),
  }
}

function withFittingThresholds(task: TaskSpec, variant: LoadVariant, notes: Problem[]): TaskSpec {
  const leftOut = new Set<string>()
  const fitted = <T extends Pick<ScenarioSpec, 'thresholds'>>(part: T): T => {
    for (const one of part.thresholds ?? []) if (needsOwnLoad(one, variant)) leftOut.add(one)
    return { ...part, ...(part.thresholds && { thresholds: part.thresholds.filter((one) => !leftOut.has(one)) }) }
  }
  const spec = mapTaskAndScenarios(task, fitted)
  if (leftOut.size > 0)
    notes.push(
      changingResult(problem('thresholds', msg('variant.thresholds', { thresholds: [...leftOut].join(', ') }))),
    )
  return spec
}

/** Whether even a perfect target could miss a threshold, because less or more is sent than it expects. */
function needsOwnLoad(expression: string, { profile, scale = 1 }: LoadVariant): boolean {
  const parsed = parseThreshold(expression)
  if (!parsed.ok) return false
  const { threshold } = parsed
  if (threshold.metric === 'monitor' || !('unit' in threshold)) return false
  const { unit, operator, limit, status } = threshold
  const isLower = scale < 1 || profile === 'smoke'
  if (operator.startsWith('<')) {
    const limitsLoad = metricOfThreshold(threshold)?.about === 'load' && status === undefined
    return limitsLoad && (scale > 1 || (profile !== undefined && profile !== 'smoke'))
  }
  // A share cannot be above 1, so this is the rate of a counter.
  if (threshold.metric === 'custom' && threshold.figure === 'rate') return isLower && !holds(1, operator, limit)
  if (!failsOnlyAtEnd(threshold)) return false
  // "At least once" applies to any load.
  return unit === '' ? (isLower || profile !== undefined) && !holds(1, operator, limit) : isLower && limit > 0
}
