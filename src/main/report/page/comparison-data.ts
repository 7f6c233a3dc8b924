import { cdfOf, LISTED_SHARES, timeOfShare, type Cdf } from '../../../shared/charts/cdf.ts'
import { latencySteps } from '../../../shared/charts/line-steps.ts'
import { hasEstimates, widePoints } from '../../../shared/charts/wide-points.ts'
import type { FullComparison } from '../../../shared/compare/comparison.ts'
import type { Catalog, Language } from '../../../shared/messages/message.ts'
import { Histogram } from '../../../shared/results/histogram.ts'
import type { Point, Summary } from '../../../shared/results/summary.ts'
import { joinSeconds } from './data.ts'
import type { PackedSeries } from './monitored-data.ts'

/** The data embedded in a comparison report. It is enough to render the report in both languages. */
export interface ComparisonData {
  schema: 'stampede.comparison-report/1'
  version: string
  comparison: FullComparison
  /** For each run, its percentiles over time. */
  lines: RunLine[]
  /** For each run, the series of the target that have a chart. */
  monitored: PackedSeries[]
  /** `runs` lists the indexes of the runs that have a distribution. */
  distribution: Cdf & { runs: number[]; /** For each of `LISTED_SHARES`, ms per run. */ times: (number | null)[][] }
  /** The texts of its messages in each language. */
  texts: Record<Language, Catalog>
  language: Language
  /** ms since the epoch. */
  madeAt: number
  /** IANA time zone of the times shown. */
  zone: string
}

export interface RunLine extends Record<LineStat, (number | null)[]> {
  /** The corners of the line, in ms since the start of the run. A value of null interrupts it. */
  atMs: number[]
  isEstimated: boolean
}

/** The percentiles that are drawn over time. */
export const LINE_STATS = ['p50', 'p99'] as const
export type LineStat = (typeof LINE_STATS)[number]

export function lineOf(points: readonly Point[]): RunLine {
  const { spanMs, joined } = joinSeconds(points)
  const wide = widePoints(points, { range: { fromMs: 0, toMs: points.at(-1)?.atMs ?? 0 } })
  const steps = wide.spanMs > spanMs ? latencySteps(wide.points, wide.spanMs) : latencySteps(joined, spanMs)
  const isEstimated = wide.spanMs > spanMs && hasEstimates(wide.points)
  const column = (stat: LineStat): (number | null)[] =>
    steps.map(({ point }) => (point?.[stat] == null ? null : Number(point[stat].toPrecision(4))))
  return { atMs: steps.map(({ x }) => x), p50: column('p50'), p99: column('p99'), isEstimated }
}

export function distributionOf(summaries: readonly Pick<Summary, 'histogram'>[]): ComparisonData['distribution'] {
  const known = summaries.flatMap(({ histogram }, run) =>
    histogram === undefined ? [] : [{ run, histogram: Histogram.decode(Uint8Array.fromBase64(histogram)) }],
  )
  const histograms = known.map(({ histogram }) => histogram).filter(({ count }) => count > 0)
  const { x, shares } = cdfOf(histograms, 200)
  return {
    x: x.map((ms) => Number(ms.toPrecision(4))),
    shares: shares.map((column) => column.map((share) => Number(share.toFixed(5)))),
    runs: known.filter(({ histogram }) => histogram.count > 0).map(({ run }) => run),
    times: LISTED_SHARES.map((share) => histograms.map((histogram) => timeOfShare(histogram, share))),
  }
}
