import { seriesCharts, type SeriesChart } from '../../../shared/charts/series-charts.ts'
import type { Language } from '../../../shared/messages/message.ts'
import type { SeriesUnit } from '../../../shared/task/signals.ts'
import type { Finding } from '../../../shared/results/diagnosis.ts'
import type { SeriesInfo } from '../../../shared/results/monitoring.ts'
import type { SeriesFigures } from '../../../shared/results/views/series-figures.ts'
import { seriesSource, seriesValue } from '../../../shared/results/views/series-text.ts'

export interface SeriesRow {
  index: number
  /** For example `Pool size (shop · orders)`. Not escaped. */
  label: string
  unit: SeriesUnit
  isLimit: boolean
}

/** The charts of the series, beginning with the evidence of the findings. */
export function evidenceFirst(
  series: readonly SeriesInfo[],
  language: Language,
  findings: readonly Finding[] = [],
): SeriesChart[] {
  const charts = seriesCharts(series, language)
  const evidence = findings.flatMap((finding) => chartsOfFinding(finding, charts))
  return [...new Set([...evidence, ...charts])]
}

export function chartsOfFinding({ series }: Finding, charts: readonly SeriesChart[]): SeriesChart[] {
  return series.flatMap((wanted) => charts.filter(({ lines }) => lines.some(({ index }) => index === wanted)))
}

/** The series as rows of a table, in the order of their charts. */
export function seriesRows(
  series: readonly SeriesInfo[],
  language: Language,
  findings: readonly Finding[] = [],
): SeriesRow[] {
  return evidenceFirst(series, language, findings).flatMap((chart) =>
    chart.lines.map(({ name, ...line }) => ({ ...line, label: `${name} (${seriesSource(chart)})`, unit: chart.unit })),
  )
}

/** For example `12.0 ms / 85.0 ms`. */
export function meanAndMax(figures: SeriesFigures | null, unit: SeriesUnit, language: Language): string {
  return figures === null
    ? '–'
    : [figures.mean, figures.max].map((value) => seriesValue(value, unit, language)).join(' / ')
}
