import { msg as expressionMsg } from '../../../messages/en/expressions.ts'
import { msg as holdMsg } from '../../../messages/en/holds.ts'
import { msg } from '../../../messages/en/task.ts'
import { msg as metricMsg } from '../../../messages/en/own-metrics.ts'
import { OWN_METRIC_TYPES } from '../../metric-types.ts'
import { computesMetricNames, hasFigure, ownMetricsOf } from '../../thresholds/own-metrics.ts'
import { figureProblems } from '../parts/metric-schema.ts'
import { problem, type Problem } from '../../../errors.ts'
import { mayHaveTransactions, transactionsIn } from '../../steps/flow.ts'
import { FAILED_REQUESTS, ITERATION_DURATION, K6_METRICS } from '../../thresholds/k6-metrics.ts'
import { isClosed } from '../../load/load.ts'
import { workloadsIn } from '../../scenarios/scenarios.ts'
import { socketUses } from '../../steps/socket-steps.ts'
import { codeParts, fileParts } from '../../steps/steps.ts'
import { didYouMean, nearest, show } from '../../../suggest.ts'
import type { TaskSpec } from '../../task.ts'
import { groupPathIn } from '../../thresholds/group-duration.ts'
import { hasScope, metricOfThreshold } from '../../thresholds/metric-table.ts'
import { parseThreshold } from '../../thresholds/threshold-parser.ts'
import { EACH_TRANSACTION, formatThreshold, type Threshold } from '../../thresholds/threshold.ts'
import { scenarioOfStep } from './step-owners.ts'
import { stepsInTask } from '../../parts.ts'

/** Checks the thresholds of a task against its steps or scenarios, and its load. */
export function thresholdProblems(spec: TaskSpec): Problem[] {
  const scenarios = Object.entries(spec.scenarios ?? {})
  const names = [
    ...scenarios.map(([name]) => name),
    ...(spec.steps ?? []).map(({ name }) => name),
    ...transactionsIn(spec.flow ?? []),
    ...fileParts(spec.steps ?? []),
    ...codeParts(spec),
  ]
  const isAllClosed = scenarios.length === 0 ? isClosed(spec.load) : scenarios.every(([, { load }]) => isClosed(load))
  return spec.thresholds.flatMap((expression, index) => {
    const parsed = parseThreshold(expression)
    if (!parsed.ok) return []
    const { metric, status } = parsed.threshold
    const isOfRun = parsed.threshold.step === ITERATION_DURATION || isOfFailedRequests(parsed.threshold)
    const isOfGroup = isGroupDuration(parsed.threshold, spec)
    const step = isOfRun || isOfGroup ? undefined : parsed.threshold.step
    const path = `thresholds[${index}]`
    const owner = scenarioOfStep(spec, expression)
    if (owner !== undefined) {
      const own = workloadsIn(spec).find(({ name }) => name === owner)!.spec
      return thresholdProblems({ ...own, thresholds: [expression] }).map((found) => ({ ...found, path }))
    }
    if (missesRedirects(spec, parsed.threshold))
      return [problem(path, msg('threshold.missesRedirects', { threshold: expression }), msg('threshold.doNotFollow'))]
    if (step === EACH_TRANSACTION && !names.includes(step)) return eachProblems(path, parsed.threshold, spec)
    // The requests and groups of a script are only known while it runs.
    if (step !== undefined && spec.script === undefined && !names.includes(step))
      return ownMetricProblems(path, { ...parsed.threshold, step }, spec, names)
    if (status !== undefined && step !== undefined && transactionsIn(spec.flow ?? []).includes(step))
      return [
        problem(
          path,
          expressionMsg('threshold.transactionStatus', { name: show(step) }),
          expressionMsg('threshold.nameStep'),
        ),
      ]
    const opener = metric === 'stream' && step !== undefined ? otherOpener(spec, step) : undefined
    if (opener !== undefined)
      return [
        problem(
          path,
          holdMsg('hold.otherOpener', { name: show(step!), opener: show(opener) }),
          holdMsg('hold.nameOpener', { threshold: formatThreshold({ ...parsed.threshold, step: opener }) }),
        ),
      ]
    // In the closed model there is no target rate to compare with.
    return metric === 'rate' && isAllClosed
      ? [problem(path, msg('threshold.needsRate', { threshold: expression }), msg('threshold.addRate'))]
      : []
  })
}

/** Only the last status of a request that follows redirects is counted. A script counts each, as k6 does. */
function missesRedirects(task: TaskSpec, { status = '', step }: Threshold): boolean {
  if (task.script !== undefined || !/^3(?:xx|0[12378])$/.test(status)) return false
  return workloadsIn(task).some(({ name, spec: { transport, steps, relogin } }) => {
    if (!transport.follow || [relogin?.status].flat().includes(Number(status))) return false
    const isWhole = step === undefined || step === name
    return steps?.some((one) => one.follow !== false && (isWhole || one.name === step)) ?? isWhole
  })
}

/** The figures of a WebSocket belong to the step that opens it. */
function otherOpener({ steps = [] }: TaskSpec, name: string): string | undefined {
  const use = socketUses(steps).find(({ step }) => steps[step]!.name === name)
  return use === undefined || use.opener === use.step ? undefined : steps[use.opener]!.name
}

/** For a threshold whose name is none of the `parts` of the task. */
function ownMetricProblems(
  path: string,
  threshold: Threshold & { step: string },
  spec: TaskSpec,
  parts: readonly string[],
): Problem[] {
  const name = threshold.step
  const metrics = ownMetricsOf(spec)
  const metric = metrics.find((one) => one.name === name)
  if (threshold.everyMs !== undefined)
    return metric === undefined
      ? [unknownStep(path, name, parts, spec.scenarios !== undefined)]
      : [
          problem(
            path,
            expressionMsg('threshold.noWindows', { threshold: show(name) }),
            expressionMsg('threshold.windowExample'),
          ),
        ]
  if (metric !== undefined) return figureProblems(path, threshold, metric)
  const type = OWN_METRIC_TYPES.findLast((one) => hasFigure(one, threshold))
  // If the run records no such metric, the threshold fails.
  if (type !== undefined && computesMetricNames(spec)) return []
  const steps = stepsInTask(spec)
  if (type !== undefined && steps.some(({ extract = {} }) => Object.hasOwn(extract, name)))
    return [
      problem(path, metricMsg('metric.notListed', { name: show(name) }), metricMsg('metric.list', { name, type })),
    ]
  return [unknownStep(path, name, [...parts, ...metrics.map((one) => one.name)], spec.scenarios !== undefined)]
}

function isOfFailedRequests(threshold: Threshold): boolean {
  return threshold.step === FAILED_REQUESTS && threshold.metric === 'custom' && threshold.figure === 'rate'
}

function isGroupDuration({ step, metric, status }: Threshold, { flow = [] }: TaskSpec): boolean {
  const name = groupPathIn(step).at(-1)
  return name !== undefined && metric === 'response' && status === undefined && transactionsIn(flow).includes(name)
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
