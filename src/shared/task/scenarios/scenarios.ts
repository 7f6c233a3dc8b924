import { withInheritedCode } from '../code-parts.ts'
import { settableBy } from '../code/code-mentions.ts'
import { valuesOfAuth } from '../values/used-values.ts'
import { withOwnAuth } from '../request/auth-texts.ts'
import { dataForScenario } from '../stored/large-texts.ts'
import type { ScenarioSpec, TaskSpec } from '../task.ts'
import { onlyWorkload, type NamedWorkload, type Workload } from '../workload.ts'
import { abortRulesOf, type AbortRules } from '../thresholds/abort-rules.ts'
import { withoutMonitors } from './without-monitors.ts'
import { fieldOwner } from '../expressions/field-names.ts'
import { mergedHeaders } from '../request/header-name.ts'
import { outsideOfScenarios, hasScenarios } from '../parts.ts'

/** Longest name of a task. */
const NAME_CHARACTERS = 200

/**
 * Expands a task into its workloads: one for each scenario, or else the task itself with an empty name. Only those of
 * scenarios can have `load.after` and `load.startAfter`.
 */
export function workloadsIn(whole: TaskSpec): NamedWorkload[] {
  if (!hasScenarios(whole)) return [{ name: '', spec: onlyWorkload(whole) }]
  const { scenarios = {}, data, tolerances: _, ...task } = withoutMonitors(whole)
  const logsIn = (scenario: ScenarioSpec): boolean => providesAuth(scenario, task)
  // Like the steps before a login, scenarios without one do not send its token.
  const withoutLogin = Object.values(scenarios).some(logsIn) ? withOwnAuth(task, 'none') : task
  return Object.entries(scenarios).map(([name, scenario], i) => {
    const rows = dataForScenario(data, i, scenario.code)
    return {
      name,
      spec: {
        ...workloadOf(logsIn(scenario) ? task : withoutLogin, name, scenario),
        ...(rows === undefined ? {} : { data: rows }),
      },
    }
  })
}

/** A task as its run is judged: its workloads, and the fields that apply to all of them together. */
export interface ExpandedTask extends Pick<Workload, 'thresholds' | 'abortOnFail' | 'script' | 'monitors'> {
  workloads: readonly NamedWorkload[]
  abortRules: AbortRules
}

export function expandedTask(task: TaskSpec): ExpandedTask {
  return { ...outsideOfScenarios(task), workloads: workloadsIn(task), abortRules: abortRulesOf(task) }
}

/** Whether a scenario extracts a value that the authentication of its task needs, or has code that may set it. */
export function providesAuth(scenario: ScenarioSpec, task: Pick<TaskSpec, 'auth' | 'code'>): boolean {
  const needed = valuesOfAuth(task.auth).map(fieldOwner)
  if (needed.length === 0 || scenario.steps === undefined) return false
  const isExtracted = scenario.steps.some(({ extract = {} }) => needed.some((name) => Object.hasOwn(extract, name)))
  const whole = withInheritedCode(scenario, task)
  const declared = Object.values(whole.code?.variables ?? {}).flatMap((scope) => Object.keys(scope))
  return isExtracted || needed.some((name) => declared.includes(name) || settableBy(whole)(name))
}

function workloadOf(task: TaskSpec, name: string, { script, auth, ...own }: ScenarioSpec): Workload {
  return {
    ...withOwnAuth(task, auth),
    ...own,
    name: `${task.name}: ${name}`.slice(0, NAME_CHARACTERS).trimEnd().toWellFormed(),
    checks: [...(own.checks ?? []), ...task.checks],
    thresholds: own.thresholds ?? [],
    tags: { ...task.tags, ...own.tags },
    ...(own.headers && { headers: mergedHeaders(task.headers, own.headers) }),
    ...merged('vars', task.vars, own.vars),
    ...merged('draw', task.draw, own.draw),
    ...(own.code && { code: { ...task.code, ...own.code } }),
    ...(task.script === undefined
      ? {}
      : {
          script: {
            ...task.script,
            scenario: name,
            ...script,
            wholeThresholds: task.thresholds,
            ...merged('env', task.script.env, script?.env),
          },
        }),
  } as Workload
}

/** Values of the task and of the scenario; those of the scenario replace others of the same name. */
function merged<K extends string, T>(
  key: K,
  shared: Record<string, T> | undefined,
  own: Record<string, T> | undefined,
): Partial<Record<K, Record<string, T>>> {
  return shared === undefined && own === undefined
    ? {}
    : ({ [key]: { ...shared, ...own } } as Record<K, Record<string, T>>)
}

/** The task as a user would write it: without the `load` and `request` that only repeat its first scenario. */
export function withoutRepeatedScenario(spec: TaskSpec): Omit<TaskSpec, 'load' | 'request'> {
  const { load: _, request: __, ...written } = spec
  return hasScenarios(spec) ? written : spec
}
