import type { MessageData } from '../messages/message.ts'

/** Why the target got slow. It never changes the verdict. */
export interface Diagnosis {
  /** Missing if the load was constant. */
  curve?: LoadCurve
  /** At most three, the most likely cause first. */
  findings: Finding[]
  /** Only with a curve and thresholds. */
  held?: WithstoodLoad
}

/** Up to which load the thresholds held, in the unit of the curve. */
export interface WithstoodLoad {
  /** Null if they held at no load. */
  load: number | null
  /** The first threshold to be missed, and from which load. Null if none was, so the limit may be higher. */
  missed: (GoalName & { load: number }) | null
  /** Thresholds that can only be judged for the whole run. */
  notJudged: GoalName[]
  /** The load rose too fast to show its whole effect. */
  rough?: true
}

export interface GoalName {
  expression: string
  scenario?: string
}

/** The diagnosis of a capacity search. */
export interface SearchDiagnosis extends Diagnosis {
  /** The run with the highest rate, to which the series and times of the findings refer. */
  runId?: string
}

/** Throughput and response time over load. */
export interface LoadCurve {
  unit: 'req/s' | 'iter/s' | 'users'
  /** Rates are per second, but are shown per minute or hour. */
  shownPer?: 'm' | 'h'
  /** The step that the first finding names. All figures of the levels are then those of this step. */
  step?: string
  /** Set for a step, and if iterations take long. Throughput and errors then count requests. */
  counts?: 'requests'
  /** By rising load. `throughput`: successful iterations per second. `errors`: share from 0 to 1. Times are in ms. */
  levels: { load: number; throughput: number; p50: number | null; p95: number | null; errors: number }[]
  /** The load from which the target got slower or failed, and when the run reached it. */
  knee: { load: number; atMs: number } | null
  /** The highest rate that the target could handle, if the load went beyond it. */
  handled?: number
}

export interface Finding {
  /** The name of the rule, such as `pool` or `unknown`. */
  rule: string
  /** In English. */
  text: string
  sentence: MessageData
  /** The evidence, as indexes in `Monitoring.series`. If there is none, the chart of the finding is the load curve. */
  series: number[]
  /** The part of the run in which it was seen. */
  fromMs: number
  toMs: number
}
