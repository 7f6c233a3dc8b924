import { monitorsIn } from '../../../shared/environments/environment-monitors.ts'
import type { ResolvedEnvironment } from '../../../shared/environments/environment.ts'
import { serverText } from '../../../shared/environments/servers.ts'
import { problem, type Problem } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/monitor-fields.ts'
import type { MonitorSpec } from '../../../shared/task/monitor.ts'
import { mergedMonitors } from '../../../shared/task/monitors/monitor-names.ts'
import { monitorList } from '../../../shared/task/schema/monitor-schema.ts'
import { toProblems } from '../../../shared/task/schema/task-problems.ts'
import type { RunFlags } from '../sources/run-flags.ts'
import type { RawTask } from '../sources/task-source.ts'
import { environmentOf } from './environment.ts'
import { parseTarget } from './target.ts'

/** Reads `--monitor [NAME=]URL`. */
function flaggedMonitors({ monitor = [] }: RunFlags, problems: Problem[]): MonitorSpec[] {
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

/**
 * Gives a task its monitors for the environment or `--target`, and those of the flags.
 * @param written the task before its servers were replaced.
 */
export function applyMonitors(
  raw: RawTask,
  written: RawTask,
  flags: RunFlags,
  problems: Problem[],
  notes: Problem[],
): void {
  const flagged = flaggedMonitors(flags, problems)
  const environment: ResolvedEnvironment = environmentOf(flags) ?? {
    name: '',
    ...(flags.target && { target: serverText(parseTarget(flags.target)) }),
  }
  if (flagged.length > 0) environment.monitors = mergedMonitors(environment.monitors ?? [], flagged)
  const placed = monitorsIn(written, environment)
  if (placed === null) return
  raw['monitors'] = placed.monitors
  for (const name of placed.leftOut)
    notes.push(problem('monitors', msg('monitors.leftOut', { name }), msg('monitors.giveAddress', { name })))
}
