import { RUN_COLOURS, RUN_LETTERS } from '../../../shared/compare/run-colours.ts'
import type { ComparedSeries } from '../../../shared/compare/series.ts'
import type { Language } from '../../../shared/messages/message.ts'
import type { Summary } from '../../../shared/results/summary.ts'
import { meanAndMax, seriesRows, type SeriesRow } from './series-rows.ts'
import { overlayPlot } from './comparison-charts.ts'
import type { ComparisonData } from './comparison-data.ts'
import { card, html, table, type Markup } from './markup.ts'
import { packSeries, type PackedSeries } from './monitored-data.ts'
import { svg } from './plot.ts'
import { legend, SERIES_HEIGHT, seriesPlot } from './series-plot.ts'
import { reportWords } from './view.ts'

const MAX_CHARTS = 12
const MAX_VALUES_OF_RUN = 4000

/** For each run, a column for each chart. */
export function packComparedSeries(series: readonly ComparedSeries[], summaries: readonly Summary[]): PackedSeries[] {
  const rows = charted(seriesRows(series, 'en'))
  return summaries.map(({ points }, run) => {
    const indexes = rows.map(({ index }) => series[index]?.runs[run]?.index ?? -1)
    return packSeries(points, indexes, 1000, MAX_VALUES_OF_RUN)
  })
}

/** The main series of the target with a line for each run, then a table of all. */
export function comparedSeriesSection(
  { comparison, lines, monitored }: ComparisonData,
  language: Language,
): Markup | null {
  const { series, runs } = comparison
  if (series === undefined) return null
  const words = reportWords(language)
  const rows = seriesRows(series, language)
  const keys = runs.map((_, i) => ({
    colour: RUN_COLOURS[i] ?? '',
    name: words('compare.run', { letter: RUN_LETTERS[i] ?? '' }),
  }))
  const plot = overlayPlot(lines, SERIES_HEIGHT)
  const charts = charted(rows).map(({ label, unit }, i) => {
    const id = `series-${i}`
    const drawn = monitored.map(({ spanMs, columns }, run) => ({
      spanMs,
      values: columns[i] ?? [],
      colour: RUN_COLOURS[run] ?? '',
      isLimit: false,
    }))
    return html`<section class="card chart" aria-labelledby="${id}"><h3 id="${id}">${label}${legend(keys)}</h3><div class="plot">${svg(plot, id, label, seriesPlot(plot, id, unit, drawn))}</div></section>`
  })
  const figures = table(
    words('monitored.title'),
    [words('monitored.metric'), ...keys.map(({ name }) => name)],
    rows.map(({ index, label, unit }) => [label, ...series[index]!.runs.map((run) => meanAndMax(run, unit, language))]),
  )
  return html`${charts}${card('series', words('monitored.series', { count: rows.length }), figures, words('monitored.meanAndMax'))}`
}

function charted(rows: readonly SeriesRow[]): SeriesRow[] {
  return rows.filter(({ isLimit }) => !isLimit).slice(0, MAX_CHARTS)
}
