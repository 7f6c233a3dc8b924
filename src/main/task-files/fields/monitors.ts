import { monitorsIn } from '../../../shared/environments/environment-monitors.ts'
import type { ResolvedEnvironment } from '../../../shared/environments/environment.ts'
import { objectFields } from '../../../shared/environments/task-urls.ts'
import { changingResult, problem, type Problem } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/monitors.ts'
import type { MonitorSpec } from '../../../shared/task/monitor.ts'
import { mergedMonitors } from '../../../shared/task/monitors/monitor-names.ts'
import { monitorList } from '../../../shared/task/schema/parts/monitor-schema.ts'
import { toProblems } from '../../../shared/task/schema/parts/task-problems.ts'
import type { RunFlags } from '../sources/run-flags.ts'
import type { RawTask } from '../sources/task-source.ts'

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

/** Gives a task its monitors for the environment, and those of the flags. Its servers must not be replaced yet. */
export function applyMonitors(
  raw: RawTask,
  { environment, flags, variables }: { environment: ResolvedEnvironment | null; flags: RunFlags; variables: object },
  problems: Problem[],
  warnings: Problem[],
): void {
  const flagged = flaggedMonitors(flags, problems)
  if (environment === null && flagged.length === 0) return
  const added = flagged.length > 0 && { monitors: mergedMonitors(environment?.monitors ?? [], flagged) }
  const placed = monitorsIn(
    { ...raw, env: { ...variables, ...objectFields(raw['env']) } },
    { name: '', ...environment, ...added },
  )
  if (placed === null) return
  raw['monitors'] = placed.monitors
  for (const name of placed.leftOut)
    warnings.push(
      changingResult(problem('monitors', msg('monitors.leftOut', { name }), msg('monitors.giveAddress', { name }))),
    )
}
