import { isUndecided } from '../../compare/cannot-tell.ts'
import { metricName, metricValue } from '../../compare/change-text.ts'
import { partKey, type PartName } from '../../compare/part-name.ts'
import { change } from '../../format.ts'
import type { DifferenceWords } from '../../locales/difference.ts'
import { thresholdLimitText } from '../../results/views/labels.ts'
import { kindOfMetric } from '../change.ts'
import type { BarPair } from './blocks.ts'
import type { ShownFigure } from './figures.ts'
import type { Pair } from './pair.ts'

const TONES = {
  worse: 'bad',
  better: 'ok',
  tolerated: 'plain',
  'within-noise': 'plain',
  'not-judged': 'plain',
} as const
/** A threshold further away than this would leave too little room for the bars. */
const MAX_LIMIT_FACTOR = 3
/** Larger shares of errors are drawn out of 100 %. Smaller ones could then not be seen. */
const WHOLE_SCALE_FROM = 0.1

/** Figures of the same kind share a scale, so that the longest bar is the longest wait. */
export function barPairs(figures: readonly ShownFigure[], pair: Pair, words: DifferenceWords): BarPair[] {
  return figures.map((figure) => {
    const { part, judged, verdict, values, limit } = figure
    const scale = scaleOf(figures.filter((other) => kindOfMetric(other.judged) === kindOfMetric(judged)))
    const line = limit !== undefined && limit.threshold.limit <= scale ? limit.threshold : undefined
    return {
      key: `${partKey(part)} ${judged.metric}`,
      ...labelsOf(figure, pair, words),
      before: metricValue(judged, values[0]),
      after: metricValue(judged, values[1]),
      amount: amountOf(figure, pair, words),
      tone: TONES[verdict],
      shares: [Math.max(0, values[0]) / scale, Math.max(0, values[1]) / scale],
      ...(line && {
        limit: { share: line.limit / scale, text: words('diff.limit', { limit: thresholdLimitText(line) }) },
      }),
      note: notesOf(figure, pair, words).join(words('diff.comma')),
    }
  })
}

function scaleOf(figures: readonly ShownFigure[]): number {
  const longest = Math.max(...figures.flatMap(({ values }) => values))
  if (figures[0]?.judged.unit === 'share' && longest >= WHOLE_SCALE_FROM) return 1
  const limits = figures.flatMap(({ limit }) => limit?.threshold.limit ?? [])
  return Math.max(longest, ...limits.filter((ms) => ms <= MAX_LIMIT_FACTOR * longest)) || 1
}

export function labelsOf(
  { part, judged, stat }: ShownFigure,
  pair: Pair,
  words: DifferenceWords,
): Pick<BarPair, 'name' | 'figure'> {
  const name = partText(part, pair, words)
  switch (kindOfMetric(judged)) {
    case 'time':
      return { name: name || words('run.latency'), figure: statText(stat, words) }
    case 'errors':
      return name === '' ? { name: words('metric.errors'), figure: '' } : { name, figure: words('diff.failed') }
    default: {
      const figure = metricName(judged.metric, words)
      return name === '' ? { name: figure, figure: '' } : { name, figure }
    }
  }
}

/** Empty for the whole run. */
export function partText(part: PartName, { nameOf }: Pair, words: DifferenceWords): string {
  return part.includesPauses ? words('compare.withPauses', { name: nameOf(part) }) : nameOf(part)
}

function statText(stat: string, words: DifferenceWords): string {
  if (stat === 'min' || stat === 'mean' || stat === 'max') return words(`metric.${stat}`)
  return stat === 'p50' ? words('result.median') : stat
}

function amountOf({ part, judged, verdict, values }: ShownFigure, pair: Pair, words: DifferenceWords): string {
  if (verdict === 'tolerated') return words('change.accepted', { change: change(values[1] / values[0] - 1) })
  if (TONES[verdict] === 'plain') return pair.comparable ? words(isUndecided(part) ? 'diff.open' : 'diff.noChange') : ''
  const [before, after] = values
  if (judged.unit === 'share' || before <= 0) return ''
  const factor = after / before
  if (judged.unit !== 'ms') return change(factor - 1)
  if (factor >= 1.95) return words('diff.times', { factor: factor.toFixed(factor < 9.95 ? 1 : 0) })
  // Rounded to 100 %, it would take no time at all.
  const share = change(Math.min(0.99, Math.abs(factor - 1))).replace('+', '')
  return words(factor > 1 ? 'diff.longer' : 'diff.shorter', { share })
}

function notesOf({ part, judged, verdict, stat }: ShownFigure, pair: Pair, words: DifferenceWords): string[] {
  const [before = '', now = ''] = judged.figures.map(({ value }) => metricValue(judged, value))
  const isJudged = part.metrics.some(({ metric, figures }) => metric === stat && figures[1]?.verdict === verdict)
  const isChange = verdict === 'worse' || verdict === 'better'
  return [
    // The percentile of the threshold often has too few responses to prove the change by itself.
    ...(isChange && !isJudged ? [words('result.change', { name: statText(judged.metric, words), before, now })] : []),
    ...(hasOtherSteps(part, pair) ? [words('diff.otherSteps')] : []),
  ]
}

/** A transaction that has lost a step is faster, though the target is not. */
function hasOtherSteps({ scenario, step, transaction }: PartName, { rows }: Pair): boolean {
  if (transaction !== true) return false
  const [before, after] = rows.map((own) =>
    own
      .filter((row) => row.scenario === scenario && row.within === step)
      .map(partKey)
      .sort()
      .join(),
  )
  return before !== '' && after !== '' && before !== after
}
