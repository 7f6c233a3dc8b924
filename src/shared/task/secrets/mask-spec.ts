import { mapDrawTemplates } from '../draw.ts'
import { msg } from '../../messages/en/task.ts'
import { problem, type Problem } from '../../errors.ts'
import { isSame, joinPath } from '../../plain-input.ts'
import { dataPath } from '../data/data-text.ts'
import type { AuthSpec, DataSpec, RequestSpec, ScenarioSpec, StepSpec, TaskSpec, TransportSpec } from '../task.ts'
import { isReference, maskedFields, maskFields, maskProxy, secretFieldsIn, unmaskedFields } from './secret-fields.ts'
import { hasStepCode } from '../code.ts'
import { maskCode, maskCodeForOthers, masksOfCode, unmaskedCode, withoutScriptTexts } from './mask-code.ts'
import { maskMonitor, maskMonitorRequest, unmaskedMonitor } from './mask-monitors.ts'
import { maskScript, masksOfScript, unmaskedScript } from './mask-script.ts'
import { ofEach } from '../../records.ts'
import { maskAllValues, masksIn, objectOf, unmaskedValues, type Plain } from './masked-values.ts'
import { MASK, maskBody, maskHeader, maskNamed, maskUrl, type IsVisible } from '../masking.ts'
import { maskColumns, maskedColumns, unmaskColumns, withNamedSecrets } from './secret-columns.ts'
import { mapHeartbeatTexts } from '../heartbeat.ts'
import { mapSocketIoTexts } from '../socket-io.ts'
import { baseNameOf } from '../data/uploads.ts'
import { savedTask } from '../running/saved-task.ts'
import { scriptsIn } from '../code-parts.ts'
import { mapScenarios, mapTaskAndScenarios, namedScenarios, stepsInTask } from '../parts.ts'

/**
 * Masks the secrets of a task before it is displayed or exported: values from the environment, secrets of its auth, its
 * private key, the password of its proxy, the secret columns of its data, the secrets in its code, and what a script got from its environment and
 * its `setup()`. When a masked task is sent back, each mask is replaced by the stored value.
 */
export { MASK, maskProxy }
const NOT_HERE = msg('mask.unknown')

export function maskSpec(task: TaskSpec): TaskSpec {
  const spec = hasStepCode(task) || scriptsIn(task).length > 0 ? maskCode(task) : task
  const { env, auth, transport, script, data } = spec
  return {
    ...mapScenarios(spec, maskScenario),
    ...(spec.steps === undefined ? {} : { steps: spec.steps.map(maskStep) }),
    ...(data === undefined ? {} : { data: ofEach(data, maskColumns) }),
    transport: maskFields('transport', transport),
    ...(spec.monitors && { monitors: spec.monitors.map(maskMonitor) }),
    ...(auth === undefined ? {} : { auth: maskFields('auth', auth) }),
    ...(env === undefined ? {} : { env: maskAllValues(env) }),
    ...(script === undefined ? {} : { script: maskScript(script) }),
  }
}

function maskScenario(scenario: ScenarioSpec): ScenarioSpec {
  const { auth, transport, script } = scenario
  return {
    ...scenario,
    ...(scenario.steps === undefined ? {} : { steps: scenario.steps.map(maskStep) }),
    ...(transport === undefined ? {} : { transport: maskFields('transport', transport) }),
    ...(typeof auth === 'object' ? { auth: maskFields('auth', auth) } : {}),
    ...(script?.env === undefined ? {} : { script: { ...script, env: maskAllValues(script.env) } }),
  }
}

/** Also removes the values that the setup has extracted, because they are often tokens. */
export function maskStep<Step extends Partial<StepSpec>>({ values: _, ...step }: Step): Omit<Step, 'values'> {
  return typeof step.auth === 'object' ? { ...step, auth: maskFields('auth', step.auth) } : step
}

/**
 * Masks an edited task. A secret that differs from the stored task stays visible, because {@link unmasked} could not
 * restore it.
 */
export function maskStored(spec: TaskSpec, stored: TaskSpec): TaskSpec {
  const choose = (shown: unknown, restored: unknown, real: unknown): unknown => {
    if (Array.isArray(shown) && Array.isArray(restored) && Array.isArray(real))
      return shown.map((item, i) => choose(item, restored[i], real[i]))
    const parts = objectOf(shown)
    if (parts === null) return typeof shown === 'string' && restored !== real ? real : shown
    return ofEach(parts, (part, name) => choose(part, objectOf(restored)?.[name], objectOf(real)?.[name]))
  }
  const shown = maskSpec(spec)
  return choose(shown, unmasked(shown, stored), spec) as TaskSpec
}

/** Masks the task of an object that contains one, for example a run. A running task is shown as it was saved. */
export function masked<T extends { spec: TaskSpec }>(holder: T): T {
  const saved = savedTask(holder)
  return { ...saved, spec: maskSpec(saved.spec) }
}

/**
 * Replaces the masks in a task that a client sends back by the stored values.
 * @param stored null if no value is stored.
 */
export function unmasked(input: unknown, stored: TaskSpec | null): unknown {
  const given = objectOf(input)
  if (given === null || stored === null) return input
  const spec = unmaskedCode(given, stored)
  const [env, scenarios, data] = [objectOf(spec['env']), objectOf(spec['scenarios']), objectOf(spec['data'])]
  const allSteps = stepsInTask(stored).filter(({ auth }) => typeof auth === 'object')
  const values = { vars: spec['vars'], env: env && unmaskedValues(env, stored.env) }
  return {
    ...unmaskedWorkload(spec, secretsOfTask(spec, stored), allSteps),
    ...(env === null ? {} : { env: values.env }),
    ...(Array.isArray(spec['monitors']) && {
      monitors: spec['monitors'].map((one) => unmaskedMonitor(one, values, stored)),
    }),
    ...(data === null ? {} : { data: unmaskedData(data, Object.values(stored.data ?? {})) }),
    ...(scenarios === null
      ? {}
      : {
          scenarios: ofEach(scenarios, (value, name) => {
            const scenario = objectOf(value)
            return scenario === null
              ? value
              : unmaskedWorkload(scenario, secretsOfScenario(name, scenarios, stored), allSteps)
          }),
        }),
  }
}

function unmaskedWorkload(given: Plain, stored: Secrets, allSteps: readonly StepSpec[] = []): Plain {
  const [auth, transport, script] = [objectOf(given['auth']), objectOf(given['transport']), objectOf(given['script'])]
  return {
    ...given,
    ...(script === null ? {} : { script: unmaskedScript(script, stored.script) }),
    ...(auth === null || typeof stored.auth !== 'object' ? {} : { auth: unmaskedFields('auth', auth, stored.auth) }),
    ...(Array.isArray(given['steps'])
      ? { steps: given['steps'].map((step) => unmaskedStep(step, stored.steps ?? [], allSteps)) }
      : {}),
    ...(transport === null || stored.transport === undefined
      ? {}
      : { transport: unmaskedFields('transport', transport, stored.transport) }),
  }
}

/** A step that was moved or copied from another scenario is found by its URL. */
function unmaskedStep(given: unknown, stored: readonly StepSpec[], allSteps: readonly StepSpec[]): unknown {
  const step = objectOf(given)
  return step?.['auth'] === undefined
    ? given
    : unmaskedWorkload(step, { auth: authOfStep(step, stored) ?? authOfStep({ request: step['request'] }, allSteps) })
}

function unmaskedData(data: Plain, stored: readonly DataSpec[]): Plain {
  return ofEach(data, (value) => {
    const given = objectOf(value)
    return typeof given?.['content'] === 'string' ? unmaskColumns(given, stored) : value
  })
}

/** Reports masks for which no value is stored. */
export function maskProblems(spec: TaskSpec): Problem[] {
  const { env = {}, data = {}, ...task } = spec
  const ofScenarios = namedScenarios(spec).flatMap(([name, scenario]) =>
    masksOf(scenario).map((path) => `${joinPath('scenarios', name)}.${path}`),
  )
  const ofData = Object.entries(data).flatMap(([name, one]) => {
    const [columns, file] = [maskedColumns(one).join(', '), baseNameOf(one.jsonl ?? one.csv ?? '')]
    const hint = msg('mask.supplyFile', { file, name })
    return columns === '' ? [] : [problem(dataPath(name), msg('mask.columns', { columns, file }), hint, columns)]
  })
  const ofMonitors = (task.monitors ?? []).flatMap((one, i) =>
    [...masksOf(one), ...maskedFields('monitor', one)].map((path) => `monitors[${i}].${path}`),
  )
  const paths = [...masksIn(env, 'env'), ...ofMonitors, ...masksOf(task), ...ofScenarios, ...masksOfCode(task)]
  return [...ofData, ...paths.map((path) => problem(path, NOT_HERE, msg('mask.writeValue')))]
}

/** Paths of the masks in a task, scenario or step. */
function masksOf({
  steps = [],
  script,
  auth,
  transport = {},
}: Pick<ScenarioSpec, 'script' | 'auth' | 'steps'> & { transport?: Partial<TransportSpec> }): string[] {
  const fields = typeof auth === 'object' ? maskedFields('auth', auth).map((name) => `auth.${name}`) : []
  const ways = maskedFields('transport', transport).map((name) => `transport.${name}`)
  const ofSteps = steps.flatMap((step, i) => masksOf(step).map((path) => `steps[${i}].${path}`))
  return [...masksOfScript(script), ...ofSteps, ...fields, ...ways]
}

/** A task as it may appear in a report for other people: all secrets are masked, but it still shows what was sent. */
export function shareableSpec(spec: TaskSpec): TaskSpec {
  const { script, data, ...rest } = withoutScriptTexts(maskCodeForOthers(maskSpec(spec), isReference))
  return {
    ...mapTaskAndScenarios(rest, (part) => ({ ...part, ...shareableWorkload(part) })),
    ...(rest.monitors && { monitors: rest.monitors.map((one) => maskMonitorRequest(one)) }),
    // The source text and the files may contain secrets, and are long.
    ...(script === undefined ? {} : { script: { ...script, modules: {}, files: {} } }),
    // Data rows may contain personal data and be megabytes long.
    ...(data === undefined
      ? {}
      : {
          data: Object.fromEntries(
            Object.entries(data).map(([name, { content: _, files: __, ...one }]) => [name, one]),
          ),
        }),
  }
}

/** The fields of a task or scenario that may contain secrets. */
type FieldsWithSecrets = Pick<
  Partial<TaskSpec>,
  'headers' | 'request' | 'steps' | 'auth' | 'transport' | 'vars' | 'draw'
>

function shareableWorkload({
  headers,
  request,
  steps,
  auth,
  transport,
  vars,
  draw,
}: Pick<ScenarioSpec, keyof FieldsWithSecrets>): FieldsWithSecrets {
  return {
    ...(headers && { headers: maskRequest({ method: '', url: '', headers }).headers }),
    ...(request === undefined ? {} : { request: shareableRequest(request) }),
    ...(steps === undefined ? {} : { steps: steps.map((step) => ({ ...step, ...shareableWorkload(step) })) }),
    ...(typeof auth === 'object' ? { auth: shareableAuth(auth) } : {}),
    ...(transport === undefined
      ? {}
      : {
          transport: {
            ...transport,
            ...(transport.key === undefined ? {} : { key: MASK }),
            ...(transport.proxy === undefined ? {} : { proxy: maskUrl(transport.proxy) }),
          },
        }),
    ...(vars === undefined ? {} : { vars: ofEach(vars, (value, name) => maskNamed(name, value)) }),
    ...(draw === undefined
      ? {}
      : { draw: mapDrawTemplates(draw, (value, name) => (isReference(value) ? value : maskNamed(name, value))) }),
  }
}

function shareableAuth(auth: AuthSpec): AuthSpec {
  return { ...auth, ...Object.fromEntries(secretFieldsIn('auth', auth).map(({ name }) => [name, MASK])) }
}

/** Masks a request for a report. Also omits the gRPC descriptor, which is long and of no use to a reader. */
function shareableRequest({ descriptor: _, ...given }: RequestSpec): RequestSpec {
  const request = maskRequest(given)
  const multipart = request.multipart?.map((part) => (part.base64 === undefined ? part : { ...part, base64: MASK }))
  return multipart === undefined ? request : { ...request, multipart }
}

/** Masks the values whose names suggest a secret. */
function maskRequest(request: RequestSpec, spares?: IsVisible): RequestSpec {
  const { url, headers, body, send, socketio, heartbeat, message, form, multipart } = request
  const maskEach = (fields: RequestSpec['headers'], mask: typeof maskNamed): RequestSpec['headers'] =>
    ofEach(fields, (value, name) =>
      Array.isArray(value) ? value.map((one) => mask(name, one, spares)) : mask(name, value, spares),
    )
  return {
    ...request,
    url: maskUrl(url, spares),
    headers: maskEach(headers, maskHeader),
    ...(body === undefined ? {} : { body: maskBody(body, spares) }),
    ...(send === undefined ? {} : { send: maskBody(send, spares) }),
    ...(socketio === undefined ? {} : { socketio: mapSocketIoTexts(socketio, (text) => maskBody(text, spares)) }),
    ...(heartbeat && { heartbeat: mapHeartbeatTexts(heartbeat, (text) => maskBody(text, spares)) }),
    ...(message === undefined ? {} : { message: maskBody(message, spares) }),
    ...(form === undefined ? {} : { form: maskEach(form, maskNamed) }),
    ...(multipart === undefined
      ? {}
      : {
          multipart: multipart.map((part) =>
            part.value === undefined ? part : { ...part, value: maskNamed(part.name, part.value, spares) },
          ),
        }),
  }
}

/**
 * Returns the task as a cluster stores it after its run has ended. Secrets are masked as in a report. Everything else
 * is kept, so that the run can be exported and opened elsewhere.
 */
export function archivedSpec(spec: TaskSpec): TaskSpec {
  const shown = maskSpec(spec.data === undefined ? spec : { ...spec, data: ofEach(spec.data, withNamedSecrets) })
  const rest = maskCodeForOthers(shown, hasVariable)
  return {
    ...mapTaskAndScenarios(rest, (part) => ({ ...part, ...archivedWorkload(part) })),
    ...(rest.monitors && { monitors: rest.monitors.map((one) => maskMonitorRequest(one, hasVariable)) }),
  }
}

function archivedWorkload({ headers, request, steps, vars, draw }: Omit<FieldsWithSecrets, 'auth'>): FieldsWithSecrets {
  const maskValue = (value: string, name: string): string => maskNamed(name, value, hasVariable)
  return {
    ...(headers && { headers: archivedRequest({ method: '', url: '', headers }).headers }),
    ...(request === undefined ? {} : { request: archivedRequest(request) }),
    ...(steps === undefined
      ? {}
      : { steps: steps.map((step) => ({ ...step, request: archivedRequest(step.request) })) }),
    ...(vars === undefined ? {} : { vars: ofEach(vars, maskValue) }),
    ...(draw === undefined ? {} : { draw: mapDrawTemplates(draw, maskValue) }),
  }
}

/** Binary metadata of gRPC must be base64, so it is emptied instead of masked. */
function archivedRequest(given: RequestSpec): RequestSpec {
  const request = maskRequest(given, hasVariable)
  const isBinary = (value: string | string[], name: string): boolean => /-bin$/i.test(name) && value.includes(MASK)
  return { ...request, headers: ofEach(request.headers, (value, name) => (isBinary(value, name) ? '' : value)) }
}

/**
 * A value with a variable is not masked in an archived task. It usually only names a secret, and its variables show which
 * data files the run used.
 */
function hasVariable(value: string): boolean {
  return value.includes('{{')
}

type Secrets = { [Name in 'auth' | 'transport' | 'script' | 'steps']?: ScenarioSpec[Name] | undefined }

/**
 * Finds the stored secrets of a scenario: by its name, or else by its first request. Returns none if several scenarios
 * match, so that a scenario never gets the secrets of another.
 * @param given all scenarios of the edited task.
 */
function secretsOfScenario(name: string, given: Plain, stored: TaskSpec): Secrets {
  const scenarios = namedScenarios(stored)
  const named = scenarios.find(([other]) => other === name)
  if (named !== undefined) return secretsOf(named[1], stored)
  const alike = scenarios.filter(([, scenario]) => sendsSame(objectOf(given[name]) ?? {}, scenario))
  const renamed = alike.filter(([other]) => !Object.hasOwn(given, other))
  return sharedSecrets(renamed.length > 0 ? renamed : alike, stored)
}

/**
 * The stored secrets for the top level of an edited task. If the edit turned one scenario into the whole task, returns
 * the secrets of that scenario.
 */
function secretsOfTask(given: Plain, stored: TaskSpec): Secrets {
  if (given['scenarios'] !== undefined || stored.script !== undefined) return stored
  const alike = namedScenarios(stored).filter(([, scenario]) => sendsSame(given, scenario))
  return alike.length === 0 ? stored : sharedSecrets(alike, stored)
}

/** The stored authentication of a step: by its name, or else by its request, unless that is ambiguous. */
function authOfStep(given: Plain, stored: readonly StepSpec[]): StepSpec['auth'] {
  const named = stored.find(({ name }) => name === given['name'])
  if (named !== undefined) return named.auth
  const [first, ...others] = stored.filter(({ request }) => request.url === objectOf(given['request'])?.['url'])
  return others.every(({ auth }) => isSame(auth, first?.auth)) ? first?.auth : undefined
}

function sendsSame(given: Plain, { request, script }: ScenarioSpec): boolean {
  return isSame(given['request'], request) && objectOf(given['script'])?.['exec'] === script?.exec
}

function sharedSecrets(scenarios: readonly [string, ScenarioSpec][], task: TaskSpec): Secrets {
  const [first = {}, ...others] = scenarios.map(([, scenario]) => secretsOf(scenario, task))
  return others.every((other) => isSame(other, first)) ? first : {}
}

function secretsOf({ auth, transport, script, steps }: ScenarioSpec, task: TaskSpec): Secrets {
  return {
    auth: auth ?? task.auth,
    transport: transport ?? task.transport,
    script,
    steps: steps?.filter((step) => typeof step.auth === 'object') ?? [],
  }
}
