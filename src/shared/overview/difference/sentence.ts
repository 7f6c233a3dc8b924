import type { DifferenceWords } from '../../locales/difference.ts'
import { thresholdLimitText } from '../../results/views/labels.ts'
import { kindOfMetric } from '../change.ts'
import { labelsOf, partText } from './bars.ts'
import { barText, type BarPair } from './blocks.ts'
import { isOver, type ShownFigure } from './figures.ts'
import type { Pair } from './pair.ts'
import { isTolerated, listText, undecidedParts } from './remarks.ts'
import { thresholdKey, type ThresholdChange, type ThresholdState } from './thresholds.ts'
import { comparedParts } from '../../compare/cannot-tell.ts'

/** The sentences of the headline of a comparison. */

const MAX_NAMED = 3
const MAX_NAME_CHARS = 60

/** The most important change, or why none is named. @param bar that of `lead`. */
export function changeSentence(
  lead: ShownFigure | undefined,
  bar: BarPair | undefined,
  pair: Pair,
  words: DifferenceWords,
): string {
  if (lead === undefined || bar === undefined) return unchangedSentence(pair, words)
  const kind = kindOfMetric(lead.judged)
  const verdict = lead.verdict === 'worse' ? 'worse' : 'better'
  const isWhole = pair.nameOf(lead.part) === ''
  const text = barText(bar, words('diff.comma'))
  const change =
    bar.figure === '' || kind === 'errors' ? text : words('result.figureOf', { name: text, figure: bar.figure })
  const name = shortened(bar.name)
  if (kind === 'time') return words(`diff.${isWhole ? 'allTime' : 'time'}.${verdict}`, { name, change })
  if (kind === 'errors') return words(`diff.${isWhole ? 'allErrors' : 'errors'}.${verdict}`, { name, change })
  return words(`diff.${isWhole ? 'allOther' : 'other'}.${verdict}`, { name, change })
}

function unchangedSentence(pair: Pair, words: DifferenceWords): string {
  if (!pair.comparable) return words('diff.notComparable')
  if (pair.cannotTell === 'all') return words('diff.cannotTell')
  const open = undecidedParts(pair).map((part) =>
    pair.nameOf(part) === '' ? words('compare.wholeRun') : quoted(partText(part, pair, words), words),
  )
  if (open.length > 0) return words('diff.sameSoFar', { names: listText(open, words, MAX_NAMED) })
  return words(comparedParts(pair).some(isTolerated) ? 'diff.onlyTolerated' : 'diff.same')
}

/** Names the changes after the first. */
export function detailSentences(
  [lead, ...others]: readonly ShownFigure[],
  pair: Pair,
  words: DifferenceWords,
): string[] {
  return (['worse', 'better'] as const).flatMap((verdict) => {
    const names = others
      .filter((figure) => figure.verdict === verdict)
      .map((one) => {
        const { name, figure } = labelsOf(one, pair, words)
        const shown = quoted(name, words)
        const isPlain = figure === '' || kindOfMetric(one.judged) === 'time'
        return isPlain ? shown : words('result.figureOf', { name: shown, figure })
      })
    if (names.length === 0) return []
    const key = verdict === 'worse' ? 'alsoWorse' : lead?.verdict === 'better' ? 'alsoBetter' : 'butBetter'
    return words(`diff.${key}`, { names: listText(names, words, MAX_NAMED) })
  })
}

/** Whether the later run still meets its thresholds, and which are no longer checked as they were. */
export function thresholdSentences(
  all: readonly ThresholdChange[],
  lead: ShownFigure | undefined,
  words: DifferenceWords,
): string[] {
  if (all.length === 0) return [words('diff.noThresholds')]
  const having = (...states: ThresholdState[]): ThresholdChange[] => all.filter(({ state }) => states.includes(state))
  const about = (key: 'broken' | 'missed' | 'removed' | 'loosened' | 'unmeasured', rows: ThresholdChange[]): string[] =>
    rows.length === 0
      ? []
      : [
          words(rows.length === 1 ? `diff.${key}.one` : `diff.${key}`, {
            count: rows.length,
            label: shortened(rows[0]!.label),
          }),
        ]
  const [broken, missed] = [having('broken'), having('broken', 'stillMissed', 'newMissed')]
  const cautions = (['removed', 'loosened', 'unmeasured'] as const).flatMap((state) => about(state, having(state)))
  const limit = lead?.limit !== undefined && isOver(lead.limit, lead.values[1]) ? lead.limit : undefined
  if (limit && missed.length === 1 && broken[0]?.key === thresholdKey(limit.result))
    return [words('diff.itBreaks', { limit: thresholdLimitText(limit.threshold) }), ...cautions]
  if (missed.length > 0) return [...about(broken.length === missed.length ? 'broken' : 'missed', missed), ...cautions]
  if (cautions.length > 0) return cautions
  if (having('partly').length > 0) return [words('diff.metOverall')]
  const key = having('stillMet').length === all.length ? 'stillMet' : 'nowMet'
  return [words(all.length === 1 ? `diff.${key}.one` : `diff.${key}`)]
}

function quoted(name: string, words: DifferenceWords): string {
  return words('diff.quoted', { name: shortened(name) })
}

/** Cuts in the middle, because paths often differ only at their end. */
function shortened(name: string): string {
  const [letters, half] = [Array.from(name), MAX_NAME_CHARS / 2]
  return letters.length <= MAX_NAME_CHARS ? name : [...letters.slice(0, half), '…', ...letters.slice(-half)].join('')
}
