import type { Words } from '../../../../shared/locales/words.ts'
import {
  hasScope,
  metricNamed,
  METRICS,
  needsStatistic,
  type MetricName,
  type MetricScope,
} from '../../../../shared/task/thresholds/metric-table.ts'
import { OWN_METRIC_TYPES, type OwnMetricType } from '../../../../shared/task/metric-types.ts'
import { EACH_TRANSACTION, formatStepName } from '../../../../shared/task/thresholds/threshold.ts'
import type { TextKey } from '../../locales/index.ts'
import {
  metricOfParts,
  metricParts,
  newThreshold,
  SCRIPT_FIGURES,
  splitMetric,
  type MetricParts,
  type ThresholdRow,
} from './threshold-form.ts'

/** What a threshold applies to. `named`: a request, group or metric of a script. A metric that steps or code record has its type as its kind. */
export interface Scope {
  kind: 'all' | 'iteration' | 'step' | 'transaction' | 'each' | 'scenario' | 'named' | OwnMetricType
  name: string
}

type Figure = MetricName | keyof typeof SCRIPT_FIGURES

export const EVERYTHING: Scope = { kind: 'all', name: '' }
export const EACH: Scope = { kind: 'each', name: EACH_TRANSACTION }

/** Those that transactions have too are the most usual, and come first. */
const MENU = METRICS.toSorted((a, b) => Number(hasScope(b, 'transaction')) - Number(hasScope(a, 'transaction')))

export const FIGURES: Record<Scope['kind'], readonly Figure[]> = {
  all: MENU.map(({ name }) => name),
  iteration: figuresIn('iteration'),
  step: figuresIn('step'),
  transaction: figuresIn('transaction'),
  each: figuresIn('transaction'),
  scenario: figuresIn('step'),
  named: [...figuresIn('step'), ...(Object.keys(SCRIPT_FIGURES) as Figure[])],
  time: ['response'],
  trend: ['response'],
  counter: ['count', 'rate'],
  rate: ['rate'],
  gauge: ['value'],
}

export function isOfValue(scope: Scope | undefined): boolean {
  return OWN_METRIC_TYPES.some((kind) => kind === scope?.kind)
}

function figuresIn(scope: MetricScope): MetricName[] {
  return MENU.filter((metric) => hasScope(metric, scope)).map(({ name }) => name)
}

/** Returns a label such as `p99 response time` or `login: Errors`. A metric without a label is shown as written. */
export function metricLabel(written: string, t: Words<TextKey>): string {
  const { step, name } = splitMetric(written)
  const parts = metricParts(written)
  const metric = metricOfParts(parts)
  const of = step === `${EACH.name}: ` ? `${t('threshold.each')}: ` : step
  if (name === 'max' || name === 'mean' || name === 'min') return `${of}${t(`metric.latency.${name}`)}`
  if (name === 'stream.open' || name === 'stream.lost') return `${of}${t(`threshold.of.${name}`)}`
  const isComplete = needsStatistic(metric) ? /^(p[\d.]+|min|mean|max)$/.test(parts.stat) : name === metric?.name
  if (metric === undefined || 'ofStream' in metric || !isComplete) return `${of}${name}`
  return `${of}${t(`threshold.field.${metric.name}`, { stat: parts.stat })}`
}

export function takesStatus({ kind }: Scope, figure: string): boolean {
  return ['all', 'step', 'scenario', 'named'].includes(kind) && hasScope(metricNamed(figure), 'status')
}

export function takesWindow(scope: Scope, figure: string): boolean {
  return (
    ['all', 'step', 'transaction', 'scenario', 'named'].includes(scope.kind) && ['response', 'errors'].includes(figure)
  )
}

/** Changes what a threshold measures. Its limit stays, unless the figure changes. */
export function setMetric(row: ThresholdRow, scope: Scope, change: Partial<Omit<MetricParts, 'name'>> = {}): void {
  const former = metricParts(row.metric)
  const wanted = { ...former, ...change }
  const figure = FIGURES[scope.kind].find((one) => one === wanted.figure) ?? FIGURES[scope.kind][0]!
  const measured = needsStatistic(metricNamed(figure))
    ? `${figure}.${wanted.stat || 'p95'}`.replace(/^response\./, '')
    : figure
  const metric = scope.name === '' ? measured : `${formatStepName(scope.name)}: ${measured}`
  Object.assign(row, figure === former.figure ? { metric } : newThreshold(metric))
  if (!takesStatus(scope, figure)) delete row.status
  if (!takesWindow(scope, figure)) delete row.every
}
