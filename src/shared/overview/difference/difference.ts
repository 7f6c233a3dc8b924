import { mayHaveChanged } from '../../compare/cannot-tell.ts'
import { RUN_LETTERS } from '../../compare/run-colours.ts'
import { periodOf, rate, rateNumber } from '../../format.ts'
import type { DifferenceWording, DifferenceWords } from '../../locales/difference.ts'
import { OUTCOME_MARKS } from '../../results/ending.ts'
import { reachedText } from '../load.ts'
import { barPairs } from './bars.ts'
import type { BarPair, Headline, Side, Tone } from './blocks.ts'
import { changedFigures, slowestFigures, type ShownFigure } from './figures.ts'
import { pairOf, type Pair } from './pair.ts'
import { namedLists, notesOfPair, undecidedParts, type NamedList } from './remarks.ts'
import type { ComparedResult, FullComparison } from '../../compare/comparison.ts'
import { changeSentence, detailSentences, thresholdSentences } from './sentence.ts'
import { thresholdChanges, type ThresholdChange } from './thresholds.ts'

/** What a comparison says first about two runs. The screen, the reports and the terminal only lay these statements out. */
export interface Difference {
  headline: Headline
  /** `What changed`, or `Side by side` if no change is known. */
  title: string
  /** Explains the percentile of the bars. May be empty. */
  legend: string
  /** Empty only if a run has no responses. */
  bars: BarPair[]
  /** Says how many changes are left out. Empty if all are shown. */
  more: string
  /** The missed ones first. */
  thresholds: ThresholdChange[]
  lists: NamedList[]
}

const MAX_BARS = 4

/** One for each run after the first. */
export function differencesOf(comparison: FullComparison, wording: DifferenceWording): Difference[] {
  return comparison.runs.slice(1).map((_, i) => differenceTo(i + 1, comparison, wording))
}

function differenceTo(run: number, comparison: FullComparison, wording: DifferenceWording): Difference {
  const { words } = wording
  const pair = pairOf(comparison, run)
  const changed = changedFigures(pair)
  const shown = changed.length > 0 ? changed.slice(0, MAX_BARS) : slowestFigures(pair).slice(0, MAX_BARS)
  const bars = barPairs(shown, pair, words)
  const thresholds = thresholdChanges(pair, words)
  const joined = (texts: readonly string[]): string =>
    texts.reduce((one, other) => (one === '' ? other : words('diff.then', { one, other })), '')
  const stat = shown.find((figure) => /^p(?!50$)[\d.]+$/.test(figure.stat))?.stat
  const change = changeSentence(changed[0], bars[0], pair, words)
  const ofThresholds = thresholdSentences(thresholds, changed[0], words)
  // A run that misses its thresholds does not open with good news.
  const wouldMislead = changed[0]?.verdict === 'better' && thresholds.some(({ tone }) => tone === 'bad')
  return {
    headline: {
      tone: toneOf(pair, changed, thresholds),
      pair: comparison.runs.length > 2 ? `${RUN_LETTERS[0]} → ${RUN_LETTERS[run]}` : '',
      before: sideOf(pair.results[0], words),
      after: sideOf(pair.results[1], words),
      context: loadText(pair, words),
      sentence: joined(wouldMislead ? [...ofThresholds, change] : [change, ...ofThresholds]),
      detail: joined([
        ...detailSentences(changed, pair, words),
        ...(changed.length > 0 && pair.comparable && pair.cannotTell === 'all' ? [words('diff.cannotTell')] : []),
      ]),
      notes: notesOfPair(comparison, run, pair, wording),
    },
    title: words(changed.length > 0 ? 'diff.changed' : 'diff.sideBySide'),
    legend: stat === undefined ? '' : words('diff.percentile', { stat, percent: stat.slice(1) }),
    bars,
    more: changed.length > shown.length ? words('result.more', { count: changed.length - shown.length }) : '',
    thresholds,
    lists: namedLists(pair, wording),
  }
}

function sideOf({ outcome }: ComparedResult, words: DifferenceWords): Side {
  return { ...OUTCOME_MARKS[outcome], label: words(`outcome.${outcome}`) }
}

/** Green only if the later run is fine and nothing casts doubt on that. */
function toneOf(pair: Pair, changed: readonly ShownFigure[], thresholds: readonly ThresholdChange[]): Tone {
  const [before, after] = pair.results
  const { tone } = OUTCOME_MARKS[after.outcome]
  const isWorse = changed.some(({ verdict }) => verdict === 'worse')
  if (tone === 'bad' || (isWorse && tone === 'plain')) return 'bad'
  const open = changed.length === 0 ? undecidedParts(pair) : []
  const isInDoubt =
    !pair.comparable ||
    before.outcome === 'not-trustworthy' ||
    thresholds.some((one) => one.tone !== 'ok') ||
    pair.cannotTell === 'all' ||
    open.some(mayHaveChanged)
  if (isWorse || isInDoubt) return 'warn'
  // A login that each user executes once can rarely be judged, which is no reason for a warning.
  if (tone === 'ok' && open.length > 0) return 'plain'
  return tone === 'plain' && changed.length > 0 ? 'ok' : tone
}

/** Empty if a load is not known. */
function loadText({ results }: Pair, words: DifferenceWords): string {
  const [before = '', after = ''] = results.map((result) => reachedOf(result, words))
  if (before === '' || after === '') return ''
  // Without its task, a result does not always show that its load had a ramp.
  const [one, other] = results.map(({ load, shortRate }) =>
    [load.users?.amount, load.rate?.amount, shortRate?.achieved].join(),
  )
  if (before !== after && one !== other) return words('diff.otherLoad', { before, after })
  return words(results[1].load.users === null ? 'diff.sameRate' : 'diff.sameUsers', { load: after })
}

/** A target rate that was not reached is not the load that the run has tested. */
function reachedOf({ load, unit, shortRate }: ComparedResult, words: DifferenceWords): string {
  if (shortRate === undefined || load.users !== null) return reachedText(load, unit, words)
  return words(load.rate?.varies === true ? 'result.short.mean' : 'result.short', {
    achieved: rateNumber(shortRate.achieved, periodOf(unit)),
    target: rate(shortRate.target, unit),
  })
}
