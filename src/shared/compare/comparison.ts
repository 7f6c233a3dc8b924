import type { ShownUnit } from '../format.ts'
import type { MessageData } from '../messages/message.ts'
import type { Outcome, Remark } from '../results/ending.ts'
import type { ErrorGroup, Summary, ThresholdResult } from '../results/summary.ts'
import type { RowMetric } from './metrics.ts'
import type { PartName } from './part-name.ts'
import type { SpecDifference } from './spec-differences.ts'
import type { StepRow } from '../results/views/step-rows.ts'
import type { ComparedSeries } from './series.ts'
import type { Tolerance } from '../task/thresholds/tolerance.ts'

/** `tolerated`: worse by more than the noise, but within the tolerance. */
export type Change = 'better' | 'worse' | 'tolerated' | 'within-noise' | 'not-judged'

/** A figure of one run compared with that of the first run. */
export interface ComparedFigure {
  value: number | null
  /**
   * Relative change: 0.31 means 31 % more. For errors, the difference of the shares. Null for the first run, and if a
   * value is missing.
   */
  change: number | null
  /**
   * Size that a change must exceed to be significant, in the same unit as `change`; null if there is too little data.
   */
  noise: number | null
  verdict: Change
  /** Set if it is not judged because even a doubling of the value could be chance. */
  unsteady?: true
  /** Set if it is not judged because it only looks better: many more requests have failed. */
  moreErrors?: true
  /** Set if it is not judged because it may only look worse: many more requests had failed before. */
  fewerErrors?: true
  /** Set if it is not judged because a change says nothing about the target, as for the size of a basket. */
  unrated?: true
}

export interface ComparedMetric {
  metric: RowMetric
  /** `share` is from 0 to 1. Empty for a trend of a script that is not one of times. */
  unit: 'ms' | '/s' | 'iter/s' | 'share' | ''
  /** The rate is shown per minute or hour. */
  shownPer?: 'm' | 'h' | undefined
  figures: ComparedFigure[]
}

export interface ComparedRun {
  id: string
  name: string
  startedAt: string
  method: string
  target: string
  targetRate: number | null
  durationMs: number
  verdict: Summary['verdict']
  /** Missing unless a tag names it. */
  release?: string
  /** Missing without tags. */
  tags?: Record<string, string>
}

/** The comparison file `stampede.comparison/1`: several runs compared with the first of them. */
export interface Comparison {
  schema: 'stampede.comparison/1'
  runs: ComparedRun[]
  /** Whether the figures can be compared. If not, no change is rated as better or worse. */
  comparable: boolean
  /** Why the runs cannot be compared, and other remarks. */
  warnings: MessageData[]
  differences: SpecDifference[]
  metrics: ComparedMetric[]
  /** The overall result of all runs and figures, including scenarios and steps. See also `cannotTell`. */
  verdict: 'better' | 'worse' | 'tolerated' | 'within-noise' | 'not-comparable'
  /** Those of the last run, which apply to all. That of the whole run comes first. */
  tolerances: Tolerance[]
  /** The scenarios that all runs have. Missing if there are none. */
  scenarios?: ComparedScenario[]
  /** Steps, transactions and a script's request names, also those of scenarios. Missing if there are none. */
  steps?: ComparedStep[]
  /** For each run, all results of its steps, including those that are not judged. Missing without several steps. */
  stepResults?: StepRow[][]
  /** What the monitors have seen. It has no effect on the verdict. Missing without monitors. */
  series?: ComparedSeries[]
  /**
   * If this is set, `within-noise` does not mean that nothing has changed. `all`: no response time could be judged.
   * `some`: a step, a scenario or a figure that may have changed a lot could not be judged.
   */
  cannotTell?: 'all' | 'some'
}

/** How one of the compared runs ended, and at what load. */
export interface ComparedResult {
  outcome: Outcome
  /** The highest number of users and the highest target rate that it has reached. */
  load: Record<'users' | 'rate', { amount: number; varies: boolean } | null>
  /** Of the rate in `load`. */
  unit: ShownUnit
  /** Per second. Set only if the run fell short of its target rate. */
  shortRate?: { achieved: number; target: number }
  /** Set if the whole run was stopped before its planned end. */
  stoppedAtMs?: number
  environment?: string
  thresholds: (ThresholdResult & { scenario?: string })[]
  /** The most frequent first. */
  errors: Omit<ErrorGroup, 'samples' | 'firstAtMs'>[]
  /** Why the run ended as it did, unless its thresholds explain that; then its warnings. */
  cautions: Remark[]
  /** Among more than two runs: what holds for this run and the first one alone. */
  withFirst?: Pick<Comparison, 'comparable' | 'warnings'>
}

/** A comparison as users get it. The report of a run leaves `results` out of the comparison with its baseline. */
export interface FullComparison extends Comparison {
  /** One for each of `runs`. */
  results: ComparedResult[]
}

export type ComparedScenario = Pick<Comparison, 'comparable' | 'metrics' | 'verdict' | 'cannotTell'> & { name: string }

/** The values of a step are null for a run that did not execute it. */
export interface ComparedStep extends PartName {
  metrics: ComparedMetric[]
  verdict: Change
}
