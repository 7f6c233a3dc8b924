import type { OwnMetricType } from '../../../../shared/task/metric-types.ts'
import { metricParts, type ThresholdRow } from '../checks/threshold-form.ts'
import { transactionNames } from './flow-form.ts'
import type { ExtractRow } from './extract-form.ts'
import type { StepForm, StepsForm } from './step-form.ts'

/** The extracted values that are recorded as metrics, and the thresholds that name them. */

/** A task without scenarios has its steps itself. */
export type MeasuredForm = StepsForm & { scenarios: readonly (StepsForm & { name: string })[] }

/** The metrics of some steps, by name. A value that one of the thresholds names is a time, unless it has a type. */
export function metricsOf(workload: StepsForm, thresholds: readonly ThresholdRow[]): Map<string, OwnMetricType> {
  const parts = partNames(workload)
  const named = new Set(thresholds.map(nameIn).filter((name) => !parts.includes(name)))
  const rows = valuesOf(workload).filter((row) => row.name.trim() !== '')
  return new Map([
    ...rows.flatMap(({ name }) => (named.has(name.trim()) ? [[name.trim(), 'time'] as const] : [])),
    ...rows.flatMap(({ name, metric }) => (metric === undefined ? [] : [[name.trim(), metric] as const])),
  ])
}

/** Its thresholds go with it. Their lists are replaced, so that the editor asks the user about them. */
export function removeValue(task: MeasuredForm, step: StepForm, row: ExtractRow): void {
  const own = thresholdsOfValue(task, row)
  for (const holder of [task, ...task.scenarios])
    if (holder.thresholds.some((one) => own.includes(one)))
      holder.thresholds = holder.thresholds.filter((one) => !own.includes(one))
  step.extract.splice(step.extract.indexOf(row), 1)
}

/** Those of the value's scenario and of the task that name it, and can mean nothing else. */
export function thresholdsOfValue(task: MeasuredForm, row: ExtractRow, name = row.name.trim()): ThresholdRow[] {
  const isRival = (other: ExtractRow): boolean => other.metric !== undefined || row.metric === undefined
  const workloads = task.scenarios.length === 0 ? [task] : task.scenarios
  const about = ({ thresholds }: StepsForm, within: readonly StepsForm[], others: string[]): ThresholdRow[] => {
    const rivals = within.flatMap(valuesOf).filter((one) => one !== row && isRival(one))
    const names = [...others, ...within.flatMap(partNames), ...rivals.map((one) => one.name.trim())]
    return name === '' || names.includes(name) ? [] : thresholds.filter((one) => nameIn(one) === name)
  }
  const scenario = task.scenarios.find((one) => valuesOf(one).includes(row))
  const ofTask = about(
    task,
    workloads,
    task.scenarios.map((one) => one.name),
  )
  return [...(scenario === undefined ? [] : about(scenario, [scenario], [])), ...ofTask]
}

function valuesOf({ steps, stepwise }: StepsForm): ExtractRow[] {
  return stepwise ? steps.flatMap(({ extract }) => extract) : []
}

function partNames({ steps, flow }: StepsForm): string[] {
  return [...steps.map(({ name }) => name), ...transactionNames(flow)]
}

function nameIn({ metric }: ThresholdRow): string {
  return metricParts(metric).name
}
