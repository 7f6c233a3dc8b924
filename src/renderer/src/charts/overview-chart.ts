import { computed, type ComputedRef } from 'vue'
import { heightOn } from '../../../shared/charts/latency-scale.ts'
import {
  overviewChart,
  type OverviewChart,
  type OverviewInput,
  type OverviewLane,
  type OverviewLine,
} from '../../../shared/charts/overview-chart.ts'
import type { Inset, PlotBox } from '../../../shared/charts/plot-box.ts'
import { useText } from '../locales/use-text.ts'
import { reuseEqual } from '../../../shared/reuse-equal.ts'
import type { RunCharts } from './run-charts.ts'
import { goalsOfSelection, unitOfSelection } from './selected-part.ts'

/** The lanes of load, response time and errors, for the run or its selected part. */
export function useOverviewChart(charts: RunCharts): ComputedRef<OverviewChart> {
  const { t } = useText()
  // The view is replaced every second, but a long run is drawn less often. These change only with their values.
  const endMs = computed(() => (charts.live.value ? null : charts.view.value.elapsedMs))
  const unit = computed(() => unitOfSelection(charts).shown)
  const plan = computed<[number, number][]>((before) => reuseEqual(before, charts.planned.value.plan))
  const thresholds = computed<OverviewInput['thresholds']>((before) => reuseEqual(before, goalsOfSelection(charts)))
  const hasRates = computed(
    () =>
      charts.scenario.value === null &&
      charts.view.value.scenarios?.some(({ totals }) => totals.targetRate !== null) === true,
  )
  return computed(() =>
    overviewChart(
      {
        points: charts.points.value,
        range: { fromMs: charts.fromMs.value, toMs: charts.toMs.value },
        endMs: endMs.value,
        users: charts.users.value,
        plan: plan.value,
        hasRates: hasRates.value,
        unit: unit.value,
        thresholds: thresholds.value,
      },
      t,
    ),
  )
}

/** Leaves room for the marks of events above the first title. */
export const LANES_INSET: Inset = { left: 64, right: 22, top: 16, bottom: 22 }
/** The title of a lane, and the gap above it, px. */
export const TITLE_PX = 30

export interface PlacedLane extends OverviewLane {
  /** Its plot, below its title, px. */
  top: number
  bottom: number
  yOf: (value: number) => number
}

/** Divides the height of a chart among its lanes. */
export function placeLanes(lanes: readonly OverviewLane[], box: PlotBox): PlacedLane[] {
  const weights = lanes.reduce((sum, { weight }) => sum + weight, 0)
  // The first title needs no gap.
  let bottom = box.top - TITLE_PX / 4
  const room = Math.max(box.top + box.height - bottom - lanes.length * TITLE_PX, 0)
  return lanes.map((lane) => {
    const [top, height] = [bottom + TITLE_PX, (room * lane.weight) / weights]
    bottom = top + height
    return { ...lane, top, bottom, yOf: (value) => top + height * (1 - heightOn(lane.scale, value)) }
  })
}

/** The SVG paths of a line and of the area below it. Both are interrupted where a value is missing. */
export function linePaths(
  { x, values }: Pick<OverviewLine, 'x' | 'values'>,
  xOf: (ms: number) => number,
  { yOf, bottom }: Pick<PlacedLane, 'yOf' | 'bottom'>,
): { line: string; area: string } {
  const pieces: [x: string, y: string][][] = [[]]
  values.forEach((value, i) => {
    if (value === null) pieces.push([])
    else pieces.at(-1)!.push([xOf(x[i]!).toFixed(1), yOf(value).toFixed(1)])
  })
  const drawn = pieces.filter((piece) => piece.length > 0)
  return {
    // `h0` makes a lone value a dot.
    line: drawn.map((piece) => `M${piece.join('L')}h0`).join(''),
    area: drawn.map((piece) => `M${piece.join('L')}V${bottom}H${piece[0]![0]}Z`).join(''),
  }
}
