import { basename } from 'node:path'
import type { Problem } from '../../../shared/errors.ts'
import { isRecord } from '../../../shared/records.ts'
import { translate } from '../../../shared/locales/translate.ts'
import { readScript } from './read-script.ts'
import { checkOptions, taskOfScript } from './script-task.ts'
import { dataDirOf } from '../../config/sources.ts'
import { resolveWritten } from '../../data/written-path.ts'
import { isSet } from '../../imports/formats/k6-options.ts'
import { combinedOptions, k6SettingsOf } from './k6-settings.ts'
import type { RunFlags } from '../sources/run-flags.ts'
import { moveScript } from './script-target.ts'
import { parseTarget } from '../fields/target.ts'
import {
  assignDefined,
  envOf,
  parsePairs,
  SCRIPT_ARCHIVE,
  SCRIPT_TEXT,
  type Fields,
  type RawTask,
  type ScriptEntries,
} from '../sources/task-source.ts'
import { keepLocalParts } from './local-scripts.ts'
import { readSecretSources } from './secret-sources.ts'
import { readBytes } from '../sources/named-files.ts'
import { knownScenario, withChosenScenarios, withOneIteration } from './script-selection.ts'
import { unusedSettings } from './k6-unused.ts'
import { SUMMARY_METRICS } from '../../../shared/task/thresholds/k6-metrics.ts'
import { mapParts } from '../../../shared/environments/task-urls.ts'
import { serverText } from '../../../shared/environments/servers.ts'
import { scriptVariables } from '../../../shared/environments/variables.ts'
import { environmentOf } from '../fields/environment.ts'

/**
 * Reads the k6 script that a task names. Its options become the load, thresholds and connection settings, unless the
 * task sets them. Also returns the flags that remain to be applied.
 * @param folder base of the script's path.
 */
export async function readScriptTask(
  task: RawTask,
  folder: string,
  flags: RunFlags,
  entries: ScriptEntries,
  notes: Problem[],
): Promise<{ raw: RawTask; flags: RunFlags; moved: string | null; unmoved: RawTask }> {
  const path = resolveWritten(folder, String(task['script']))
  const { root, variables = process.env } = entries.confined ?? {}
  const environment = environmentOf(flags)
  const given = { ...envOf(flags), ...(environment && scriptVariables(environment)) }
  const server = flags.target === undefined ? null : parseTarget(flags.target)
  const settings = k6SettingsOf(flags.k6, variables, notes)
  const hasThresholds = settings.values['noThresholds'] !== true
  const written = await readScript(path, {
    process: entries.process,
    dataDir: dataDirOf(flags.dataDir),
    root,
    current: entries.current,
    text: task[SCRIPT_TEXT],
    archive: task[SCRIPT_ARCHIVE] ?? (/\.tar$/i.test(path) ? await readBytes(path, 'script') : undefined),
    env: { ...given, ...(server === null ? {} : { TARGET: serverText(server) }) },
    secrets: await readSecretSources(flags.k6?.['secretSource'] ?? [variables['K6_SECRET_SOURCE'] || []].flat()),
    environment: settings.values['includeSystemEnvVars'] === false ? {} : variables,
  })
  checkOptions(written)
  const placed = server === null || environment !== null ? null : moveScript(written.script, server)
  const combined = await combinedOptions(written, settings, notes)
  const { options, ...replaced } = applyFlags(combined, flags, settings.values, task, notes, variables)
  const onServer = <T>(values: T): T => placed?.movedValues(values) ?? values
  const read = { ...written, options: onServer(options), script: placed?.script ?? written.script }
  keepLocalParts(read.script, written.local)
  notes.push(...written.refused, ...unusedSettings(written.script, flags, variables))
  const scenarios = isRecord(task['scenarios']) ? task['scenarios'] : null
  const scenario = scenarios === null ? knownScenario(read.options, replaced.flags.scenario) : undefined
  const hasSeveral = scenario === undefined && Object.keys(Object(read.options['scenarios']) as object).length > 1
  const { task: raw, notes: found } = taskOfScript(read, {
    name: basename(path),
    scenario,
    // If the task file sets a load, it replaces the scenarios of the script, as the load flags do.
    load: replaced.load ?? (hasSeveral && isRecord(task.load) ? task.load : null),
    scenarios,
  })
  for (const { what, sentence } of found.skipped) notes.push({ path: what, message: translate('en', sentence) })
  const { script: _, transport, ...others } = hasThresholds ? task : mapParts(task, withoutThresholds)
  return {
    raw: { ...raw, ...onServer(others), transport: { ...raw.transport, ...Object(transport) } as Fields },
    // Like `--insecure`, this setting also overrides a task file.
    flags: settings.values['insecureSkipTLSVerify'] === true ? { ...replaced.flags, insecure: true } : replaced.flags,
    moved: placed?.moved ?? null,
    unmoved: { ...task, script: written.script },
  }
}

/** Applies the flags that choose scenarios, and set the load and the tags. */
function applyFlags(
  written: Fields,
  flags: RunFlags,
  settings: Fields,
  task: RawTask,
  notes: Problem[],
  environment: NodeJS.ProcessEnv,
): FlaggedLoad & { options: Fields } {
  const isOnce = settings['once'] === true
  const all = isOnce ? withOneIteration(written, flags, task) : written
  const chosen = task['scenarios'] === undefined ? withChosenScenarios(all, flags, notes) : { options: all, flags }
  // Flags take precedence over variables such as K6_DURATION.
  const variables = isOnce || chosen.flags !== flags ? {} : environment
  const replaced = withLoadOf(withLoadVariables(chosen.flags, chosen.options, variables), chosen.options)
  const flagged = withFlaggedOptions(chosen.options, replaced, flags.tag)
  const options = flags.summaryExport === undefined ? flagged : withSummaryMetrics(flagged)
  for (const feature of (settings['features'] ?? []) as string[])
    if (feature === 'merge-run-tags')
      options['tags'] = { ...Object(written['tags']), ...Object(options['tags']) } as Fields
    else notes.push({ path: feature, message: 'This experimental feature of k6 has no effect here.' })
  return { ...replaced, options }
}

/** Tools that read `--summary-export` expect the request metrics of k6. Empty thresholds have them measured. */
function withSummaryMetrics(options: Fields): Fields {
  const empty = SUMMARY_METRICS.filter((name) => name.startsWith('http_')).map((name): [string, []] => [name, []])
  return { ...options, thresholds: { ...Object.fromEntries(empty), ...(options['thresholds'] as Fields) } }
}

function withoutThresholds({ thresholds: _, ...others }: Fields): Fields {
  return others
}

/** Treats k6's load variables, such as `K6_VUS`, like flags. A flag on the command line wins. */
function withLoadVariables(flags: RunFlags, { scenarios }: Fields, env: NodeJS.ProcessEnv): RunFlags {
  const valueOf = (name: string): string | undefined => env[`K6_${name}`]?.trim() || undefined
  const hasLength = [flags.rate, flags.duration, flags.requests, flags.stage].some((flag) => flag !== undefined)
  const given: Fields = {}
  if (!hasLength)
    assignDefined(given, {
      duration: valueOf('DURATION'),
      requests: valueOf('ITERATIONS'),
      stage: valueOf('STAGES')?.split(/\s*,\s*/),
    })
  // `K6_VUS` alone does not change the scenarios of a script, because each sets its own number of users.
  const keepsScenarios = isSet(scenarios) && !hasLength && Object.keys(given).length === 0
  if (!keepsScenarios && [flags.connections, flags.user, flags.rate].every((flag) => flag === undefined))
    assignDefined(given, { connections: valueOf('VUS') })
  return { ...flags, ...given }
}

interface FlaggedLoad {
  /** Null: the load of the script is kept, and flags only adjust it. */
  load: Fields | null
  flags: RunFlags
  /** The number of virtual users with which the stages of the script begin, if a flag sets it. */
  firstUsers?: number
}

/**
 * Interprets the load flags as k6 does: `-u` is the number of virtual users. A stage's target also counts users, unless
 * it has a unit, as in `30s:500/s`.
 */
function withLoadOf({ user, ...flags }: RunFlags, { vus, stages: written }: Fields): FlaggedLoad {
  const users = flags.connections ?? user
  const given = users === undefined ? flags : { ...flags, connections: users }
  const first = String(users ?? (typeof vus === 'number' ? vus : 1))
  if (flags.stage !== undefined) {
    const stages = flags.stage
      .flatMap((list) => list.split(/,\s*(?=[^,:]+:)/))
      .map((stage) => (/:\s*[\d.,]+k?$/i.test(stage) ? `${stage}users` : stage))
    if (!stages.some((stage) => stage.endsWith('users'))) return { load: {}, flags: { ...given, stage: stages } }
    const { connections: _, ...others } = given
    return { load: {}, flags: { ...others, stage: [`0s:${first}users`, ...stages] } }
  }
  if (flags.rate !== undefined) return { load: {}, flags: given }
  const isReplaced = flags.duration !== undefined || flags.requests !== undefined
  if (isReplaced) return { load: { connections: first }, flags: given }
  if (!isSet(written) || !/^\d+$/.test(users ?? '')) return { load: null, flags: given }
  const { connections: _, ...others } = given
  return { load: null, flags: others, firstUsers: Number(users) }
}

/**
 * Writes the load and tags from flags into the options. Scripts read them from `exec.test.options`, for example to
 * divide data among their users.
 */
function withFlaggedOptions(written: Fields, { load, flags, firstUsers }: FlaggedLoad, tags?: string[]): Fields {
  const options = { ...written }
  assignDefined(options, { vus: firstUsers, tags: tags && parsePairs(tags, '--tag', 'tag', []) })
  if (load === null) return options
  const whole = (text: unknown): number | undefined => (/^\d+$/.test(String(text)) ? Number(text) : undefined)
  const [first, ...stages] = (flags.stage ?? []).flatMap((stage) => {
    const [, duration, users] = /^(.+):\s*(\d+)users$/.exec(stage) ?? []
    return duration === undefined ? [] : [{ duration, target: Number(users) }]
  })
  for (const name of ['duration', 'iterations', 'stages']) delete options[name]
  assignDefined(options, {
    vus: first?.target ?? whole(flags.connections),
    duration: flags.duration,
    iterations: whole(flags.requests),
    stages: first && stages,
  })
  return options
}
