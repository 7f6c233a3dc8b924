import type { RatePeriod, RateUnit } from '../format.ts'
import type { MessageData } from '../messages/message.ts'
import type { Preparation } from '../task/preparation.ts'
import type { SearchBy } from '../task/running/search-plan.ts'
import type { SearchDiagnosis } from './diagnosis.ts'
import type { SeriesInfo } from './monitoring.ts'
import type { ThresholdResult } from './summary.ts'

/**
 * Capacity: the highest load that a target keeps up with, and at which all thresholds of a task are met. A search tests one level of load after another.
 * A sweep is a search whose levels are given. A level is a total of virtual users, or of iterations per second. Fields named `rate` hold either.
 */

/** Result of testing one level. `untrusted`: it says nothing about the target, see {@link OwnLimit}. */
export type HoldOutcome = 'held' | 'failed' | 'untrusted'

/**
 * A limit of the test instead of the target. `pool`: of the users or iterations at a rate. `accounts`: rows that users
 * keep. `rows`: unique rows. `script`: it throws although all responses are good.
 */
export type OwnLimit = 'generator' | 'pool' | 'connections' | 'max-rate' | 'accounts' | 'rows' | 'script'

/** Result of a search. */
export interface CapacityBounds {
  /** Highest level that passed, and keeps a margin from the limit; null if none passed. */
  holds: number | null
  /** Lowest level above `holds` at which the target failed; null if there is none. */
  failsAt: number | null
  /** Why the search did not try higher levels; null while it is running. */
  limitedBy: 'target' | 'ceiling' | OwnLimit | null
}

/** The test of one level. The optional fields are missing until it is judged, and if it has not measured them. */
export interface CapacityHold {
  rate: number
  /** The measured part of the level is stored as a run. Until then, this is the run that sends the load of the search. */
  runId: string
  /** Null while it is running, and if it was stopped. */
  outcome: HoldOutcome | null
  /** Set if the outcome is `untrusted`. */
  limit?: OwnLimit
  /** The reason for the verdict at this level; null while it is being measured. */
  sentence: MessageData | null
  /** Set if it has passed a brief measurement, which only shows the way to the limit. */
  isBrief?: true
  /** Set if the target has fallen behind: how the response times have risen, ms. */
  behind?: { fromMs: number; toMs: number }
  /** Set if no request got a response. */
  noResponse?: true
  /** Answered iterations per second. */
  achievedRate: number | null
  /** Successful iterations per second, or successes of `CapacityView.counted`. */
  throughput?: number
  /** The most held connections that were open at once. */
  connections?: number
  /** If it has failed and some users got no connection: how many had one. */
  onlyConnected?: number
  /** The requests that have passed all their checks: per second, and their share, 0–1. */
  goodput?: { perSecond: number; share: number }
  /** How many responses the times are of. */
  responses?: number
  /** Only for a language model. */
  model?: ModelFigures
  /** Percentiles of the response time, ms. */
  p50: number | null
  p95?: number | null
  p99: number | null
  /** Share of failed iterations, 0–1. */
  errorRate: number | null
  /** Those of the task, then those of its scenarios. */
  thresholds?: LevelThreshold[]
  /** Only for the answer and the lowest level that failed: the steps and transactions, and the series of the monitors. */
  steps?: { name: string; requests: number; errorRate: number | null; p50: number | null; p95: number | null }[]
  monitored?: (SeriesInfo & { mean: number; max: number })[]
}

/** From `StreamResult`. Times are in ms, and lengths are the mean tokens of one request. Null: not measured. */
export type ModelFigures = Record<
  | `${'firstText' | 'tokenGap'}P${50 | 95}`
  | 'speedP50'
  | 'tokenRate'
  | 'promptTokenRate'
  | 'promptLength'
  | 'answerLength',
  number | null
>

/** All that a search has sent and got, also while its levels settled. */
export interface SearchTotal {
  requests: number
  tokens?: number
  promptTokens?: number
}

export type LevelThreshold = ThresholdResult & { scenario?: string }

export interface CapacityProgress {
  phase: 'starting' | 'recovering' | 'settling' | 'measuring' | 'finishing'
  /** Estimates for the present level and for the whole search, ms. */
  levelLeftMs: number
  leftMs: number
  /** No limit is known yet, so `leftMs` is a minimum. */
  isMinimum: boolean
  /** How long the whole search is expected to take. It changes only once, if the first visit had to tell its length. */
  estimate?: MessageData
}

/** A capacity search as shown by screens and the command line. */
export interface CapacityView {
  id: string
  taskId: string
  taskName: string
  /** Name of the environment in which the task is executed, if any. */
  environment?: string
  preparation?: Preparation
  target: string
  by: SearchBy
  /** Only for a sweep: its loads, from the lowest to the highest. */
  levels?: number[]
  /** The task's own load, if it is known in the terms of `by`. */
  planned?: number
  /** Unit of all rates in this view. */
  unit: RateUnit
  /** The period in which to show them. */
  shownPer?: RatePeriod
  /** The transaction, step or scenario whose number the task sets as a goal. */
  counted?: string
  thresholds: string[]
  /** The shortest measurement of the level that is the answer, ms. */
  holdMs: number
  status: 'running' | 'finished' | 'stopped' | 'failed'
  startedAt: number
  holds: CapacityHold[]
  /** The level being tested; null when the search has ended. */
  rate: number | null
  /** Only while it is running. */
  progress?: CapacityProgress
  bounds: CapacityBounds
  /** Current progress, or the result. */
  sentence: MessageData
  /** In a search by users: what a user of each scenario does. */
  visits?: MessageData[]
  /** What to keep in mind when reading the result. */
  notes?: MessageData[]
  /** Set when the load has ended. */
  total?: SearchTotal
  /** Set at the end, if at least two levels were tested. */
  diagnosis?: SearchDiagnosis
}

/** The command that makes such a search. */
export function searchKind(search: { levels?: unknown } | undefined): 'capacity' | 'sweep' {
  return search?.levels === undefined ? 'capacity' : 'sweep'
}
