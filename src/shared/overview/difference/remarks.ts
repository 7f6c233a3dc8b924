import { comparedParts, isUndecided, mayHaveChanged, type ComparedPart } from '../../compare/cannot-tell.ts'
import { tolerancesText, warningsByLetter } from '../../compare/change-text.ts'
import { partKey } from '../../compare/part-name.ts'
import { RUN_LETTERS } from '../../compare/run-colours.ts'
import { count, elapsed } from '../../format.ts'
import type { DifferenceWording, DifferenceWords } from '../../locales/difference.ts'
import { errorKey } from '../../results/counting/totals/error-groups.ts'
import { errorLabel } from '../../results/views/labels.ts'
import type { StepRow } from '../../results/views/step-rows.ts'
import { partText } from './bars.ts'
import { outerParts } from './figures.ts'
import type { Pair } from './pair.ts'
import type { FullComparison } from '../../compare/comparison.ts'
import { toleratedText } from '../change.ts'

/** What a comparison names besides its figures. */

export interface NamedList {
  key: 'newErrors' | 'new' | 'gone' | 'unreached' | 'reached' | 'tolerated' | 'undecided' | 'unchanged' | 'tolerance'
  label: string
  text: string
}

const MAX_NAMED = 5
const MAX_ERRORS = 3
const MAX_ERROR_CHARS = 120
const OF_STEPS = /^(?:scenarios\..+\.)?(?:steps|flow|script)(?:\.|$)/

/** Only those that are not empty. */
export function namedLists(pair: Pair, wording: DifferenceWording): NamedList[] {
  const { words } = wording
  const names = (parts: readonly Omit<ComparedPart, 'metrics'>[]): string =>
    listText(
      parts.map((part) => partText(part, pair, words) || words('compare.wholeRun')),
      words,
    )
  const [before, after] = pair.rows
  const [added, gone] = [onlyIn(after, pair.planned[0]), onlyIn(before, pair.planned[1])]
  const open = pair.cannotTell === 'all' ? '' : names(undecidedParts(pair).toSorted(transactionsFirst))
  const texts: Record<NamedList['key'], string> = {
    newErrors: newErrors(pair, wording),
    new: names(added),
    gone: names(gone),
    unreached: names(onlyIn(before, after).filter((row) => !gone.includes(row))),
    reached: names(onlyIn(after, before).filter((row) => !added.includes(row))),
    tolerated: toleratedText(pair, after, words),
    undecided: open && words('diff.tooLittle', { names: open }),
    unchanged: pair.comparable ? names(outerParts(pair, comparedParts(pair)).filter(isUnchanged)) : '',
    tolerance: pair.comparable ? tolerancesText(pair, words) : '',
  }
  return (Object.keys(texts) as NamedList['key'][])
    .filter((key) => texts[key] !== '')
    .map((key) => ({ key, label: words(`diff.${key}`), text: texts[key] }))
}

/** The first few names, and how many more there are. */
export function listText(names: readonly string[], words: DifferenceWords, most = MAX_NAMED): string {
  const all = [...new Set(names)]
  // "and 1 more" would take the room of that name.
  if (all.length <= most + 1) return all.join(words('diff.list'))
  return `${all.slice(0, most).join(words('diff.list'))} ${words('compare.more', { count: all.length - most })}`
}

/** Parts of both runs that may have changed. Transactions stand for the others, unless that would hide the only doubt. */
export function undecidedParts(pair: Pair): ComparedPart[] {
  if (!pair.comparable) return []
  const open = comparedParts(pair).filter((part) => isUndecided(part) && isInBoth(part, pair) && !hasChanged(part))
  const outer = outerParts(pair, open)
  if (comparedParts(pair).some(isWorse)) return outer
  return outer.length === 0 ? open : open.filter((part) => outer.includes(part) || mayHaveChanged(part))
}

function isInBoth(part: ComparedPart, { rows }: Pair): boolean {
  const key = partKey(part)
  return part.step === undefined || rows.every((own) => own.some((row) => partKey(row) === key))
}

function isWorse({ metrics }: ComparedPart): boolean {
  return metrics.some(({ figures }) => figures[1]?.verdict === 'worse')
}

function hasChanged({ metrics }: ComparedPart): boolean {
  return metrics.some(({ figures }) => figures[1]?.verdict === 'worse' || figures[1]?.verdict === 'better')
}

function isUnchanged(part: ComparedPart): boolean {
  return !hasChanged(part) && !isTolerated(part) && !isUndecided(part)
}

export function isTolerated({ metrics }: ComparedPart): boolean {
  return metrics.some(({ figures }) => figures[1]?.verdict === 'tolerated')
}

/** A transaction stands for its steps. */
export function onlyIn(rows: readonly StepRow[], others: readonly StepRow[]): StepRow[] {
  const known = new Set(others.map(partKey))
  const own = rows.filter((row) => !known.has(partKey(row)))
  const keys = new Set(own.map(partKey))
  return own
    .filter((row) => row.within === undefined || !keys.has(partKey({ ...row, step: row.within, transaction: true })))
    .sort(transactionsFirst)
}

function transactionsFirst(a: { transaction?: boolean }, b: { transaction?: boolean }): number {
  return Number(b.transaction ?? false) - Number(a.transaction ?? false)
}

function newErrors({ results: [before, after] }: Pair, { words, sentence }: DifferenceWording): string {
  const known = new Set(before.errors.map(errorKey))
  const texts = after.errors
    .filter((group) => !known.has(errorKey(group)))
    .map((group) => {
      const message = group.messages?.['message']
      const text = errorLabel(group, message === undefined ? group.message : sentence(message, group.message), words)
      return `${text.slice(0, MAX_ERROR_CHARS)} (${count(group.count)}×)`
    })
  return listText(texts, words, MAX_ERRORS)
}

/** Reasons to read the comparison of the first run with this one with care. */
export function notesOfPair(comparison: FullComparison, run: number, pair: Pair, wording: DifferenceWording): string[] {
  const { words, sentence } = wording
  const letters = [RUN_LETTERS[0]!, RUN_LETTERS[run]!]
  const { comparable, warnings } = pair.results[1].withFirst ?? comparison
  const ofRuns = pair.results.map(({ stoppedAtMs, cautions }, i) => {
    const letter = letters[i]!
    return [
      ...(stoppedAtMs === undefined ? [] : [words('diff.stopped', { letter, time: elapsed(stoppedAtMs) })]),
      ...cautions.map(({ text, messages }) =>
        words('diff.ofRun', { letter, text: messages?.['text'] ? sentence(messages['text'], text) : text }),
      ),
    ]
  })
  const isOlder = comparison.runs[run]!.startedAt < comparison.runs[0]!.startedAt
  const notes = [
    ...(comparable && !comparison.comparable ? [words('diff.byAnother')] : []),
    ...warningsByLetter({ runs: comparison.runs, warnings }).map((warning) => sentence(warning)),
    ...notesOnSteps(comparison, pair, words),
    ...(isOlder ? [words('diff.older', { letter: letters[1]! })] : []),
    ...ofRuns.toReversed().flat(),
  ]
  return [...new Set(notes)]
}

function notesOnSteps(
  { differences, warnings, runs }: FullComparison,
  { rows: [before, after], planned }: Pair,
  words: DifferenceWords,
): string[] {
  if (onlyIn(before, planned[1]).length + onlyIn(after, planned[0]).length > 0) return [words('diff.stepsDiffer')]
  // The steps hold the addresses of their environment. Among more runs, it is not known which one differs.
  const isElsewhere = warnings.some(({ key }) => key === 'compare.servers' || key === 'compare.environments')
  const areEdited = runs.length === 2 && !isElsewhere && differences.some(({ path }) => OF_STEPS.test(path))
  return areEdited ? [words('diff.stepsEdited')] : []
}
