import { fromBase64, toBase64 } from '../../base64.ts'
import type { SeriesThreshold } from '../../task/thresholds/threshold.ts'
import { ValueHistogram } from '../value-histogram.ts'

export type SavedStatistics = [index: number, last: number, histogram: string][]

/** The values so far of the series that thresholds limit, by index. */
export class SeriesStatistics {
  readonly #series = new Map<number, { last: number; values: ValueHistogram }>()

  constructor(saved: SavedStatistics = []) {
    for (const [index, last, histogram] of saved) {
      const values = new ValueHistogram()
      values.mergeEncoded(fromBase64(histogram))
      this.#series.set(index, { last, values })
    }
  }

  record(index: number, value: number): void {
    const values = this.#series.get(index)?.values ?? new ValueHistogram()
    values.record(value)
    this.#series.set(index, { last: value, values })
  }

  of(index: number, statistic: SeriesThreshold['statistic']): number | null {
    const series = this.#series.get(index)
    if (series === undefined) return null
    if (statistic === 'last') return series.last
    return typeof statistic === 'number' ? series.values.percentile(statistic) : series.values[statistic]
  }

  save(): SavedStatistics {
    return [...this.#series].map(([index, { last, values }]) => [index, last, toBase64(values.encode())])
  }
}
