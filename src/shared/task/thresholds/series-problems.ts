import { problem, type Problem } from '../../errors.ts'
import { msg } from '../../messages/en/results.ts'
import { didYouMean, show } from '../../suggest.ts'
import type { MonitorSpec } from '../monitor.ts'
import { SIGNALS } from '../signals.ts'
import type { TaskSpec } from '../task.ts'
import { EXAMPLE_LIMITS, fitsUnit, seriesThresholdOf } from './series-threshold.ts'
import { namedScenarios } from '../parts.ts'

/** Finds thresholds that no monitor can give data for. The schema cannot, because an environment may add monitors. */
export function seriesThresholdProblems(task: TaskSpec): Problem[] {
  const { thresholds, monitors = [] } = task
  const misplaced = namedScenarios(task).flatMap(([name, scenario]) =>
    (scenario.thresholds ?? []).flatMap((threshold, i) => {
      if (seriesThresholdOf(threshold) === null) return []
      const path = `scenarios.${name}.thresholds[${i}]`
      return [problem(path, msg('monitored.wholeTaskOnly', { threshold }), msg('monitored.moveThreshold'))]
    }),
  )
  return [...thresholds.flatMap((text, i) => problemOf(text, `thresholds[${i}]`, monitors) ?? []), ...misplaced]
}

function problemOf(text: string, path: string, monitors: readonly MonitorSpec[]): Problem | null {
  const threshold = seriesThresholdOf(text)
  if (threshold === null) return null
  if (monitors.length === 0)
    return problem(path, msg('monitored.needsMonitor', { threshold: text }), msg('monitored.addMonitor'))
  const { monitor, series, limit, unit } = threshold
  const names = monitors.map(({ name }) => name)
  if (monitor !== undefined && !names.includes(monitor))
    return problem(path, msg('monitored.monitorUnknown', { name: show(monitor) }), didYouMean(monitor, names))
  const own = monitors.filter(({ name }) => name === (monitor ?? name)).flatMap((one) => one.series ?? [])
  const known = [...own.map(({ name }) => name), ...Object.keys(SIGNALS)]
  if (!known.includes(series))
    return problem(path, msg('monitored.seriesUnknown', { name: show(series) }), didYouMean(series, known))
  const declared = own.find(({ name }) => name === series)?.unit
  if (declared === undefined || fitsUnit(threshold, declared)) return null
  return problem(
    path,
    msg('monitored.limitInvalid', { value: show(`${limit}${unit}`), series }),
    msg('monitored.limitExample', { example: EXAMPLE_LIMITS[declared] }),
  )
}
