import { STREAM_COUNTS, STREAM_TIMES } from '../../../../shared/task/thresholds/stream-threshold.ts'
import { EACH_TRANSACTION, formatStepName } from '../../../../shared/task/thresholds/threshold.ts'
import { newThreshold, splitMetric, type ThresholdRow } from './threshold-form.ts'

/** What a threshold applies to. `named`: a request, group or metric of a script. */
export interface Scope {
  kind: 'all' | 'iteration' | 'step' | 'transaction' | 'each' | 'scenario' | 'named'
  name: string
}

/** The parts of a metric: `login: service.p95` has the name `login`, the figure `service` and the statistic `p95`. */
export interface MetricParts {
  name: string
  figure: string
  /** Empty for figures that are a single number. */
  stat: string
}

export const EVERYTHING: Scope = { kind: 'all', name: '' }
export const EACH: Scope = { kind: 'each', name: EACH_TRANSACTION }

const OF_STREAMS = [...STREAM_TIMES, 'tokensPerSecond'].map((name) => `stream.${name}`)
const DISTRIBUTIONS = ['response', 'service', 'firstByte', 'lag', ...OF_STREAMS]
const STREAM = [...OF_STREAMS, ...STREAM_COUNTS.map((name) => `stream.${name}`)]
const COMMON = ['response', 'errors', 'requests', 'succeeded', 'service']

export const FIGURES: Record<Scope['kind'], readonly string[]> = {
  all: [...COMMON, 'rate', 'checks', 'stopped', 'iterations', 'dropped', 'firstByte', 'lag', ...STREAM],
  iteration: ['response'],
  step: [...COMMON, ...STREAM],
  transaction: COMMON,
  each: COMMON,
  scenario: [...COMMON, ...STREAM],
  named: [...COMMON, 'count', 'rate', 'value', ...STREAM],
}

export function metricParts(metric: string): MetricParts {
  const { step, name: measured } = splitMetric(metric)
  const name = step.replace(/:\s*$/, '').replace(/^(["'])([^]*)\1$/, '$2')
  const [, figure = 'response', stat] = /^(?:(.+?)\.)??(p[^a-z]*|min|mean|max)$/.exec(measured) ?? []
  return stat === undefined ? { name, figure: measured, stat: '' } : { name, figure, stat }
}

export function takesStatus({ kind }: Scope, figure: string): boolean {
  return !['transaction', 'each', 'iteration'].includes(kind) && (figure === 'response' || figure === 'requests')
}

/** Changes what a threshold measures. Its limit stays, unless the figure changes. */
export function setMetric(row: ThresholdRow, scope: Scope, change: Partial<Omit<MetricParts, 'name'>> = {}): void {
  const former = metricParts(row.metric)
  const wanted = { ...former, ...change }
  const figure = FIGURES[scope.kind].includes(wanted.figure) ? wanted.figure : 'response'
  const measured = DISTRIBUTIONS.includes(figure)
    ? `${figure}.${wanted.stat || 'p95'}`.replace(/^response\./, '')
    : figure
  const metric = scope.name === '' ? measured : `${formatStepName(scope.name)}: ${measured}`
  Object.assign(row, figure === former.figure ? { metric } : newThreshold(metric))
  if (!takesStatus(scope, figure)) delete row.status
}
