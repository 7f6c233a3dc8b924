import { otherField } from '../../records.ts'
import { authTexts } from '../request/auth-texts.ts'
import { parseCheck } from '../expressions/check.ts'
import { parseExtraction } from '../expressions/extraction.ts'
import { ALL, type JsonPath } from '../expressions/json-path.ts'
import { isJsonTest } from '../expressions/json-test.ts'
import type { DataSpec, LoadSpec, StepSpec, TaskSpec } from '../task.ts'
import { templatesOf } from '../workload/template-problems.ts'
import { hasVariables, parseTemplate, type TemplatePart } from '../expressions/template-text.ts'
import { parseThreshold } from '../thresholds/threshold-parser.ts'
import { unknownField } from './known-fields.ts'

/**
 * Returns a field or expression of the task that the first release of Stampede does not know, or null. A node of that
 * release would not refuse such a task. It would ignore the unknown part, and so send different requests or skip a
 * check without anyone noticing.
 *
 * The lists in this file describe the first release, so they never change.
 */
export function newerFeatureOf(spec: TaskSpec): string | null {
  const steps = spec.steps ?? []
  const requests = spec.steps?.map(({ request }) => request) ?? [spec.request]
  return (
    unknownField(spec, 0) ??
    (spec.cookies === 'user' ? 'cookies: user' : undefined) ??
    newerInLoad(spec.load) ??
    firstOf(steps, newerInStep) ??
    firstOf(Object.values(spec.data ?? {}), newerInData) ??
    [...spec.checks, ...steps.flatMap(({ checks = [] }) => checks)].find(isNewerCheck) ??
    firstOf([...requests.flatMap(templatesOf), ...authTexts(spec.auth)], ({ text }) => newerVariableIn(text)) ??
    null
  )
}

/** Like {@link newerFeatureOf}, for thresholds. They matter only on the master, which judges them. */
export function newerThresholdOf({ thresholds }: TaskSpec): string | null {
  return thresholds.find(isNewerThreshold) ?? null
}

const ENCODINGS = words('utf-8 utf-16le utf-16be windows-1252 gbk')
const VARIABLES = words('data vars env step int now seq uuid')
const THRESHOLD_METRICS = words('response service lag errors rate checks')
const EXTRACTION_SOURCES = words('json body header cookie status')
/** Properties of a parsed extraction. */
const EXTRACTION_FIELDS = words('source path pattern name which')

function newerInLoad(load: LoadSpec): string | undefined {
  if (load.stages?.some((stage) => 'users' in stage) === true) return 'stages: users'
  const hasUsers = load.rate === undefined && load.stages === undefined
  return hasUsers && load.ramp !== undefined ? 'ramp' : undefined
}

function newerInStep(step: StepSpec): string | undefined {
  if (step.onFailure === 'fail-at-end') return 'onFailure: fail-at-end'
  return Object.values(step.extract ?? {}).find(isNewerExtraction)
}

function newerInData(data: DataSpec): string | undefined {
  const { encoding = 'utf-8' } = data
  return ENCODINGS.has(encoding) ? undefined : `encoding: ${encoding}`
}

function isNewerCheck(expression: string): boolean {
  const parsed = parseCheck(expression)
  if (!parsed.ok) return true
  const { check } = parsed
  if (check.subject === 'markup') return true
  if (check.subject === 'header') return check.name === '*'
  return check.subject === 'json' && (isJsonTest(check) || isNewerPath(check.path))
}

function isNewerThreshold(expression: string): boolean {
  const parsed = parseThreshold(expression)
  return !parsed.ok || parsed.threshold.step !== undefined || !THRESHOLD_METRICS.has(parsed.threshold.metric)
}

function isNewerExtraction(expression: string): boolean {
  const parsed = parseExtraction(expression)
  if (!parsed.ok) return true
  const { extraction } = parsed
  return (
    !EXTRACTION_SOURCES.has(extraction.source) ||
    otherField(extraction, EXTRACTION_FIELDS) !== undefined ||
    ('which' in extraction && extraction.which !== 1) ||
    (extraction.source === 'header' && extraction.name === '*') ||
    (extraction.source === 'json' && isNewerPath(extraction.path))
  )
}

/** The first release had no filters and no `..`. */
function isNewerPath({ steps, query }: JsonPath): boolean {
  return (
    query !== undefined || steps.some((step) => step !== ALL && typeof step !== 'string' && typeof step !== 'number')
  )
}

/** Returns only the kind of the variable, because its text may contain a secret. */
function newerVariableIn(text: string): string | undefined {
  const parsed = hasVariables(text) ? parseTemplate(text) : null
  const kind = parsed?.ok === true ? firstOf(parsed.parts, newerKindOf) : undefined
  return kind === undefined ? undefined : `{{${kind} …}}`
}

function newerKindOf(part: TemplatePart): string | undefined {
  if (typeof part === 'string') return undefined
  if (!VARIABLES.has(part.kind)) return part.kind
  if (part.kind === 'int' && part.digits !== undefined) return 'int 001'
  return 'raw' in part ? 'raw' : 'json' in part ? 'json' : undefined
}

export function firstOf<T>(items: readonly T[], find: (item: T) => string | undefined): string | undefined {
  return items.map(find).find((found) => found !== undefined)
}

function words(text: string): ReadonlySet<string> {
  return new Set(text.split(' '))
}
