import { heightOn } from '../../../shared/charts/latency-scale.ts'
import type { OverviewLane, OverviewLine } from '../../../shared/charts/overview-chart.ts'
import type { Inset, PlotBox } from '../../../shared/charts/plot-box.ts'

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
