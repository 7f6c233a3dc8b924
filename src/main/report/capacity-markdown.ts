import '../../shared/locales/load-chinese.ts'
import { compareSearches, searchChange } from '../../shared/overview/difference/search-change.ts'
import { textPlot } from '../../shared/charts/text-plot.ts'
import { searchText } from '../../shared/locales/capacity.ts'
import { translate } from '../../shared/locales/translate.ts'
import { wordsIn } from '../../shared/locales/words.ts'
import type { Language } from '../../shared/messages/message.ts'
import type { CapacityView } from '../../shared/results/capacity.ts'
import {
  answerNotes,
  answerTone,
  levelFigures,
  levelMark,
  levelName,
  searchTitle,
  sortedLevels,
} from '../../shared/results/views/capacity-levels.ts'
import { figureTable, tradeOffs } from '../../shared/results/views/level-figures.ts'
import { limitTables } from '../../shared/results/views/limit-tables.ts'
import { EMOJI, markdownTable, paragraphs, plain } from './markdown-text.ts'
import { moment } from './page/view.ts'

/** A capacity search, or its comparison with an earlier one, as a comment for a pull request. */
export function searchMarkdown(view: CapacityView, language: Language, zone: string, baseline?: CapacityView): string {
  const parts = baseline === undefined ? answerParts(view, language) : changeParts(baseline, view, language, zone)
  return `${paragraphs(parts).trimEnd()}\n`
}

function answerParts(view: CapacityView, language: Language): string[] {
  const words = wordsIn(language, searchText)
  return [
    `### ${EMOJI[answerTone(view)]} ${plain(searchTitle(view, words))}`,
    `**${plain(translate(language, view.sentence))}**`,
    ...(view.visits ?? []).map((visit) => plain(translate(language, visit))),
    plain(words('capacity.judgedBy', { thresholds: view.thresholds.join(', ') })),
    ...answerNotes(view, language).map((note) => `${EMOJI.warn} ${plain(note)}`),
    ...(view.diagnosis?.findings ?? []).map(({ sentence, text }) => plain(translate(language, sentence, text), 4000)),
    view.levels === undefined ? levelTable(view, language) : '',
    ...figureParts(view, language),
    ...limitTables(view, language).flatMap(({ title, heads, rows }) => [
      `<details><summary>${title}</summary>`,
      markdownTable(
        heads,
        rows.map((cells) => cells.map((cell) => plain(cell))),
      ),
      '</details>',
    ]),
  ]
}

function figureParts(view: CapacityView, language: Language): string[] {
  const shown = figureTable(view, language)
  if (shown === null) return []
  const rows = shown.rows.map((row) =>
    row.map(({ text, mark }) => `${mark ? `${EMOJI[mark.tone]} ` : ''}${plain(text)}`),
  )
  return [
    markdownTable(shown.heads, rows),
    ...shown.notes.map((note) => plain(note)),
    // An indented block, unlike a fence, cannot be ended by its text.
    ...tradeOffs(view, wordsIn(language, searchText)).flatMap((one) => [
      `**${plain(one.name)}**`,
      textPlot(view, one)
        .map((line) => `    ${line}`)
        .join('\n'),
    ]),
  ]
}

function changeParts(before: CapacityView, after: CapacityView, language: Language, zone: string): string[] {
  const words = wordsIn(language, searchText)
  const { headline, bars, sides } = searchChange(compareSearches(before, after), language)
  return [
    `### ${EMOJI[headline.tone]} ${headline.before.label} → ${headline.after.label}${headline.context && ` (${headline.context})`}`,
    `**${headline.sentence}** ${plain(headline.detail)}`.trimEnd(),
    ...bars.map(({ note }) => note),
    ...headline.notes.map((note) => `${EMOJI.warn} ${plain(note)}`),
    ...sides.map(
      ({ name, about, startedAt, answer }) =>
        `**${name}** (${moment(startedAt, zone)} · ${plain(about)}): ${plain(answer)}`,
    ),
    ...[before, after].flatMap((view, i) => [
      `<details><summary>${sides[i]!.name} · ${words('capacity.holds')}</summary>`,
      levelTable(view, language),
      '</details>',
    ]),
  ]
}

function levelTable(view: CapacityView, language: Language): string {
  const words = wordsIn(language, searchText)
  const figures = levelFigures(view, words)
  const rows = sortedLevels(view).map((hold) => {
    const { tone, key } = levelMark(view, hold)
    const values = figures.map(({ text, valueAt }) => plain(text(valueAt(hold))))
    return [levelName(view, hold.rate, words), `${EMOJI[tone]} ${words(key)}`, ...values]
  })
  const heads = [words('capacity.load'), words('capacity.outcome'), ...figures.map(({ name }) => plain(name))]
  return rows.length === 0 ? '' : markdownTable(heads, rows)
}
