/** The types of the custom metrics of steps and code. `thresholds/own-metrics.ts` finds those of a task. */

/** A `time` is a trend in ms. */
export const OWN_METRIC_TYPES = ['time', 'trend', 'counter', 'rate', 'gauge'] as const
export type OwnMetricType = (typeof OWN_METRIC_TYPES)[number]

/** How many custom metrics a task with steps can name, and how many more names its code can compute in a run. */
export const MAX_OWN_METRICS = 100

export interface OwnMetric {
  name: string
  type: OwnMetricType
}
