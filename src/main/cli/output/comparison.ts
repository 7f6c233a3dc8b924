import { comparedParts, shownVerdict } from '../../../shared/compare/cannot-tell.ts'
import {
  changeFigure,
  comparisonText,
  metricValue,
  noiseFigure,
  targetRateText,
} from '../../../shared/compare/change-text.ts'
import type { Change, ComparedFigure, ComparedMetric, Comparison } from '../../../shared/compare/compare.ts'
import { timingOf, type RowMetric } from '../../../shared/compare/metrics.ts'
import { metricRows, partRows, type FigureRow } from '../../../shared/compare/part-rows.ts'
import { elapsed } from '../../../shared/format.ts'
import { comparisonText as comparisonWords } from '../../../shared/locales/comparison.ts'
import { translate } from '../../../shared/locales/translate.ts'
import { wordsIn } from '../../../shared/locales/words.ts'
import type { Language } from '../../../shared/messages/message.ts'
import { displayWidth, fit, fitName, localTime, pad, painter, visible } from './terminal.ts'
import { comparedSeriesRows } from './target-rows.ts'

const STYLES = { better: 'green', worse: 'red', 'cannot-tell': 'yellow', 'not-comparable': 'yellow' } as const
const MAX_LABEL = 48
const CHANGE_MARKS: Record<Change, string> = { better: '✓', worse: '✕', 'within-noise': '=', 'not-judged': ' ' }
const LETTERS = 'ABCD'
/** The figures that are printed for each scenario; `--json` has all. */
const OF_SCENARIO: ReadonlySet<RowMetric> = new Set(['rate', 'errors', 'p50', 'p75', 'p90', 'p95', 'p99'])

/**
 * Prints a table: metric | A | B | change | verdict. With three or four runs, each has its own columns for change and
 * verdict.
 */
export function compareView(comparison: Comparison, language: Language, color: boolean): string {
  const words = wordsIn(language, comparisonWords)
  const paint = painter(process.stdout, color)
  const verdict = (change: Change, text: string): string =>
    change === 'worse' ? paint('red', text) : change === 'better' ? paint('green', text) : text
  const steps = partRows(comparison.steps ?? [], words)
  const allMetrics = comparedParts(comparison).flatMap(({ metrics }) => metrics)
  const width = labelWidth([...steps.rows, ...metricRows(allMetrics, words)])
  const changes = allMetrics.flatMap(({ unit, figures }) =>
    figures.map(({ change }) => changeFigure(unit, change, words)),
  )
  const changeWidth = Math.max(8, ...changes.map(displayWidth))
  const changeOf = (metric: ComparedMetric, { change, noise, verdict: found }: ComparedFigure): string => {
    const bound = noise === null || found === 'not-judged' ? '' : ` ±${noiseFigure(metric.unit, noise)}`
    return `${pad(changeFigure(metric.unit, change, words), changeWidth)}${pad(bound, 9)} ${verdict(found, pad(`${CHANGE_MARKS[found]} ${words(`change.${found}`)}`, 14))}`
  }
  const heads = comparison.runs.map((_, i) => pad(LETTERS[i] ?? '', 14))
  const rowOf = (metric: FigureRow): string =>
    ` ${labelOf(metric, width)}${metric.figures.map(({ value }) => pad(metricValue(metric, value), 14)).join('')}${metric.figures
      .slice(1)
      .map((figure) => changeOf(metric, figure))
      .join('  ')}`
  const scenarios = (comparison.scenarios ?? []).flatMap(({ name, metrics }) => [
    '',
    ` ${paint('bold', visible(name))}`,
    ...metricRows(metrics, words)
      .filter(({ metric }) => OF_SCENARIO.has(metric) || timingOf(metric) !== null)
      .map(rowOf),
  ])
  return `${[
    '',
    ...comparison.runs.map(
      (run, i) =>
        ` ${paint('bold', LETTERS[i] ?? '')}  ${run.id.slice(-8)}  ${localTime(run.startedAt)}  ${fit(visible(run.name), 24)}  ${run.targetRate === null ? '' : `${targetRateText(comparison, run)}  `}${elapsed(run.durationMs)}  ${visible(run.method)} ${fit(visible(run.target), 60)}`,
    ),
    '',
    ...comparison.warnings.map((warning) => ` ${paint('yellow', '▲')} ${visible(translate(language, warning))}`),
    ...comparison.differences.map(
      ({ path, values }) => ` ${paint('dim', path)}  ${values.map((value) => fit(value ?? '–', 40)).join(' → ')}`,
    ),
    ...(comparison.warnings.length + comparison.differences.length > 0 ? [''] : []),
    ` ${pad('', width)}${heads.join('')}`,
    ...metricRows(comparison.metrics, words).map(rowOf),
    ...scenarios,
    ...(steps.rows.length === 0 ? [] : ['', ` ${paint('bold', words('compare.steps'))}`, ...steps.rows.map(rowOf)]),
    ...(steps.note === '' ? [] : [` ${paint('dim', steps.note)}`]),
    ...comparedSeriesRows(comparison, language, paint),
    '',
    ` ${sentenceOf(comparison, language, color)}`,
    '',
  ].join('\n')}\n`
}

function sentenceOf(comparison: Comparison, language: Language, color: boolean): string {
  const text = visible(comparisonText(comparison, wordsIn(language, comparisonWords)))
  const verdict = shownVerdict(comparison)
  return verdict === 'within-noise' ? text : painter(process.stdout, color)(STYLES[verdict], text)
}

function labelWidth(rows: readonly FigureRow[]): number {
  return Math.min(MAX_LABEL, Math.max(15, ...rows.map(({ label }) => displayWidth(visible(label)) + 2)))
}

function labelOf({ label }: FigureRow, width: number): string {
  return pad(fitName(visible(label), width - 2), width)
}
