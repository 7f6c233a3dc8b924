import type { Problem } from '../../../shared/errors.ts'
import type { MonitorSpec } from '../../../shared/task/monitor.ts'
import { mergedMonitors } from '../../../shared/task/monitors/monitor-names.ts'
import { monitorList } from '../../../shared/task/schema/monitor-schema.ts'
import { toProblems } from '../../../shared/task/schema/task-problems.ts'
import type { RunFlags } from '../sources/run-flags.ts'
import type { RawTask } from '../sources/task-source.ts'

/** Reads `--monitor [NAME=]URL`. */
export function flaggedMonitors({ monitor = [] }: RunFlags, problems: Problem[]): MonitorSpec[] {
  if (monitor.length === 0) return []
  const written = monitor.map((text) => {
    const [, name, url] = /^([^=/?]+)=(.*)$/.exec(text) ?? []
    return name === undefined ? text : { name, url }
  })
  const parsed = monitorList.safeParse(written, { reportInput: true })
  const found = parsed.error?.issues.flatMap((issue) => toProblems(issue, {}, '--monitor')) ?? []
  problems.push(...found.map((one) => ({ ...one, path: '--monitor' })))
  return parsed.data ?? []
}

/** Adds monitors to those of the task. Invalid ones stay, so that the parser reports them. */
export function addMonitors(raw: RawTask, added: readonly MonitorSpec[]): void {
  const own = added.length === 0 ? undefined : monitorList.safeParse(raw['monitors'] ?? []).data
  if (own !== undefined) raw['monitors'] = mergedMonitors(own, added)
}
