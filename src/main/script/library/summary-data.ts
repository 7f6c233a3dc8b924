/** The data that k6 gives to `handleSummary()`, as far as reports use it. */
export interface SummaryData {
  root_group: SummaryGroup
  metrics: Record<string, SummaryMetric>
  options?: { summaryTrendStats?: string[]; summaryTimeUnit?: string }
  state?: { testRunDurationMs?: number }
}

export interface SummaryGroup {
  /** Empty for the root group. */
  name: string
  checks: SummaryCheck[]
  groups: SummaryGroup[]
}

export interface SummaryCheck {
  name: string
  passes: number
  fails: number
}

export interface SummaryMetric {
  type: 'counter' | 'gauge' | 'rate' | 'trend'
  contains: 'default' | 'time' | 'data'
  values: Record<string, number>
  /** Keyed by the threshold's expression, e.g. `p(95)<200`. */
  thresholds?: Record<string, { ok: boolean }>
}
