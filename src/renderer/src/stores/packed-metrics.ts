import { metricsIn, type MeasuredPoint, type MetricLine } from '../../../shared/charts/metric-charts.ts'
import type { OwnMetric } from '../../../shared/task/metric-types.ts'

/** The custom metrics of a block of seconds, in columns. */
export class PackedMetrics {
  readonly all: readonly OwnMetric[]
  readonly #columns: Map<string, Partial<Record<MetricLine, Float32Array>>>

  constructor(points: readonly MeasuredPoint[]) {
    this.all = metricsIn(points)
    this.#columns = new Map(
      this.all.map(({ name }) => {
        const own = points.map(({ metrics }) => metrics?.find((one) => one.name === name))
        const column = (line: MetricLine): Float32Array => Float32Array.from(own, (one) => one?.[line] ?? NaN)
        return [
          name,
          { value: column('value'), ...(own.some((one) => one?.p95 !== undefined) && { p95: column('p95') }) },
        ]
      }),
    )
  }

  at(name: string, line: MetricLine, index: number): number | null {
    const value = this.#columns.get(name)?.[line]?.[index] ?? NaN
    return Number.isNaN(value) ? null : value
  }
}
