import '../../shared/locales/load-chinese.ts'
import { changeText, metricValue } from '../../shared/compare/change-text.ts'
import { partRows, type FigureRow } from '../../shared/compare/part-rows.ts'
import { RUN_LETTERS } from '../../shared/compare/run-colours.ts'
import { comparisonTables } from '../../shared/compare/scenario-comparisons.ts'
import { elapsed } from '../../shared/format.ts'
import type { DifferenceWords } from '../../shared/locales/difference.ts'
import { translate } from '../../shared/locales/translate.ts'
import type { Language, MessageData } from '../../shared/messages/message.ts'
import type { BarPair, Headline } from '../../shared/overview/difference/blocks.ts'
import { differencesOf, type Difference } from '../../shared/overview/difference/difference.ts'
import type { FullComparison } from '../../shared/compare/comparison.ts'
import { differenceWords } from '../../shared/overview/difference/wording.ts'
import { code, EMOJI, markdownTable, paragraphs, plain } from './markdown-text.ts'
import { moment } from './page/view.ts'

const BAR_WIDTH = 16

/** A comparison as a comment for a pull request: what the HTML report shows first, and then all figures, folded. */
export function comparisonMarkdown(comparison: FullComparison, language: Language, zone: string): string {
  const words = differenceWords(language)
  const sentence = (message: MessageData, text?: string): string => translate(language, message, text)
  const differences = differencesOf(comparison, { words, sentence })
  const runs = comparison.runs.map(({ id, name, release, startedAt, durationMs }, i) => {
    const label = words(i === 0 ? 'diff.runBefore' : 'diff.runAfter', { letter: RUN_LETTERS[i] ?? '' })
    const facts = [
      name,
      release ?? '',
      comparison.results[i]?.environment ?? '',
      moment(startedAt, zone),
      words('diff.lasted', { time: elapsed(durationMs) }),
      id,
    ]
    return `- ${label}: ${plain(facts.filter(Boolean).join(', '))}`
  })
  return `${paragraphs([
    ...differences.flatMap((one) => [headlineMarkdown(one.headline, comparison.runs[0]!.name), ...tables(one, words)]),
    runs.join('\n'),
    `<details><summary>${words('diff.allFigures')}</summary>`,
    ...details(comparison, words),
    '</details>',
  ])}\n`
}

export function headlineMarkdown(headline: Headline, name: string): string {
  const { tone, pair, before, after, context, sentence, detail, notes } = headline
  const sides = `${plain(before.label)} → ${plain(after.label)} ${plain(context)}`.trim()
  return paragraphs([
    `### ${EMOJI[tone]} ${plain(name)}${pair && ` (${pair})`}: ${sides}`,
    `**${plain(sentence, Infinity)}** ${plain(detail, Infinity)}`.trim(),
    notes.map((note) => `- ⚠️ ${plain(note)}`).join('\n'),
  ])
}

/** Empty without bars. */
export function barsMarkdown(title: string, bars: readonly BarPair[], words: DifferenceWords): string {
  if (bars.length === 0) return ''
  const drawn = (share: number): string => '█'.repeat(Math.round(share * BAR_WIDTH)) || '▏'
  return markdownTable(
    [title, words('diff.before'), words('diff.after'), words('stepTable.change')],
    bars.map(({ name, figure, before, after, amount, tone, shares, note }) => [
      `${EMOJI[tone]} ${plain(name)}${figure && ` (${plain(figure)})`}`,
      `${before} ${drawn(shares[0])}`,
      `**${after}** ${drawn(shares[1])}`,
      plain([amount, note].filter(Boolean).join('; ')),
    ]),
    '---',
  )
}

function tables({ title, legend, bars, more, thresholds, lists }: Difference, words: DifferenceWords): string[] {
  const limits = thresholds.map(({ tone, label, before, after, stateText, note }) => [
    `${EMOJI[tone]} ${plain(label)}`,
    plain(before),
    `**${plain(after)}**`,
    plain([stateText, note].filter(Boolean).join(' · ')),
  ])
  const heads = [words('diff.thresholds'), words('diff.before'), words('diff.after'), '']
  return [
    barsMarkdown(title, bars, words),
    [more, legend].filter(Boolean).join(' · '),
    limits.length === 0 ? '' : markdownTable(heads, limits, '---'),
    lists.map(({ label, text }) => `- **${label}**: ${plain(text)}`).join('\n'),
  ]
}

function details(comparison: FullComparison, words: DifferenceWords): string[] {
  const letters = RUN_LETTERS.slice(0, comparison.runs.length)
  const figures = (title: string, rows: readonly FigureRow[]): string =>
    markdownTable(
      [
        plain(title),
        ...letters,
        ...letters.slice(1).map((letter) => words('compare.change', { letter: `A → ${letter}` })),
      ],
      rows.map((row) => [
        plain(row.label),
        ...row.figures.map(({ value }) => metricValue(row, value)),
        ...row.figures.slice(1).map((figure) => changeText(row, figure, words)),
      ]),
    )
  const steps = partRows(comparison.steps ?? [], words)
  const settings = comparison.differences.map(
    ({ path, values }) => `- ${code(path)}: ${values.map((value) => code(value ?? '–')).join(' → ')}`,
  )
  return [
    ...comparisonTables(comparison, words).map(({ title, rows }) => figures(title, rows)),
    steps.rows.length === 0 ? '' : figures(words('stepTable.title'), steps.rows),
    steps.note,
    settings.length === 0 ? '' : `**${words('compare.changes')}**\n\n${settings.join('\n')}`,
  ]
}
