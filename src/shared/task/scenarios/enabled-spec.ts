import { joinPath } from '../../plain-input.ts'
import type { LoadSpec, ScenarioSpec, TaskSpec } from '../task.ts'
import { partNamedBy } from '../thresholds/group-duration.ts'
import { ownMetricsOf, type WithMetrics } from '../thresholds/own-metrics.ts'
import { parseThreshold } from '../thresholds/threshold-parser.ts'
import { enabledSteps, hasDisabledSteps, type WrittenPaths } from '../steps/enabled-steps.ts'
import { mayHaveTransactions, transactionsIn } from '../steps/flow.ts'
import { codePart, fileParts } from '../steps/steps.ts'
import { withOwnAuth } from '../request/auth-texts.ts'
import { providesAuth } from './scenarios.ts'
import { AppError } from '../../errors.ts'
import { msg } from '../../messages/en/flow.ts'
import type { Message } from '../../messages/message.ts'
import { EACH_TRANSACTION } from '../thresholds/threshold.ts'
import { flowCode } from '../code.ts'
import { hasScenarios, namedScenarios, scenarioNamed } from '../parts.ts'
import { withTolerancesOf } from './part-names.ts'

/**
 * The task as it is executed: without its disabled scenarios, blocks and steps, and without their thresholds and tolerances. A task
 * that has none is returned as it is.
 * @param paths is filled with the places where the remaining parts are written.
 */
export function enabledSpec(spec: TaskSpec, paths: WrittenPaths = new Map()): TaskSpec {
  return withTolerancesOf(spec, enabledParts(spec, paths))
}

function enabledParts(spec: TaskSpec, paths: WrittenPaths): TaskSpec {
  if (!hasScenarios(spec)) return enabledWorkload(spec, paths)
  const all = namedScenarios(spec)
  if (!all.some(([, scenario]) => scenario.disabled !== undefined || hasDisabledSteps(scenario))) return spec
  const kept = all.flatMap(([name, { disabled, ...scenario }]): [string, ScenarioSpec][] => {
    if (disabled === true) return []
    const own: WrittenPaths = new Map()
    const left = enabledWorkload(scenario, own)
    const at = joinPath('scenarios', name)
    for (const [path, written] of own) paths.set(`${at}.${path}`, `${at}.${written}`)
    return [[name, { ...left, load: afterEnabled(left.load, spec) }]]
  })
  const gone = all.flatMap(([name, { disabled }]) => (disabled === true ? [name] : []))
  if (mayHaveTransactions(spec) && !mayHaveTransactions({ ...spec, scenarios: Object.fromEntries(kept) }))
    gone.push(EACH_TRANSACTION)
  const recorded = metricNames({ ...spec, scenarios: Object.fromEntries(kept) })
  gone.push(...metricNames(spec).filter((name) => !recorded.includes(name)))
  const { load, request = spec.request } = kept[0]?.[1] ?? spec
  const thresholds = thresholdsWithout(gone, spec.thresholds, paths)
  // Scenarios without a login do not send its token, also if they are the only ones left.
  const logins = all.filter(([, scenario]) => providesAuth(scenario, spec))
  const task = logins.length > 0 && logins.every(([name]) => gone.includes(name)) ? withOwnAuth(spec, 'none') : spec
  return { ...task, load, request, thresholds, scenarios: Object.fromEntries(kept) }
}

/** Instead of a disabled scenario, a load waits for those that this one would have waited for. */
function afterEnabled({ after, ...load }: LoadSpec, task: TaskSpec): LoadSpec {
  const awaited = new Set(after)
  const isDisabled = (name: string): boolean => scenarioNamed(task, name)?.disabled === true
  for (const name of awaited)
    if (isDisabled(name)) for (const earlier of scenarioNamed(task, name)!.load.after ?? []) awaited.add(earlier)
  const enabled = [...awaited].filter((name) => !isDisabled(name))
  return enabled.length === 0 ? load : { ...load, after: enabled }
}

/** Like {@link enabledSpec}, but names the thresholds that are left out, so that no run passes without them unnoticed. */
export function withoutDisabled(spec: TaskSpec, warn?: (text: Message) => void): TaskSpec {
  const enabled = enabledSpec(spec)
  const kept = new Set(writtenThresholds(enabled))
  const skipped = writtenThresholds(spec).filter((threshold) => !kept.has(threshold))
  if (skipped.length > 0) warn?.(msg('disabled.thresholds', { thresholds: skipped.join(', ') }))
  return enabled
}

/** The thresholds of a task and its scenarios. Those of a scenario begin with its name. */
export function writtenThresholds(task: TaskSpec): string[] {
  const ofScenarios = namedScenarios(task).flatMap(([name, scenario]) =>
    (scenario.thresholds ?? []).map((threshold) => `${name}: ${threshold}`),
  )
  return [...task.thresholds, ...ofScenarios]
}

/** Throws AppError `bad-input` if the scenario that the user has chosen is disabled. */
export function requireEnabled(task: TaskSpec, name: string | undefined): void {
  if (name !== undefined && scenarioNamed(task, name)?.disabled === true)
    throw new AppError('bad-input', msg('disabled.scenario', { name }))
}

function enabledWorkload<T extends ScenarioSpec>(workload: T, paths: WrittenPaths): T {
  if (!hasDisabledSteps(workload)) return workload
  const left: T = { ...workload, ...enabledSteps(workload, paths) }
  const names = new Set(measuredNames(left))
  const gone = measuredNames(workload).filter((name) => !names.has(name))
  if (mayHaveTransactions(workload) && !mayHaveTransactions(left)) gone.push(EACH_TRANSACTION)
  if (left.thresholds !== undefined) left.thresholds = thresholdsWithout(gone, left.thresholds, paths)
  if (left.steps?.[0] !== undefined) left.request = left.steps[0].request
  if (logsIn(workload) && !logsIn(left)) delete left.relogin
  return left
}

function logsIn({ steps = [] }: ScenarioSpec): boolean {
  return steps.some(({ once }) => once === 'user')
}

function metricNames(task: WithMetrics): string[] {
  return ownMetricsOf(task).map(({ name }) => name)
}

function measuredNames(workload: ScenarioSpec): string[] {
  const { steps = [], flow = [] } = workload
  return [
    ...metricNames(workload),
    ...steps.flatMap(({ name }) => [name, codePart(name)]),
    ...flowCode({ flow }).map(({ name }) => codePart(name)),
    ...transactionsIn(flow),
    ...fileParts(steps),
  ]
}

function thresholdsWithout(gone: readonly string[], thresholds: readonly string[], paths: WrittenPaths): string[] {
  const kept: string[] = []
  for (const [i, expression] of thresholds.entries()) {
    const parsed = parseThreshold(expression)
    if (parsed.ok && gone.some((name) => name === partNamedBy(parsed.threshold.step))) continue
    paths.set(`thresholds[${kept.length}]`, `thresholds[${i}]`)
    kept.push(expression)
  }
  return kept
}
