import { isIP } from 'node:net'
import { problem, type Problem } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/script.ts'
import type { Text } from '../../../shared/messages/message.ts'
import { isRecord } from '../../../shared/records.ts'
import { didYouMean, show } from '../../../shared/suggest.ts'
import { K6_METRICS } from '../../../shared/task/thresholds/k6-metrics.ts'
import { k6Duration } from '../../../shared/task/k6-duration.ts'

/** Checks the options of a k6 script, as far as Stampede uses them. */

type Fields = Record<string, unknown>
type Kind = 'number' | 'duration' | 'stages' | 'object' | 'names' | 'networks' | 'other'

const EXECUTORS: Record<string, { fields: Record<string, Kind>; required: string[] }> = {
  'externally-controlled': {
    fields: { vus: 'number', maxVUs: 'number', duration: 'duration' },
    required: ['duration'],
  },
  'constant-vus': { fields: { vus: 'number', duration: 'duration' }, required: ['duration'] },
  'shared-iterations': { fields: { vus: 'number', iterations: 'number', maxDuration: 'duration' }, required: [] },
  'per-vu-iterations': { fields: { vus: 'number', iterations: 'number', maxDuration: 'duration' }, required: [] },
  'ramping-vus': {
    fields: { startVUs: 'number', stages: 'stages', gracefulRampDown: 'duration' },
    required: ['stages'],
  },
  'constant-arrival-rate': {
    fields: { rate: 'number', timeUnit: 'duration', duration: 'duration', preAllocatedVUs: 'number', maxVUs: 'number' },
    required: ['rate', 'duration'],
  },
  'ramping-arrival-rate': {
    fields: {
      startRate: 'number',
      timeUnit: 'duration',
      stages: 'stages',
      preAllocatedVUs: 'number',
      maxVUs: 'number',
    },
    required: ['stages'],
  },
}
const ZERO = /^(?:0|(?:0+(?:\.0+)?(?:ms|[dhms]))+)$/
const OF_SCENARIO: Record<string, Kind> = {
  executor: 'other',
  startTime: 'duration',
  gracefulStop: 'duration',
  env: 'object',
  exec: 'other',
  tags: 'object',
  options: 'object',
}
const OPTIONS: Record<string, Kind> = {
  vus: 'number',
  iterations: 'number',
  rps: 'number',
  duration: 'duration',
  setupTimeout: 'duration',
  teardownTimeout: 'duration',
  stages: 'stages',
  scenarios: 'object',
  thresholds: 'object',
  tags: 'object',
  hosts: 'object',
  minIterationDuration: 'duration',
  blockHostnames: 'names',
  blacklistIPs: 'networks',
}

/**
 * Reports options with wrong values.
 * @param lineOf returns the place of an option in the script.
 * @param metrics names of the metrics that the script creates.
 */
export function optionProblems(
  options: Fields,
  lineOf: (name: string) => string,
  metrics: readonly string[] = [],
): Problem[] {
  const scenarios = isRecord(options['scenarios']) ? Object.entries(options['scenarios']) : []
  const limited = isRecord(options['thresholds']) ? Object.keys(options['thresholds']) : []
  return [
    ...limited.flatMap((name) => metricProblems(name, [...metrics, ...K6_METRICS], lineOf)),
    ...valueProblems(options, OPTIONS, lineOf),
    ...scenarios.flatMap(([name, scenario]) => scenarioProblems(name, scenario, lineOf)),
  ]
}

/** @param limited the metric name of a threshold, possibly with tags: `http_req_duration{name:login}`. */
function metricProblems(limited: string, known: readonly string[], lineOf: (name: string) => string): Problem[] {
  const name = limited.replace(/\{.*/s, '').trim()
  return known.includes(name)
    ? []
    : [problem(lineOf(limited), msg('threshold.metricNotCreated', { name: show(name) }), didYouMean(name, known))]
}

function scenarioProblems(name: string, scenario: unknown, lineOf: (name: string) => string): Problem[] {
  if (!isRecord(scenario)) return [wrongValue(lineOf(name), name, scenario, msg('option.withExecutor'))]
  const { executor } = scenario
  const known = typeof executor === 'string' && Object.hasOwn(EXECUTORS, executor) ? EXECUTORS[executor] : undefined
  if (known === undefined)
    return [
      problem(
        lineOf(typeof executor === 'string' ? executor : name),
        msg('scenario.executorUnknown', { name, executor: show(executor) }),
        didYouMean(String(executor), Object.keys(EXECUTORS)),
      ),
    ]
  const fields = { ...OF_SCENARIO, ...known.fields }
  const missing = known.required.filter((field) => scenario[field] === undefined)
  const unknown = Object.keys(scenario).filter((field) => !Object.hasOwn(fields, field))
  return [
    ...missing.map((field) =>
      problem(
        lineOf(name),
        msg('scenario.fieldMissing', { name, field }),
        msg('scenario.addField', { field, executor: String(executor) }),
      ),
    ),
    ...unknown.map((field) =>
      problem(lineOf(field), msg('scenario.fieldUnknown', { name, field }), didYouMean(field, Object.keys(fields))),
    ),
    ...valueProblems(scenario, fields, lineOf),
  ]
}

function valueProblems(values: Fields, kinds: Record<string, Kind>, lineOf: (name: string) => string): Problem[] {
  return Object.entries(kinds).flatMap(([name, kind]) => {
    const value = values[name]
    const wanted = value === undefined || value === null ? null : expected(kind, value)
    const shown: unknown = kind === 'networks' && Array.isArray(value) ? value.find((one) => !isNetwork(one)) : value
    return wanted === null ? [] : [wrongValue(lineOf(name), name, shown, wanted)]
  })
}

/** Returns what the value should be, or null if it is valid. */
function expected(kind: Kind, value: unknown): Text | null {
  switch (kind) {
    case 'number':
      return typeof value === 'number' && value >= 0 ? null : msg('option.number')
    case 'duration':
      return value === 0 || (typeof value === 'string' && ZERO.test(value)) || k6Duration(value) !== undefined
        ? null
        : msg('option.duration')
    case 'stages':
      return Array.isArray(value) && value.every(isStage) ? null : msg('option.stages')
    case 'object':
      return isRecord(value) ? null : msg('option.object')
    case 'names':
      return Array.isArray(value) && value.every((name) => typeof name === 'string') ? null : msg('option.names')
    case 'networks':
      return Array.isArray(value) && value.every(isNetwork) ? null : msg('option.networks')
    case 'other':
      return null
  }
}

function isNetwork(value: unknown): boolean {
  const [, address = '', bits] = /^(.+)\/(\d+)$/.exec(String(value)) ?? []
  return isIP(address) !== 0 && Number(bits) <= (isIP(address) === 4 ? 32 : 128)
}

function isStage(stage: unknown): boolean {
  return (
    isRecord(stage) && expected('duration', stage['duration']) === null && expected('number', stage['target']) === null
  )
}

function wrongValue(path: string, name: string, value: unknown, wanted: Text): Problem {
  return problem(path, msg('option.wrong', { name, value: show(value) }), msg('option.write', { wanted }))
}

/** Returns a function that finds the line of an option: `checkout.js:12`, or only the file. */
export function lineFinder(file: string, text: string): (name: string) => string {
  const start = Math.max(0, text.search(/\boptions\b/))
  return (name) => {
    const key = new RegExp(`(["'\`]?)${RegExp.escape(name)}\\1\\s*[:,}\\n]`, 'i')
    const at = text.slice(start).search(key)
    return at === -1 ? file : `${file}:${text.slice(0, start + at).split('\n').length}`
  }
}
