import { msg as expressionMsg } from '../../messages/en/expressions.ts'
import { msg } from '../../messages/en/task.ts'
import { changingResult, problem, type Problem } from '../../errors.ts'
import { isRecord } from '../../records.ts'
import { mayHaveTransactions, transactionsIn } from '../workload/flow.ts'
import { FAILED_REQUESTS, ITERATION_DURATION, K6_METRICS } from '../thresholds/k6-metrics.ts'
import { isClosed } from '../load/load.ts'
import { fileParts } from '../workload/steps.ts'
import { didYouMean, nearest, show } from '../../suggest.ts'
import type { TaskSpec } from '../task.ts'
import { hasScope, metricOfThreshold } from '../thresholds/metric-table.ts'
import { parseThreshold } from '../thresholds/threshold-parser.ts'
import { EACH_TRANSACTION, type Threshold } from '../thresholds/threshold.ts'

/** Checks the thresholds of a task against its steps or scenarios, and its load. */
export function thresholdProblems(spec: TaskSpec): Problem[] {
  const scenarios = Object.entries(spec.scenarios ?? {})
  const names = [
    ...scenarios.map(([name]) => name),
    ...(spec.steps ?? []).map(({ name }) => name),
    ...transactionsIn(spec.flow ?? []),
    ...fileParts(spec.steps ?? []),
  ]
  const isAllClosed = scenarios.length === 0 ? isClosed(spec.load) : scenarios.every(([, { load }]) => isClosed(load))
  return spec.thresholds.flatMap((expression, index) => {
    const parsed = parseThreshold(expression)
    if (!parsed.ok) return []
    const { metric, status } = parsed.threshold
    const step = parsed.threshold.step === ITERATION_DURATION ? undefined : parsed.threshold.step
    const path = `thresholds[${index}]`
    if (step === EACH_TRANSACTION && !names.includes(step)) return eachProblems(path, parsed.threshold, spec)
    // The requests and groups of a script are only known while it runs.
    if (step !== undefined && spec.script === undefined && !names.includes(step))
      return [unknownStep(path, step, names, scenarios.length > 0)]
    if (status !== undefined && step !== undefined && transactionsIn(spec.flow ?? []).includes(step))
      return [
        problem(
          path,
          expressionMsg('threshold.transactionStatus', { name: show(step) }),
          expressionMsg('threshold.nameStep'),
        ),
      ]
    // In the closed model there is no target rate to compare with.
    return metric === 'rate' && isAllClosed
      ? [problem(path, msg('threshold.needsRate', { threshold: expression }), msg('threshold.addRate'))]
      : []
  })
}

/**
 * k6's `http_req_failed` becomes `errors`, which counts iterations. That is the same only if each is a single request.
 * @param written the task before its thresholds got their canonical form.
 * @param workloads the task as it is executed, or its scenarios.
 */
export function failedRequestWarnings(written: Record<string, unknown>, workloads: readonly TaskSpec[]): Problem[] {
  const ofPart = (part: unknown, path: string, specs: readonly TaskSpec[]): Problem[] => {
    const thresholds: unknown[] = isRecord(part) && Array.isArray(part['thresholds']) ? part['thresholds'] : []
    const hasScript = specs.some(({ script }) => script !== undefined)
    if (!hasScript && specs.every(({ steps = [] }) => steps.length <= 1)) return []
    const hint = msg(hasScript ? 'threshold.failedOfScript' : 'threshold.failedOfSteps')
    return thresholds.flatMap((one, i) => {
      const metric = isRecord(one) ? Object.keys(one)[0] : String(one).split(':')[0]
      if (metric?.trim() !== FAILED_REQUESTS) return []
      return [changingResult(problem(`${path}thresholds[${i}]`, msg('threshold.failedIterations'), hint))]
    })
  }
  const scenarios = Object.entries(isRecord(written['scenarios']) ? written['scenarios'] : {})
  return [
    ...ofPart(written, '', workloads),
    ...scenarios.flatMap(([name, scenario], i) => ofPart(scenario, `scenarios.${name}.`, workloads.slice(i, i + 1))),
  ]
}

function eachProblems(path: string, threshold: Threshold, spec: TaskSpec): Problem[] {
  if (threshold.status !== undefined || !hasScope(metricOfThreshold(threshold), 'transaction'))
    return [
      problem(
        path,
        msg('threshold.notOfTransactions'),
        expressionMsg('threshold.stepExample', { name: EACH_TRANSACTION }),
      ),
    ]
  return mayHaveTransactions(spec)
    ? []
    : [problem(path, msg('threshold.noTransactions'), msg('threshold.addTransaction'))]
}

/** Reports an unknown step or scenario. The hint also considers k6 metrics, in case the name is a mistyped one. */
function unknownStep(path: string, name: string, names: readonly string[], areScenarios: boolean): Problem {
  const known = nearest(name, K6_METRICS) === null ? names : [...names, ...K6_METRICS]
  return problem(
    path,
    areScenarios
      ? msg('threshold.scenarioUnknown', { name: show(name) })
      : msg('threshold.stepUnknown', { name: show(name) }),
    known.length === 0 ? msg('threshold.withoutSteps') : didYouMean(name, known),
  )
}
