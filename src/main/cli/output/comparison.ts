import { comparedParts } from '../../../shared/compare/cannot-tell.ts'
import { changeFigure, metricValue, noiseLimits } from '../../../shared/compare/change-text.ts'
import type { Change, ComparedFigure, ComparedMetric, Comparison } from '../../../shared/compare/compare.ts'
import { isStreamMetric, otherMetricOf, timingOf, type RowMetric } from '../../../shared/compare/metrics.ts'
import { metricRows, partRows, type FigureRow } from '../../../shared/compare/part-rows.ts'
import { elapsed } from '../../../shared/format.ts'
import type { DifferenceWords } from '../../../shared/locales/difference.ts'
import { translate } from '../../../shared/locales/translate.ts'
import type { Language, MessageData } from '../../../shared/messages/message.ts'
import { differencesOf, type Difference } from '../../../shared/overview/difference/difference.ts'
import type { FullComparison } from '../../../shared/compare/comparison.ts'
import { differenceWords } from '../../../shared/overview/difference/wording.ts'
import { barRows, headlineRows } from './difference-rows.ts'
import { STATE_STYLES } from './scenario-rows.ts'
import { columnWidth, displayWidth, fit, fitName, localTime, pad, painter, visible } from './terminal.ts'
import { comparedSeriesRows } from './target-rows.ts'

type Paint = ReturnType<typeof painter>

const MAX_LABEL = 48
const CHANGE_MARKS: Record<Change, string> = {
  better: '✓',
  worse: '✕',
  tolerated: '≈',
  'within-noise': '=',
  'not-judged': ' ',
}
const LETTERS = 'ABCD'
/** The figures that are printed for each scenario; `--json` has all. */
const OF_SCENARIO: ReadonlySet<RowMetric> = new Set(['rate', 'errors', 'p50', 'p75', 'p90', 'p95', 'p99'])

/** The runs, and for each later one what has changed. With `details`, all figures follow. */
export function compareView(
  comparison: FullComparison,
  language: Language,
  { color, details }: { color: boolean; details: boolean },
): string {
  const words = differenceWords(language)
  const paint = painter(process.stdout, color)
  const sentence = (message: MessageData, text?: string): string => translate(language, message, text)
  const runs = comparison.runs.map(({ id, startedAt, name, durationMs, method, target }, i) => {
    const environment = comparison.results[i]?.environment
    const request = `${visible(method)} ${fit(visible(target), 60)}`
    return ` ${paint('bold', LETTERS[i] ?? '')}  ${id.slice(-8)}  ${localTime(startedAt)}  ${fit(visible(name), 24)}${environment === undefined ? '' : ` [${visible(environment)}]`}  ${elapsed(durationMs)}  ${request}`
  })
  return `${[
    '',
    ...runs,
    ...differencesOf(comparison, { words, sentence }).flatMap((one) => differenceRows(one, words, paint)),
    '',
    ...(details ? figureRows(comparison, language, paint) : [` ${paint('dim', words('diff.detailsFlag'))}`]),
    '',
  ].join('\n')}\n`
}

function differenceRows(difference: Difference, words: DifferenceWords, paint: Paint): string[] {
  const { headline, title, legend, bars, more, thresholds, lists } = difference
  const section = (heading: string, lines: readonly string[]): string[] =>
    lines.length === 0 ? [] : ['', ...(heading === '' ? [] : [` ${heading}`]), ...lines]
  const [labels, values] = [
    columnWidth(thresholds.map(({ label }) => label)),
    columnWidth(thresholds.map(({ before, after }) => `${before} → ${after}`)),
  ]
  const limits = thresholds.map(({ mark, tone, label, before, after, stateText, note }) => {
    const figures = pad(visible(`${before} → ${after}`), values)
    return `   ${paint(STATE_STYLES[tone], mark)} ${pad(visible(label), labels)}  ${figures} ${paint(STATE_STYLES[tone], stateText)}${note && ` · ${note}`}`
  })
  const width = Math.max(0, ...lists.map(({ label }) => displayWidth(label)))
  return [
    ...section('', headlineRows(headline, paint)),
    ...section(`${paint('bold', title)}${legend && `   ${paint('dim', legend)}`}`, [
      ...barRows(bars, words, paint),
      ...(more === '' ? [] : [`     ${paint('dim', more)}`]),
    ]),
    ...section(paint('bold', words('diff.thresholds')), limits),
    ...section(
      '',
      lists.map(({ label, text }) => ` ${paint('bold', pad(label, width))}  ${visible(text)}`),
    ),
  ]
}

/** A table: metric | A | B | change | verdict. With three or four runs, each has its own columns for change and verdict. */
function figureRows(comparison: Comparison, language: Language, paint: Paint): string[] {
  const words = differenceWords(language)
  const verdict = (change: Change, text: string): string =>
    change === 'worse' ? paint('red', text) : change === 'better' ? paint('green', text) : text
  const steps = partRows(comparison.steps ?? [], words)
  const allMetrics = comparedParts(comparison).flatMap(({ metrics }) => metrics)
  const width = labelWidth([...steps.rows, ...metricRows(allMetrics, words)])
  const changes = allMetrics.flatMap(({ unit, figures }) =>
    figures.map(({ change }) => changeFigure(unit, change, words)),
  )
  const changeWidth = Math.max(8, ...changes.map(displayWidth))
  const limitsOf = ({ unit }: ComparedMetric, { noise, verdict: found }: ComparedFigure): string =>
    noise === null || found === 'not-judged' ? '' : ` ${noiseLimits(unit, noise, words)}`
  const limits = allMetrics.flatMap((metric) => metric.figures.map((figure) => limitsOf(metric, figure)))
  const limitsWidth = Math.max(9, ...limits.map(displayWidth))
  const changeOf = (metric: ComparedMetric, figure: ComparedFigure): string => {
    const { change, verdict: found } = figure
    return `${pad(changeFigure(metric.unit, change, words), changeWidth)}${pad(limitsOf(metric, figure), limitsWidth)} ${verdict(found, pad(`${CHANGE_MARKS[found]} ${words(`change.${found}`)}`, 14))}`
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
      .filter(
        ({ metric }) =>
          OF_SCENARIO.has(metric) ||
          isStreamMetric(metric) ||
          timingOf(metric) !== null ||
          otherMetricOf(metric) !== undefined,
      )
      .map(rowOf),
  ])
  return [
    ...comparison.differences.map(
      ({ path, values }) => ` ${paint('dim', path)}  ${values.map((value) => fit(value ?? '–', 40)).join(' → ')}`,
    ),
    ...(comparison.differences.length > 0 ? [''] : []),
    ` ${pad('', width)}${heads.join('')}`,
    ...metricRows(comparison.metrics, words).map(rowOf),
    ...scenarios,
    ...(steps.rows.length === 0 ? [] : ['', ` ${paint('bold', words('compare.steps'))}`, ...steps.rows.map(rowOf)]),
    ...(steps.note === '' ? [] : [` ${paint('dim', steps.note)}`]),
    ...comparedSeriesRows(comparison, language, paint),
  ]
}

function labelWidth(rows: readonly FigureRow[]): number {
  return Math.min(MAX_LABEL, Math.max(15, ...rows.map(({ label }) => displayWidth(visible(label)) + 2)))
}

function labelOf({ label }: FigureRow, width: number): string {
  return pad(fitName(visible(label), width - 2), width)
}
