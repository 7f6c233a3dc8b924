import { msg as metricMsg } from '../../messages/en/own-metrics.ts'
import { MAX_OWN_METRICS } from '../../task/metric-types.ts'
import { msg } from '../../messages/en/results.ts'
import type { Message } from '../../messages/message.ts'
import { OTHER_NAMES } from '../counting/totals/found-names.ts'
import type { Summary } from '../summary.ts'
import { partName } from '../counting/figures/threshold-value.ts'
import { latency } from '../../format.ts'
import { EACH_TRANSACTION, formatStepName } from '../../task/thresholds/threshold.ts'
import type { JudgedThreshold } from '../counting/figures/evidence.ts'

/** No release groups names in a list up to this length. */
const SHORT_LIST = 100

/** Reports that a script or code has used more names than get results of their own. */
export function groupedNames({ steps, checks }: Pick<Summary, 'steps' | 'checks'>, hasCode = false): Message | null {
  if (hasCode) return groupedTests(checks.map(({ expression }) => expression))
  // In a short list, such a name was chosen by the script.
  const lists = [steps.map(({ name }) => name), checks.map(({ expression }) => expression)].filter(
    ({ length }) => length > SHORT_LIST,
  )
  const grouped = Object.values(OTHER_NAMES).filter((name) => lists.some((list) => list.includes(name)))
  return grouped.length === 0
    ? null
    : msg('warning.names-grouped', { names: grouped.map((name) => `"${name}"`).join(', ') })
}

function groupedTests(names: readonly string[]): Message | null {
  const grouped = names.find((name) => `: ${name}`.endsWith(`: ${OTHER_NAMES.checks}`))
  return grouped === undefined ? null : msg('warning.tests-grouped', { names: `"${grouped}"` })
}

/** Names the slowest transaction or scenario that misses a time which the whole run meets. */
export function slowPart(thresholds: readonly JudgedThreshold[], ofScenario?: string): Message | null {
  for (const { expression, missedBy = [], scenario } of thresholds) {
    const [slowest, ...others] = missedBy.filter((part) => ofScenario === undefined || part.scenario === ofScenario)
    // A scenario reports its own thresholds.
    if (slowest === undefined || scenario !== undefined) continue
    const step = slowest.transaction === undefined ? formatStepName(partName(slowest)) : EACH_TRANSACTION
    const figures = {
      name: partName(slowest),
      value: latency(slowest.value),
      expression,
      threshold: `${step}: ${expression}`,
    }
    return others.length === 0
      ? msg('warning.slow-part', figures)
      : msg('warning.slow-parts', { ...figures, n: others.length })
  }
  return null
}

export function incompleteMetrics({ metrics = [] }: Pick<Summary, 'metrics'>): Message | null {
  if (metrics.some(({ lacks }) => lacks === 'names')) return metricMsg('metric.namesLeftOut', { most: MAX_OWN_METRICS })
  const mixed = metrics.filter(({ lacks }) => lacks === 'type').map(({ name }) => name)
  return mixed.length === 0 ? null : metricMsg('metric.typesMixed', { names: mixed.slice(0, 3).join(', ') })
}
