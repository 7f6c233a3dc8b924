import { AppError, changingResult, problem, type Problem } from '../../../shared/errors.ts'
import { didYouMean } from '../../../shared/suggest.ts'
import { isClosed } from '../../../shared/task/load/load.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import {
  coversLogin,
  EACH_TRANSACTION,
  failsOnlyAtEnd,
  formatThreshold,
} from '../../../shared/task/thresholds/threshold.ts'
import { metricOfThreshold } from '../../../shared/task/thresholds/metric-table.ts'
import { ownMetricsOf } from '../../../shared/task/thresholds/own-metrics.ts'
import { parseThreshold } from '../../../shared/task/thresholds/threshold-parser.ts'
import { loginSteps } from '../../../shared/task/thresholds/login-steps.ts'
import { isRecord } from '../../../shared/records.ts'
import type { RunFlags } from '../sources/run-flags.ts'
import { parsePairs, type Fields, type RawTask } from '../sources/task-source.ts'
import { msg } from '../../../shared/messages/en/start.ts'
import type { Text } from '../../../shared/messages/message.ts'
import { parseWrittenTask } from '../../../shared/environments/written-task.ts'
import { requireParsed } from '../../../shared/task/schema/task-schema.ts'
import { mayHaveTransactions } from '../../../shared/task/steps/flow.ts'
import { workloadsIn } from '../../../shared/task/scenarios/scenarios.ts'
import { hasScenarios } from '../../../shared/task/parts.ts'
import { withTolerancesOf } from '../../../shared/task/scenarios/part-names.ts'
import { formatTolerance, tolerancesIn } from '../../../shared/task/thresholds/tolerance.ts'

/**
 * Returns the chosen scenario as a task of its own, without its start delay. Returns the whole task if none is chosen.
 * Throws AppError `bad-input` if there is no such scenario.
 * @param notes receives a note for each threshold that is left out.
 */
export function chosenScenario(spec: TaskSpec, name: string | undefined, notes: Problem[]): TaskSpec {
  if (name === undefined || !hasScenarios(spec)) return spec
  const scenarios = workloadsIn(spec)
  const names = scenarios.map((scenario) => scenario.name)
  const chosen = scenarios.find((scenario) => scenario.name === name)
  if (chosen === undefined)
    throw new AppError('bad-input', `The task has no scenario ${name}.`, { hint: didYouMean(name, names) })
  const { after: _after, startAfter: _, ...load } = chosen.spec.load
  const own = ownMetricsOf(chosen.spec).map((metric) => metric.name)
  const ofOthers = ownMetricsOf(spec).flatMap((metric) => (own.includes(metric.name) ? [] : metric.name))
  const ofTask = spec.thresholds.flatMap((expression) =>
    forScenario(expression, { ...chosen.spec, name, load }, [...names, ...ofOthers], notes),
  )
  const alone = {
    ...withTolerancesOf(asScenario(spec, name), chosen.spec),
    load,
    ...(spec.monitors && { monitors: spec.monitors }),
    thresholds: [...new Set([...chosen.spec.thresholds, ...ofTask])],
  }
  const { wholeThresholds: __, ...script } = { ...alone.script }
  return requireParsed(parseWrittenTask({ ...alone, ...(alone.script && { script }) }))
}

/** The tolerance of the chosen scenario becomes that of the run. */
function asScenario(spec: TaskSpec, scenario: string): TaskSpec {
  const all = tolerancesIn(spec.tolerances)
  const own = all.find(({ name }) => name === scenario)
  if (own === undefined) return spec
  const others = all.filter((one) => one !== own && one.name !== undefined)
  return { ...spec, tolerances: [{ percent: own.percent, ms: own.ms }, ...others].map(formatTolerance) }
}

/**
 * Adapts a task-level threshold to a run of just one scenario. Returns an empty list if it does not apply.
 * @param names of all scenarios, and of the metrics that only others record.
 */
function forScenario(expression: string, chosen: TaskSpec, names: readonly string[], notes: Problem[]): string[] {
  const parsed = parseThreshold(expression)
  if (!parsed.ok) return []
  const { step, ...threshold } = parsed.threshold
  const leftOut = (why: Text): [] => {
    notes.push(changingResult(problem(expression, why)))
    return []
  }
  if (step !== undefined && step !== chosen.name && names.includes(step)) return []
  if (threshold.metric === 'rate' && isClosed(chosen.load)) return leftOut(msg('start.thresholdOfRate'))
  if (step === chosen.name) return [formatThreshold(threshold)]
  if (step === EACH_TRANSACTION) {
    if (mayHaveTransactions(chosen)) return [expression]
    const logins = [...loginSteps(chosen)].filter(([, own]) => coversLogin(parsed.threshold, own))
    return logins.map(([name]) => formatThreshold({ ...threshold, step: name }))
  }
  if (metricOfThreshold(threshold)?.about !== 'load') return [expression]
  // What limits a status in all scenarios together also limits it in one.
  if (threshold.status !== undefined && !failsOnlyAtEnd(threshold)) return [expression]
  return leftOut(msg('start.thresholdOfAll'))
}

/**
 * Lets flags override the fields of scenarios. Flags change the fields of the task, and a scenario inherits only the
 * fields that it lacks. So each field that a flag has set is removed from all scenarios.
 * @param set the fields of `transport` that flags have set, and whether they have set `auth`.
 */
export function preferFlags(raw: RawTask, set: { transport: readonly string[]; auth: boolean }, flags: RunFlags): void {
  if (!isRecord(raw['scenarios'])) return
  const flagged = {
    transport: set.transport,
    vars: Object.keys(parsePairs(flags.var ?? [], '--var', 'variable', [])),
    tags: Object.keys(parsePairs(flags.tag ?? [], '--tag', 'tag', [])),
  }
  const replaced = [...(set.auth ? ['auth'] : []), ...(flags.abortOnFail ? ['abortOnFail'] : [])]
  const scenarios = Object.entries(raw['scenarios']).map(([name, scenario]) => {
    if (!isRecord(scenario)) return [name, scenario] as const
    const own = without(scenario, replaced)
    // A scenario that is meant to be anonymous must not get the credentials.
    if (scenario['auth'] === 'none') own['auth'] = 'none'
    for (const [field, keys] of Object.entries(flagged))
      if (isRecord(own[field])) own[field] = without(own[field], keys)
    return [name, own] as const
  })
  raw['scenarios'] = Object.fromEntries(scenarios)
}

function without(fields: Fields, keys: readonly string[]): Fields {
  return Object.fromEntries(Object.entries(fields).filter(([key]) => !keys.includes(key)))
}
