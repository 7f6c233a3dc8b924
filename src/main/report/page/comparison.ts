import { LISTED_SHARES } from '../../../shared/charts/cdf.ts'
import { changeText, metricValue } from '../../../shared/compare/change-text.ts'
import type { ComparedFigure, Comparison } from '../../../shared/compare/compare.ts'
import { RUN_COLOURS, RUN_LETTERS } from '../../../shared/compare/run-colours.ts'
import { comparisonTables, type FigureTable } from '../../../shared/compare/scenario-comparisons.ts'
import { elapsed, latency } from '../../../shared/format.ts'
import { write, type Language, type MessageData } from '../../../shared/messages/message.ts'
import type { DifferenceWords } from '../../../shared/locales/difference.ts'
import { differencesOf } from '../../../shared/overview/difference/difference.ts'
import { differenceWords } from '../../../shared/overview/difference/wording.ts'
import { differenceSections } from './difference.ts'
import { cdfChart, overlayChart } from './comparison-charts.ts'
import { LINE_STATS, type ComparisonData } from './comparison-data.ts'
import { languages } from './languages.ts'
import { card, fold, html, table, type Markup } from './markup.ts'
import { moment, reportWords, type ReportWords } from './view.ts'
import { comparedStepTables } from '../../../shared/compare/step-changes.ts'
import { stepCard, type StepTable } from './step-table.ts'
import { comparedSeriesSection } from './comparison-series.ts'

const MARKS = { better: ['✓', 'ok'], worse: ['✕', 'bad'] } as const

/** Renders a comparison as the screen shows it: one screen with the answer, and the details folded below it. */
export function comparisonBody(data: ComparisonData, language: Language = data.language): Markup {
  const { comparison, lines, distribution, texts, version, madeAt, zone } = data
  const [words, own] = [reportWords(language), differenceWords(language)]
  const sentence = (message: MessageData, text?: string): string => write(texts[language], message, text)
  const cdf = cdfChart(distribution, words('compare.cdfLabel'))
  const charts = [
    cdf !== null &&
      card(
        'cdf',
        words('compare.cdf'),
        html`<div class="plot">${cdf}</div>${times(distribution, words)}`,
        words('compare.cdfSub'),
      ),
    LINE_STATS.map((stat) =>
      card(
        `over-time-${stat}`,
        stat,
        html`<div class="plot">${overlayChart(lines, stat, words('compare.overlay', { stat }))}</div>`,
        `${words('compare.overlay', { stat })}${lines.some((line) => line.isEstimated) ? ` · ${words('chart.estimated')}` : ''}`,
      ),
    ),
  ]
  return html`<main class="run comparison" lang="${language}">
    ${languages(language, words)}
    <header><h1>${titleOf(comparison, words)}</h1>${runs(data, words, own)}</header>
    ${differenceSections(differencesOf(comparison, { words: own, sentence }), own)}
    <div class="folds">
      ${fold(
        'steps',
        words('stepTable.title'),
        stepTablesOf(comparison, words).map((one) => stepCard(one)),
      )}
      ${fold(
        'figures',
        own('diff.allFigures'),
        comparisonTables(comparison, words).map((one, i) => figures(one, i, words)),
      )}
      ${fold('charts', own('diff.charts'), charts)}
      ${fold('series', words('monitored.title'), [comparedSeriesSection(data, language)])}
      ${fold('settings', words('compare.changes'), [settings(comparison)])}
    </div>
    <p class="note">Stampede ${version}, ${words('report.made', { time: moment(madeAt, zone) })}. ${words('report.zone', { zone })}</p>
  </main>`
}

export function stepTablesOf(comparison: Comparison, words: ReportWords): StepTable[] {
  return comparedStepTables(comparison, words).map((one, i) => ({ ...one, id: `steps-${i}`, words }))
}

export function titleOf({ runs: [first] }: Comparison, words: ReportWords): string {
  return words('compare.of', { name: first?.name ?? '' })
}

/** Renders the target, and a legend that says which run each letter stands for. */
function runs({ comparison, zone }: ComparisonData, words: ReportWords, own: DifferenceWords): Markup {
  const targets = comparison.runs.map(({ name, method, target }) => ({ name, request: `${method} ${target}` }))
  const [first] = targets
  const same = targets.every(({ name, request }) => name === first?.name && request === first.request)
  const rows = comparison.runs.map((run, i) => {
    const facts = [
      ...(same ? [] : [run.name, targets[i]?.request ?? '']),
      moment(run.startedAt, zone),
      own('diff.lasted', { time: elapsed(run.durationMs) }),
      ...[comparison.results[i]?.environment ?? []].flat(),
      ...Object.entries(run.tags ?? {}).map(([name, value]) => `${name}=${value}`),
      words('report.run', { id: run.id }),
    ]
    return html`<li>${key(i)}<b>${own(i === 0 ? 'diff.runBefore' : 'diff.runAfter', { letter: RUN_LETTERS[i] ?? '' })}</b> ${facts.join(' · ')}</li>`
  })
  // The first request of a task with steps says little about it.
  const isSingle = same && comparison.stepResults === undefined
  return html`${isSingle && html`<p class="mono target">${first?.request ?? ''}</p>`}<ul class="runs">${rows}</ul>`
}

function settings({ differences }: Comparison): Markup | null {
  if (differences.length === 0) return null
  const rows = differences.map(
    ({ path, values }) =>
      html`<dt class="mono">${path}</dt><dd class="mono">${values.map((value) => value ?? '–').join(' → ')}</dd>`,
  )
  return html`<div class="card"><dl class="settings">${rows}</dl></div>`
}

/** A table with a row per metric. The columns show each run, then each later run's change from the first. */
function figures({ title, comparison, rows: metrics }: FigureTable, place: number, words: ReportWords): Markup {
  const heads = [
    words('compare.figure'),
    ...comparison.runs.map((_, i) => words('compare.run', { letter: RUN_LETTERS[i] ?? '' })),
    ...comparison.runs.slice(1).map((_, i) => words('compare.change', { letter: `A → ${RUN_LETTERS[i + 1] ?? ''}` })),
  ]
  const rows = metrics.map((metric) => [
    metric.label,
    ...metric.figures.map(({ value }) => metricValue(metric, value)),
    ...metric.figures.slice(1).map((figure) => changed(figure, changeText(metric, figure, words))),
  ])
  return card(`figures-${place}`, title, table(title, heads, rows))
}

function changed({ verdict }: ComparedFigure, text: string): Markup {
  if (verdict !== 'better' && verdict !== 'worse') return html`${text}`
  const [mark, tone] = MARKS[verdict]
  return html`<span class="${tone}"><span aria-hidden="true">${mark} </span>${text}</span>`
}

/** The chart of the distribution as a table. */
function times({ runs: known, times: rows }: ComparisonData['distribution'], words: ReportWords): Markup {
  const heads = [
    words('compare.share'),
    ...known.map((run) => words('compare.run', { letter: RUN_LETTERS[run] ?? '' })),
  ]
  const shown = rows.map((row, i) => [`${LISTED_SHARES[i] ?? ''}%`, ...row.map(latency)])
  return html`<details><summary>${words('report.asTable')}</summary>${table(words('compare.cdf'), heads, shown)}</details>`
}

function key(run: number): Markup {
  return html`<i class="key ${RUN_COLOURS[run] ?? ''}" aria-hidden="true"></i>`
}
