import type { RateUnit } from '../format.ts'
import { rateUnitOf } from '../results/counting/figures/iterations.ts'
import type { Summary } from '../results/summary.ts'
import { scenarioAsRun } from '../results/scenarios/scenario-as-run.ts'
import { comparedParts, isUndecided, type ComparedPart } from './cannot-tell.ts'
import { whyNotCompared } from './baseline.ts'
import { compareRuns, type ComparableRun, type ComparedMetric } from './compare.ts'
import { comparisonsFor, notJudged } from './judge.ts'
import { measurementsOf, stepMeasurementsOf, metricFigure, type Measurements } from './measurements.ts'
import { STEP_METRICS, unitOf } from './metrics.ts'
import { isWholeRun, partKey, type PartName } from './part-name.ts'
import { serversOfSummary } from './run-servers.ts'
import { Level, type LevelChange, type Observed } from './trend-level.ts'
import type { LoadVariant } from '../task/load/load-variant.ts'
import { releaseIn } from '../results/release.ts'

/**
 * Tracks the figures of a task from run to run, and finds lasting changes.
 * Each figure of the run, of a scenario and of a step has its own level (`trend-level.ts`). Runs with a different path
 * or load form a separate series.
 */
export const TREND_METRICS = ['p50', 'p95', 'p99', 'rate', 'errors'] as const
export type TrendMetric = (typeof TREND_METRICS)[number]

/** The file `stampede.trend/1`. */
export interface Trend {
  /** Name of the environment of all its runs, if they have one. */
  environment?: string
  /** The profile and factor of all its runs, and those of the task's recent runs. Missing if none has any. */
  variant?: LoadVariant
  variants?: LoadVariant[]
  schema: 'stampede.trend/1'
  /** Oldest first. */
  runs: TrendRun[]
  /** Oldest first. */
  changes: TrendChange[]
  /** Changes of scenarios, steps and transactions, oldest first. Missing if there are none. */
  partChanges?: TrendChange[]
}

export interface TrendRun {
  id: string
  startedAt: string
  verdict: Summary['verdict']
  /** From the tags `release`, `version` or `git`; null without them. */
  release: string | null
  /** As in its summary; missing if they are not known. */
  servers?: string[]
  machine?: string
  /** Runs with the same number can be compared with each other. Null: the result is not trustworthy, and not judged. */
  series: number | null
  /** `errors`: share from 0 to 1. `rate`: per second. Others: ms. */
  values: Record<TrendMetric, number | null>
  /** Unit of `values.rate`. */
  unit: RateUnit
  shownPer?: 'm' | 'h'
  /** The figures that may or may not have changed with this run. Missing if there are none. */
  notJudged?: TrendMetric[]
  /** The number of such scenarios, steps and transactions. Missing if there are none. */
  partsNotJudged?: number
}

export interface TrendChange extends LevelChange, PartName {
  metric: TrendMetric
}

/** Whether at least two runs can be compared with each other. Otherwise a trend without changes says nothing. */
export function hasComparableRuns({ runs }: Trend): boolean {
  const series = runs.flatMap((run) => (run.series === null ? [] : [run.series]))
  return new Set(series).size < series.length
}

/** Builds a trend from runs that are added oldest first. Keeps only the full results that later comparisons need. */
export class TrendBuilder {
  readonly #runs: TrendRun[] = []
  readonly #series: Series[] = []

  /** @param group runs of different groups are never compared; see `serverGroups`. */
  add(run: ComparableRun, group = 0): void {
    const { summary, tags = {} } = run
    const release = releaseIn(tags)
    const { servers, machine } = serversOfSummary(summary)
    const isJudged = summary.verdict !== 'not-trustworthy' && summary.ledger.completed > 0
    this.#runs.push({
      id: summary.run.id,
      startedAt: summary.run.startedAt,
      verdict: summary.verdict,
      release,
      ...(servers.length > 0 && { servers: [...servers] }),
      ...(machine !== undefined && { machine }),
      ...(isJudged ? this.#place(summary, group) : { series: null }),
      values: Object.fromEntries(
        TREND_METRICS.map((metric) => [metric, metricFigure(metric, summary)]),
      ) as TrendRun['values'],
      unit: rateUnitOf(summary),
      ...(summary.rate.shownPer && { shownPer: summary.rate.shownPer }),
    })
  }

  result(): Trend {
    const places = new Map(this.#runs.map(({ id }, i) => [id, i]))
    const changes = this.#series
      .flatMap((series) => series.changes())
      .sort((a, b) => (places.get(a.since) ?? 0) - (places.get(b.since) ?? 0))
    const partChanges = changes.filter((change) => !isWholeRun(change))
    return {
      schema: 'stampede.trend/1',
      runs: [...this.#runs],
      changes: changes.filter(isWholeRun),
      ...(partChanges.length === 0 ? {} : { partChanges }),
    }
  }

  /** Adds a run to the series to which it belongs. */
  #place(summary: Summary, group: number): Pick<TrendRun, 'series'> & Undecided {
    const known = this.#series.findLastIndex(
      (one) =>
        one.group === group && whyNotCompared({ summary: one.first, spec: null }, { summary, spec: null }) === null,
    )
    const series = known === -1 ? this.#series.push(new Series(summary, group)) - 1 : known
    return { series, ...this.#series[series]!.add(summary) }
  }
}

type Undecided = Pick<TrendRun, 'notJudged' | 'partsNotJudged'>

/** Runs that can be compared with each other. */
class Series {
  readonly first: Summary
  readonly group: number
  readonly #parts = new Map<string, { part: PartName; levels: Level<TrendMetric>[] }>()

  constructor(first: Summary, group: number) {
    this.first = first
    this.group = group
  }

  add(summary: Summary): Undecided {
    const [whole, ...parts] = observe(summary).map((one) => ({ ...one.measured.part, metrics: this.#compare(one) }))
    const open = (whole?.metrics ?? []).filter(({ figures }) => figures[1]?.verdict === 'not-judged')
    const partsNotJudged = parts.filter(isUndecided).length
    return {
      ...(open.length === 0 ? {} : { notJudged: open.map(({ metric }) => metric) }),
      ...(partsNotJudged === 0 ? {} : { partsNotJudged }),
    }
  }

  changes(): TrendChange[] {
    return [...this.#parts.values()].flatMap(({ part, levels }) =>
      levels.flatMap((level) => level.changes().map((change) => ({ ...part, metric: level.metric, ...change }))),
    )
  }

  /** Compares a part with its levels. Returns nothing for a part that is new, and begins its levels. */
  #compare(observed: Observed): (ComparedMetric & { metric: TrendMetric })[] {
    const { part } = observed.measured
    const key = partKey(part) + String(part.includesPauses)
    const known = this.#parts.get(key)
    if (known !== undefined)
      return known.levels.map((level) => ({
        metric: level.metric,
        unit: unitOf(level.metric),
        figures: [notJudged(null), level.add(observed)],
      }))
    const metrics = TREND_METRICS.filter((metric) => part.step === undefined || STEP_METRICS.includes(metric))
    this.#parts.set(key, { part, levels: metrics.map((metric) => new Level(metric, observed)) })
    return []
  }
}

/** The whole run, then its scenarios and its steps. */
function observe(summary: Summary): Observed[] {
  const groups = [
    { run: summary, part: {} },
    ...(summary.scenarios ?? []).map(({ name }, i) => ({ run: scenarioAsRun(summary, i)!, part: { scenario: name } })),
  ]
  const steps = groups.flatMap(({ run, part }) => (run.steps.length > 1 ? stepMeasurementsOf(run, part) : []))
  const ofSteps = comparisonsFor(steps)
  const compared = new WeakMap<Summary, ComparedPart[]>()
  const partsSince = (earlier: Summary): ComparedPart[] =>
    comparedParts(compareRuns([earlier, summary].map((one) => ({ summary: one, spec: null }))))
  const observed = (measured: Measurements, comparisons: number): Observed => ({
    summary,
    measured,
    comparisons,
    comparedWith: (earlier, wanted) =>
      compared
        .getOrInsertComputed(earlier, partsSince)
        .find((part) => partKey(part) === partKey(measured.part))!
        .metrics.find(({ metric }) => metric === wanted)!.figures[1]!,
  })
  return [
    ...groups.map(({ run, part }) => observed(measurementsOf(run, part), groups.length)),
    ...steps.map((measured) => observed(measured, ofSteps)),
  ]
}
