import { isRecord } from '../../records.ts'
import { hasStepCode } from '../code.ts'
import { workloadsIn } from '../scenarios/scenarios.ts'
import type { TaskSpec } from '../task.ts'
import { FAILED_REQUESTS } from '../thresholds/k6-metrics.ts'
import { thresholdOf } from '../thresholds/threshold-parser.ts'
import { formatThreshold } from '../thresholds/threshold.ts'

/**
 * k6's `http_req_failed` is parsed as `errors`, which counts iterations. That is the same only if each is a single
 * request. Everywhere else the threshold gets the metric of k6 back, as in the options of a script.
 * @param written the task before its thresholds got their canonical form.
 */
export function withFailedRequests(spec: TaskSpec, written: Record<string, unknown>): TaskSpec {
  const differs = workloadsIn(spec).map((workload) => !failsWithItsRequest(workload.spec))
  const whole = differs.includes(true) ? ofRequests(spec, written) : spec
  if (spec.scenarios === undefined) return whole
  const writtenScenarios = isRecord(written['scenarios']) ? written['scenarios'] : {}
  const scenarios = Object.entries(spec.scenarios).map(
    ([name, scenario], i) => [name, differs[i] ? ofRequests(scenario, writtenScenarios[name]) : scenario] as const,
  )
  return { ...whole, scenarios: Object.fromEntries(scenarios) }
}

/** Whether each iteration has exactly one request, and fails if that does. */
function failsWithItsRequest(spec: TaskSpec): boolean {
  const [step, ...others] = spec.steps ?? []
  if (step === undefined) return spec.script === undefined
  const isPlain = step.embedded === undefined && step.onFailure !== 'continue'
  return isPlain && others.length === 0 && spec.flow === undefined && !hasStepCode(spec)
}

function ofRequests<Part extends { thresholds?: string[] }>(part: Part, written: unknown): Part {
  const texts: unknown[] = isRecord(written) && Array.isArray(written['thresholds']) ? written['thresholds'] : []
  const thresholds = part.thresholds?.map((expression, i) => {
    const text = texts[i]
    const metric = isRecord(text) ? Object.keys(text)[0] : String(text).split(':')[0]
    const errors = metric?.trim() === FAILED_REQUESTS ? thresholdOf({ expression }) : null
    if (errors?.metric !== 'errors') return expression
    const [operator, limit] = [errors.operator, Number((errors.limit / 100).toFixed(9))]
    return formatThreshold({ step: FAILED_REQUESTS, metric: 'custom', figure: 'rate', unit: '', operator, limit })
  })
  return thresholds === undefined ? part : { ...part, thresholds }
}
