import { msg } from '../../messages/en/task.ts'
import { messageOfField, type Text } from '../../messages/message.ts'
import { z } from 'zod'
import { answerCheckProblems } from './parts/answer-check-problems.ts'
import { authConflicts } from './parts/auth-schema.ts'
import { codeProblems, codeVariableProblems, idleCodeProblems } from './rules/code-problems.ts'
import { codeKeys } from './parts/code-schema.ts'
import { bodyConflicts } from './parts/body-schema.ts'
import { AppError, problem } from '../../errors.ts'
import { loadConflicts, loadInconsistencies, loadShape, stageKeys } from './parts/load-schema.ts'
import { canonicalData, dataObject, dataRecord } from './parts/data-schema.ts'
import { importField, importObject } from './parts/import-schema.ts'
import { monitorProblems } from './rules/monitor-problems.ts'
import { monitorKeys, monitorList, tracingField, tracingKeys } from './parts/monitor-schema.ts'
import { namedValues } from './parts/names-schema.ts'
import { flowProblems } from '../steps/flow-problems.ts'
import { isSame, plainInput } from '../../plain-input.ts'
import { protocolOf } from '../protocol.ts'
import { heartbeatObject, heartbeatProblems, replyObject } from './parts/heartbeat-schema.ts'
import { userCertificateProblems } from './parts/user-certificate-schema.ts'
import { holdProblems } from './parts/hold-schema.ts'
import { protocolProblems } from './rules/protocol-rules.ts'
import { canonicalRequest, requestObject } from './parts/request-schema.ts'
import { poolProblems, userRowProblems, userRowWarnings, loopRowProblems } from '../users/row-problems.ts'
import { withUserModes } from '../users/user-rows.ts'
import { uniqueDataProblems } from '../scenarios/scenario-data.ts'
import {
  scenarioIssue,
  scenarioListProblems,
  scenarioObject,
  scenarioRecord,
  withoutFirstScenario,
  withSharedFields,
} from './parts/scenario-schema.ts'
import { workloadsIn } from '../scenarios/scenarios.ts'
import { canonicalSteps, embeddedObject, stepObject, stepProblems } from './parts/step-schema.ts'
import {
  scriptConflicts,
  scriptField,
  scriptPartObject,
  scriptRequest,
  withoutScriptRequest,
} from './parts/script-schema.ts'
import { withStepPrefixes } from './rules/short-names.ts'
import { stepTasks } from '../steps/steps.ts'
import { withK6Names } from './rules/k6-names.ts'
import { parseWithMetricLimits } from './rules/metric-limits.ts'
import { metricProblems, withLimitedValues } from './parts/metric-schema.ts'
import { withThresholdsAtSteps } from './rules/step-owners.ts'
import { thresholdProblems } from './rules/threshold-problems.ts'
import { TASK_SCHEMA } from '../task.ts'
import { field, readLine } from './parts/task-fields.ts'
import { toProblems } from './parts/task-problems.ts'
import { warningsOf } from './rules/task-warnings.ts'
import { columnsAsUsed, templateProblems } from '../values/template-problems.ts'
import { unreplacedProblems } from './rules/unreplaced-braces.ts'
import { transportObject, transportConflicts, withSeparateKey } from './parts/transport-schema.ts'
import { pacingProblems } from './parts/pacing-schema.ts'
import {
  canonicalLimits,
  limitObject,
  limitProblems,
  limitRecord,
  limitUseProblems,
  limitWarnings,
} from './parts/rate-limit-schema.ts'
import { reloginObject, reloginProblems } from './parts/relogin-schema.ts'
import { retryObject } from './parts/retry-schema.ts'
import { workloadShape } from './parts/workload-schema.ts'
import type { Problem } from '../../errors.ts'
import type { KnownKeys } from './parts/task-problems.ts'
import type { LoadSpec, ParseResult, ReloginSpec, ScenarioSpec, TaskSpec } from '../task.ts'
import { defined } from '../../records.ts'
import { socketIoObject } from './parts/socket-schema.ts'
import { parseEnabledParts } from './rules/disabled-problems.ts'
import { withCanonicalLoads } from '../load/written-load.ts'
import {
  asObject,
  problemsOfAll,
  writtenWorkloads,
  writtenRequests,
  writtenUrls,
  type WrittenWorkload,
} from './rules/written-workloads.ts'
import { awaitedProblems, awaitedWarnings } from './rules/awaited-problems.ts'
import { sameNumberWarnings, userDrawProblems } from '../users/drawn-uses.ts'
import { withCommonHeaders } from '../users/common-headers.ts'
import { phaseOf } from '../load/script-load.ts'
import { mainRequest, nameOfUrl } from '../steps/main-request.ts'
import { pathInSingleRequest, withNeededSteps } from '../request/run-server.ts'
import { typedLiteralProblems } from './rules/typed-literals.ts'
import type { Workload } from '../workload.ts'
import { hasScenarios } from '../parts.ts'
import { toleranceList } from './parts/expressions-schema.ts'
import { partNames } from '../scenarios/part-names.ts'
import { toleranceProblems } from '../thresholds/tolerance.ts'

/**
 * Validates tasks from files, screens and scripts. The result is a canonical {@link TaskSpec}, or a list of all
 * problems, each with its path and advice. Parsing a TaskSpec again returns it unchanged.
 */

/** The accepted input. Also the source of the OpenAPI document and of the JSON Schema for editors. */
export const taskSchema = z
  .strictObject({
    $schema: z.string().meta({ description: 'JSON Schema of this file, for editors. Stampede ignores it.' }).optional(),
    schema: z.literal(TASK_SCHEMA).meta({ description: 'Format of this file.' }).optional(),
    name: field(readLine(msg('task.name'), 200), {
      type: 'string',
      minLength: 1,
      maxLength: 200,
      description: 'Name of the task. Default: its target.',
    }).optional(),
    ...workloadShape,
    tolerances: toleranceList,
    scenarios: scenarioRecord.optional(),
    script: scriptField.optional(),
    env: namedValues('env').optional(),
    data: dataRecord.optional(),
    rateLimits: limitRecord.optional(),
    monitors: monitorList.optional(),
    tracing: tracingField.optional(),
    imported: importField.optional(),
  })
  .meta({
    anyOf: [
      ...['request', 'steps', 'script'].map((sends) => ({ required: ['load', sends] })),
      { required: ['scenarios'] },
    ],
  })

const commonKeys: KnownKeys = {
  'load.stages': stageKeys,
  request: Object.keys(requestObject.shape),
  'request.heartbeat': Object.keys(heartbeatObject.shape),
  'request.heartbeat.reply': Object.keys(replyObject.shape),
  relogin: Object.keys(reloginObject.shape),
  steps: Object.keys(stepObject.shape),
  'steps.embedded': Object.keys(embeddedObject.shape),
  'steps.retry': Object.keys(retryObject.shape),
  'steps.request': Object.keys(requestObject.shape),
  'steps.request.heartbeat': Object.keys(heartbeatObject.shape),
  'steps.request.heartbeat.reply': Object.keys(replyObject.shape),
  'steps.request.socketio': Object.keys(socketIoObject.shape),
  transport: Object.keys(transportObject.shape),
  ...codeKeys,
}
const keys: KnownKeys = {
  '': Object.keys(taskSchema.shape),
  load: Object.keys(loadShape),
  ...commonKeys,
  'data.*': Object.keys(dataObject.shape),
  'rateLimits.*': Object.keys(limitObject.shape),
  'scenarios.NAME.load': ['after', 'startAfter'],
  ...monitorKeys,
  ...tracingKeys,
  imported: Object.keys(importObject.shape),
}
const scenarioKeys: KnownKeys = {
  '': Object.keys(scenarioObject.shape),
  load: Object.keys(scenarioObject.shape.load.shape),
  ...commonKeys,
  script: Object.keys(scriptPartObject.shape),
}

type Parsed = z.output<typeof taskSchema>

/** Never throws; problems are part of the result. */
export function parseTaskSpec(input: unknown): ParseResult<TaskSpec> {
  const plain = plainInput(input)
  if (!plain.ok) return { ok: false, problems: [plain.problem], warnings: [] }
  const { task, writtenPaths } = withCanonicalLoads(withStepPrefixes(plain.value))
  const own = withoutFirstScenario(withoutScriptRequest(task))
  const result = parseWithMetricLimits(withNeededSteps(own), parseFields)
  const asWritten = (found: Problem): Problem => ({
    ...found,
    path: writtenPaths.get(found.path) ?? pathInSingleRequest(found.path, own),
  })
  const warnings = result.warnings.map(asWritten)
  return result.ok
    ? { ...result, value: withThresholdsAtSteps(result.value), warnings }
    : { ...result, problems: result.problems.map(asWritten), warnings }
}

function parseFields(written: unknown): ParseResult<TaskSpec> {
  const parsed = taskSchema.safeParse(written, { reportInput: true })
  const workloads = writtenWorkloads(written)
  const conflicts = [
    ...loadMissing(written),
    ...scenarioListProblems(asObject(written)),
    ...problemsOfAll(workloads, (workload) => conflictsOf(workload.written)),
  ]
  if (!parsed.success) {
    const issues = parsed.error.issues.flatMap((issue) => scenarioIssue(issue, scenarioKeys) ?? toProblems(issue, keys))
    return { ok: false, problems: [...issues, ...conflicts], warnings: [] }
  }
  const { data, problems: dataProblems } = canonicalData(parsed.data.data)
  // A task with conflicts and no top-level load may have no canonical form, so stop here.
  if (conflicts.length > 0 && parsed.data.load === undefined)
    return { ok: false, problems: [...conflicts, ...dataProblems], warnings: [] }
  const task = withLimitedValues(withK6Names(canonical(parsed.data), asObject(written)), asObject(written))
  const files = data && withUserModes(data, parsed.data.data ?? {}, executed({ ...task, data }))
  const spec = columnsAsUsed({ ...task, ...filled('data', files) })
  const specs = executed(spec)
  const ofEnabled = conflicts.length + dataProblems.length === 0 ? parseEnabledParts(spec, parseTaskSpec) : null
  if (ofEnabled !== null) return ofEnabled
  const problems = [
    ...conflicts,
    ...dataProblems,
    ...inconsistencies(spec, parsed.data, workloads, {
      load: conflicts.length === 0,
      templates: dataProblems.length === 0,
    }),
  ]
  const warnings = [
    ...userRowWarnings(spec, specs),
    ...awaitedWarnings(spec),
    ...limitWarnings(spec, specs),
    ...sameNumberWarnings(specs),
    ...problemsOfAll(workloads, (workload, i) => warningsOf(specs[i]!, writtenUrls(workload.written))),
  ]
  return problems.length > 0 ? { ok: false, problems, warnings } : { ok: true, value: spec, warnings }
}

/** Reports fields that do not fit together. @param check which of the optional checks to run. */
function inconsistencies(
  spec: TaskSpec,
  parsed: Parsed,
  workloads: readonly WrittenWorkload[],
  check: { load: boolean; templates: boolean },
): Problem[] {
  const specs = executed(spec)
  const asWritten = workloadsIn(spec)
  const requests = parsedWorkloads(parsed).map(({ request }) => request)
  return [
    ...problemsOfAll(workloads, ({ written }, i) => [
      ...(check.load ? loadInconsistencies(specs[i]!.load, phaseOf(specs[i]!)) : []),
      ...thresholdProblems(specs[i]!),
      ...authConflicts(specs[i]!),
      ...otherRequest(asWritten[i]!.spec, requests[i]),
      ...poolProblems(specs[i]!),
      ...stepProblems(specs[i]!),
      ...holdProblems(specs[i]!),
      ...heartbeatProblems(specs[i]!),
      ...userCertificateProblems(specs[i]!),
      ...codeProblems(specs[i]!),
      ...pacingProblems(specs[i]!),
      ...limitUseProblems(specs[i]!),
      ...reloginProblems(specs[i]!),
      ...flowProblems(specs[i]!),
      ...(check.templates
        ? [templateProblems, codeVariableProblems, loopRowProblems, userDrawProblems].flatMap((of) => of(specs[i]!))
        : []),
      ...typedLiteralProblems(asObject(written), specs[i]!),
      ...unreplacedProblems(specs[i]!, spec),
      ...protocolsOf(specs[i]!, written),
      ...answerCheckProblems(specs[i]!),
    ]),
    ...userRowProblems(spec, specs),
    ...idleCodeProblems(spec),
    ...awaitedProblems(spec),
    ...limitProblems(spec),
    ...metricProblems(spec),
    ...toleranceProblems(spec.tolerances ?? [], spec.script === undefined ? partNames(spec) : null),
    ...monitorProblems(spec.monitors ?? [], spec),
    ...(hasScenarios(spec) ? [...thresholdProblems(spec), ...uniqueDataProblems(withCommonHeaders(spec))] : []),
  ]
}

/** Like `writtenWorkloads`, for a task that the schema has parsed. */
function parsedWorkloads({ scenarios, ...task }: Parsed): Parsed[] {
  return scenarios === undefined
    ? [task]
    : Object.values(scenarios).map((scenario) => withSharedFields(task, scenario) as Parsed)
}

/** Like `writtenWorkloads`, for a canonical task. */
function executed(spec: TaskSpec): Workload[] {
  return workloadsIn(withCommonHeaders(spec)).map((workload) => workload.spec)
}

/** Like {@link parseTaskSpec}, but throws AppError `bad-input` with all problems. */
export function requireTaskSpec(input: unknown): TaskSpec {
  return requireParsed(parseTaskSpec(input))
}

export function requireParsed(parsed: ParseResult<TaskSpec>): TaskSpec {
  if (parsed.ok) return parsed.value
  const hint = parsed.problems[0] === undefined ? undefined : messageOfField(parsed.problems[0], 'hint')
  throw new AppError('bad-input', summaryOf(parsed.problems), {
    problems: parsed.problems,
    ...(hint === undefined ? {} : { hint }),
  })
}

/** The first problem with its place, and how many more there are. */
function summaryOf([first, ...others]: readonly Problem[]): Text {
  if (first === undefined) return ''
  const message = messageOfField(first, 'message')
  const problem = first.path === '' ? message : msg('text.placed', { place: first.path, problem: message })
  return others.length === 0 ? problem : msg('problems.more', { problem, count: others.length })
}

/** A task with a modest load for a URL: 100 iterations per second for 30 s. The URL is not validated. */
export function defaultTaskSpec(url: string): TaskSpec {
  return {
    schema: TASK_SCHEMA,
    name: nameOfUrl(url),
    load: { rate: 100, duration: '30s' },
    request: { method: protocolOf(url) === 'grpc' ? 'POST' : 'GET', url, headers: {} },
    checks: [],
    thresholds: [],
    transport: { protocol: 'auto', timeout: '10s', keepAlive: true, insecure: false, follow: false },
    tags: {},
  }
}

/** Adds the defaults and puts the keys in a fixed order. */
function canonical(task: Parsed): TaskSpec {
  const { scenarios, ...shared } = task
  if (scenarios === undefined) return canonicalWorkload(task)
  const names = Object.keys(scenarios)
  const specs = parsedWorkloads(task).map(canonicalWorkload)
  const {
    steps: _,
    stepOrder: __,
    flow: ___,
    cookies: ____,
    pacing: _pacing,
    relogin: _relogin,
    ...spec
  } = canonicalWorkload({
    ...shared,
    name: task.name ?? nameOfUrl(mainRequest(specs[0]!).url),
    load: specs[0]!.load,
    request: specs[0]!.request,
  })
  return {
    ...spec,
    scenarios: Object.fromEntries(names.map((name, i) => [name, canonicalScenario(specs[i]!, scenarios[name]!)])),
  }
}

/** @param own the fields that the scenario itself contains. */
function canonicalScenario(spec: TaskSpec, own: z.output<typeof scenarioObject>): ScenarioSpec {
  const { load, request, steps, stepOrder, flow, cookies, pacing, relogin, transport } = spec
  return {
    load,
    ...(spec.script === undefined
      ? { request, ...defined<Partial<ScenarioSpec>>({ steps, stepOrder, flow, cookies, pacing, relogin }) }
      : own.script === undefined
        ? {}
        : { script: defined<NonNullable<ScenarioSpec['script']>>(own.script) }),
    ...filled('headers', own.headers),
    ...(own.auth === undefined ? {} : { auth: own.auth }),
    ...(own.transport === undefined ? {} : { transport }),
    ...(own.checks === undefined || own.checks.length === 0 ? {} : { checks: own.checks }),
    ...(own.thresholds === undefined || own.thresholds.length === 0 ? {} : { thresholds: own.thresholds }),
    ...(own.abortOnFail === undefined ? {} : { abortOnFail: own.abortOnFail }),
    ...filled('tags', own.tags),
    ...filled('vars', own.vars),
    ...filled('draw', own.draw),
    ...(own.code && { code: own.code }),
    ...(own.disabled === true && { disabled: true }),
  }
}

function canonicalWorkload(task: Parsed): TaskSpec {
  const steps = task.steps === undefined ? undefined : canonicalSteps(task.steps)
  const request =
    task.script === undefined
      ? (steps?.[0]?.request ?? canonicalRequest(task.request ?? { url: '' }))
      : scriptRequest(task.script)
  const defaults = defaultTaskSpec(request.url)
  return {
    schema: TASK_SCHEMA,
    name: task.name ?? nameOfUrl(mainRequest({ request, steps }).url),
    load: defined<LoadSpec>(task.load ?? {}),
    request,
    ...(task.script === undefined ? {} : { script: task.script }),
    ...(steps === undefined ? {} : { steps }),
    ...defined<Pick<TaskSpec, 'stepOrder' | 'flow' | 'cookies' | 'pacing' | 'relogin'>>({
      stepOrder: task.stepOrder,
      flow: task.flow,
      cookies: task.cookies,
      pacing: task.pacing,
      relogin: task.relogin && defined<ReloginSpec>(task.relogin),
    }),
    ...(task.code && { code: task.code }),
    ...filled('headers', task.headers),
    ...(task.auth === undefined || task.auth === 'none' ? {} : { auth: task.auth }),
    checks: task.checks ?? [],
    thresholds: task.thresholds ?? [],
    ...(task.abortOnFail === true ? { abortOnFail: true } : {}),
    ...(task.tolerances?.length ? { tolerances: task.tolerances } : {}),
    transport: {
      ...defaults.transport,
      ...defined<Partial<TaskSpec['transport']>>(withSeparateKey(task.transport ?? {})),
    },
    tags: task.tags ?? {},
    ...filled('vars', task.vars),
    ...filled('env', task.env),
    ...filled('draw', task.draw),
    ...filled('rateLimits', canonicalLimits(task.rateLimits)),
    ...(task.monitors?.length ? { monitors: task.monitors } : {}),
    ...(task.tracing && { tracing: task.tracing }),
    ...(task.imported && { imported: task.imported }),
  }
}

function loadMissing(task: unknown): Problem[] {
  const { load, scenarios } = asObject(task)
  return load !== undefined || scenarios !== undefined || typeof task !== 'object'
    ? []
    : [problem('load', msg('field.missing', { name: 'load' }), msg('load.example'))]
}

function conflictsOf(input: unknown): Problem[] {
  const { load, request, steps, script, transport } = asObject(input)
  return [
    ...scriptConflicts(asObject(input)),
    ...([request, steps, script].every((sends) => sends === undefined)
      ? [problem('request', msg('request.missing'), msg('request.example'))]
      : []),
    ...(typeof load === 'object' && load !== null && !Array.isArray(load) ? loadConflicts(asObject(load)) : []),
    ...writtenRequests(input).flatMap(({ path, request: written }) => bodyConflicts(written, path)),
    ...transportConflicts(asObject(transport)),
  ]
}

/** A task with steps may also contain `request`, but only if it equals the request of the first step. */
function otherRequest({ steps }: TaskSpec, request: Parsed['request']): Problem[] {
  if (steps === undefined || request === undefined || isSame(canonicalRequest(request), steps[0]!.request)) return []
  return [problem('request', msg('request.differs'), msg('request.omit'))]
}

/**
 * Reports fields that have no meaning for the protocol of their request. With steps, only problems of the steps' own
 * requests are reported, each at the path of its step.
 */
function protocolsOf(spec: Workload, input: unknown): Problem[] {
  if (spec.script !== undefined) return []
  const transport = asObject(asObject(input)['transport'])
  const written = writtenRequests(input)
  if (spec.steps === undefined) return protocolProblems(spec, { request: written[0]?.request ?? {}, transport })
  return stepTasks(spec).flatMap((task, i) =>
    protocolProblems(task, { request: written[i]?.request ?? {}, transport: {} }, true).flatMap((problem) =>
      problem.path.startsWith('request.') ? [{ ...problem, path: `steps[${i}].${problem.path}` }] : [],
    ),
  )
}

/** Returns `{ [name]: values }`, or an empty object if there are no values. */
function filled<K extends string, T>(
  name: K,
  values: Record<string, T> | undefined,
): Partial<Record<K, Record<string, T>>> {
  return values === undefined || Object.keys(values).length === 0
    ? {}
    : ({ [name]: values } as Record<K, Record<string, T>>)
}
