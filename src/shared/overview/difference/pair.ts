import { cannotTellOf } from '../../compare/cannot-tell.ts'
import type { ComparedMetric, Comparison, ComparedResult, FullComparison } from '../../compare/comparison.ts'
import { partKey, type PartName } from '../../compare/part-name.ts'
import type { StepRow } from '../../results/views/step-rows.ts'
import { shortNames } from '../parts.ts'

/** The first run of a comparison, and one of the others. */
export interface Pair extends Pick<Comparison, 'comparable' | 'metrics' | 'cannotTell' | 'tolerances'> {
  scenarios: NonNullable<Comparison['scenarios']>
  /** Those that at least one of the two runs has executed. */
  steps: NonNullable<Comparison['steps']>
  results: [before: ComparedResult, after: ComparedResult]
  /** The steps and transactions that each run has executed. */
  rows: [before: StepRow[], after: StepRow[]]
  /** These, and those that its task has but no user has reached. */
  planned: [before: StepRow[], after: StepRow[]]
  /** Empty for the whole run. */
  nameOf: (part: PartName) => string
}

/** @param run the place of the later run, from 1. */
export function pairOf(comparison: FullComparison, run: number): Pair {
  const both = <T>(of: (place: number) => T): [T, T] => [of(0), of(run)]
  const narrowed = <T extends { metrics: ComparedMetric[] }>(part: T): T => ({
    ...part,
    metrics: part.metrics.map((metric) => ({ ...metric, figures: both((place) => metric.figures[place]!) })),
  })
  const planned = both((place) => comparison.stepResults?.[place] ?? [])
  const rows = both((place) => (comparison.stepResults?.[place] ?? []).filter(({ count }) => count > 0))
  const parts = {
    metrics: narrowed(comparison).metrics,
    scenarios: (comparison.scenarios ?? []).map(narrowed),
    steps: (comparison.steps ?? [])
      .map(narrowed)
      .filter(({ metrics }) => metrics.some(({ figures }) => figures.some(({ value }) => value !== null))),
  }
  const nameOf = shortNames([...parts.steps, ...rows.flat()])
  return {
    ...parts,
    ...cannotTellOf(parts),
    comparable: comparison.comparable,
    tolerances: comparison.tolerances,
    results: both((place) => comparison.results[place]!),
    rows,
    planned,
    nameOf: (part) => nameOf(onlyStepOf(part, planned.flat()) ?? part),
  }
}

export function rowOfPart(rows: readonly StepRow[], part: PartName): StepRow | undefined {
  const key = partKey(part)
  return rows.find((row) => partKey(row) === key)
}

/** The only step of a scenario is judged as that scenario, but is named as in the result of a run. */
function onlyStepOf({ scenario, step }: PartName, rows: readonly StepRow[]): PartName | undefined {
  if (scenario === undefined || step !== undefined) return undefined
  const own = rows.filter((row) => row.scenario === scenario)
  return new Set(own.map(partKey)).size === 1 ? own[0] : undefined
}
