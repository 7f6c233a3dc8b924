import { problem, type Problem } from '../../../errors.ts'
import { msg } from '../../../messages/en/own-metrics.ts'
import { joinPath } from '../../../plain-input.ts'
import { isRecord } from '../../../records.ts'
import { didYouMean, show } from '../../../suggest.ts'
import { isField } from '../../expressions/field-names.ts'
import { MAX_OWN_METRICS, OWN_METRIC_TYPES, type OwnMetric, type OwnMetricType } from '../../metric-types.ts'
import {
  hasFigure,
  isBuiltInMetric,
  metricUsesOf,
  ownMetricsOf,
  type WithMetrics,
} from '../../thresholds/own-metrics.ts'
import { nameProblem, partNamesOf } from '../../steps/metric-names.ts'
import type { StepSpec, TaskSpec } from '../../task.ts'
import { thresholdOf } from '../../thresholds/threshold-parser.ts'
import { formatStepName, type Threshold } from '../../thresholds/threshold.ts'
import { field, type Refuse } from './task-fields.ts'

/** Reads the `metrics` of steps, and checks the names of all custom metrics of a task. */

export const metricsField = field(readMetrics, {
  type: 'object',
  additionalProperties: { type: 'string', enum: [...OWN_METRIC_TYPES] },
  description:
    'Values of extract that are recorded as custom metrics, each with its type: time (a trend in ms), trend, counter, rate or gauge. Thresholds can name them.',
  examples: [{ backend: 'time' }],
})

function readMetrics(value: unknown, refuse: Refuse): Record<string, OwnMetricType> | undefined {
  if (!isRecord(value)) return refuse(msg('metric.notObject', { value: show(value) }), msg('metric.example'))
  const entries = Object.entries(value).map(([name, written]) => {
    const type = OWN_METRIC_TYPES.find((one) => one === written)
    if (type === undefined)
      refuse(msg('metric.typeUnknown', { value: show(written) }), didYouMean(String(written), OWN_METRIC_TYPES), [name])
    return [name, type!] as const
  })
  return entries.length === 0 ? undefined : Object.fromEntries(entries)
}

/**
 * A threshold on a statistic of an extracted value makes that value a metric: a time if the limit has a unit.
 * @param written the task before its thresholds got their canonical form, in which each such limit has a unit.
 */
export function withLimitedValues(spec: TaskSpec, written: Record<string, unknown>): TaskSpec {
  const ofWhole = limitedNames(spec, written)
  const writtenScenarios = isRecord(written['scenarios']) ? written['scenarios'] : {}
  const scenarios = Object.entries(spec.scenarios ?? {}).map(
    ([name, one]) => [name, one, [...ofWhole, ...limitedNames(one, writtenScenarios[name])]] as const,
  )
  if (ofWhole.length === 0 && scenarios.every(([, , limited]) => limited.length === 0)) return spec
  const parts = partNamesOf(spec)
  const changed = <T extends WithMetrics>(one: T, limited: readonly OwnMetric[]): T => {
    const unknown = limited.filter(({ name }) => !parts.includes(name) && !isField(name))
    if (one.steps === undefined || unknown.length === 0) return one
    const known = ownMetricsOf(spec).map(({ name }) => name)
    const added = unknown.filter(({ name }) => !known.includes(name) && !isBuiltInMetric(name))
    return { ...one, steps: one.steps.map((step) => withMetrics(step, added)) }
  }
  if (spec.scenarios === undefined) return changed(spec, ofWhole)
  const all = scenarios.flatMap(([, , limited]) => limited)
  const typed = (limited: readonly OwnMetric[]) => all.filter(({ name }) => limited.some((one) => one.name === name))
  return {
    ...spec,
    scenarios: Object.fromEntries(scenarios.map(([name, one, own]) => [name, changed(one, typed(own))])),
  }
}

function limitedNames({ thresholds = [] }: { thresholds?: string[] }, written: unknown): OwnMetric[] {
  const texts: unknown[] = isRecord(written) && Array.isArray(written['thresholds']) ? written['thresholds'] : []
  return thresholds.flatMap((expression, i) => {
    const threshold = thresholdOf({ expression })
    if (threshold?.step === undefined || !hasFigure('trend', threshold)) return []
    const text = texts[i] ?? expression
    const isPlain = /\d\s*$/.test((isRecord(text) ? Object.values(text) : [text]).join())
    return [{ name: threshold.step, type: isPlain ? 'trend' : 'time' }]
  })
}

function withMetrics(step: StepSpec, limited: readonly OwnMetric[]): StepSpec {
  const own = limited.filter(({ name }) => Object.hasOwn(step.extract ?? {}, name))
  if (own.length === 0) return step
  const isTime = (name: string): boolean => own.some((one) => one.name === name && one.type === 'time')
  const added = Object.fromEntries(own.map(({ name }) => [name, isTime(name) ? 'time' : 'trend'] as const))
  return { ...step, metrics: { ...step.metrics, ...added } }
}

/** @param spec canonical, with its scenarios. */
export function metricProblems(spec: TaskSpec): Problem[] {
  const uses = metricUsesOf(spec)
  if (uses.length === 0) return []
  const parts = partNamesOf(spec)
  const workloads = [
    ['', spec] as const,
    ...Object.entries(spec.scenarios ?? {}).map(([name, one]) => [`${joinPath('scenarios', name)}.`, one] as const),
  ]
  const listed = workloads.flatMap(([at, { steps = [] }]) =>
    steps.flatMap((step, i) =>
      Object.keys(step.metrics ?? {}).map((name) => ({ name, step, path: `${at}steps[${i}].metrics.${name}` })),
    ),
  )
  const unextracted = listed.flatMap(({ name, step: { extract = {} }, path }) => {
    const names = Object.keys(extract).filter((one) => !isField(one))
    if (names.includes(name)) return []
    const hint = names.length === 0 ? msg('metric.example') : didYouMean(name, names)
    return [problem(path, msg('metric.notExtracted', { name: show(name) }), hint)]
  })
  const metrics = ownMetricsOf(spec)
  const ofNames = metrics.flatMap(({ name, type }) => {
    const path = listed.findLast((one) => one.name === name)?.path ?? ''
    const other = uses.find((one) => one.name === name && one.type !== type)?.type
    const refused = other ? msg('metric.twoTypes', { name: show(name), type, other }) : nameProblem(name, parts)
    return refused === null ? [] : [problem(path, refused, msg('metric.rename'))]
  })
  const tooMany = problem('', msg('metric.tooMany', { most: MAX_OWN_METRICS }), msg('metric.fewerNames'))
  return [...unextracted, ...ofNames, ...(metrics.length > MAX_OWN_METRICS ? [tooMany] : [])]
}

const CONDITIONS = { time: 'p95<100ms', trend: 'p(95)<30', counter: 'count>100', rate: 'rate>0.95', gauge: 'value>0' }

/** Reports a threshold on a figure that its metric does not have. */
export function figureProblems(path: string, threshold: Threshold, { name, type }: OwnMetric): Problem[] {
  if (hasFigure(type, threshold)) return []
  const example = `${formatStepName(name)}: ${CONDITIONS[type]}`
  return [
    problem(path, msg('metric.noFigure', { name: show(name), type }), msg('metric.thresholdExample', { example })),
  ]
}
