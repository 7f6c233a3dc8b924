import { applyEnvironment } from '../core/environments/apply-environment.ts'
import { valuesOf, type ResolvedEnvironment } from '../../shared/environments/environment.ts'
import { scriptVariables } from '../../shared/environments/variables.ts'
import { isSame } from '../../shared/plain-input.ts'
import { defined } from '../../shared/records.ts'
import { mentions, type ScriptSpec } from '../../shared/task/script.ts'
import type { TaskSpec } from '../../shared/task/task.ts'
import type { TaskEnvironments } from '../api/environment-commands.ts'
import type { Environments } from './environments.ts'
import { copyLocalParts } from '../task-files/scripts/local-scripts.ts'
import type { Message } from '../../shared/messages/message.ts'
import { msg as monitorMsg } from '../../shared/messages/en/monitor-fields.ts'
import { withoutDisabled } from '../../shared/task/scenarios/enabled-spec.ts'

/**
 * Applies environments to the tasks that are started or tried.
 * @param process entry file of the process that reads scripts.
 * @param fallback applies if a command names no environment.
 */
export function taskEnvironments(
  store: Environments | null,
  process: URL,
  fallback: ResolvedEnvironment | null = null,
  warn?: (text: Message) => void,
): TaskEnvironments {
  return {
    known: async () => (await store?.all().catch(() => null)) ?? [],
    async apply(written, name) {
      const saved = withoutDisabled(written, warn)
      const environment = name === undefined || store === null ? fallback : await store.resolve(name)
      if (environment === null) return { spec: applyEnvironment(saved, null) }
      // Applied before the script is read, so that a missing secret is reported as such.
      const applied = applyEnvironment(saved, environment)
      const reread = await withScriptOptions(saved, environment, process)
      const spec = reread === saved ? applied : applyEnvironment(reread, environment)
      copyLocalParts(saved, spec)
      const kept = new Set(spec.monitors?.map((monitor) => monitor.name))
      for (const monitor of saved.monitors ?? [])
        if (!kept.has(monitor.name)) warn?.(monitorMsg('monitors.leftOut', { name: monitor.name }))
      return { spec, environment: environment.name }
    },
  }
}

/** The fields of a task that come from the options of its script. */
const FROM_OPTIONS = ['load', 'scenarios', 'thresholds', 'abortOnFail', 'transport', 'tags'] as const

/** A script can compute its options from variables, as in `vus: __ENV.USERS`. So it is read again. */
async function withScriptOptions(spec: TaskSpec, environment: ResolvedEnvironment, process: URL): Promise<TaskSpec> {
  const { script } = spec
  if (script === undefined || script.withheldFiles !== undefined) return spec
  if (Object.keys(valuesOf(environment)).length === 0 || !mentions(script, '__ENV')) return spec
  const { importScript } = await import('./import-script.ts')
  const { file, modules, files, scenario } = script
  const read = async (env: ScriptSpec['env']): Promise<TaskSpec> =>
    (await importScript(process, defined<ScriptSpec>({ file, modules, files, scenario, env }))).spec
  const after = await read({ ...script.env, ...scriptVariables(environment) })
  const { options, exec } = after.script!
  if (isSame(options, script.options)) return spec
  const before = await read(script.env).catch(() => spec)
  if (isSame(options, before.script!.options)) return spec
  // What a user or a capacity search has set in the task stays.
  const changed = FROM_OPTIONS.filter((name) => isSame(before[name], spec[name]))
  return defined<TaskSpec>({
    ...spec,
    ...Object.fromEntries(changed.map((name) => [name, after[name]])),
    script: defined<ScriptSpec>({ ...script, options, exec }),
  })
}
