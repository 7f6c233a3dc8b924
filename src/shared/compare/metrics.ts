/** The figures of runs that are compared. A separate module, so that reports need not bundle the comparison code. */
export const METRICS = [
  'rate',
  'errors',
  'min',
  'mean',
  'p50',
  'p75',
  'p90',
  'p95',
  'p99',
  'p99.9',
  'p99.99',
  'max',
] as const
export type Metric = (typeof METRICS)[number]
