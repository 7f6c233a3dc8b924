import type { Comparison } from '../../../shared/compare/compare.ts'
import { RUN_LETTERS } from '../../../shared/compare/run-colours.ts'
import { latency } from '../../../shared/format.ts'
import { targetReportText } from '../../report/locales/target-report.ts'
import { translate } from '../../../shared/locales/translate.ts'
import { wordsIn } from '../../../shared/locales/words.ts'
import type { Language } from '../../../shared/messages/message.ts'
import type { Diagnosis, LoadCurve } from '../../../shared/results/diagnosis.ts'
import type { Summary } from '../../../shared/results/summary.ts'
import { kneeText, curveLoadText, throughputText } from '../../../shared/results/views/knee-text.ts'
import { seriesFigures } from '../../../shared/results/views/series-figures.ts'
import { meanAndMax, seriesRows } from '../../report/page/series-rows.ts'
import { seriesValue } from '../../../shared/results/views/series-text.ts'
import { sparkline } from '../../../shared/charts/sparkline.ts'
import { displayWidth, fitName, pad, visible, type painter } from './terminal.ts'
import { withstoodText } from '../../../shared/results/views/withstood-text.ts'
import { runText } from '../../../shared/locales/run.ts'

type Paint = ReturnType<typeof painter>

const MAX_SERIES = 6
const MAX_COMPARED = 20
const MAX_LABEL = 48
const MAX_BARS = 20

/** The end of a run's summary: the main series of the target, and the load curve. */
export function targetRows(summary: Summary, language: Language, paint: Paint): string[] {
  const words = wordsIn(language, targetReportText)
  return [
    ...section(words('targetRow.monitors'), seriesLines(summary, language), paint),
    ...curveRows(summary.diagnosis, language, paint),
  ]
}

export function diagnosisRows(diagnosis: Diagnosis | undefined, language: Language, paint: Paint): string[] {
  const words = wordsIn(language, targetReportText)
  const { findings = [] } = diagnosis ?? {}
  const texts = findings.map(({ sentence, text }) => paint('bold', visible(translate(language, sentence, text))))
  return [...curveRows(diagnosis, language, paint), ...section(words('targetRow.findings'), texts, paint)]
}

function curveRows(diagnosis: Diagnosis | undefined, language: Language, paint: Paint): string[] {
  const words = wordsIn(language, targetReportText)
  const curve = diagnosis?.curve
  const held = visible(withstoodText(diagnosis, wordsIn(language, { ...runText, ...targetReportText })))
  return [
    ...section(words('targetRow.held'), held === '' ? [] : [paint('bold', held)], paint),
    ...section(words('targetRow.curve'), curve === undefined ? [] : curveLines(curve, language), paint),
  ]
}

/** The series of the compared runs, side by side. */
export function comparedSeriesRows({ series = [], runs }: Comparison, language: Language, paint: Paint): string[] {
  if (series.length === 0) return []
  const words = wordsIn(language, targetReportText)
  const rows = seriesRows(series, language)
    .slice(0, MAX_COMPARED)
    .map(({ index, label, unit }) => [label, ...series[index]!.runs.map((run) => meanAndMax(run, unit, language))])
  const lines = [
    `${paint('bold', words('monitored.title'))}  ${paint('dim', words('monitored.meanAndMax'))}`,
    ...aligned([['', ...RUN_LETTERS.slice(0, runs.length)], ...rows]),
    ...leftOut(series.length - rows.length, language),
  ]
  return ['', ...lines.map((line) => ` ${line}`)]
}

function seriesLines({ monitoring, diagnosis, points }: Summary, language: Language): string[] {
  const words = wordsIn(language, targetReportText)
  const all = seriesRows(monitoring?.series ?? [], language, diagnosis?.findings).flatMap((row) => {
    const figures = seriesFigures(points, row.index)
    return figures === null ? [] : [{ ...row, ...figures }]
  })
  const rows = all
    .slice(0, MAX_SERIES)
    .map(({ index, label, unit, mean, max }) => [
      label,
      bars(points.filter(({ warmup }) => !warmup).map(({ monitored }) => monitored?.[index] ?? null)),
      words('monitored.mean', { value: seriesValue(mean, unit, language) }),
      words('monitored.max', { value: seriesValue(max, unit, language) }),
    ])
  return [...aligned(rows), ...leftOut(all.length - rows.length, language)]
}

function curveLines(curve: LoadCurve, language: Language): string[] {
  const words = wordsIn(language, targetReportText)
  const { levels } = curve
  const [first, last] = [levels[0], levels.at(-1)]
  if (first === undefined || last === undefined) return []
  return [
    `${kneeText(curve, words)} (${curveLoadText(first.load, curve, words)} → ${curveLoadText(last.load, curve, words)})`,
    ...aligned([
      [
        words('curve.throughput'),
        bars(levels.map(({ throughput }) => throughput)),
        `${throughputText(first.throughput, curve)} → ${throughputText(last.throughput, curve)}`,
      ],
      ['p95', bars(levels.map(({ p95 }) => p95)), `${latency(first.p95)} → ${latency(last.p95)}`],
    ]),
  ]
}

/** A sparkline of all values. Each bar shows the highest of those that it covers. */
function bars(values: readonly (number | null)[]): string {
  const width = Math.min(values.length, MAX_BARS)
  const peaks = Array.from({ length: width }, (): number | null => null)
  for (const [i, value] of values.entries()) {
    const bar = Math.floor((i * width) / values.length)
    if (value !== null) peaks[bar] = Math.max(peaks[bar] ?? 0, value)
  }
  return sparkline(peaks, width)
}

function aligned(rows: readonly string[][]): string[] {
  const shown = rows.map((cells) => cells.map((cell) => fitName(visible(cell), MAX_LABEL)))
  const widthOf = (column: number): number => Math.max(...shown.map((cells) => displayWidth(cells[column] ?? '')))
  return shown.map((cells) =>
    cells
      .map((cell, column) => pad(cell, widthOf(column)))
      .join('  ')
      .trimEnd(),
  )
}

function leftOut(count: number, language: Language): string[] {
  return count === 0 ? [] : [wordsIn(language, targetReportText)('monitored.more', { count })]
}

function section(label: string, lines: readonly string[], paint: Paint): string[] {
  return lines.length === 0
    ? []
    : ['', ...lines.map((line, i) => `   ${paint('dim', pad(i === 0 ? label : '', 12))}${line}`)]
}
