import { parseDuration } from '../../../shared/duration.ts'
import { mapText } from '../../../shared/messages/message.ts'
import type { MetricTally, Tally } from '../../../shared/results/sample.ts'
import type { RequestMetrics, Summary } from '../../../shared/results/summary.ts'
import { FAILED_REQUESTS } from '../../../shared/task/thresholds/k6-metrics.ts'
import { usesOtherProtocols, MAX_LOCAL_FILE_BYTES, type ScriptSpec } from '../../../shared/task/script.ts'
import type { CallEnd, ScriptExports } from '../../script/api/program.ts'
import type { CompiledScript } from '../../script/compile/compiled-script.ts'
import type { ScriptHost } from '../../script/host.ts'
import { readScriptFile, RefusedRead, type ScriptFolders } from '../../script/load/script-folders.ts'
import { firstReading } from '../../script/load/first-reading.ts'
import type { NeededModule } from '../../script/load/required-modules.ts'
import { programOf } from '../../script/load/script-program.ts'
import { mayReachFor } from '../request/destination.ts'
import { scrubberOf, scrubberOfScript, type Scrub } from '../request/scrubber.ts'
import { turnsOfLifecycle } from '../schedule/request-turns.ts'
import { createScriptLane } from './create-script-lane.ts'
import { never } from './script-user.ts'
import { withoutScenarioTags } from './threshold-metrics.ts'
import { RequestLog, type LogSettings, type WriteLines } from '../measure/log/request-log.ts'
import { loggedScript } from './logged-script.ts'
import { VariableReads } from '../../script/load/used-variables.ts'
import { AppError, problem, errorReason, type Problem } from '../../../shared/errors.ts'
import { compiledOf } from '../../script/load/compiled-scripts.ts'
import { requestMetricsOf } from '../../../shared/results/counting/figures/request-metrics.ts'
import { namedInThresholds } from '../../../shared/results/counting/totals/found-names.ts'
import { foundParts } from '../../../shared/results/counting/totals/measured-parts.ts'
import { withoutRepeats } from '../../../shared/results/counting/totals/repeated-requests.ts'
import { TallyTotal } from '../../../shared/results/counting/totals/tally-total.ts'
import type { WithLog } from '../../../shared/results/run-log.ts'
import { keptLog } from './limited-log.ts'
import { tracerOf } from '../transport/common/traceparent.ts'
import type { WithServers } from '../../../shared/environments/reached-servers.ts'
import { requireLateScenarioVariables } from '../../script/load/scenario-variables.ts'
import type { ResponseCookie } from '../../script/api/http/cookies.ts'
import type { Workload, ScriptWorkload } from '../../../shared/task/workload.ts'

/** Executes a script outside of a load: its init code, `setup()`, `teardown()` and `handleSummary()`. */

const TICK_MS = 100
const CONNECTIONS = 6

export interface ScriptInspection {
  script: CompiledScript
  /** The source texts. They show which variables the script reads with `k6/secrets`. */
  modules: ScriptSpec['modules']
  folders: ScriptFolders
  env: Record<string, string>
  localEnv: Record<string, string>
}

export interface InspectedScript {
  exports: ScriptExports
  files: Record<string, Uint8Array>
  /** The names in `localEnv` that the init code has used. */
  variables: string[]
  /** The files that it was not allowed to read. */
  refused: Problem[]
  /** The files that it has asked for in vain. */
  lacking: string[]
}

/** Executes the init code. Returns what the script exports, and the files that it has opened. */
export async function inspectScript(
  { script, modules, folders, localEnv, env }: ScriptInspection,
  log: ScriptHost['log'],
): Promise<InspectedScript | NeededModule> {
  const scrub = scrubberOfScript({ env, localEnv, modules })
  const files: Record<string, Uint8Array> = {}
  const refused = new Map<string, Problem>()
  let room = MAX_LOCAL_FILE_BYTES
  const readFile = (path: string): Uint8Array => {
    try {
      if (!Object.hasOwn(files, path)) room -= (files[path] = readScriptFile(folders, path, room)).length
      return files[path]!
    } catch (error) {
      if (error instanceof RefusedRead) refused.set(path, problem('open()', scrub(error.message)))
      throw error
    }
  }
  const envWatcher = new VariableReads(Object.keys(localEnv))
  try {
    const found = await firstReading(script, { readFile, env, localEnv, envWatcher }, (level, text, source) =>
      log(level, scrub(text), source),
    )
    if ('needs' in found) return found
    requireLateScenarioVariables(
      envWatcher.names,
      { ...localEnv, ...env },
      found.exports.options,
      Object.values(modules),
    )
    return { ...found, files, variables: envWatcher.used(), refused: [...refused.values()] }
  } catch (error) {
    if (!(error instanceof AppError)) throw error
    // A refusal that the script has caught is often the cause of its error.
    const caught = [...refused.values()].filter(
      (one) => !error.problems.some(({ message }) => message.includes(one.message)),
    )
    throw caught.length === 0
      ? error
      : new AppError(error.code, errorReason(error), { problems: [...error.problems, ...caught] })
  }
}

export interface ScriptCall {
  spec: ScriptWorkload
  /** Name of the exported function. Null: one iteration of a virtual user. */
  name: string | null
  argument?: unknown
  /** Public hosts that it may send requests to. */
  allowedHosts: readonly string[]
  requestLog?: LogSettings | undefined
  /** The `--max-rate` of the node. */
  maxRate?: number | null | undefined
}

/** What `setup()` or `teardown()` of a script has measured. */
export interface LifecycleResults extends WithLog, WithServers {
  /** Their names are prefixed with the name of the function, as in k6. */
  checks: Summary['checks']
  /** The script's own metrics, the metrics that its thresholds name, and the rate of failed requests. */
  metrics: MetricTally[]
  requests?: RequestMetrics
  /** The reason, if the function has called `exec.test.fail()`. */
  failure?: string
}

/** How a call ended, and what it has measured. */
export interface CalledScript extends CallEnd {
  results: LifecycleResults
}

/** Calls an exported function once. Returns null if the script does not export it. */
export async function callScript(
  { spec, name, argument, allowedHosts, requestLog: settings, maxRate }: ScriptCall,
  write: ScriptHost['log'],
  writeRequests: WriteLines = () => {},
  wrap = (host: ScriptHost): ScriptHost => host,
  onCall = (): void => {},
): Promise<CalledScript | null> {
  const scrub = scrubberOfScript(spec.script)
  const { log, kept } = keptLog(scrub, (level, text, source) => write(level, scrub(text), source))
  const program = await programOf(spec, await compiledOf(spec.script), log)
  const { functions } = await program.readExports(() => undefined)
  if (name !== null && !functions.includes(name)) return null
  const call = async (host: ScriptHost): Promise<CallEnd> => {
    if (name === null)
      return { ...(await (await program.createUser(1, host)).iterate({ ofUser: 0, ofRun: 0 })), value: undefined }
    host.enter(name)
    return program.call(name, host, argument)
  }
  const requestLog = settings && new RequestLog({ settings, write: writeRequests }, scrubberOf(spec))
  const turns = turnsOfLifecycle(maxRate)
  const ended = Promise.withResolvers<CallEnd>()
  const { lane, recorder } = createScriptLane(outsideOfScenario(spec), {
    load: { model: 'closed', connections: 1, durationMs: null, requests: 1, warmupMs: 0 },
    share: [{ from: 0, to: 1 }],
    options: {
      maxConnections: CONNECTIONS,
      maxInFlight: 1,
      timeoutMs: parseDuration(spec.transport.timeout) ?? 60_000,
      keepAlive: spec.transport.keepAlive,
      connectsPerTurn: CONNECTIONS,
      tracer: tracerOf(spec),
      turns,
    },
    mayReach: mayReachFor(spec, allowedHosts),
    log,
    watcher: requestLog && loggedScript(requestLog, spec.script),
    createUser: async (_, host) => ({
      async iterate() {
        ended.resolve(call(wrap(host)))
        // The call must not be measured as an iteration or a group, so it never ends.
        return never()
      },
      stop: () => undefined,
    }),
  })
  const timer = setInterval(() => lane.tick(performance.now()), TICK_MS)
  try {
    onCall()
    lane.send(performance.now())
    const { failsRun, ...end } = await ended.promise
    const { tally, servers } = recorder.drain()
    const results = { ...resultsIn(tally, spec), ...(servers && { servers }), ...kept.drain() }
    if (failsRun !== undefined) results.failure = scrub(failsRun)
    return { ...withPlainValue(name, withoutSecrets(end, scrub)), results }
  } finally {
    clearInterval(timer)
    turns?.close()
    lane.close()
    requestLog?.close()
  }
}

/**
 * Virtual users get the value of `setup()` as JSON. It is converted here, because objects such as responses lose their
 * `toJSON()` on the way to another process.
 */
function withPlainValue(name: string | null, end: CallEnd): CallEnd {
  if (name === 'handleSummary') return end
  try {
    return { ...end, value: name === 'setup' ? plainSetupData(end.value) : undefined }
  } catch (error) {
    return { ...end, value: undefined, error: end.error ?? (error as Error).message }
  }
}

function withoutSecrets({ error, abort, ...end }: CallEnd, scrub: Scrub): CallEnd {
  return {
    ...end,
    error: error === null ? null : mapText(error, scrub),
    ...(abort === undefined ? {} : { abort: scrub(abort) }),
  }
}

/** As in k6, metrics from `setup()` and `teardown()` have neither the name nor the tags of a scenario. */
function outsideOfScenario(spec: ScriptCall['spec']): Workload {
  return { ...withoutScenarioTags(spec), script: { ...spec.script, scenario: '' } }
}

function resultsIn(tally: Tally, spec: Workload): LifecycleResults {
  const named = namedInThresholds(spec)
  const { names, checks = [], steps = [], metrics = [] } = tally
  const total = new TallyTotal(named)
  total.add(withoutRepeats(tally))
  const failures = steps
    .filter((_, i) => names?.steps[i]?.transaction !== true)
    .map(({ requests, failed }) => ({ name: FAILED_REQUESTS, type: 'rate' as const, passed: failed, total: requests }))
  return {
    checks: checks.map((check, i) => {
      const expression = names?.checks[i] ?? ''
      const groups =
        names?.steps.filter(({ name, transaction }) => transaction === true && expression.includes(`${name}: `)) ?? []
      return { expression, ...check, groups: groups.map(({ name }) => name) }
    }),
    metrics: usesOtherProtocols(spec.script) ? metrics : [...metrics, ...failures],
    ...(failures.length === 0 ? {} : { requests: requestMetricsOf(total, foundParts(total), named) }),
  }
}

/**
 * Converts what `setup()` returned to plain JSON values. k6 does this in Go, which keeps more than `JSON.stringify()`:
 * undefined fields, sets, maps, bytes, and a `BigInt` as a rounded number. Throws if the value has a cycle.
 */
function plainSetupData(returned: unknown): unknown {
  const text = returned === undefined ? undefined : JSON.stringify(returned, (_, value: unknown) => asInGo(value))
  return text === undefined ? undefined : JSON.parse(text)
}

function asInGo(value: unknown): unknown {
  if (typeof value === 'bigint') return Number(value)
  if (typeof value !== 'object' || value === null) return value ?? null
  if (value instanceof Set || value instanceof Map) return [...value]
  if (value instanceof Uint8Array) return Buffer.from(value).toString('base64')
  return ['http_only', 'max_age', 'expires', 'value'].every((field) => field in value)
    ? withGoNames(value as ResponseCookie)
    : value
}

/** k6 renames the fields of a response's cookies on the way, so scripts read `data.cookies.sid[0].Value`. */
function withGoNames(cookie: ResponseCookie): object {
  const { name: Name, value: Value, domain: Domain, path: Path, secure: Secure, expires: Expires } = cookie
  return { ...cookie, Name, Value, Domain, Path, Secure, Expires, HTTPOnly: cookie.http_only, MaxAge: cookie.max_age }
}
