import { secondsOfStep } from '../views/step-seconds.ts'
import type { Point, Summary } from '../summary.ts'

/**
 * The result of a scenario in the form of a run. Its points are derived from those of the whole run, and lack what is
 * not measured per scenario, such as the state of the generators.
 * @param place index of the scenario in the task.
 */
export function scenarioAsRun(summary: Summary, place: number): Summary | null {
  const scenario = summary.scenarios?.[place]
  if (scenario === undefined) return null
  const { name: _, ...results } = scenario
  const points = secondsOfStep(summary.points, { scenario: place }).map((second, i): Point => {
    const { planned = 0 } = summary.points[i]?.steps?.[place] ?? {}
    return { ...NOTHING, ...second, planned, heat: Array.from(second.heat) }
  })
  return { schema: summary.schema, version: summary.version, ...results, nodes: [], points }
}

const NOTHING = {
  started: 0,
  cancelled: 0,
  serviceP50: null,
  queued: 0,
  connections: 0,
  bytesReceived: 0,
  statuses: {},
  cpuPercent: 0,
  loopLagMs: 0,
  nodes: [],
} as const satisfies Partial<Point>
