import type { ComparisonTextKey } from '../locales/comparison.ts'
import type { Words } from '../locales/words.ts'
import type { Comparison } from './compare.ts'
import { metricRows, type FigureRow } from './part-rows.ts'

export interface FigureTable {
  rows: FigureRow[]
  title: string
  /** Its runs are the columns. */
  comparison: Comparison
}

/** The tables of a comparison: one for the whole run, and one for each scenario. */
export function comparisonTables(whole: Comparison, words: Words<ComparisonTextKey>): FigureTable[] {
  return [whole, ...comparisonsOfScenarios(whole)].map((comparison) => ({
    title: comparison.runs[0]?.name ?? '',
    comparison,
    rows: metricRows(comparison.metrics, words),
  }))
}

/** The comparison of each scenario that all runs have, in the form of a comparison of runs. */
export function comparisonsOfScenarios({
  scenarios = [],
  steps = [],
  cannotTell: _,
  ...whole
}: Comparison): Comparison[] {
  return scenarios.map(({ name, ...compared }) => ({
    ...whole,
    ...compared,
    runs: whole.runs.map((run) => ({ ...run, name, targetRate: null })),
    steps: steps.flatMap(({ scenario, ...step }) => (scenario === name ? step : [])),
    warnings: [],
    differences: [],
  }))
}
