import { usedByCode } from '../code/code-mentions.ts'
import { ANY } from '../code/code-uses.ts'
import { parseExtraction } from '../expressions/extraction.ts'
import { OWN_METRIC_TYPES, type OwnMetric, type OwnMetricType } from '../metric-types.ts'
import type { ScenarioSpec, TaskSpec } from '../task.ts'
import { K6_METRICS } from './k6-metrics.ts'
import { metricNamed } from './metric-table.ts'
import { EACH_TRANSACTION, type Threshold } from './threshold.ts'
import { stepsInTask } from '../parts.ts'

/**
 * The custom metrics of a task with steps. A step records the values of its `extract` that `metrics` lists, and code calls
 * `pm.metrics`. Their thresholds are those of a k6 script's metrics:
 *
 *     time     backend: p95<100ms · backend: mean<40ms
 *     trend    items: p95<30 · items: avg>2 · items: min>-20      (the canonical form of these also ends in `ms`)
 *     counter  orders: count>100 · orders: rate>5                 (per second)
 *     rate     cached: rate>0.95 · cached: rate>95%
 *     gauge    stock: value>0
 */

type Recording = Pick<ScenarioSpec, 'steps' | 'flow' | 'code'>
/** A task or a scenario. */
export type WithMetrics = Recording & { scenarios?: TaskSpec['scenarios'] }

/** The metrics that steps list or that code names literally, also in scenarios. Each name comes once, with its first type. */
export function ownMetricsOf(task: WithMetrics): OwnMetric[] {
  const all = metricUsesOf(task)
  return all.filter(({ name }, i) => all.findIndex((one) => one.name === name) === i)
}

/** Like {@link ownMetricsOf}, but a name comes once for each of its uses. */
export function metricUsesOf(task: WithMetrics): OwnMetric[] {
  const ofSteps = stepsInTask(task).flatMap(({ metrics = {} }) =>
    Object.entries(metrics).map(([name, type]) => ({ name, type })),
  )
  return [...ofSteps, ...metricsOfCode(task)]
}

/**
 * The counters that are 0 until they count, so that a threshold can allow none: those that code names literally, and those
 * whose extraction may find nothing. Any other has a value for each response, so without one it was not measured.
 */
export function countersFromZero(task: WithMetrics): string[] {
  const ofSteps = stepsInTask(task).flatMap(({ metrics = {}, extract = {} }) =>
    Object.keys(metrics).filter((name) => metrics[name] === 'counter' && mayFindNothing(extract[name] ?? '')),
  )
  return [...ofSteps, ...metricsOfCode(task).flatMap(({ name, type }) => (type === 'counter' ? name : []))]
}

function mayFindNothing(expression: string): boolean {
  const parsed = parseExtraction(expression)
  return parsed.ok && (parsed.extraction.otherwise ?? parsed.extraction.keeps) !== undefined
}

function metricsOfCode(task: WithMetrics): OwnMetric[] {
  return usedByCode(task, 'metrics').flatMap((use) => {
    const type = OWN_METRIC_TYPES.find((one) => use.startsWith(`${one} `))
    return type === undefined ? [] : [{ name: use.slice(type.length + 1), type }]
  })
}

/** For example `backend: 40 ms (time)`. The same in every language. */
export function recordedText({ name, type, value }: OwnMetric & { value: number }): string {
  return `${name}: ${type === 'rate' ? value === 1 : value}${type === 'time' ? ' ms' : ''} (${type})`
}

/** Whether code may record metrics whose names only the run shows. */
export function computesMetricNames(task: WithMetrics): boolean {
  return usedByCode(task, 'metrics').includes(ANY)
}

/** Such a name can stand in a threshold and in all outputs. */
export function isMetricName(name: string): boolean {
  return /^[\p{L}\p{N}_](?:[\p{L}\p{N}_ ./-]{0,98}[\p{L}\p{N}_./-])?$/u.test(name)
}

export function isBuiltInMetric(name: string): boolean {
  return (
    (K6_METRICS as readonly string[]).includes(name) ||
    // Tasks of 0.5.0 may record a `goodput` of their own.
    (metricNamed(name)?.name === name && name !== 'goodput') ||
    name === EACH_TRANSACTION ||
    name.startsWith('stampede_')
  )
}

/** Whether a metric of this type has the figure that a threshold limits. */
export function hasFigure(type: OwnMetricType, threshold: Threshold): boolean {
  if (type === 'time' || type === 'trend') return threshold.metric === 'response' && threshold.status === undefined
  if (threshold.metric !== 'custom') return false
  return threshold.figure === 'value' ? type === 'gauge' : type === 'counter' || type === threshold.figure
}
