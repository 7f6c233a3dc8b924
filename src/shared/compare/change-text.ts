import { change as changeOf, latency, percent, plainNumber, rate, unitPer } from '../format.ts'
import type { ComparisonTextKey } from '../locales/comparison.ts'
import type { Words } from '../locales/words.ts'
import type { ComparedFigure, ComparedMetric, ComparedRun, Comparison } from './compare.ts'
import type { MessageData } from '../messages/message.ts'
import { isStreamMetric, noiseBelow, otherMetricOf, timingOf, type RowMetric, type Timing } from './metrics.ts'
import type { PartName } from './part-name.ts'
import { RUN_LETTERS } from './run-colours.ts'
import { formatTime } from '../quantity.ts'

type ComparisonWords = Words<ComparisonTextKey>

const NEVER_JUDGED: ReadonlySet<RowMetric> = new Set(['min', 'mean', 'max'])

/** For example `p99`, `Achieved rate` or `First token (TTFT) p95`. */
export function metricName(metric: RowMetric, words: ComparisonWords): string {
  const other = timingOf(metric)
  if (other !== null) return `${timingName(other.timing, words)} ${other.stat}`
  if (isStreamMetric(metric)) return words(`metric.${metric}`)
  switch (metric) {
    case 'rate':
    case 'errors':
    case 'mean':
    case 'min':
    case 'max':
      return words(`metric.${metric}`)
    default:
      return otherMetricOf(metric) ?? metric
  }
}

export function timingName(timing: Timing, words: ComparisonWords): string {
  return isTrend(timing) ? timing.slice('trend.'.length) : words(`metric.${timing}`)
}

function isTrend(timing: Timing): timing is `trend.${string}` {
  return timing.startsWith('trend.')
}

/** For example `112 ms`, `0.42%` or `11,964 req/s`. */
export function metricValue(
  { unit, shownPer }: Pick<ComparedMetric, 'unit' | 'shownPer'>,
  value: number | null,
): string {
  if (unit === 'ms') return latency(value)
  if (unit === '') return plainNumber(value)
  return unit === 'share' ? percent(value) : rate(value, unitPer(unit === '/s' ? 'req/s' : unit, shownPer))
}

/** The target rate of a compared run, with the unit of its achieved rate; `–` for virtual users. */
export function targetRateText({ metrics }: Comparison, { targetRate }: ComparedRun): string {
  return metricValue(metrics.find(({ metric }) => metric === 'rate') ?? { unit: '/s' }, targetRate)
}

/** For example `+31%` or `+0.04 points`. */
export function changeFigure(unit: ComparedMetric['unit'], change: number | null, words: ComparisonWords): string {
  if (change === null) return '–'
  return unit === 'share' ? words('change.points', { points: pointsOf(change) }) : changeOf(change)
}

/**
 * For example `+31%, beyond noise (±6%)`. If `metric` is given and has too little data for a
 * verdict, the text says so.
 */
export function changeText(
  { unit, metric }: Pick<ComparedMetric, 'unit'> & { metric?: RowMetric },
  { change, noise, verdict, unsteady, moreErrors, fewerErrors, unrated }: ComparedFigure,
  words: ComparisonWords,
): string {
  const figure = changeFigure(unit, change, words)
  if (unrated === true) return figure
  if (moreErrors === true) return words('change.moreErrors', { change: figure })
  if (fewerErrors === true) return words('change.fewerErrors', { change: figure })
  if (unsteady === true) return words('change.unsteady', { change: figure })
  if (noise === null && change !== null && metric !== undefined && !NEVER_JUDGED.has(metric))
    return words('change.few', { change: figure })
  if (noise === null || change === null || verdict === 'not-judged') return figure
  if (verdict === 'tolerated') return words('change.accepted', { change: figure })
  return words(verdict === 'within-noise' ? 'change.within' : 'change.beyond', {
    change: figure,
    noise: noiseLimits(unit, noise, words),
  })
}

/** The changes that count as noise, for example `±6%` or `−68% to +208%`. */
export function noiseLimits(unit: ComparedMetric['unit'], noise: number, words: ComparisonWords): string {
  const [from, to] = [-noiseBelow(unit, noise), noise].map(unit === 'share' ? pointsOf : changeOf) as [string, string]
  return from.slice(1) === to.slice(1) ? `±${to.replace('+', '')}` : words('change.limits', { from, to })
}

/** For example `20% and 5 ms; login: 50%`. */
export function tolerancesText({ tolerances }: Pick<Comparison, 'tolerances'>, words: ComparisonWords): string {
  const texts = tolerances.map(({ name, percent, ms }) => {
    const [share, time] = [`${percent}%`, formatTime(ms).replace(/[a-z]/, ' $&')]
    const amounts = ms === 0 ? share : percent === 0 ? time : words('compare.both', { share, time })
    return name === undefined ? amounts : `${name}: ${amounts}`
  })
  return texts.join('; ')
}

/** The release of a run, or else the end of its id. */
export function runName({ id, release }: ComparedRun): string {
  return release ?? id.slice(-8)
}

/** For example `login`, `buy › login` or `checkout (transaction)`. */
export function partName({ scenario, step, transaction, includesPauses }: PartName, words: ComparisonWords): string {
  const name = [scenario, step].filter((one) => one !== undefined).join(' › ')
  if (includesPauses) return words('compare.withPauses', { name })
  return transaction === true ? words('compare.transaction', { name }) : name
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
