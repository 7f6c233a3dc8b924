import { msg } from '../../messages/en/results.ts'
import { messageOfField, type Text } from '../../messages/message.ts'
import type { TaskSpec } from '../../task/task.ts'
import { summarize, type SummaryMeta } from '../verdict/summarize.ts'
import type { ScenarioSummary, Summary } from '../summary.ts'
import type { ScenarioResults } from './scenario-results.ts'
import { decisiveThresholds, judgedScenario, judgeParent, remarksOfParent, warningsOfParent } from './parent-verdict.ts'
import { stoppedByThreshold, withStoppingThreshold } from '../run-length.ts'
import { decideEnding, judgedBy, warning } from '../verdict/decide-ending.ts'
import { joinLanes } from '../lane-names.ts'
import { withoutLog } from '../run-log.ts'
import { tracingOfScenarios, withoutTracing } from '../counting/totals/tracing-total.ts'
import { slowPart } from '../verdict/name-warnings.ts'
import { slowLogin } from '../verdict/slow-login.ts'
import { shownThreshold } from '../counting/figures/threshold-value.ts'
import { scenarioNamed } from '../../task/parts.ts'

/** The result of a scenario run. */
export interface EndedScenario {
  name: string
  summary: Summary
}

/**
 * Creates the summary of a run with several scenarios after the end of all of them.
 * @param meta `events`: of the whole run.
 * @param scenarios the results of the scenario runs, in the order of the task.
 */
export function summarizeScenarios(
  results: ScenarioResults,
  meta: Pick<SummaryMeta, 'version' | 'run' | 'events' | 'points' | 'allowSaturated'>,
  scenarios: readonly EndedScenario[],
): Summary {
  const summaries = scenarios
    .map(scenarioSummary)
    .map((one) => withSlowLogin(one, meta.run.spec, results.figures.thresholds()))
  const judged = summaries.map(judgedScenario)
  const whole = summarize(results, {
    ...meta,
    ...statusOf(scenarios),
    events: withStoppingThreshold(meta.events, stoppingThresholds(scenarios)[0]),
    lane: joinLanes(scenarios.map(({ summary }) => summary.run.lane)),
    nodes: nodesOf(scenarios),
    scenarioThresholds: decisiveThresholds(judged),
  })
  const own = judgedBy(whole)
  const ending = decideEnding({
    ...own,
    ...judgeParent(own, whole.thresholds, judged),
    warnings: warningsOfParent(own, whole.thresholds, judged, whole.status === 'failed' ? [] : separateStops(results)),
    remarks: remarksOfParent(own, judged),
  })
  const tracing = tracingOfScenarios(scenarios.map(({ name, summary }) => [name, summary]))
  return { ...whole, ...ending, ...tracing, scenarios: summaries.map((one) => withSlowPart(one, whole)) }
}

/** A scenario has not simply passed if it, or one of its transactions, misses a threshold of the whole run. */
function withSlowPart(scenario: ScenarioSummary, { thresholds }: Summary): ScenarioSummary {
  const failed = thresholds.find(({ ok, worst }) => !ok && worst?.scenario === scenario.name)
  const text = failed ? msg('verdict.failed', shownThreshold(failed)) : slowPart(thresholds, scenario.name)
  return withWarning(scenario, text)
}

function withSlowLogin(scenario: ScenarioSummary, task: TaskSpec, ofRun: Summary['thresholds']): ScenarioSummary {
  const { name, steps, thresholds } = scenario
  const spec = scenarioNamed(task, name) ?? {}
  return withWarning(scenario, slowLogin(spec, steps, [...thresholds, ...ofRun]))
}

function withWarning(scenario: ScenarioSummary, text: Text | null): ScenarioSummary {
  if (text === null) return scenario
  const judged = judgedBy(scenario)
  return { ...scenario, ...decideEnding({ ...judged, warnings: [...judged.warnings, warning('slow-part', text)] }) }
}

function nodesOf(scenarios: readonly EndedScenario[]): SummaryMeta['nodes'] {
  return [...new Map(scenarios.flatMap(({ summary }) => summary.nodes).map((node) => [node.id, node])).values()]
}

/** The final status of the whole run: failed if any scenario could not be executed, aborted if any was aborted. */
function statusOf(scenarios: readonly EndedScenario[]): { status: Summary['status']; failure?: Text } {
  const failed = scenarios.find(({ summary }) => summary.status === 'failed')
  if (failed !== undefined) {
    const { params, messages } = failed.summary.sentence
    const reason = messageOfField(
      { reason: String(params['reason'] ?? '–'), ...(messages === undefined ? {} : { messages }) },
      'reason',
    )
    return { status: 'failed', failure: msg('verdict.scenario', { name: failed.name, sentence: reason }) }
  }
  return { status: scenarios.some(({ summary }) => summary.status === 'aborted') ? 'aborted' : 'finished' }
}

function stoppingThresholds(scenarios: readonly EndedScenario[]): string[] {
  return scenarios.flatMap(({ name, summary }) => {
    const threshold = stoppedByThreshold(summary)
    return threshold === undefined ? [] : `${name}: ${threshold}`
  })
}

/** When each scenario was stopped. Empty if the whole run was stopped. */
function separateStops({ scenarios, figures: { stoppedAtMs, scriptFailure } }: ScenarioResults): (number | null)[] {
  return stoppedAtMs !== null || scriptFailure !== null ? [] : scenarios.map(({ aggregate }) => aggregate.stoppedAtMs)
}

function scenarioSummary({ name, summary }: EndedScenario): ScenarioSummary {
  const { schema: _, version: __, points: ___, nodes: ____, scenarios: _____, ...rest } = withoutLog(summary)
  return { name, ...withoutTracing(rest) }
}
