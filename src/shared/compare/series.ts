import type { SeriesInfo } from '../results/monitoring.ts'
import type { Summary } from '../results/summary.ts'
import { seriesFigures, type SeriesFigures } from '../results/views/series-figures.ts'

/** A series of the target in each run. It is never judged: more CPU or memory is neither better nor worse. */
export interface ComparedSeries extends SeriesInfo {
  /** Null for a run that has no value. `index` refers to that run's `Monitoring.series`. */
  runs: ((SeriesFigures & { index: number }) | null)[]
}

/** The series that have a value in any of the runs. */
export function compareSeries(summaries: readonly Pick<Summary, 'monitoring' | 'points'>[]): ComparedSeries[] {
  const found = new Map<string, ComparedSeries>()
  for (const [run, { monitoring, points }] of summaries.entries())
    for (const [index, info] of (monitoring?.series ?? []).entries()) {
      const figures = seriesFigures(points, index)
      if (figures === null) continue
      const key = JSON.stringify([info.monitor, info.subject, info.name, info.unit])
      const series: ComparedSeries = found.get(key) ?? { ...info, runs: summaries.map(() => null) }
      series.runs[run] = { index, ...figures }
      found.set(key, series)
    }
  return [...found.values()]
}
