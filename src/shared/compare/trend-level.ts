import type { Summary } from '../results/summary.ts'
import type { ComparedFigure } from './comparison.ts'
import { judgeChange } from './judge.ts'
import type { Measurements } from './measurements.ts'
import type { Metric } from './metrics.ts'

/** A run, or a part of it. */
export interface Observed {
  summary: Summary
  measured: Measurements
  /** See {@link judge}. */
  comparisons: number
  /** The figure as a comparison of the whole runs has it, which applies the tolerances. */
  comparedWith(earlier: Summary, metric: Metric): ComparedFigure
}

export interface LevelChange {
  verdict: 'worse' | 'better'
  /** The first run with the new level. */
  since: string
  /** The run that `since` was compared with: the first run of the previous level. */
  before: string
  from: number
  to: number
}

interface Candidate {
  run: Observed
  verdict: LevelChange['verdict']
}

/**
 * The present level of one figure, and the changes that led to it.
 *
 * Each run is compared with the first run of the level. Two runs in a row that are both worse or both better begin a
 * new level. The newest run needs no such confirmation, so that a regression is seen at once.
 */
export class Level<M extends Metric> {
  readonly metric: M
  #first: Observed
  readonly #changes: LevelChange[] = []
  /** The last judged run, if it was worse or better than the level. */
  #next: Candidate | null = null
  /** The last run, if it could not be judged. */
  #unjudged: Observed | null = null

  constructor(metric: M, first: Observed) {
    this.metric = metric
    this.#first = first
  }

  add(run: Observed): ComparedFigure {
    const judged = this.#judge(run)
    const figure = judged.verdict === 'worse' ? run.comparedWith(this.#first.summary, this.metric) : judged
    if (figure.moreErrors === true) return figure
    const { verdict } = figure
    this.#unjudged = verdict === 'not-judged' ? run : null
    // Too little data says nothing about the level.
    if (verdict === 'not-judged') return figure
    const last = this.#next
    this.#next = verdict === 'within-noise' || verdict === 'tolerated' ? null : { run, verdict }
    if (last === null || last.verdict !== verdict) return figure
    this.#changes.push(this.#changeTo(last))
    this.#first = last.run
    this.#next = null
    this.add(run)
    return figure
  }

  changes(): LevelChange[] {
    return this.#next === null ? this.#changes : [...this.#changes, this.#changeTo(this.#next)]
  }

  /** A first run that is too short or too unsteady would hide all later changes, so a later run can take its place. */
  #judge({ measured, comparisons }: Observed): ComparedFigure {
    const figure = judgeChange(this.metric, this.#first.measured, measured, comparisons)
    if (figure.verdict !== 'not-judged' || figure.moreErrors === true || this.#unjudged === null) return figure
    const again = judgeChange(this.metric, this.#unjudged.measured, measured, comparisons)
    if (again.verdict === 'not-judged') return figure
    this.#first = this.#unjudged
    this.#next = null
    return again
  }

  #changeTo({ run, verdict }: Candidate): LevelChange {
    return {
      verdict,
      since: run.summary.run.id,
      before: this.#first.summary.run.id,
      from: this.#first.measured.value(this.metric) ?? 0,
      to: run.measured.value(this.metric) ?? 0,
    }
  }
}
