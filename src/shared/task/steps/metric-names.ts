import { msg } from '../../messages/en/own-metrics.ts'
import type { Text } from '../../messages/message.ts'
import { show } from '../../suggest.ts'
import { isBuiltInMetric, isMetricName, type WithMetrics } from '../thresholds/own-metrics.ts'
import { transactionsIn } from './flow.ts'
import { scenarioNames, taskAndScenarios } from '../parts.ts'

/** Which names a custom metric can have. The engine checks them too, and must not load the schema for that. */

/** The names that a threshold takes for a part of the task. */
export function partNamesOf(task: WithMetrics): string[] {
  return [
    ...scenarioNames(task),
    ...taskAndScenarios(task).flatMap(({ steps = [], flow = [] }) => [
      ...steps.map(({ name }) => name),
      ...transactionsIn(flow),
    ]),
  ]
}

/** Why a metric cannot have this name; null if it can. @param parts see {@link partNamesOf}. */
export function nameProblem(name: string, parts: readonly string[], shown: Text = show(name)): Text | null {
  if (!isMetricName(name)) return msg('metric.nameInvalid', { name: shown })
  if (isBuiltInMetric(name)) return msg('metric.builtIn', { name: shown })
  return parts.includes(name) ? msg('metric.nameOfPart', { name: shown }) : null
}
