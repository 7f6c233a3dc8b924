import { valuesOf, type Environment } from '../../shared/environments/environment.ts'
import {
  secretProblems,
  undefinedVariables,
  usedVariables,
  withVariables,
} from '../../shared/environments/variables.ts'
import { parseWrittenTask } from '../../shared/environments/written-task.ts'
import { AppError, type Problem } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/project.ts'
import { containsMessage } from '../../shared/messages/message.ts'
import { isRecord } from '../../shared/records.ts'
import { maskProblems } from '../../shared/task/secrets/mask-spec.ts'
import type { TaskSpec } from '../../shared/task/task.ts'
import { environmentLabel, type RunEnvironment } from '../../shared/environments/apply-environment.ts'
import type { WrittenTask } from '../../shared/task/running/prepared-task.ts'
import { applyFlags, asFlag, misplacedK6Flags } from './fields/apply-flags.ts'
import { unusedCodeFiles } from './fields/code-files.ts'
import { dropDefaultLoad } from './fields/imported-task.ts'
import { isReallyWithin } from '../system/real-paths.ts'
import { applyLoadFlags } from './fields/load.ts'
import { applyMonitors } from './fields/monitors.ts'
import { readRequestFiles } from './fields/request.ts'
import { readDataFiles, readVariables } from './fields/values.ts'
import { NO_FLAGS, type RunFlags } from './sources/run-flags.ts'
import type { RawTask } from './sources/task-source.ts'
import { systemSecrets } from '../../shared/task/schema/rules/unreplaced-braces.ts'
import { isSystemVariable } from '../../shared/task/secrets/system-variables.ts'
import { rowPathsIn } from '../../shared/task/data/uploads.ts'
import { taskAndScenarios } from '../../shared/task/parts.ts'

export interface Reading {
  /** Entry of the process that executes a script's init code. */
  process: URL
  dataDir?: string | undefined
  /** Only for the command line and the library. */
  flags?: RunFlags | undefined
  /** Its variables and monitors are applied. */
  environment?: RunEnvironment | null
  /** For a task that is only saved: a variable needs no value if one of these has it. */
  environments?: readonly Environment[]
}

interface ReadTask {
  spec: TaskSpec
  warnings: Problem[]
  /** Without those that a script has used in k6's meaning, such as several names in `--scenario`. */
  flags: RunFlags | undefined
}

/**
 * Combines a task with its files, the flags and the values of its environment. The result can be saved: it still has
 * its disabled parts, and the variables in its hosts. Throws AppError `bad-input` with all problems, each with its path
 * in the task or with the flag that caused it.
 */
export async function readTask(task: WrittenTask, reading: Reading): Promise<ReadTask> {
  const { files } = task
  const { environment = null, environments = environment === null ? [] : [environment] } = reading
  const warnings = [...(task.warnings ?? [])]
  const { raw, flags } = await withScript(task, reading, warnings)
  const problems = misplacedK6Flags({ ...task.fields }, flags)
  const variables = files === undefined ? {} : (files.confined?.variables ?? process.env)
  const given = environment === null ? {} : valuesOf(environment)
  if (files !== undefined) {
    warnings.push(...(await unusedCodeFiles(raw, files.folder, files.confined?.root)))
    await readRequestFiles(raw, files.folder, problems)
  }
  applyMonitors(raw, { environment, flags, variables }, problems, warnings)
  if (reading.flags !== undefined) await applyFlags(raw, flags, given, problems, warnings)
  if (files !== undefined) {
    dropDefaultLoad(raw, flags)
    applyLoadFlags(raw, flags, problems, warnings)
    readVariables(raw, { variables, given, flags }, files.confined === undefined ? warnings : [])
    await readDataFiles(raw, files.folder, flags, problems, warnings)
  }
  const parsed = parseWrittenTask(environment === null ? raw : withVariables(raw, environment), environments)
  problems.push(...(parsed.ok ? maskProblems(parsed.value) : parsed.problems.map((one) => asFlag(one, flags))))
  if (!parsed.ok || problems.length > 0) throw refusal(raw, reading, problems)
  const spec = await withUploads(parsed.value, task)
  const isGiven = (name: string): boolean =>
    name in given || flags.env?.some((pair) => pair.startsWith(`${name}=`)) === true
  const ofShell = Object.entries(spec.env ?? {})
    .filter(([name, value]) => isSystemVariable(name) && !isGiven(name) && value === process.env[name])
    .map(([name]) => name)
  problems.push(
    ...systemSecrets(spec, ofShell),
    ...(sendsBytes(spec) ? await (await import('./fields/sent-files.ts')).variablesInFiles(spec, task.fields) : []),
  )
  if (problems.length > 0) throw refusal(raw, reading, problems)
  return { spec, flags: reading.flags && flags, warnings: [...warnings, ...parsed.warnings] }
}

function sendsBytes(spec: TaskSpec): boolean {
  return taskAndScenarios(spec)
    .flatMap((part) => [part, ...(part.steps ?? [])])
    .some(
      ({ request }) =>
        (request?.bodyBase64 ?? request?.upload ?? request?.bodyFile ?? request?.multipart) !== undefined,
    )
}

async function withUploads(spec: TaskSpec, { files, uploads }: WrittenTask): Promise<TaskSpec> {
  if (rowPathsIn(spec).length === 0) return spec
  const { withRowFiles } = await import('../data/read-row-files.ts')
  const { folder, root } = uploads ?? { folder: files?.folder, root: files?.confined?.root }
  const mayRead = (path: string): boolean => root === undefined || isReallyWithin(path, root)
  return withRowFiles(spec, folder === undefined ? undefined : { folder, mayRead })
}

/** Executes the init code of a script, whose options can depend on variables. Also returns the flags that remain. */
async function withScript(
  { fields, files, hasForeignCode }: WrittenTask,
  { process, dataDir, flags = NO_FLAGS, environment = null }: Reading,
  warnings: Problem[],
): Promise<{ raw: RawTask; flags: RunFlags }> {
  const raw: RawTask = { ...fields }
  if (isRecord(raw['script'])) {
    const { readStoredScript } = await import('./scripts/stored-script.ts')
    return { raw: await readStoredScript(raw, environment, hasForeignCode === true ? null : process, warnings), flags }
  }
  if (typeof raw['script'] !== 'string' || files === undefined) return { raw, flags }
  const { readScriptTask } = await import('./scripts/script.ts')
  return readScriptTask(raw, { ...files, process, dataDir: dataDir ?? flags.dataDir, flags, environment }, warnings)
}

/** Also names the missing secrets, so that the receiver of a task learns at once all that it lacks. */
function refusal(raw: RawTask, { flags, environment }: Reading, found: Problem[]): AppError {
  const { secrets = [], secretValues = {} } = environment ?? {}
  const missing = secrets.filter((name) => !Object.hasOwn(secretValues, name) && usedVariables(raw).includes(name))
  const problems = [
    ...withoutRepeatedVariables(found),
    ...(environment == null ? [] : secretProblems(missing, environment)),
  ]
  const lacksValues = (): boolean => undefinedVariables(raw).length > 0
  const message =
    flags === undefined && environment != null
      ? msg('environment.taskInvalid', { source: environmentLabel(environment) })
      : msg(flags === undefined && lacksValues() ? 'environment.needed' : 'environment.taskHasProblems')
  return new AppError('bad-input', message, { problems })
}

/** A variable without a value is named once, however many steps use it. */
function withoutRepeatedVariables(problems: readonly Problem[]): Problem[] {
  const isOfVariable = ({ messages }: Problem): boolean =>
    messages?.['message'] !== undefined && containsMessage(messages['message'], 'variable.envMissing')
  return problems.filter((one) => !isOfVariable(one) || problems.find(({ hint }) => hint === one.hint) === one)
}
