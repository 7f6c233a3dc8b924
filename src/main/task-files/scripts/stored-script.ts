import type { Imported } from '../../../shared/contract/contract.ts'
import { valuesOf, type ResolvedEnvironment } from '../../../shared/environments/environment.ts'
import { requireSecrets, scriptVariables } from '../../../shared/environments/variables.ts'
import { AppError, type Problem } from '../../../shared/errors.ts'
import { isSame } from '../../../shared/plain-input.ts'
import { defined } from '../../../shared/records.ts'
import { foreignCodeError } from '../../../shared/task/running/foreign-code.ts'
import { scriptField } from '../../../shared/task/schema/parts/script-schema.ts'
import { FROM_OPTIONS, mentions, type ScriptSpec } from '../../../shared/task/script.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import { scriptWarnings } from '../sources/left-out.ts'
import type { RawTask } from '../sources/task-source.ts'
import { importedFrom, readGiven } from './import-script.ts'
import { taskOfOptions } from './script-task.ts'
import { unreadScriptTask } from '../../../shared/task/schema/unread-script.ts'
import { needsDecision, withLeftOut } from '../../../shared/imports/marks.ts'
import { requireFollowedOptions } from './unfollowed-options.ts'

/**
 * Reads a task that contains its script. A script can compute its options from variables, as in `vus: __ENV.USERS`, so
 * in an environment its init code is executed again. Throws AppError `bad-input`.
 * @param process null if the script must not be executed here. Throws AppError `conflict` if that is needed.
 */
export async function readStoredScript(
  task: RawTask,
  environment: ResolvedEnvironment | null,
  process: URL | null,
  warnings: Problem[],
): Promise<RawTask> {
  const script = scriptField.safeParse(task['script']).data
  if (script === undefined) return task
  const canDiffer = environment !== null && Object.keys(valuesOf(environment)).length > 0 && mentions(script, '__ENV')
  const { file, modules, files, scenario } = script
  const read = async (env: ScriptSpec['env'], found: Problem[] = []): Promise<Imported> => {
    if (process === null) throw foreignCodeError()
    const given = await readGiven(process, defined<ScriptSpec>({ file, modules, files, scenario, env }))
    found.push(...given.missingExports, ...given.warnings)
    return importedFrom(given, script)
  }
  if (!canDiffer || script.withheldFiles !== undefined) {
    // An error that the script does not catch is reported by the run.
    if (mayCatchMissingFile(script)) await read(script.env, warnings).catch(() => null)
    return checked(task, warnings)
  }
  requireSecrets({ script }, environment)
  const { spec: after } = await read({ ...script.env, ...scriptVariables(environment) }, warnings)
  if (isSame(after.script!.options, script.options)) return checked(task, warnings)
  const before = await read(script.env).catch(() => null)
  return checked(withOptionsOf(after, before?.spec ?? null, task, script), warnings)
}

/** Such a script falls back to its defaults if the task lacks a file, and these may name another system. */
function mayCatchMissingFile(script: ScriptSpec): boolean {
  const reads = /(?<![.'"])\b(?:open|require)\b(?!\(['"]k6)|k6\/experimental\/fs|\bglobalThis\.open\b/
  return (
    script.withheldFiles === undefined &&
    mentions(script, /\b(?:catch|allSettled)\b|\.then\b/) &&
    mentions(script, reads)
  )
}

/**
 * What a task file, a flag or a user has set stays: the fields that the task lists, and those that differ from the options.
 * @param before the task of the script without the environment; null if it cannot be read there.
 */
function withOptionsOf(after: TaskSpec, before: TaskSpec | null, task: RawTask, script: ScriptSpec): RawTask {
  const { options, exec } = after.script!
  if (before !== null && isSame(options, before.script!.options)) return task
  const own = before ?? unreadScriptTask(script)
  const following = FROM_OPTIONS.filter((name) => !script.overridden?.includes(name) && isSame(own[name], task[name]))
  const flagged = Object.entries(script.options ?? {}).filter(
    ([name, value]) => before !== null && !isSame(value, before.script!.options?.[name]),
  )
  const changed: RawTask = { ...task, ...Object.fromEntries(following.map((name) => [name, after[name]])) }
  // As in a task file, a load of its own replaces the scenarios of the script.
  if (task['scenarios'] === undefined && !following.includes('load')) delete changed['scenarios']
  if (changed['scenarios'] !== undefined) delete changed.load
  return { ...changed, script: { ...script, exec, options: { ...options, ...Object.fromEntries(flagged) } } }
}

/**
 * Treats the options as the command treats those of a file. The thresholds that cannot be read become gaps, unless the task
 * has others than the script, or has a record of its import, in which the user has dealt with them.
 */
function checked(task: RawTask, warnings: Problem[]): RawTask {
  const script = task['script'] as ScriptSpec
  requireFollowedOptions(script.options)
  const found = ofOptions(script)
  if (found === null) return task
  const { skipped } = found.notes
  const [ofScript, ofTask] = [found.task, task].map(({ thresholds = [] }) => [thresholds].flat()) as [
    unknown[],
    unknown[],
  ]
  const isReplaced = ofScript.length === 0 ? ofTask.length > 0 : !ofScript.some((one) => ofTask.includes(one))
  const gaps = isReplaced || task['imported'] !== undefined ? [] : skipped.filter(needsDecision)
  warnings.push(...scriptWarnings(skipped.filter((one) => !gaps.includes(one))))
  return gaps.length === 0 ? task : { ...task, ...withLeftOut({ imported: { from: 'k6' } }, gaps) }
}

function ofOptions(script: ScriptSpec): ReturnType<typeof taskOfOptions> | null {
  try {
    return taskOfOptions(script)
  } catch (error) {
    if (error instanceof AppError) return null // the task has replaced the options that cannot be used
    throw error
  }
}
