import { MASK } from '../../../../shared/task/masking.ts'
import { isSecretHeader } from '../../../../shared/task/secret-names.ts'
import { serverOf } from '../../../../shared/task/secrets/mask-monitors.ts'
import { ownMetricsOf } from '../../../../shared/task/thresholds/own-metrics.ts'
import type { Protocol } from '../../../../shared/task/protocol.ts'
import { defaultTaskSpec } from '../../../../shared/task/schema/task-schema.ts'
import type { ScriptSpec } from '../../../../shared/task/script.ts'
import { TASK_SCHEMA, type ScenarioSpec, type TaskSpec, type TransportSpec } from '../../../../shared/task/task.ts'
import { COPIED } from '../../composables/reimport.ts'
import type { Pasted } from '../../stores/tasks.ts'
import { checkRow, checkText } from '../checks/check-form.ts'
import { thresholdRows, thresholdText } from '../checks/threshold-form.ts'
import { codeForm, codeInput } from '../code/code-form.ts'
import { withoutMasks, authForm, authInput, ownAuthForm, ownAuthInput } from '../connection/auth-form.ts'
import { attachWaiting } from '../data/attached-files.ts'
import { dataInput, dataRows, type DataRow } from '../data/data-form.ts'
import { drawInput, drawRows, type DrawRow } from '../data/draw-form.ts'
import { filled } from '../fields/filled.ts'
import { byName, named, pairsOf, type Pair } from '../fields/pairs.ts'
import { fillStep, givenSettings, isCopied, VALUE_LISTS, withKnownVariables } from '../import/pasted-requests.ts'
import { loadForm, loadInput } from '../load/load-form.ts'
import {
  monitorForm,
  monitorsInput,
  tracingForm,
  tracingInput,
  withoutMonitorMasks,
  type MonitorForm,
  type TracingForm,
} from '../monitors/monitor-form.ts'
import { limitRows, limitsInput, type LimitRow } from '../load/rate-limit-form.ts'
import { requestInput, headersInput } from '../request/request-form.ts'
import { makeStepsForCode, type ScenarioForm, type WorkloadForm } from '../scenarios/scenario-form.ts'
import { flowForm, flowInput } from '../steps/flow-form.ts'
import { cookiesForm, cookiesInput, soleStep, stepForm, stepInput, type StepsForm } from '../steps/step-form.ts'
import { reloginForm, reloginInput } from '../steps/relogin-form.ts'
import { requestsOf } from '../steps/requests-of.ts'
import { protocolOfForm } from '../request/request-protocol.ts'
import type { JudgedForm } from '../removals/criteria.ts'
import { toleranceRows, tolerancesInput, type ToleranceRow } from '../checks/tolerance-form.ts'

/**
 * The task as the editor holds it: all fields as typed, so that incomplete input is neither lost nor changed. Only
 * `parseTaskSpec` interprets it, through {@link specInput}.
 */
export interface TaskForm extends JudgedForm {
  name: string
  /** The k6 script, which replaces all request settings. Null if the task defines its requests itself. */
  script: ScriptSpec | null
  tags: Pair[]
  vars: Pair[]
  /** Secrets. Their values are never shown; each stays until a new one is typed. */
  env: Pair[]
  draw: DrawRow[]
  data: DataRow[]
  rateLimits: LimitRow[]
  tolerances: ToleranceRow[]
  monitors: MonitorForm[]
  tracing: TracingForm
  /** No form shows it. It is edited as YAML. */
  imported: TaskSpec['imported'] | null
}

/** Returns a new task with a low default load. Only the URL is missing. */
export function emptyForm(): TaskForm {
  return { ...taskForm({ ...defaultTaskSpec(''), thresholds: ['p99<200ms', 'errors<1%'] }), name: '' }
}

export function taskForm(spec: TaskSpec): TaskForm {
  return {
    name: spec.name,
    script: spec.script ?? null,
    ...workloadForm(spec),
    scenarios: Object.entries(spec.scenarios ?? {}).map(([name, scenario]) => scenarioForm(name, scenario, spec)),
    headers: pairsOf(spec.headers),
    auth: authForm(spec.auth),
    transport: { ...spec.transport },
    code: codeForm(spec.code),
    tags: pairsOf(spec.tags),
    vars: pairsOf(spec.vars),
    env: pairsOf(spec.env),
    draw: drawRows(spec.draw),
    data: dataRows(spec.data),
    rateLimits: limitRows(spec.rateLimits),
    tolerances: toleranceRows(spec.tolerances),
    monitors: (spec.monitors ?? []).map(monitorForm),
    tracing: tracingForm(spec.tracing),
    imported: spec.imported ?? null,
  }
}

/** @param spec a task or a scenario. A scenario of a script has no request. */
function workloadForm(spec: Pick<TaskSpec, 'load'> & Partial<Omit<TaskSpec, 'script' | 'auth'>>): WorkloadForm {
  const steps = spec.steps?.map(stepForm) ?? [soleStep(spec.request ?? { method: 'GET', url: '', headers: {} })]
  const trends = ownMetricsOf(spec).flatMap(({ name, type }) => (type === 'trend' ? name : []))
  return {
    steps,
    stepwise: spec.steps !== undefined,
    stepOrder: spec.flow === undefined ? (spec.stepOrder ?? 'sequence') : 'flow',
    statesSequence: spec.stepOrder === 'sequence',
    flow: flowForm(steps, spec.flow),
    cookies: cookiesForm(spec.cookies),
    pacing: spec.pacing ?? '',
    relogin: reloginForm(spec.relogin),
    load: loadForm(spec.load),
    checks: (spec.checks ?? []).map(checkRow),
    thresholds: thresholdRows(spec.thresholds ?? [], trends),
    abortOnFail: spec.abortOnFail ?? false,
  }
}

function scenarioForm(name: string, spec: ScenarioSpec, task: TaskSpec): ScenarioForm {
  const { auth, transport, vars, draw, tags, script } = spec
  return {
    name,
    ...workloadForm(spec),
    abortOnFail: spec.abortOnFail ?? task.abortOnFail ?? false,
    disabled: spec.disabled === true,
    after: [...(spec.load.after ?? [])],
    startAfter: spec.load.startAfter ?? '',
    headers: pairsOf(spec.headers),
    auth: ownAuthForm(auth),
    transport: transport === undefined ? null : { ...transport },
    vars: pairsOf(vars),
    draw: drawRows(draw),
    tags: pairsOf(tags),
    code: codeForm(spec.code),
    script: { exec: script?.exec ?? '', env: pairsOf(script?.env) },
  }
}

/**
 * Fills the form from an import. A whole task replaces the form, and copied requests replace the step into which they
 * were pasted. Other files bring their load, checks and thresholds only if the task is new, or if they are from k6.
 * @param scenario the selected scenario. Imported requests go into it, unless the import has a script or scenarios.
 */
export function importInto(form: TaskForm, pasted: Pasted, isNew: boolean, scenario?: ScenarioForm): void {
  const { spec, format, whole, updates, beside = [], step = 0 } = pasted
  const imported = taskForm(isCopied(pasted) ? withKnownVariables(spec, form.data) : spec)
  attachWaiting(imported.data, beside)
  // In an update, masks stand for the secrets that are stored with the task.
  if (whole === true && updates !== undefined) return void Object.assign(form, imported)
  if (whole === true) {
    // An exported task has masks in place of its secrets. The editor asks for those that are missing.
    Object.assign(form, imported, {
      env: imported.env.filter(({ value }) => value !== MASK),
      auth: withoutMasks(imported.auth),
      monitors: imported.monitors.map(withoutMonitorMasks),
    })
    return
  }
  const workload = scenario ?? form
  const isIntoStep = isCopied(pasted) && workload.stepwise
  if (isIntoStep) fillStep(workload, step, imported)
  else replaceRequests(form, scenario, imported)
  // A command has only a request. Other files bring the code that belongs to their steps.
  if (Object.keys(imported.code).length > 0) workload.code = imported.code
  if (imported.script !== null || imported.scenarios.length > 0)
    Object.assign(form, { script: imported.script, scenarios: imported.scenarios })
  form.imported = isIntoStep || scenario ? withEarlierMarks(imported.imported, form.imported) : imported.imported
  for (const list of VALUE_LISTS) {
    const rows: { name: string }[] = form[list]
    rows.push(...imported[list].filter(({ name }) => !rows.some((row) => row.name === name)))
  }
  if (form.name.trim() === '') form.name = imported.name
  if (format === 'k6' || (format !== 'curl' && isNew)) {
    const { load, checks, thresholds, abortOnFail } = imported
    Object.assign(form, { load, checks }, thresholds.length > 0 && { thresholds, abortOnFail })
  }
  makeStepsForCode(form)
}

/** The settings that the import does not have stay as they are, but a login does not go to another server. */
function replaceRequests(form: TaskForm, scenario: ScenarioForm | undefined, imported: TaskForm): void {
  const [workload, { auth, transport, headers }] = [scenario ?? form, imported]
  const vars = Object.fromEntries(form.vars.map(({ name, value }) => [name, value]))
  const [before, after] = [workload, imported].map(({ steps }) => serverOf(steps[0]?.request.url ?? '', { vars }))
  if (before !== '' && before !== after)
    Object.assign(workload, { auth, headers: workload.headers.filter(({ name }) => !isSecretHeader(name)) })
  Object.assign(workload, requestsOf(imported), auth.type !== 'none' && { auth })
  const names = new Set(headers.map(({ name }) => name.toLowerCase()))
  workload.headers = [...workload.headers.filter(({ name }) => !names.has(name.toLowerCase())), ...headers]
  const settings = givenSettings(transport)
  if (settings.length > 0)
    workload.transport = { ...(workload.transport ?? form.transport), ...Object.fromEntries(settings) }
}

/** The other requests keep their gaps and made-up ids, and run like the file that they came from. */
function withEarlierMarks(record: TaskForm['imported'], earlier: TaskForm['imported']): TaskForm['imported'] {
  if (record == null || earlier == null) return record ?? earlier
  const marks = [...(earlier.leftOut ?? []), ...(record.leftOut ?? [])].map(
    (one) => [JSON.stringify(one), one] as const,
  )
  const leftOut = [...new Map(marks).values()]
  return {
    ...earlier,
    ...record,
    ...(COPIED.includes(record.from) && { from: earlier.from }),
    ...(leftOut.length > 0 && { leftOut }),
  }
}

/** Returns the names that variables can refer to. This works even while the form is incomplete. */
export function variableNames(
  form: TaskForm,
  scenario?: ScenarioForm,
): Pick<TaskSpec, 'vars' | 'env' | 'draw' | 'data'> {
  const { env, data } = form
  const vars = [...form.vars, ...(scenario?.vars ?? [])]
  const draw = [...form.draw, ...(scenario?.draw ?? [])]
  return {
    vars: Object.fromEntries(vars.map(({ name, value }) => [name, value])),
    env: Object.fromEntries(env.map(({ name }) => [name, ''])),
    draw: Object.fromEntries(draw.map(({ name }) => [name, ''])),
    data: Object.fromEntries(data.map(({ name, columns }) => [name, { columns }])),
  }
}

/** Returns the input for `parseTaskSpec`. Empty rows are left out, and an empty name gets the default. */
export function specInput(form: TaskForm): unknown {
  if (form.scenarios.length > 0) return scenariosInput(form)
  const protocol = form.script === null ? settingsProtocol(form) : 'http'
  return {
    ...sharedInput(form, protocol),
    load: loadInput(form.load),
    ...(form.script === null ? requestsInput(form) : {}),
    transport: transportInput(form.transport, protocol),
  }
}

/** The fields that a task has with and without scenarios. */
function sharedInput(form: TaskForm, protocol: Protocol): Record<string, unknown> {
  const common = {
    schema: TASK_SCHEMA,
    ...filled({ name: form.name }),
    thresholds: form.thresholds.map(thresholdText),
    ...(form.abortOnFail ? { abortOnFail: true } : {}),
    ...tolerancesInput(form.tolerances),
    ...named('tags', form.tags),
    ...named('vars', form.vars),
    ...named('env', form.env),
    ...codeInput(form.code),
    ...monitorsInput(form.monitors),
    ...tracingInput(form.tracing),
    ...(form.imported && { imported: form.imported }),
  }
  if (form.script !== null) return { ...common, script: form.script }
  const data = dataInput(form.data)
  return {
    ...common,
    ...(protocol === 'tcp' ? {} : authInput(form.auth)),
    ...(form.headers.length > 0 && { headers: headersInput(form.headers) }),
    checks: form.checks.map(checkText),
    ...drawInput(form.draw),
    ...limitsInput(form.rateLimits),
    ...(data === undefined ? {} : { data }),
  }
}

/** Returns the parser input for a task with scenarios. Each has its own load and requests; the rest is shared. */
function scenariosInput(form: TaskForm): unknown {
  const isShared = !form.scenarios.some(
    ({ transport }) => transport !== null && lacksSetting(transport, form.transport),
  )
  const scenarios = isShared
    ? form.scenarios
    : form.scenarios.map((scenario) => ({ ...scenario, transport: scenario.transport ?? form.transport }))
  return {
    ...sharedInput(form, scenarios.every((scenario) => settingsProtocol(scenario) === 'tcp') ? 'tcp' : 'http'),
    transport: isShared ? sharedTransport(form) : {},
    scenarios: byName(scenarios.map((scenario) => [scenario.name.trim(), scenarioInput(scenario, form)])),
  }
}

/**
 * Whether a scenario lacks a setting of the task, such as its proxy. A scenario cannot remove an inherited setting, so
 * the settings must then be written into each scenario instead of the task.
 */
function lacksSetting(own: TransportSpec, shared: TransportSpec): boolean {
  const given = transportInput(own, 'http')
  return Object.keys(transportInput(shared, 'http')).some((name) => !Object.hasOwn(given, name))
}

/**
 * Returns the transport settings that the scenarios share. If any scenario does not use HTTP, the HTTP settings that
 * have their default value are left out.
 */
function sharedTransport({ scenarios, script, transport }: TaskForm): Record<string, unknown> {
  const protocols = scenarios.map(settingsProtocol)
  if (script !== null || protocols.every((protocol) => protocol === 'http')) return transportInput(transport, 'http')
  const given = transportInput(transport, protocols.includes('http') ? 'http' : 'tcp')
  const unchanged = Object.entries(given).filter(
    ([name, value]) => !(name === 'protocol' && value === 'auto') && !(name === 'follow' && value === false),
  )
  return Object.fromEntries(unchanged)
}

/** Default values that keep a non-HTTP scenario from inheriting the task's HTTP settings. */
const NO_HTTP = { protocol: 'auto', follow: false }

function scenarioInput(scenario: ScenarioForm, task: TaskForm): Record<string, unknown> {
  const { load, after, startAfter, checks, thresholds, abortOnFail, auth, transport } = scenario
  const script = { ...filled({ exec: scenario.script.exec.trim() }), ...named('env', scenario.script.env) }
  const protocol = settingsProtocol(scenario)
  return {
    load: {
      ...loadInput(load),
      ...(after.length > 0 && { after: after.map((name) => name.trim()) }),
      ...filled({ startAfter }),
    },
    ...(task.script === null ? requestsInput(scenario) : {}),
    ...(checks.length === 0 ? {} : { checks: checks.map(checkText) }),
    ...(thresholds.length === 0 ? {} : { thresholds: thresholds.map(thresholdText) }),
    ...(abortOnFail === task.abortOnFail ? {} : { abortOnFail }),
    ...(scenario.headers.length > 0 && { headers: headersInput(scenario.headers) }),
    ...ownAuthInput(auth),
    ...(transport === null ? {} : { transport: { ...NO_HTTP, ...transportInput(transport, protocol) } }),
    ...named('vars', scenario.vars),
    ...drawInput(scenario.draw),
    ...named('tags', scenario.tags),
    ...codeInput(scenario.code, task.code),
    ...(scenario.disabled && { disabled: true }),
    ...(Object.keys(script).length === 0 ? {} : { script }),
  }
}

function requestsInput({
  steps,
  stepwise,
  stepOrder,
  statesSequence,
  flow,
  cookies,
  pacing,
  relogin,
}: StepsForm): Record<string, unknown> {
  const [first] = steps
  if (!stepwise && first !== undefined) return { request: requestInput(first.request) }
  return {
    steps: steps.map((step) => stepInput(step, stepOrder === 'weighted')),
    ...(stepOrder === 'weighted' || (stepOrder === 'sequence' && statesSequence) ? { stepOrder } : {}),
    ...(stepOrder === 'flow' ? { flow: flowInput(flow, steps) } : {}),
    ...cookiesInput(cookies),
    ...filled({ pacing }),
    ...reloginInput(relogin),
  }
}

/** The protocol whose settings apply. Steps have those of HTTP, even if the first one opens a WebSocket. */
function settingsProtocol({ steps, stepwise }: StepsForm): Protocol {
  return stepwise ? 'http' : protocolOfForm(steps[0]?.request ?? { url: '' })
}

/** HTTP settings are kept in the form, but left out for other protocols. */
function transportInput(transport: TransportSpec, protocol: Protocol): Record<string, unknown> {
  const entries = Object.entries(transport) as [string, unknown][]
  const given = Object.fromEntries(
    entries
      .map(([name, value]) => [name, Array.isArray(value) ? value.filter((text) => text !== '') : value])
      .filter(([, value]) => value !== '' && value !== undefined && !(Array.isArray(value) && value.length === 0)),
  ) as Record<string, unknown>
  if (protocol === 'http') return given
  const { protocol: _, follow: __, ...common } = given
  return common
}
