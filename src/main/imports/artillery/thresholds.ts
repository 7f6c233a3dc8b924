import { parseThreshold } from '../../../shared/task/thresholds/threshold-parser.ts'
import { list, member, record, text, type Foreign } from '../common/foreign.ts'
import type { ImportNotes } from '../common/notes.ts'

/** Converts Artillery's `ensure` limits to thresholds. */

const STATISTICS: Readonly<Record<string, string>> = {
  median: 'p50',
  min: 'min',
  max: 'max',
  mean: 'mean',
  p999: 'p99.9',
}
const LIMIT = /^\s*([\w.-]+)\s*(<=|>=|<|>|==)\s*(\d+(?:\.\d+)?)\s*$/

export function thresholdsOf(config: Foreign, notes: ImportNotes): string[] {
  const ensure = record(config['ensure'] ?? member(config['plugins'], 'ensure'))
  const limits = [
    ...list(ensure['thresholds']).flatMap((one) =>
      Object.entries(record(one)).map(([metric, max]) => ({ metric, operator: '<', limit: text(max) ?? '' })),
    ),
    ...Object.keys(ensure).flatMap((name) =>
      name === 'maxErrorRate'
        ? [{ metric: name, operator: '<=', limit: text(ensure[name]) ?? '' }]
        : /^(?:min|max|mean|median|p\d+)$/.test(name)
          ? [{ metric: `http.response_time.${name}`, operator: '<', limit: text(ensure[name]) ?? '' }]
          : [],
    ),
    ...list(ensure['conditions']).flatMap((one) => conditionsIn(record(one), notes)),
  ]
  if (limits.length > 0 && member(config['plugins'], 'ensure') === undefined) notes.skip('ensure', 'ensure-ignored')
  return limits.flatMap(({ metric, operator, limit }) => {
    // Iterations also count the users that failed.
    if (metric === 'vusers.completed') notes.skip(`ensure: ${metric} ${operator} ${limit}`, 'check')
    const threshold = thresholdOf(metric, operator, limit.trim())
    if (threshold !== null && parseThreshold(threshold).ok) return [threshold]
    notes.skip(`ensure: ${metric} ${operator} ${limit}`, 'metric')
    return []
  })
}

/** Splits an expression at `and` into single limits. */
function conditionsIn(condition: Foreign, notes: ImportNotes): { metric: string; operator: string; limit: string }[] {
  const expression = text(condition['expression']) ?? ''
  if (condition['strict'] === false) {
    notes.skip(`ensure: ${expression}`, 'not-strict')
    return []
  }
  const parts = expression.split(/\s+and\s+/i).map((part) => LIMIT.exec(part.replace(/^\s*\((.*)\)\s*$/, '$1')))
  if (!parts.includes(null)) return parts.map((part) => ({ metric: part![1]!, operator: part![2]!, limit: part![3]! }))
  notes.skip(`ensure: ${expression}`, 'metric')
  return []
}

/** Returns null if Stampede has no equivalent threshold. */
function thresholdOf(metric: string, operator: string, limit: string): string | null {
  const [, name, statistic = ''] =
    /^(http\.response_time|vusers\.session_length|latency)\.(min|max|mean|median|p\d+)$/.exec(metric) ?? []
  if (name !== undefined) {
    const time = `${STATISTICS[statistic] ?? statistic} ${operator} ${limit}ms`
    return name === 'vusers.session_length' ? `iteration_duration: ${time}` : `firstByte.${time}`
  }
  // A limit on failed users can only be converted if it allows no failures at all.
  if (metric === 'vusers.failed')
    return (operator === '<' && Number(limit) <= 1) || Number(limit) === 0 ? 'stopped <= 0%' : null
  if (/^http\.codes\.\d{3}$/.test(metric)) return `requests{status:${metric.slice(-3)}} ${operator} ${limit}`
  switch (metric) {
    case 'maxErrorRate':
      return `stopped ${operator} ${limit}%`
    case 'http.request_rate':
      return `requests ${operator} ${limit}/s`
    case 'http.requests':
      return `requests ${operator} ${limit}`
    case 'vusers.created':
    case 'vusers.completed':
      return `iterations ${operator} ${limit}`
    case 'vusers.skipped':
      return `dropped ${operator} ${limit}`
  }
  return null
}
