import { roundedRate } from '../../../shared/format.ts'
import { isIncomplete, placeKey } from '../../../shared/results/more-steps.ts'
import type { ChartPoint, StepPoint, Summary } from '../../../shared/results/summary.ts'
import { stepRowsOf } from '../../../shared/results/views/step-rows.ts'
import { NO_STEP_POINT, stepAsSecond, stepsIn } from '../../../shared/results/views/step-seconds.ts'

/** The results of each step over time, as a report embeds them. */
export interface StepSeries {
  /** Length of one point, ms. */
  spanMs: number
  /**
   * By `placeKey`. A point has the mean rates of requests and failures, then the highest {@link TIMES} of its seconds.
   * It is empty without requests, and null if nothing is known.
   */
  steps: Record<string, (Values | null)[]>
}

type Values = (number | null)[]

const TIMES = ['p50', 'p95', 'p99', 'max'] as const
/** Points of one step, and of all together. The latter keeps them at about 250 KB. */
const [MIN_POINTS, MAX_POINTS, ALL_POINTS] = [10, 600, 10_000]

export function packStepSeries(summary: Summary): StepSeries {
  const places = stepRowsOf(summary).map(({ place }) => place)
  if (places.length === 0) return { spanMs: 1000, steps: {} }
  const lastMs = summary.points.at(-1)?.atMs ?? 0
  const limit = Math.max(MIN_POINTS, Math.min(MAX_POINTS, ALL_POINTS / places.length))
  const spanMs = 1000 * Math.max(1, Math.ceil(lastMs / 1000 / limit))
  const spans = Map.groupBy(summary.points, ({ atMs }) => Math.ceil(atMs / spanMs) - 1)
  const joined = Array.from({ length: Math.ceil(lastMs / spanMs) }, (_, i) => {
    const seconds = spans.get(i) ?? []
    const all = seconds.flatMap((second) => stepsIn(second, summary.scenarios !== undefined))
    const byPlace = Map.groupBy(all, ([place]) => placeKey(place))
    const cut = seconds.map(({ moreSteps = '' }) => moreSteps).filter((text) => text.includes('*'))
    return places.map((place) => {
      const own = (byPlace.get(placeKey(place)) ?? []).map(([, point]) => point)
      const isPartial = cut.some((text) => isIncomplete(text, place.scenario))
      return join(own, isPartial ? own.length : seconds.length)
    })
  })
  const series = places.map((place, i) => [placeKey(place), joined.map((span) => span[i] ?? null)] as const)
  return { spanMs, steps: Object.fromEntries(series.filter(([, points]) => points.some((one) => one?.length))) }
}

function join(points: readonly StepPoint[], seconds: number): Values | null {
  if (seconds === 0) return null
  if (points.every(({ completed }) => completed === 0)) return []
  const mean = (name: 'completed' | 'failed'): number =>
    roundedRate(points.reduce((sum, point) => sum + point[name], 0) / seconds)
  const highest = (name: (typeof TIMES)[number]): number | null =>
    points.reduce<number | null>((max, { [name]: ms }) => (ms === null ? max : Math.max(max ?? 0, ms)), null)
  return [mean('completed'), mean('failed'), ...TIMES.map(highest)]
}

export function unpackStepSeries({ spanMs, steps }: StepSeries, key: string): ChartPoint[] {
  return (steps[key] ?? []).flatMap((values, i) => {
    if (values === null) return []
    const [completed, failed, p50 = null, p95 = null, p99 = null, max = null] = values
    const step = { ...NO_STEP_POINT, completed: completed ?? 0, failed: failed ?? 0, p50, p95, p99, max }
    return stepAsSecond({ atMs: (i + 1) * spanMs, warmup: false, problems: [] }, step)
  })
}
