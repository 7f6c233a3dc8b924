import { isRecord } from '../../../records.ts'
import { hasStepCode } from '../../code.ts'
import { workloadsIn } from '../../scenarios/scenarios.ts'
import type { TaskSpec } from '../../task.ts'
import { groupDurationOf, groupPathIn } from '../../thresholds/group-duration.ts'
import { FAILED_REQUESTS } from '../../thresholds/k6-metrics.ts'
import { parseTaggedMetric } from '../../thresholds/tagged-metric.ts'
import { thresholdOf } from '../../thresholds/threshold-parser.ts'
import { formatThreshold, type Threshold } from '../../thresholds/threshold.ts'
import { transactionsIn } from '../../steps/flow.ts'

/**
 * Two metrics of k6 are parsed as ours that can mean something else. `http_req_failed` becomes `errors`, which counts
 * iterations, and `group_duration` the time of a transaction, which lacks the pauses. Where that differs, the threshold gets
 * the metric of k6 back, as in the options of a script.
 * @param written the task before its thresholds got their canonical form.
 */
export function withK6Names(spec: TaskSpec, written: Record<string, unknown>): TaskSpec {
  const workloads = workloadsIn(spec).map((workload) => workload.spec)
  const whole = restored(spec, written, workloads, spec)
  if (spec.scenarios === undefined) return whole
  const writtenScenarios = isRecord(written['scenarios']) ? written['scenarios'] : {}
  const scenarios = Object.entries(spec.scenarios).map(
    ([name, one], i) => [name, restored(one, writtenScenarios[name], [workloads[i]!], workloads[i]!)] as const,
  )
  return { ...whole, scenarios: Object.fromEntries(scenarios) }
}

/** @param workloads those that the thresholds of the part judge. @param owner has the groups that they can name. */
function restored<Part extends { thresholds?: string[] }>(
  part: Part,
  written: unknown,
  workloads: readonly TaskSpec[],
  owner: TaskSpec,
): Part {
  const texts: unknown[] = isRecord(written) && Array.isArray(written['thresholds']) ? written['thresholds'] : []
  const thresholds = part.thresholds?.map((expression, i) => {
    const text = texts[i]
    const [metric = ''] =
      /^\s*\w+\s*(?:\{[^{}]*\})?/.exec(isRecord(text) ? Object.entries(text).flat().join(':') : String(text)) ?? []
    const path = groupPathIn(parseTaggedMetric(metric)?.name)
    const isOfRequests = metric.trim() === FAILED_REQUESTS && !workloads.every(failsWithItsRequest)
    const threshold = isOfRequests || hasGroup(owner, path.at(-1)) ? thresholdOf({ expression }) : null
    if (threshold === null) return expression
    return formatThreshold(isOfRequests ? ofRequests(threshold) : { ...threshold, step: groupDurationOf(path) })
  })
  return thresholds === undefined ? part : { ...part, thresholds }
}

/** Whether each iteration has exactly one request, and fails if that does. */
function failsWithItsRequest(spec: TaskSpec): boolean {
  const [step, ...others] = spec.steps ?? []
  if (step === undefined) return spec.script === undefined
  const isPlain = step.embedded === undefined && step.onFailure !== 'continue'
  return isPlain && others.length === 0 && spec.flow === undefined && !hasStepCode(spec)
}

function ofRequests(errors: Threshold): Threshold {
  if (errors.metric !== 'errors') return errors
  const [operator, limit] = [errors.operator, Number((errors.limit / 100).toFixed(9))]
  return { step: FAILED_REQUESTS, metric: 'custom', figure: 'rate', unit: '', operator, limit }
}

/** A `group_duration` of a step or scenario stays its response time. */
function hasGroup({ script, flow = [] }: TaskSpec, name: string | undefined): boolean {
  return name !== undefined && (script !== undefined || transactionsIn(flow).includes(name))
}
