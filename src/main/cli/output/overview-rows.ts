import type { Comparison } from '../../../shared/compare/compare.ts'
import { comparisonText } from '../../../shared/locales/comparison.ts'
import { overviewText } from '../../../shared/locales/overview.ts'
import { runText } from '../../../shared/locales/run.ts'
import { targetText } from '../../../shared/locales/target.ts'
import { translate } from '../../../shared/locales/translate.ts'
import { wordsIn, type Words } from '../../../shared/locales/words.ts'
import type { Language } from '../../../shared/messages/message.ts'
import { factsOfSummary } from '../../../shared/overview/run-facts.ts'
import { loadOfSummary } from '../../../shared/overview/reached-load.ts'
import { overviewOf, type Overview } from '../../../shared/overview/overview.ts'
import type { Summary } from '../../../shared/results/summary.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import { STATE_MARKS, STATE_STYLES } from './scenario-rows.ts'
import { columnWidth, fitName, nameWidth, pad, visible, type painter } from './terminal.ts'
import type { Word } from './words.ts'

type Paint = ReturnType<typeof painter>
type Row = (label: Word | '', ...cells: string[]) => string

const TEXTS = { ...runText, ...comparisonText, ...targetText, ...overviewText }

export function overviewIn(
  language: Language,
  summary: Summary,
  spec: TaskSpec | null,
  baseline: Comparison | null = null,
): Overview {
  return overviewOf(factsOfSummary(summary, loadOfSummary(summary, spec)), baseline, {
    words: wordsIn(language, TEXTS),
    sentence: (message, text) => translate(language, message, text),
  })
}

/** How the run ended, followed by a line for each warning. */
export function headline({ outcome, tone, verdict, notes }: Overview, paint: Paint): string {
  const label = paint(STATE_STYLES[tone], `${outcome?.mark} ${outcome?.label.toUpperCase()}`)
  const lines = notes.map(({ text, isWarning }) => `   ${isWarning ? paint('yellow', '▲') : '·'} ${visible(text)}`)
  return [` ${label}   ${verdict.split('\n').map(visible).join('\n')}`, ...lines].join('\n')
}

/** What reports show first: key figures, goals, the slowest parts, findings and the change since the baseline. */
export function overviewRows(overview: Overview, row: Row, word: Words<Word>, paint: Paint): string[] {
  const { findings, change } = overview
  const figures = [...overview.figures, ...overview.answers]
  const section = (label: Word, lines: readonly string[]): string[] =>
    lines.map((text, i) => row(i === 0 ? label : '', text.trimEnd()))
  const width = columnWidth(figures.map(({ label }) => label))
  const changes = (change?.changes ?? []).map(({ tone, text }) =>
    paint(STATE_STYLES[tone], `${STATE_MARKS[tone]} ${visible(text)}`),
  )
  return [
    ...section(
      'result',
      figures.map(
        ({ label, value, note }) => `${pad(label, width + 3)}${pad(value, 13)} ${note && paint('dim', note)}`,
      ),
    ),
    ...section('goals', goalLines(overview, paint)),
    ...section('slowestParts', slowestLines(overview, word, paint)),
    ...section(
      'findings',
      findings.map(({ text }) => paint('bold', visible(text))),
    ),
    ...section('baseline', change?.note ? [...changes, visible(change.note)] : changes),
  ]
}

function goalLines({ goals }: Overview, paint: Paint): string[] {
  const width = columnWidth(goals.map(({ label }) => label))
  return goals.map(({ label, value, mark, tone, doubt }) => {
    const shown = doubt === '' ? paint(STATE_STYLES[tone], mark) : paint('yellow', '▲')
    return `${shown} ${pad(visible(label), width)} ${visible(value)}${doubt && `, ${doubt}`}`
  })
}

function slowestLines({ slowest: { rows, more } }: Overview, word: Words<Word>, paint: Paint): string[] {
  const width = Math.max(24, nameWidth(rows))
  const lines = rows.map(({ name, p95, errors, hasFailed }) => {
    const failed = hasFailed ? paint('red', `${word('errors')} ${errors}`) : ''
    return `${pad(fitName(visible(name), width), width)} ${pad(`p95 ${p95}`, 13)} ${failed}`
  })
  return more === '' ? lines : [...lines, paint('dim', more)]
}
