import type { MonitorApi, MonitorTestInput } from '../../shared/contract/monitors.ts'
import { requireSecrets, withVariables } from '../../shared/environments/variables.ts'
import { MAX_SERIES } from '../../shared/results/monitoring.ts'
import { filledMonitors } from '../../shared/task/monitors/filled-monitors.ts'
import { defaultTaskSpec, parseTaskSpec } from '../../shared/task/schema/task-schema.ts'
import { maskProblems, unmasked } from '../../shared/task/secrets/mask-spec.ts'
import type { TaskSpec } from '../../shared/task/task.ts'
import type { ApiParts } from './parts.ts'
import { existing, invalidTask } from './task-commands.ts'

export function monitorCommands(
  { tasks, environmentStore, probeMonitor }: Pick<ApiParts, 'tasks' | 'environmentStore' | 'probeMonitor'>,
  admit: (spec: TaskSpec, allowedNow?: readonly string[]) => Promise<void>,
): MonitorApi {
  return {
    'monitor.test': async ({ id, environment, allow, ...input }) => {
      const { monitor, ...values } =
        id === undefined ? input : withStoredSecrets(input, (await existing(tasks, id)).spec)
      // As part of a task, the monitor gets the checks of a run. The request is never sent.
      const task = { ...defaultTaskSpec('http://127.0.0.1/'), ...values, monitors: [monitor] }
      const chosen = environment === undefined ? null : await environmentStore.resolve(environment)
      if (chosen !== null) requireSecrets(task, chosen)
      const parsed = parseTaskSpec(chosen === null ? task : withVariables(task, chosen))
      const problems = parsed.ok ? maskProblems(parsed.value) : parsed.problems
      if (!parsed.ok || problems.length > 0) throw invalidTask(problems)
      await admit(parsed.value, allow)
      const { failed, problem, recognized, values: series } = await probeMonitor(filledMonitors(parsed.value)[0]!)
      return { failed, ...(problem && { problem }), recognized, series: series.slice(0, MAX_SERIES) }
    },
  }
}

export function withStoredSecrets({ monitor, ...input }: MonitorTestInput, stored: TaskSpec): MonitorTestInput {
  const { monitors, ...restored } = unmasked({ ...input, monitors: [monitor] }, stored) as typeof input & {
    monitors: [unknown]
  }
  return { ...restored, monitor: monitors[0] }
}
