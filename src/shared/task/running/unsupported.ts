import { parseCheck } from '../expressions/check.ts'
import { parseExtraction } from '../expressions/extraction.ts'
import { hasVariables, parseTemplate } from '../expressions/template-text.ts'
import { protocolOf } from '../protocol.ts'
import { authTexts } from '../request/auth-texts.ts'
import { contentTypeOf, sentCharset } from '../request/charset.ts'
import { scenarioTasks } from '../scenarios/scenarios.ts'
import type { RequestSpec, StepSpec, TaskSpec } from '../task.ts'
import { seriesThresholdOf } from '../thresholds/series-threshold.ts'
import { parseThreshold } from '../thresholds/threshold-parser.ts'
import { templatesOf } from '../workload/template-problems.ts'
import { hasRawBody, readsJsonValues, scriptFeaturesOf } from '../workload/large-texts.ts'
import { unknownField } from './known-fields.ts'
import { firstOf, newerFeatureOf, newerThresholdOf } from './newer-features.ts'
import { blocksIn, loopsIn } from '../workload/flow.ts'
import { abortRulesOf } from '../thresholds/abort-rules.ts'
import { isSecretOfSource } from '../secret-sources.ts'
import { rpsOf, startTimeOf } from '../load/script-load.ts'
import { scenarioOptions } from '../script.ts'
import { withoutMonitors } from '../scenarios/without-monitors.ts'
import { withoutShownPer } from '../load/written-load.ts'
import { durationInMs, isClosed, plannedTotal, type LoadPlan } from '../load/load.ts'
import { EACH_TRANSACTION } from '../thresholds/threshold.ts'
import { isField } from '../expressions/field-names.ts'
import { fieldsUsed } from '../workload/used-fields.ts'

/**
 * What older nodes of a cluster cannot execute. Before protocol 1.2, a node ignores what it does not know, and so sends
 * other requests or skips a check without anyone noticing.
 */

/** A field or expression of the task that a worker with this minor version of the protocol does not know, or null. */
export function unsupportedByWorker(task: TaskSpec, minor: number): string | null {
  const spec = withoutShownPer(withoutMonitors(task))
  return (
    (minor < 1 ? newerFeatureOf(spec) : null) ??
    unknownField(spec, minor) ??
    (minor < 2 ? firstOf(workloadsOf(spec), newInVersion2) : null) ??
    (minor < 3 ? firstOf(workloadsOf(spec), newValues) : null) ??
    (minor < 3 ? firstOf(workloadsOf(spec), newForUsers) : null) ??
    (minor < 3 ? firstOf(workloadsOf(spec), newInScript) : null) ??
    (minor < 3 && workloadsOf(spec).some(outlastsWarmup) ? 'warmup + thinkTime, sleep()' : null) ??
    (minor < 3 && workloadsOf(spec).some(judgesOnlyHttp) ? 'http_req_failed + WebSocket, gRPC' : null) ??
    null
  )
}

/** The same for a master, which also judges the thresholds and divides a task into its scenarios. */
export function unsupportedByMaster(spec: TaskSpec, minor: number): string | null {
  const feature =
    unsupportedByWorker(spec, minor) ??
    (minor < 1 ? newerThresholdOf(spec) : null) ??
    (minor < 3 ? (thresholdOfVersion3(spec) ?? signalOfVersion3(spec)) : null)
  if (feature !== null || minor >= 2) return feature
  if (Object.values(spec.scenarios ?? {}).some(({ auth }) => auth === 'none')) return 'auth: none'
  if (workloadsOf(spec).some((one) => abortRulesOf(one).isDetailed)) return 'abortOnFail, delayAbortEval'
  if (startTimeOf(spec) !== undefined) return 'startTime'
  const ofUsers = spec.script && spec.thresholds.find((expression) => /^"vus(_max)?"/.test(expression))
  return ofUsers ?? thresholdWith(spec, 'status') ?? thresholdWith(spec, 'monitor') ?? null
}

/** Before protocol 1.3, a worker keeps the virtual users and the written limits with which it began. */
export function unsupportedLoad(load: LoadPlan, minor: number): string | null {
  const { model, change, isSearch, limitScale } = load
  if (minor >= 3) return null
  if (Object.values(load.numberings ?? {}).some(({ initial }) => initial !== undefined)) return 'scenarios + maxVUs'
  if (model === 'open' && load.profile.phase !== undefined) return 'constant-arrival-rate, ramping-arrival-rate'
  if (model === 'open') return limitScale === undefined ? null : 'scale'
  return isSearch ? 'capacity --by users' : change === undefined ? null : 'stampede users'
}

/** Older workers would shift the arrivals of a script by half an interval. With one of them, all nodes do so. */
export function withoutPhase(load: LoadPlan): LoadPlan {
  if (load.model === 'closed') return load
  const { phase: _, ...profile } = load.profile
  return plannedTotal(profile) === 0 ? load : { ...load, profile }
}

function workloadsOf(spec: TaskSpec): TaskSpec[] {
  return [spec, ...scenarioTasks(spec).map((scenario) => scenario.spec)]
}

function thresholdOfVersion3(spec: TaskSpec): string | null {
  const isNew = (expression: string): boolean => {
    const parsed = parseThreshold(expression)
    if (!parsed.ok) return false
    const { metric, step } = parsed.threshold
    return metric === 'succeeded' || step === EACH_TRANSACTION || /\/[mh]$/.test(expression)
  }
  return (
    workloadsOf(spec)
      .flatMap(({ thresholds }) => thresholds)
      .find(isNew) ?? null
  )
}

function signalOfVersion3({ thresholds, monitors = [] }: TaskSpec): string | null {
  const roles = monitors.flatMap(({ series = [] }) => series.map(({ role }) => role))
  const used = [...roles, ...thresholds.map((expression) => seriesThresholdOf(expression)?.series)]
  return (
    used.find((signal) =>
      /^(?:server\.active|db\.table_lock_waits|proxy\.(?:used|size|waiting))$/.test(signal ?? ''),
    ) ?? null
  )
}

function thresholdWith(spec: TaskSpec, kind: 'status' | 'stream' | 'monitor' | 'stopped'): string | undefined {
  return workloadsOf(spec)
    .flatMap(({ thresholds }) => thresholds)
    .find((expression) => {
      const parsed = parseThreshold(expression)
      return parsed.ok && (kind === 'status' ? parsed.threshold.status !== undefined : parsed.threshold.metric === kind)
    })
}

/** New values of fields that protocol 1.1 already has. */
function newInVersion2(spec: TaskSpec): string | undefined {
  const { steps = [], data = {}, draw = {} } = spec
  const requests = [spec, ...steps].map(({ request }) => request)
  const templates = [...requests.flatMap(templatesOf), ...authTexts(spec.auth)].map(({ text }) => text)
  if (Object.keys(spec.script?.env ?? {}).some(isSecretOfSource)) return '--secret-source'
  if (rpsOf(spec.script) !== null) return 'rps'
  if (spec.script && scenarioOptions(spec.script)['gracefulRampDown'] != null) return 'gracefulRampDown'
  if (Object.values(data).some(({ mode }) => mode === 'user')) return 'mode: user'
  if (spec.auth?.type === 'oauth2' && hasVariables(spec.auth.tokenUrl)) return 'tokenUrl: {{…}}'
  // Older nodes guess the type of an extracted value.
  if (templates.some((text) => /\{\{\s*json\s+step\./.test(text))) return '{{json step.…}}'
  if ([...templates, ...Object.values(draw)].some(hasHash)) return '{{sha256 …}}'
  return (
    firstOf(steps, newInStep) ??
    firstOf(requests, newInRequest) ??
    [spec, ...steps].flatMap(({ checks = [] }) => checks).find(isNewCheck) ??
    blocksIn(spec.flow)
      .flatMap((block) => ('if' in block ? [block.if] : []))
      .find((condition) => !condition.startsWith('step.') || hasVariables(condition)) ??
    thresholdWith(spec, 'stream')
  )
}

/** Values that nodes know since protocol 1.3. Older ones guess the types in a JSON file. */
function newValues(spec: TaskSpec): string | undefined {
  const { steps = [] } = spec
  const field = [...fieldsUsed(spec), ...steps.flatMap(({ extract = {} }) => Object.keys(extract))].find(isField)
  if (field !== undefined) return `{{step.${field}}}`
  if (hasRawBody(spec)) return 'body: {{raw …}}'
  return readsJsonValues(spec) ? '{{json …}}' : undefined
}

/** What virtual users do differently since protocol 1.3. */
function newForUsers(spec: TaskSpec): string | undefined {
  if (spec.steps?.some(({ once }) => once === 'leave') === true) return 'once: leave'
  if (spec.steps?.some(({ onFailure }) => onFailure === 'stop-if-missing') === true) return 'onFailure: stop-if-missing'
  if (thresholdWith(spec, 'stopped') !== undefined) return 'stopped'
  return canSkipPauses(spec) ? 'thinkTime + onFailure: stop' : undefined
}

/** On older nodes, a user that fails skips its remaining pauses, and so multiplies the load. */
function canSkipPauses({ load, steps = [], flow, stepOrder, pacing }: TaskSpec): boolean {
  if (!isClosed(load) || pacing !== undefined) return false
  const inOrder = ['user', undefined].flatMap((kind) => steps.filter(({ once }) => once === kind))
  const stopsAt = inOrder.findIndex(
    ({ once, onFailure = 'stop' }) => onFailure === 'stop' && (stepOrder !== 'weighted' || once === 'user'),
  )
  if (stopsAt < 0 && loopsIn(flow ?? []).length === 0) return false
  return inOrder.slice(flow === undefined ? stopsAt + 1 : 0).some(({ thinkTime }) => thinkTime !== undefined)
}

/** Older nodes leave out all requests of an iteration that began in the warm-up, however long its pauses are. */
function outlastsWarmup(spec: TaskSpec): boolean {
  const { load, steps = [], flow, script } = spec
  if (durationInMs(load.warmup) === 0) return false
  if (script !== undefined) return scriptFeaturesOf(spec).sleeps === true
  return (flow === undefined ? steps.slice(0, -1) : steps).some(({ thinkTime }) => thinkTime !== undefined)
}

function newInScript(spec: TaskSpec): string | undefined {
  if (spec.script === undefined) return undefined
  const { newer, setsTags = false } = scriptFeaturesOf(spec)
  const hasNewTag = (threshold: string): boolean =>
    /[{,]\s*(?:proto|tls_version|error):/.test(threshold) ||
    (setsTags && /\b(?:iteration|data_|group_)\w+\{/.test(threshold))
  return newer ?? [...spec.thresholds, ...(spec.script.wholeThresholds ?? [])].find(hasNewTag)
}

/** Older nodes count WebSockets and gRPC calls in `http_req_failed`. */
function judgesOnlyHttp(spec: TaskSpec): boolean {
  const { script, thresholds } = spec
  if (script === undefined) return false
  const all = [...thresholds, ...(script.wholeThresholds ?? [])]
  return all.some((one) => one.startsWith('"http_req_failed"')) && scriptFeaturesOf(spec).hasOtherProtocols === true
}

function newInStep({ request, extract = {} }: StepSpec): string | undefined {
  if (protocolOf(request.url) !== 'http') return 'steps: WebSocket'
  return request.stream === undefined ? Object.values(extract).find(isNewExtraction) : 'steps: stream'
}

function newInRequest({ expect = '', multipart = [], headers, body, form }: RequestSpec): string | undefined {
  const charset = (body ?? form) === undefined ? null : sentCharset(contentTypeOf(headers), body)
  if (charset !== null) return `charset=${charset.encoding}`
  return [expect, ...multipart.map(({ filename = '' }) => filename)].find(hasVariables)
}

function isNewCheck(expression: string): boolean {
  const parsed = parseCheck(expression)
  if (!parsed.ok || hasVariables(expression)) return true
  const { check } = parsed
  return check.subject === 'markup' || (check.subject === 'json' && check.path.query !== undefined)
}

function isNewExtraction(expression: string): boolean {
  const parsed = parseExtraction(expression)
  if (!parsed.ok || hasVariables(expression) || /\b(?:before|after) step\./.test(expression)) return true
  const { extraction } = parsed
  if ('which' in extraction && extraction.which === 'all') return true
  return extraction.source === 'markup' || (extraction.source === 'json' && extraction.path.query !== undefined)
}

function hasHash(text: string): boolean {
  const parsed = hasVariables(text) ? parseTemplate(text) : null
  return parsed?.ok === true && parsed.parts.some((part) => typeof part !== 'string' && 'algorithm' in part)
}
