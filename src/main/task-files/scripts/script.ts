import { basename } from 'node:path'
import { AppError, problem, type Problem } from '../../../shared/errors.ts'
import { isRecord } from '../../../shared/records.ts'
import { readScript } from './read-script.ts'
import { checkOptions, taskOfScript } from './script-task.ts'
import { dataDirOf } from '../../config/sources.ts'
import { resolveWritten } from '../../data/written-path.ts'
import { hasLoad, isSet } from '../../imports/formats/k6-options.ts'
import { combinedOptions, k6SettingsOf } from './k6-settings.ts'
import { NO_FLAGS, type RunFlags } from '../sources/run-flags.ts'
import {
  assignDefined,
  envOf,
  parsePairs,
  savedText,
  SCRIPT_ARCHIVE,
  SCRIPT_TEXT,
  type Fields,
  type RawTask,
} from '../sources/task-source.ts'
import { keepLocalParts } from './local-scripts.ts'
import { readBytes } from '../sources/named-files.ts'
import { knownScenario, withChosenScenarios, withOneIteration } from './script-selection.ts'
import { SUMMARY_METRICS } from '../../../shared/task/thresholds/k6-metrics.ts'
import { requireSecrets, scriptVariables } from '../../../shared/environments/variables.ts'
import { msg } from '../../../shared/messages/en/start.ts'
import { needsDecision, withLeftOut } from '../../../shared/imports/marks.ts'
import { scriptWarnings } from '../sources/left-out.ts'
import { FROM_OPTIONS, mentions, type ScriptSpec } from '../../../shared/task/script.ts'
import type { ResolvedEnvironment } from '../../../shared/environments/environment.ts'
import { msg as importMsg } from '../../../shared/messages/en/imports.ts'
import { msg as storeMsg } from '../../../shared/messages/en/store.ts'
import type { TaskFiles } from '../../../shared/task/running/prepared-task.ts'
import { DEFAULT_SOURCE, secretName } from '../../../shared/task/secret-sources.ts'
import { K6_SETTINGS } from '../sources/k6-flags.ts'
import { requireFollowedOptions } from './unfollowed-options.ts'
import { mapParts } from '../../../shared/task/parts.ts'

export interface ScriptFileReading extends TaskFiles {
  /** Entry of the process that executes the init code. */
  process: URL
  dataDir: string | undefined
  /** Replaces the current folder, which the script can read. */
  current?: string
  flags?: RunFlags
  environment?: ResolvedEnvironment | null
}

/**
 * Reads the k6 script that a task names. Its options become the load, thresholds and connection settings, unless the
 * task sets them. Also returns the flags that remain to be applied.
 */
export async function readScriptTask(
  task: RawTask,
  reading: ScriptFileReading,
  notes: Problem[],
): Promise<{ raw: RawTask; flags: RunFlags }> {
  const { flags = NO_FLAGS, environment } = reading
  const path = resolveWritten(reading.folder, String(task['script']))
  const { root, variables = process.env } = reading.confined ?? {}
  const settings = k6SettingsOf(flags.k6, variables, notes)
  const hasThresholds = settings.values['noThresholds'] !== true
  const written = await readScript(path, {
    process: reading.process,
    dataDir: dataDirOf(reading.dataDir),
    root,
    current: reading.current,
    text: task[SCRIPT_TEXT],
    archive: task[SCRIPT_ARCHIVE] ?? (/\.tar$/i.test(path) ? await readBytes(path, 'script') : undefined),
    env: { ...reading.scriptEnv, ...envOf(flags), ...(environment && scriptVariables(environment)) },
    // The init code would fail with a less helpful message.
    check: (script) => environment && requireSecrets({ script }, environment),
    secrets: await readSecretSources(flags.k6?.['secretSource'] ?? [variables['K6_SECRET_SOURCE'] || []].flat()),
    environment: settings.values['includeSystemEnvVars'] === false ? {} : variables,
  })
  checkOptions(written)
  const combined = await combinedOptions(written, settings, notes)
  const { options, ...replaced } = applyFlags(combined, flags, settings.values, task, notes, variables)
  requireFollowedOptions(options)
  const overridden = FROM_OPTIONS.filter((name) => name !== 'transport' && task[name] !== undefined)
  const canDiffer = overridden.length > 0 && mentions(written.script, '__ENV')
  const read = { ...written, options, script: { ...written.script, ...(canDiffer && { overridden }) } }
  keepLocalParts(read.script, written.local)
  notes.push(...written.warnings, ...unusedSettings(written.script, flags, variables))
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
  notes.push(...scriptWarnings(found.skipped.filter(({ gap }) => gap === undefined)))
  // The gaps of a script are thresholds, which matter only if the run has those of the script.
  const gaps = hasThresholds && task['thresholds'] === undefined ? found.skipped.filter(needsDecision) : []
  const marks = gaps.length === 0 ? {} : withLeftOut({ imported: { from: 'k6' } }, gaps)
  const { script: _, transport, ...others } = hasThresholds ? task : mapParts(task, withoutThresholds)
  return {
    raw: { ...raw, ...marks, ...others, transport: { ...raw.transport, ...Object(transport) } as Fields },
    // Like `--insecure`, this setting also overrides a task file.
    flags: settings.values['insecureSkipTLSVerify'] === true ? { ...replaced.flags, insecure: true } : replaced.flags,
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
  const replaced = withLoadOf(withLoadVariables(chosen.flags, variables), chosen.options)
  if (isSet(all['scenarios']) && replaced.load === null && !isSet(task.load ?? task['scenarios'])) {
    refuseUsersAlone(flags, variables)
    if (isSet(all['vus'])) notes.push(problem('vus', msg('start.vusBesideScenarios')))
  }
  const flagged = withFlaggedOptions(chosen.options, replaced, flags.tag)
  const options = flags.summaryExport === undefined ? flagged : withSummaryMetrics(flagged)
  for (const feature of (settings['features'] ?? []) as string[])
    if (feature === 'merge-run-tags')
      options['tags'] = { ...Object(written['tags']), ...Object(options['tags']) } as Fields
    else notes.push(problem(feature, msg('start.k6Feature')))
  return { ...replaced, options }
}

/**
 * Throws AppError `bad-input` for k6's ways to set the users. Beside scenarios, k6 then runs one iteration of the default
 * function for each user, and such a run would pass nearly any threshold.
 */
function refuseUsersAlone({ user, users, connections, hasVusFlag }: RunFlags, env: NodeJS.ProcessEnv): void {
  const isFlag = hasVusFlag === true || user !== undefined
  if (isFlag || ((users ?? connections) === undefined && env['K6_VUS']?.trim()))
    throw new AppError('bad-input', msg('start.vusAlone', { name: isFlag ? '--vus' : 'K6_VUS' }), {
      hint: msg('start.replaceScenarios'),
    })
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
function withLoadVariables(flags: RunFlags, env: NodeJS.ProcessEnv): RunFlags {
  const valueOf = (name: string): string | undefined => env[`K6_${name}`]?.trim() || undefined
  const hasLength = [flags.rate, flags.duration, flags.requests, flags.iterationsPerUser, flags.stage].some(
    (flag) => flag !== undefined,
  )
  const given: Fields = {}
  if (!hasLength)
    assignDefined(given, {
      duration: valueOf('DURATION'),
      requests: valueOf('ITERATIONS'),
      stage: valueOf('STAGES')?.split(/\s*,\s*/),
    })
  if ([flags.users, flags.connections, flags.user, flags.rate].every((flag) => flag === undefined))
    assignDefined(given, { connections: valueOf('VUS') })
  return { ...flags, ...given }
}

interface FlaggedLoad {
  /** Null: the load of the script is kept, and flags only adjust it. */
  load: Fields | null
  flags: RunFlags
  /** The number of virtual users that replaces the option `vus`, if a flag sets it. */
  firstUsers?: number
}

/**
 * Interprets the load flags as k6 does: `-u` is the number of virtual users. A stage's target also counts users, unless
 * it has a unit, as in `30s:500/s`.
 */
function withLoadOf({ user, ...flags }: RunFlags, options: Fields): FlaggedLoad {
  const { vus, stages: written } = options
  const users = flags.users ?? flags.connections ?? user
  const given = users === undefined || flags.users !== undefined ? flags : { ...flags, connections: users }
  const first = String(users ?? (typeof vus === 'number' ? vus : 1))
  if (flags.stage !== undefined) {
    const stages = flags.stage
      .flatMap((list) => list.split(/,\s*(?=[^,:]+:)/))
      .map((stage) => (/:\s*[\d.,]+k?$/i.test(stage) ? `${stage}users` : stage))
    if (!stages.some((stage) => stage.endsWith('users'))) return { load: {}, flags: { ...given, stage: stages } }
    const { connections: _, users: __, ...others } = given
    return { load: {}, flags: { ...others, stage: [`0s:${first}users`, ...stages] } }
  }
  if (flags.rate !== undefined) return { load: {}, flags: given }
  const isReplaced = (flags.duration ?? flags.requests ?? flags.iterationsPerUser) !== undefined
  if (isReplaced) return { load: { connections: first }, flags: given }
  if (!/^\d+$/.test(users ?? '')) return { load: null, flags: given }
  if (!hasLoad(options)) return { load: null, flags: given, firstUsers: Number(users) }
  if (!isSet(written)) return { load: null, flags: given }
  const { connections: _, users: __, ...others } = given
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
    vus: first?.target ?? whole(flags.users ?? flags.connections),
    duration: flags.duration,
    iterations: whole(flags.requests),
    stages: first && stages,
  })
  return options
}

/** Variables that are read elsewhere, or that ask for what Stampede does anyway. */
const READ_ELSEWHERE = /^K6_(VUS|DURATION|ITERATIONS|STAGES|LOCAL_IPS|SUMMARY_EXPORT|NO_USAGE_REPORT|CSV_FILENAME)$/
/** Of the cloud and the browser of k6, and of outputs that are refused or named where they are chosen. */
const OF_OTHER_PARTS = /^K6_(CLOUD|BROWSER|PROMETHEUS_RW|INFLUXDB|STATSD|KAFKA)_|^K6_VERSION$/
const OF_OUTPUTS = /^K6_(OUT|WEB_DASHBOARD(_EXPORT)?)$/
const OF_OTLP =
  /^K6_OTEL_(EXPORTER_(PROTOCOL|TYPE)|(GRPC|HTTP)_EXPORTER_(ENDPOINT|INSECURE)|HTTP_EXPORTER_(URL_PATH|USERNAME|PASSWORD)|EXPORT_INTERVAL|HEADERS|SERVICE_(NAME|VERSION)|TLS_(CERTIFICATE|CLIENT_(CERTIFICATE|KEY)|INSECURE_SKIP_VERIFY)|METRIC_PREFIX)$/

/** Names each `K6_*` variable that neither Stampede nor the script reads, and `--rps`, which means something else here. */
export function unusedSettings({ env: read = {} }: ScriptSpec, flags: RunFlags, env: NodeJS.ProcessEnv): Problem[] {
  const isUsed = (name: string): boolean =>
    OF_OUTPUTS.test(name)
      ? flags.readsK6Outputs === true
      : READ_ELSEWHERE.test(name) ||
        OF_OTLP.test(name) ||
        OF_OTHER_PARTS.test(name) ||
        Object.hasOwn(read, name) ||
        K6_SETTINGS.some(({ variable }) => variable === name)
  const unused = Object.keys(env).filter((name) => name.startsWith('K6_') && env[name] !== '' && !isUsed(name))
  return [
    ...unused.map((path) => problem(path, importMsg('k6.noEffect'))),
    ...(flags.hasRpsFlag === true ? [problem('--rps', importMsg('k6.rpsFlag'))] : []),
  ]
}

type Pair = [key: string, value: string]

/**
 * Reads the sources of `--secret-source`, such as `file=secrets.txt` or `mock=name=test,default,token=abc`, into
 * variables of a script. Throws AppError `bad-input`, which never repeats a value.
 */
export async function readSecretSources(sources: readonly string[]): Promise<Record<string, string>> {
  const env: Record<string, string> = {}
  const taken = new Set<string>()
  for (const source of sources) {
    const [type, settings] = pairOf(source)
    const parts = settings.split(',').filter(Boolean)
    const names = new Set(parts.filter((part) => part.startsWith('name=')).map((part) => pairOf(part)[1]))
    if (sources.length === 1 || parts.includes('default') || names.size === 0) names.add(DEFAULT_SOURCE)
    const secrets = await secretsOfSource(
      type,
      parts.filter((part) => !/^(name=|default$)/.test(part)),
    )
    for (const name of names) {
      if (taken.has(name)) throw new AppError('bad-input', storeMsg('secretSource.twice', { name }))
      taken.add(name)
      for (const [key, value] of secrets) env[secretName(name, key)] = value
    }
  }
  return env
}

async function secretsOfSource(type: string, settings: readonly string[]): Promise<Pair[]> {
  if (type === 'mock' && settings.every((part) => part.includes('='))) return settings.map(pairOf)
  if (type !== 'file' || settings.length !== 1) throw new AppError('bad-input', storeMsg('secretSource.invalid'))
  const path = settings[0]!.replace(/^filename=/, '')
  const lines = savedText(await readBytes(path, '--secret-source'), path).split(/\r?\n/)
  return lines.flatMap((text, i) => {
    if (text.includes('=')) return [pairOf(text)]
    if (text.trim() === '') return []
    throw new AppError('bad-input', storeMsg('secretSource.line', { line: i + 1, path }))
  })
}

function pairOf(text: string): Pair {
  const [key = '', ...rest] = text.split('=')
  return [key, rest.join('=')]
}
