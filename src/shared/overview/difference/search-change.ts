import { count, rateNumber } from '../../format.ts'
import { searchText } from '../../locales/capacity.ts'
import { translate } from '../../locales/translate.ts'
import { wordsIn } from '../../locales/words.ts'
import type { Language } from '../../messages/message.ts'
import type { BarPair, Headline } from './blocks.ts'
import type { CapacityView } from '../../results/capacity.ts'
import { passedLoadText, isNarrowedDown, levelName, type SearchWords } from '../../results/views/capacity-levels.ts'

/** Two capacity searches side by side. Each has only a range for its limit, so only ranges that lie apart show a change. */

export interface SearchComparison {
  schema: 'stampede.capacity-comparison/1'
  verdict: 'worse' | 'better' | 'within-noise' | 'cannot-tell' | 'not-comparable'
  /** Why there is no clear verdict, and what else differs. */
  reasons: ('terms' | 'thresholds' | 'overlap' | 'close' | 'open' | 'visits' | 'places')[]
  before: CapacityView
  after: CapacityView
}

/** Each search is precise to 5 %. */
const NOISE = 0.1
const TONES = {
  worse: 'bad',
  better: 'ok',
  'within-noise': 'plain',
  'cannot-tell': 'warn',
  'not-comparable': 'warn',
} as const

export function compareSearches(before: CapacityView, after: CapacityView): SearchComparison {
  const differs = (of: (view: CapacityView) => unknown): boolean =>
    JSON.stringify(of(before)) !== JSON.stringify(of(after))
  const { verdict, reason } = differs(termsOf)
    ? ({ verdict: 'not-comparable', reason: 'terms' } as const)
    : differs(({ thresholds }) => [...new Set(thresholds)].sort())
      ? ({ verdict: 'not-comparable', reason: 'thresholds' } as const)
      : judged(before, after)
  const reasons = [
    reason,
    reason !== 'terms' && differs(({ visits = [] }) => visits.map(({ params }) => params)) && ('visits' as const),
    differs(placeOf) && ('places' as const),
  ].filter((one) => one !== undefined && one !== false)
  return { schema: 'stampede.capacity-comparison/1', verdict, reasons, before, after }
}

function judged(
  before: CapacityView,
  after: CapacityView,
): { verdict: SearchComparison['verdict']; reason?: 'overlap' | 'close' | 'open' } {
  const [low, high] = heldBy(after) < heldBy(before) ? [after, before] : [before, after]
  const areApart = failedAt(low) <= heldBy(high)
  const areNarrow = isNarrowedDown(before) && isNarrowedDown(after)
  if (areApart && heldBy(low) < (1 - NOISE) * heldBy(high)) return { verdict: low === after ? 'worse' : 'better' }
  if (!areNarrow) return { verdict: 'cannot-tell', reason: 'open' }
  return { verdict: 'within-noise', reason: areApart ? 'close' : 'overlap' }
}

function termsOf({ by, unit }: CapacityView): string {
  return by === 'users' ? by : unit
}

function placeOf({ taskName, environment, target }: CapacityView): string {
  return [...new Set([taskName, environment, URL.parse(target)?.host])].filter(Boolean).join(' · ')
}

function heldBy({ bounds }: CapacityView): number {
  return bounds.holds ?? 0
}

/** A search that was cut short may not have confirmed its failure. */
function failedAt({ status, bounds }: CapacityView): number {
  return (status === 'finished' ? bounds.failsAt : null) ?? Infinity
}

/** What the screen, the reports and the terminal show of a comparison. */
export interface SearchChange {
  headline: Headline
  /** Empty if the searches have no common scale. */
  bars: BarPair[]
  sides: {
    name: string
    /** Task, environment and server. */
    about: string
    startedAt: number
    /** The sentence of the search, which says what limited it. */
    answer: string
  }[]
}

export function searchChange(comparison: SearchComparison, language: Language): SearchChange {
  const { verdict, reasons, before, after } = comparison
  const words = wordsIn(language, searchText)
  const only = (one: CapacityView, other: CapacityView): string =>
    one.thresholds.filter((threshold) => !other.thresholds.includes(threshold)).join(', ') || '–'
  const texts = reasons.map((one) =>
    words(`searches.${one}`, { before: only(before, after), after: only(after, before) }),
  )
  const isClear = verdict === 'worse' || verdict === 'better'
  const [from, to] = [heldBy(before), heldBy(after)]
  const areLimits = from > 0 && to > 0 && isNarrowedDown(before) && isNarrowedDown(after) && !reasons.includes('terms')
  const number = before.by === 'users' ? count(from) : rateNumber(from, after.shownPer)
  // Between bounds, a percentage would be a bound too.
  const percent = count((100 * Math.abs(to - from)) / from)
  const amount = isClear && areLimits ? words(to < from ? 'searches.less' : 'searches.more', { percent }) : ''
  return {
    headline: {
      tone: TONES[verdict],
      pair: '',
      before: { mark: '', label: areLimits ? number : passedLoadText(before, words), tone: 'plain' },
      after: { mark: '', label: passedLoadText(after, words), tone: isClear ? TONES[verdict] : 'plain' },
      context: amount,
      sentence: words(`searches.${verdict}`),
      detail: isClear ? '' : texts[0]!,
      notes: isClear ? texts : texts.slice(1),
    },
    bars: reasons.includes('terms') || from + to === 0 ? [] : [heldBars(comparison, amount, words)],
    sides: (['before', 'after'] as const).map((side) => {
      const view = comparison[side]
      const answer = translate(language, view.sentence)
      return { name: words(`searches.${side}`), about: placeOf(view), startedAt: view.startedAt, answer }
    }),
  }
}

function heldBars({ verdict, before, after }: SearchComparison, amount: string, words: SearchWords): BarPair {
  const top = Math.max(heldBy(before), heldBy(after))
  const failed = (view: CapacityView): string =>
    failedAt(view) === Infinity ? words('searches.noFailure') : levelName(view, failedAt(view), words)
  return {
    key: 'held',
    name: words('searches.held'),
    figure: '',
    before: passedLoadText(before, words),
    after: passedLoadText(after, words),
    amount,
    tone: verdict === 'worse' || verdict === 'better' ? TONES[verdict] : 'plain',
    shares: [heldBy(before) / top, heldBy(after) / top],
    note: words('searches.failed', { before: failed(before), after: failed(after) }),
  }
}
