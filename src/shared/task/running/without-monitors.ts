import type { TaskSpec } from '../task.ts'
import { seriesThresholdOf } from '../thresholds/series-threshold.ts'

/**
 * The task as workers and the runs of scenarios get it. Only the master needs the credentials of monitors, and older
 * workers know neither monitors nor their thresholds.
 */
export function withoutMonitors(spec: TaskSpec): TaskSpec {
  const { monitors, ...rest } = spec
  if (monitors === undefined) return spec
  return { ...rest, thresholds: spec.thresholds.filter((text) => seriesThresholdOf(text) === null) }
}
