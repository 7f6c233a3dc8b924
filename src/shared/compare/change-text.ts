import { change as changeOf, latency, percent, rate } from '../format.ts'
import type { ComparisonTextKey } from '../locales/comparison.ts'
import type { Words } from '../locales/words.ts'
import type { ComparedFigure, ComparedMetric, ComparedRun, Comparison } from './compare.ts'
import type { MessageData } from '../messages/message.ts'
import type { Metric } from './metrics.ts'
import { RUN_LETTERS } from './run-colours.ts'

type ComparisonWords = Words<ComparisonTextKey>

/** For example `p99` or `Achieved rate`. */
export function metricName(metric: Metric, words: ComparisonWords): string {
  switch (metric) {
    case 'rate':
    case 'errors':
    case 'mean':
    case 'min':
    case 'max':
      return words(`metric.${metric}`)
    default:
      return metric
  }
}

/** For example `112 ms`, `0.42%` or `11,964 req/s`. */
export function metricValue(unit: ComparedMetric['unit'], value: number | null): string {
  if (unit === 'ms') return latency(value)
  return unit === 'share' ? percent(value) : rate(value, unit === '/s' ? 'req/s' : unit)
}

/** The target rate of a compared run, with the unit of its achieved rate; `–` for virtual users. */
export function targetRateText({ metrics }: Comparison, { targetRate }: ComparedRun): string {
  return metricValue(metrics.find(({ metric }) => metric === 'rate')?.unit ?? '/s', targetRate)
}

/** For example `+31%` or `+0.04 points`. */
export function changeFigure(unit: ComparedMetric['unit'], change: number | null, words: ComparisonWords): string {
  if (change === null) return '–'
  return unit === 'share' ? words('change.points', { points: pointsOf(change) }) : changeOf(change)
}

/**
 * For example `+31%, beyond noise (±6%)`. If `metric` is given and is a percentile with too few responses for a
 * verdict, the text says so.
 */
export function changeText(
  { unit, metric }: Pick<ComparedMetric, 'unit'> & { metric?: Metric },
  { change, noise, verdict }: ComparedFigure,
  words: ComparisonWords,
): string {
  const figure = changeFigure(unit, change, words)
  if (noise === null && change !== null && metric !== undefined && /^p\d/.test(metric))
    return words('change.few', { change: figure })
  if (noise === null || change === null || verdict === 'not-judged') return figure
  if (isUnsteady({ noise, verdict }, unit)) return words('change.unsteady')
  return words(verdict === 'within-noise' ? 'change.within' : 'change.beyond', {
    change: figure,
    noise: noiseFigure(unit, noise),
  })
}

/** Whether the noise is so large that even a doubling of the value could be chance. */
export function isUnsteady(
  { noise, verdict }: Pick<ComparedFigure, 'noise' | 'verdict'>,
  unit: ComparedMetric['unit'],
): boolean {
  return verdict === 'within-noise' && unit !== 'share' && noise !== null && noise > 1
}

/** For example `6%` or `0.3`. */
export function noiseFigure(unit: ComparedMetric['unit'], noise: number): string {
  return unit === 'share' ? pointsOf(noise).replace('+', '') : changeOf(noise).replace('+', '')
}

type FigureTest = (figure: ComparedFigure, unit: ComparedMetric['unit']) => boolean

/** The overall result of a comparison in one sentence. */
export function comparisonText(
  { verdict, metrics, scenarios = [] }: Pick<Comparison, 'verdict' | 'metrics' | 'scenarios'>,
  words: ComparisonWords,
): string {
  const namesOf = (compared: readonly ComparedMetric[], has: FigureTest): string[] =>
    compared
      .filter(({ unit, figures }) => figures.some((figure) => has(figure, unit)))
      .map(({ metric }) => metricName(metric, words))
  const namesOfAll = (has: FigureTest): string =>
    [
      ...namesOf(metrics, has),
      ...scenarios.flatMap(({ name, metrics: own }) => namesOf(own, has).map((metric) => `${name}: ${metric}`)),
    ].join(', ')
  if (verdict === 'worse')
    return words('comparison.worse', { metrics: namesOfAll((figure) => figure.verdict === 'worse') })
  const unsteady = verdict === 'within-noise' ? namesOfAll(isUnsteady) : ''
  if (unsteady !== '') return words('comparison.unsteady', { metrics: unsteady })
  const judgedTimes = namesOfAll((figure, unit) => unit === 'ms' && figure.verdict === 'within-noise')
  const hasTimes = metrics.some(({ unit }) => unit === 'ms')
  return words(
    verdict === 'within-noise' && hasTimes && judgedTimes === '' ? 'comparison.too-few' : `comparison.${verdict}`,
  )
}

/** The warnings of a comparison. They name runs by letter, as the tables do, instead of by id. */
export function warningsByLetter({ runs, warnings }: Pick<Comparison, 'runs' | 'warnings'>): MessageData[] {
  return warnings.map((warning) => {
    const place = runs.findIndex(({ id }) => id.slice(-8) === warning.params['run'])
    return place === -1 ? warning : { ...warning, params: { ...warning.params, run: RUN_LETTERS[place] ?? '' } }
  })
}

/** A difference of shares in percentage points, with two significant digits. */
function pointsOf(difference: number): string {
  const points = Number((Math.abs(difference) * 100).toPrecision(2))
  if (points < 0.005) return '0'
  return `${difference < 0 ? '−' : '+'}${points}`
}
