import { OWN_METRIC_TYPES, type OwnMetricType } from '../../../shared/task/metric-types.ts'

/** `pm.metrics`: records a value of a custom metric. Postman does not have it. */
export type CodeMetrics = Record<OwnMetricType, (name: unknown, ...value: unknown[]) => void>

export function codeMetrics(record: (type: OwnMetricType, name: unknown, value: unknown) => void): CodeMetrics {
  const methods = OWN_METRIC_TYPES.map((type): [OwnMetricType, CodeMetrics[OwnMetricType]] => [
    type,
    // A value that is undefined, such as a missing field, must not count as 1.
    (name, ...values) => record(type, name, type === 'counter' && values.length === 0 ? 1 : values[0]),
  ])
  return Object.fromEntries(methods) as CodeMetrics
}
