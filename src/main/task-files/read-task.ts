import { protocolOf } from '../../shared/task/protocol.ts'
import { isRecord } from '../../shared/records.ts'
import { AppError, problem, explanationOf, type Problem } from '../../shared/errors.ts'
import { english } from '../../shared/messages/message.ts'
import { joinPath } from '../../shared/plain-input.ts'
import { wordsOf } from '../../shared/task/expressions/generated-values.ts'
import { EXPRESSIONS } from '../../shared/task/masking.ts'
import { maskProblems } from '../../shared/task/secrets/mask-spec.ts'
import { parseTaskSpec } from '../../shared/task/schema/task-schema.ts'
import type { TaskSpec } from '../../shared/task/task.ts'
import { applyConnectionFlags, proxyOfEnvironment, unusedProxy } from './fields/connection.ts'
import { authOf } from './fields/credentials.ts'
import { flaggedData } from './sources/data-flags.ts'
import { K6_SETTINGS, longFlag } from './sources/k6-flags.ts'
import { applyLoadFlags } from './fields/load.ts'
import { applyMonitors } from './fields/monitors.ts'
import { applyRequestFlags, readRequestFiles } from './fields/request.ts'
import type { RunFlags } from './sources/run-flags.ts'
import { chosenScenario, preferFlags } from './fields/scenarios.ts'
import { moveTask, parseTarget } from './fields/target.ts'
import {
  assignDefined,
  folderOf,
  parsePairs,
  readTarget,
  type Fields,
  type RawTask,
  type ScriptEntries,
  type Target,
} from './sources/task-source.ts'
import { environmentValue } from './sources/windows.ts'
import { namesTarget } from '../../shared/environments/host-variables.ts'
import { serverText } from '../../shared/environments/servers.ts'
import { valuesOf } from '../../shared/environments/environment.ts'
import { environmentOf, inEnvironment, withHosts } from './fields/environment.ts'
import { copyLocalParts } from './scripts/local-scripts.ts'
import { requireEnabled, withoutDisabled } from '../../shared/task/scenarios/enabled-spec.ts'
import { applyTracingFlags } from './fields/tracing.ts'

/**
 * Combines a task and flags into one valid TaskSpec. Flags override the task. All problems are reported together, each
 * with its path in the task or with the flag that caused it.
 */
export async function readTask(
  target: Target,
  given: RunFlags,
  entries: ScriptEntries,
): Promise<{ spec: TaskSpec; withDisabled: TaskSpec; warnings: Problem[]; moved: string | null }> {
  const notes: Problem[] = []
  const written = await readTarget(target, given, notes)
  const server = given.target === undefined ? null : parseTarget(given.target)
  const environment = environmentOf(given)
  const { raw, flags, moved, unmoved } =
    typeof written['script'] === 'string'
      ? await (await import('./scripts/script.ts')).readScriptTask(written, folderOf(target), given, entries, notes)
      : { raw: withHosts(written, given, environment), flags: given, moved: null, unmoved: written }
  const problems = misplacedK6Flags(written, given)
  await readRequestFiles(raw, folderOf(target), problems)
  await applyRequestFlags(raw, flags, problems)
  const writtenAuth = raw.auth
  raw.auth = await authOf(raw.auth, flags, problems)
  applyLoadFlags(raw, flags, problems, notes)
  const transport = await applyConnectionFlags(raw, flags, problems)
  applyResultFlags(raw, flags, problems)
  applyTracingFlags(raw, flags)
  applyMonitors(raw, unmoved, flags, problems, notes)
  applyVariables(raw, flags, server, problems, notes)
  preferFlags(raw, { transport, auth: raw.auth !== writtenAuth }, flags)
  await readDataFiles(raw, target, flags, problems, notes)
  const staysInPlace = server === null || raw['script'] !== undefined || namesTarget(written)
  const placed =
    environment !== null
      ? inEnvironment(raw, environment, staysInPlace ? written : {})
      : staysInPlace
        ? null
        : onServer(raw, server)
  const parsed = parseWithProxy(placed?.task ?? raw, flags, problems)
  const all = [
    ...problems,
    ...(parsed.ok ? maskProblems(parsed.value) : parsed.problems.map((problem) => asFlag(problem, flags))),
  ]
  if (all.length > 0 || !parsed.ok)
    throw new AppError('bad-input', 'Nothing was sent. The task has problems:', { problems: all })
  if (environment !== null) copyLocalParts(raw as object, parsed.value)
  requireEnabled(parsed.value, flags.scenario)
  const enabled = withoutDisabled(parsed.value, (text) => notes.push(problem('thresholds', text)))
  const spec = chosenScenario(enabled, flags.scenario, notes)
  return {
    spec,
    withDisabled: parsed.value,
    warnings: [
      ...notes,
      ...(placed?.warnings ?? parsed.warnings),
      ...unusedFlags(parsed.value, flags),
      ...(flags.proxy === 'env' ? [] : unusedProxy(parsed.value, process.env)),
    ],
    moved: placed?.moved ?? moved,
  }
}

/** Refuses the flags of k6 unless the task is a script. `--config` is also allowed for Artillery. */
function misplacedK6Flags({ script }: RawTask, { k6 = {} }: RunFlags): Problem[] {
  return K6_SETTINGS.filter(({ name }) => typeof script !== 'string' && name in k6 && name !== 'config').map(
    ({ flags = '' }) => ({
      path: longFlag(flags),
      message: 'This flag applies only to a k6 script file.',
      hint: 'Remove it.',
    }),
  )
}

/** Warns about flags that have no effect on this kind of task, or that work differently than in curl. */
function unusedFlags({ script, scenarios, request }: TaskSpec, flags: RunFlags): Problem[] {
  const warnings: Problem[] = []
  if (flags.var !== undefined && script !== undefined)
    warnings.push({ path: '--var', message: 'A script cannot read this variable.', hint: 'Use --env instead.' })
  if (flags.scenario !== undefined && script === undefined && scenarios === undefined)
    warnings.push({ path: '--scenario', message: 'The task has no scenarios, so all of it is executed.' })
  if (flags.data !== undefined && /^@\S+$/.test(flags.data))
    warnings.push({
      path: '--data',
      message: `"${flags.data}" is sent as text.`,
      hint: `To send the content of a file, use --data-file ${flags.data.slice(1)}.`,
    })
  if (flags.proxy === 'env' && script === undefined && protocolOf(request.url) !== 'http')
    warnings.push({
      path: '--proxy',
      message: 'The proxy from the environment applies only to HTTP requests, so the target is reached directly.',
      hint: 'To use a proxy, name it, e.g. --proxy http://proxy.example:3128.',
    })
  return warnings
}

/** Validates the task and moves it to the `--target` server. Null if it is invalid; its problems are reported later. */
function onServer(raw: RawTask, server: URL): (ReturnType<typeof moveTask> & { warnings: Problem[] }) | null {
  const parsed = parseTaskSpec(raw)
  return parsed.ok ? { ...moveTask({ ...parsed.value }, server), warnings: parsed.warnings } : null
}

/** Parses the task. With `--proxy env` it is parsed twice, because the choice of the proxy depends on its targets. */
function parseWithProxy(raw: RawTask, flags: RunFlags, problems: Problem[]): ReturnType<typeof parseTaskSpec> {
  const parsed = parseTaskSpec(raw)
  if (flags.proxy !== 'env' || !parsed.ok) return parsed
  return parseTaskSpec({
    ...raw,
    transport: { ...(raw.transport as object), ...proxyOfEnvironment(parsed.value, process.env, problems) },
  })
}

/** Like {@link readTask}, but prints the warnings, and which requests were moved, on stderr. */
export async function taskOf(
  target: string | undefined,
  flags: RunFlags,
  entries: ScriptEntries,
  { keepsDisabled = false } = {},
): Promise<TaskSpec> {
  const { spec, withDisabled, warnings, moved } = await readTask(target, flags, entries)
  if (moved !== null) process.stderr.write(`${moved}\n`)
  for (const warning of warnings) process.stderr.write(`warning: ${warning.path}: ${english(explanationOf(warning))}\n`)
  return keepsDisabled ? withDisabled : spec
}

function applyResultFlags(raw: RawTask, flags: RunFlags, problems: Problem[]): void {
  assignDefined(raw, {
    name: flags.name,
    checks: flags.check,
    thresholds: flags.threshold,
    abortOnFail: flags.abortOnFail,
  })
  if (flags.tag !== undefined)
    raw['tags'] = { ...(isRecord(raw['tags']) && raw['tags']), ...parsePairs(flags.tag, '--tag', 'tag', problems) }
}

/** Variables from flags override those in the file. An environment variable is read only if the requests use it. */
function applyVariables(
  raw: RawTask,
  flags: RunFlags,
  server: URL | null,
  problems: Problem[],
  notes: Problem[],
): void {
  if (flags.var !== undefined)
    raw['vars'] = {
      ...(isRecord(raw['vars']) ? raw['vars'] : {}),
      ...parsePairs(flags.var, '--var', 'variable', problems),
    }
  const names = new Set(
    [
      ...JSON.stringify(
        [
          ...['request', 'steps', 'checks', 'flow', 'draw', 'auth', 'scenarios', 'monitors'].map((name) => raw[name]),
          isRecord(raw.transport) ? raw.transport['passphrase'] : '',
        ],
        // Programs can pass a bigint, which JSON does not have. The parser refuses it later.
        (_name, value: unknown) => (typeof value === 'bigint' ? String(value) : value),
      ).matchAll(EXPRESSIONS),
    ].flatMap(([, variable]) =>
      wordsOf(variable!.replace(/[()]/g, ' ')).flatMap((word) => /^env\.([A-Za-z_]\w*)$/.exec(word)?.[1] ?? []),
    ),
  )
  const env = Object.fromEntries(
    [...names].flatMap((name) => (environmentValue(name) === undefined ? [] : [[name, environmentValue(name)]])),
  )
  const given = server !== null && names.has('TARGET') ? { TARGET: serverText(server) } : {}
  const values = { ...env, ...(isRecord(raw['env']) ? raw['env'] : {}), ...given }
  if (Object.keys(values).length > 0) raw['env'] = values
  const isFlagged = (name: string): boolean =>
    name in { ...given, ...(flags.resolvedEnvironment && valuesOf(flags.resolvedEnvironment)) } ||
    flags.env?.some((pair) => pair.startsWith(`${name}=`)) === true
  for (const [name, value] of Object.entries(env))
    if (String((values as Fields)[name]) !== value && !isFlagged(name))
      notes.push({
        path: `env.${name}`,
        message: 'The value in the task overrides the environment variable.',
        hint: `Remove it from the task, or add --env ${name}=VALUE.`,
      })
}

/** Paths in a task file are relative to that file; paths in flags are relative to the current folder. */
async function readDataFiles(
  raw: RawTask,
  target: Target,
  flags: RunFlags,
  problems: Problem[],
  notes: Problem[],
): Promise<void> {
  const written = isRecord(raw['data']) ? raw['data'] : {}
  if (Object.keys(written).length === 0 && flags.csv === undefined) return
  const { readData } = await import('../data/read-data.ts')
  const folder = folderOf(target)
  const flagged = flaggedData(flags)
  const others = Object.fromEntries(Object.entries(written).filter(([name]) => !Object.hasOwn(flagged, name)))
  for (const [name, entry] of Object.entries(flagged)) {
    // When --csv replaces a file of the task, the task's `secret`, `mode` and `reuse` still apply.
    const { secret, mode, reuse } = isRecord(written[name]) ? written[name] : {}
    assignDefined(entry, { secret, reuse, mode: flags.csvMode ?? mode })
  }
  if (flags.csv === undefined)
    for (const entry of Object.values(others).filter(isRecord)) assignDefined(entry, { mode: flags.csvMode })
  raw['data'] = {
    ...(await readData(others, folder, problems, notes)),
    ...(await readData(flagged, process.cwd(), problems, notes)),
  }
}

/** Which flag sets the value at a path of the task. */
const FLAG_OF_PATH: [prefix: string, flag: keyof RunFlags, name: string][] = [
  ['load.rate', 'rate', '--rate'],
  ['load.connections', 'connections', '--connections'],
  ['load.duration', 'duration', '--duration'],
  ['load.requests', 'requests', '--requests'],
  ['load.stages', 'stage', '--stage'],
  ['load.ramp', 'ramp', '--ramp'],
  ['load.warmup', 'warmup', '--warmup'],
  ['load.arrivals', 'arrivals', '--arrivals'],
  ['load.maxInFlight', 'maxInFlight', '--max-in-flight'],
  ['load.userPool', 'userPool', '--user-pool'],
  ['request.method', 'method', '--method'],
  ['request.headers', 'header', '--header'],
  ['request.body', 'data', '--data'],
  ['request.sendHex', 'sendHex', '--send-hex'],
  ['request.multipart', 'form', '--form'],
  ['request.form', 'dataUrlencode', '--data-urlencode'],
  ['request.send', 'send', '--send'],
  ['request.stream', 'stream', '--stream'],
  ['request.expect', 'expect', '--expect'],
  ['request.message', 'message', '--message'],
  ['request.proto', 'proto', '--proto'],
  ['transport.timeout', 'timeout', '--timeout'],
  ['transport.connectionAge', 'connectionAge', '--connection-age'],
  ['transport.connectionScope', 'connectionScope', '--connection-scope'],
  ['transport.proxy', 'proxy', '--proxy'],
  ['transport.cert', 'cert', '--cert'],
  ['transport.key', 'key', '--key'],
  ['transport.key', 'cert', '--cert'],
  ['transport.passphrase', 'keyPassEnv', '--key-pass-env'],
  ['transport.passphrase', 'keyPassFile', '--key-pass-file'],
  ['transport.cacert', 'cacert', '--cacert'],
  ['transport.sni', 'sni', '--sni'],
  ['transport.resolve', 'resolve', '--resolve'],
  ['transport.connectTo', 'connectTo', '--connect-to'],
  ['auth.type', 'auth', '--auth'],
  ['auth.username', 'user', '--user'],
  ['auth.clientId', 'user', '--user'],
  ['auth.tokenUrl', 'tokenUrl', '--token-url'],
  ['auth.name', 'authName', '--auth-name'],
  ['auth.in', 'authIn', '--auth-in'],
  ['auth.credentialsIn', 'credentialsIn', '--credentials-in'],
  ['tracing.link', 'traceLink', '--trace-link'],
  ['vars', 'var', '--var'],
  ['checks', 'check', '--check'],
  ['thresholds', 'threshold', '--threshold'],
  ['tags', 'tag', '--tag'],
  ['name', 'name', '--name'],
]

/** Names the flag in place of the path in the task, if the flag set the value: `load.rate` becomes `--rate`. */
function asFlag(problem: Problem, flags: RunFlags): Problem {
  const path = problem.path.replace(`${joinPath('scenarios', flags.scenario ?? '')}.load.`, 'load.')
  const row = FLAG_OF_PATH.find(([prefix, flag]) => path.startsWith(prefix) && flags[flag] !== undefined)
  return row === undefined ? problem : { ...problem, path: row[2] }
}
