import { elapsed, latency, percent, plainNumber, roundedRate } from '../../../format.ts'
import { msg } from '../../../messages/en/results.ts'
import { msg as metricMsg } from '../../../messages/en/threshold-metrics.ts'
import type { Text } from '../../../messages/message.ts'
import type { Part } from '../../../task/thresholds/judgement.ts'
import { formatMetric, formatStepName, type Threshold } from '../../../task/thresholds/threshold.ts'
import { parseThreshold } from '../../../task/thresholds/threshold-parser.ts'
import type { JudgedThreshold } from './evidence.ts'
import type { ThresholdResult } from '../../summary.ts'
import { seriesThresholdOf } from '../../../task/thresholds/series-threshold.ts'
import { failedShare } from '../../failed-requests.ts'
import type { RunTotals } from '../../run.ts'

/** Parameters for messages about a threshold: the name of its metric, the measured value and the whole expression. */
export function shownThreshold({ scenario, expression, value, unit, worst, window, failedRequests }: JudgedThreshold): {
  name: Text
  value: Text
  expression: string
} {
  const parsed = parseThreshold(expression)
  const shown = shownResult({ expression, value, unit })
  const of = scenario === undefined ? '' : `${scenario}: `
  return {
    name: parsed.ok
      ? figureName({ ...parsed.threshold, ...(worst && { step: partName(worst) }) }, of)
      : `${of}${expression}`,
    value:
      failedRequests === undefined
        ? window === undefined
          ? shown
          : msg('figure.inWindow', { value: shown, from: elapsed(window.fromMs), to: elapsed(window.toMs) })
        : msg('figure.bothErrors', { iterations: shown, requests: percent(failedRequests / 100) }),
    expression: `${of}${expression}`,
  }
}

/** The error rate. If iterations can send several requests, the shares of both, each with its name. */
export function shownErrors({ errorRate, endedRequests }: RunTotals): Text {
  if (endedRequests === undefined || endedRequests.requests === 0) return percent(errorRate)
  return msg('figure.bothErrors', {
    iterations: percent(errorRate ?? 0),
    requests: percent(failedShare(endedRequests)),
  })
}

export function partName({ scenario, transaction }: Part): string {
  return [scenario, transaction].filter((name) => name !== undefined).join(' › ')
}

/** Names the figure of a threshold at the beginning of a sentence: `p99`, `login: The error rate`. */
function figureName(threshold: Threshold, ofScenario: string): Text {
  if (
    threshold.metric === 'custom' ||
    threshold.metric === 'stream' ||
    threshold.metric === 'monitor' ||
    'stat' in threshold ||
    threshold.status !== undefined
  )
    return `${ofScenario}${formatMetric(threshold)}`
  const ofStep = threshold.step === undefined ? '' : `${formatStepName(threshold.step)}: `
  return metricMsg(`figure.${threshold.metric}`, { of: `${ofScenario}${ofStep}` })
}

/** The measured value with its unit: `112 ms`, `0.42%`, `1,200`, `49.8/s`, `480 MB`. */
export function shownResult({
  expression,
  value,
  unit,
}: Pick<ThresholdResult, 'expression' | 'value' | 'unit'>): string {
  const size = unit === '' && value !== null ? (seriesThresholdOf(expression)?.unit ?? '') : ''
  return `${shownValue(value, unit)} ${size}`.trimEnd()
}

function shownValue(value: number | null, unit: ThresholdResult['unit']): string {
  if (value === null || unit === 'ms') return latency(value)
  if (unit === '%') return percent(value / 100)
  if (unit === '') return plainNumber(value)
  return `${unit === '/s' ? String(roundedRate(value)) : plainNumber(value >= 1000 ? Math.round(value) : value)}${unit}`
}
