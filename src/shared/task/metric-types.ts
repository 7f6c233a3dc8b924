/** The types of custom metrics. They are apart from `own-metrics.ts`, because the declarations of the library include them. */

/** A `time` is a trend in ms. */
export const OWN_METRIC_TYPES = ['time', 'trend', 'counter', 'rate', 'gauge'] as const
export type OwnMetricType = (typeof OWN_METRIC_TYPES)[number]

export interface OwnMetric {
  name: string
  type: OwnMetricType
}
