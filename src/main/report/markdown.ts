import '../../shared/locales/load-chinese.ts'
import { translate, translateField } from '../../shared/locales/translate.ts'
import { changeText, metricValue, runName } from '../../shared/compare/change-text.ts'
import { sparkline } from '../../shared/charts/sparkline.ts'
import { comparedParts } from '../../shared/compare/cannot-tell.ts'
import { metricRows, partRows } from '../../shared/compare/part-rows.ts'
import type { Comparison } from '../../shared/compare/compare.ts'
import { bytes, count, elapsed, latency, percent, rate } from '../../shared/format.ts'
import type { Language, MessageData } from '../../shared/messages/message.ts'
import { unitOfSummary } from '../../shared/results/counting/figures/iterations.ts'
import type { Summary } from '../../shared/results/summary.ts'
import { resultTables, sourceOfSummary, type Topic } from '../../shared/tables/result-tables.ts'
import { tableReader, type Cell, type Table } from '../../shared/tables/table.ts'
import { isOwnLoad, variantName } from '../../shared/task/load/load-variant.ts'
import type { TaskSpec } from '../../shared/task/task.ts'
import { reportWords, type ReportWords } from './page/view.ts'
import { linesOfRun } from '../../shared/compare/step-changes.ts'
import { stepHeads, type StepCell } from '../../shared/compare/step-table.ts'
import { MAX_ROWS } from '../../shared/results/views/long-lists.ts'
import { foldLines, openLines } from '../../shared/compare/step-folds.ts'
import { factsOfSummary } from '../../shared/overview/run-facts.ts'
import { loadOfSummary } from '../../shared/overview/reached-load.ts'
import { overviewOf, type Overview } from '../../shared/overview/overview.ts'
import { code, EMOJI, markdownTable, paragraphs, plain } from './markdown-text.ts'
import { testedText } from './page/tested.ts'
import { failedShare, failureRate } from '../../shared/results/failed-requests.ts'
import { endedRequestsOf } from '../../shared/results/views/totals.ts'

const MAX_FINDING_CHARS = 4000
const CHART_CHARS = 40

/** The run as a comment for a pull request: what the HTML report shows first, and then the details, folded. */
export function markdownOf(
  summary: Summary,
  baseline: Comparison | null,
  language: Language,
  spec: TaskSpec | null = null,
): string {
  const words = reportWords(language)
  const sentence = (message: MessageData, text?: string): string => translate(language, message, text)
  const overview = overviewOf(factsOfSummary(summary, loadOfSummary(summary, spec)), baseline, { words, sentence })
  const { outcome, notes, generator, matters } = overview
  const { run } = summary
  const facts = [
    code(testedText(summary, words)),
    plain(run.environment ?? ''),
    isOwnLoad(run) ? '' : plain(sentence(variantName(run))),
    words('report.lasted', { duration: elapsed(run.durationMs) }),
    words('report.run', { id: plain(run.id) }),
  ]
  const source = sourceOfSummary(summary, summary.points)
  const reader = tableReader(language, 'short', (object, field) => translateField(language, object, field))
  const tables = (...topics: Topic[]): string[] =>
    topics.flatMap((topic) => resultTables(topic, source, reader)).map((one) => resultTable(one, words))
  const details = paragraphs([
    plain(overview.limit),
    ...tables('scenarios'),
    baseline?.comparable === true ? comparedFigures(baseline, words, language) : figures(summary, words),
    stepRows(summary, baseline, words),
    ...tables('statuses', 'requests', 'checks', 'times', 'answers', 'streams', 'metrics', 'tracing', 'generators'),
    matters.generator ? '' : generator.text,
  ])
  return `${paragraphs([
    `### ${EMOJI[overview.tone]} ${plain(run.name)}: ${outcome?.label}`,
    `**${plain(overview.verdict).trim()}**`,
    notes.map(({ text, isWarning }) => `- ${isWarning ? '⚠️ ' : ''}${plain(text)}`).join('\n'),
    facts.filter((fact) => fact !== '').join(', '),
    [...overview.figures, ...overview.answers]
      .map(({ label, value, note }) => `- ${label}: **${value}**${note && ` (${note})`}`)
      .join('\n'),
    heldCharts(summary, words),
    goalRows(overview, words),
    slowestRows(overview, words),
    findingRows(overview, words),
    changeRows(overview),
    ...tables('errors'),
    overview.waiting,
    matters.generator && generator.text !== '' ? `⚠️ ${generator.text}` : '',
    `<details><summary>${words('report.details')}</summary>`,
    details,
    '</details>',
  ])}\n`
}

function goalRows({ goals }: Overview, words: ReportWords): string {
  if (goals.length === 0) return ''
  return markdownTable(
    [words('result.goals'), words('report.measured')],
    goals.map(({ tone, label, value, doubt }) => [
      `${EMOJI[tone]} ${plain(label)}`,
      plain(doubt === '' ? value : `${value}, ${doubt}`),
    ]),
  )
}

function slowestRows({ slowest: { title, rows, more } }: Overview, words: ReportWords): string {
  if (rows.length === 0) return ''
  const heads = [title, 'p95', words('stepTable.errors'), words('stepTable.count')]
  return paragraphs([
    markdownTable(
      heads,
      rows.map((row) => [plain(row.name), row.p95, row.errors, row.count]),
    ),
    more,
  ])
}

function findingRows({ findings }: Overview, words: ReportWords): string {
  const rows = findings.map(({ text }, i) => `${i + 1}. ${plain(text, MAX_FINDING_CHARS)}`)
  return rows.length === 0 ? '' : `**${words('findings.title')}**\n\n${rows.join('\n')}`
}

function changeRows({ change }: Overview): string {
  if (change === null) return ''
  const lines = change.changes.map(({ tone, text }) => `- ${EMOJI[tone]} ${plain(text)}`)
  return paragraphs([`**${plain(change.title)}**`, lines.join('\n'), plain(change.note)])
}

function comparedFigures(baseline: Comparison, words: ReportWords, language: Language): string {
  const parts = partRows(comparedParts({ ...baseline, steps: [] }).slice(1), words)
  const rows = [...metricRows(baseline.metrics, words), ...parts.rows].map((metric) => {
    const [before, now] = metric.figures
    return [
      plain(metric.label),
      metricValue(metric, before?.value ?? null),
      metricValue(metric, now?.value ?? null),
      now === undefined ? '–' : changeText(metric, now, words),
    ]
  })
  const warnings = baseline.warnings.map((warning) => `⚠️ ${plain(translate(language, warning))}`)
  return [
    ...warnings,
    `**${words('report.compared')}**`,
    markdownTable(
      [
        words('report.metric'),
        words('report.baseline', { run: plain(runName(baseline.runs[0]!)) }),
        words('report.thisRun'),
        words('report.change'),
      ],
      rows,
    ),
    ...(parts.note === '' ? [] : [parts.note]),
  ].join('\n\n')
}

function figures(summary: Summary, words: ReportWords): string {
  const {
    ledger,
    rate: { achieved, target },
    responseTime: time,
  } = summary
  const unit = unitOfSummary(summary)
  return markdownTable(
    [words('report.metric'), ''],
    [
      [
        words('report.meanRate'),
        target === null ? rate(achieved, unit) : `${rate(achieved, unit)} / ${rate(target, unit)}`,
      ],
      ...(unit.startsWith('req') ? [] : [[words('report.stepRequests'), rate(summary.requests.perSecond)]]),
      ['p50', latency(time.p50)],
      ['p90', latency(time.p90)],
      ['p95', latency(time.p95)],
      ['p99', latency(time.p99)],
      ['max', latency(time.max)],
      [
        words(unit.startsWith('req') ? 'report.errors' : 'tile.failedIterations'),
        `${percent(failureRate(ledger))} (${words('report.errorsOf', { failed: count(ledger.failed), completed: count(ledger.completed) })})`,
      ],
      ...(unit.startsWith('req') ? [] : [failedRequestsRow(summary, words)]),
      [words('report.received'), bytes(summary.bytes.received)],
    ],
  )
}

/** The steps and transactions of all scenarios. The figures that are judged also show their value in the baseline. */
function stepRows(summary: Summary, baseline: Comparison | null, words: ReportWords): string {
  const lines = openLines(foldLines(linesOfRun(summary, baseline, words)), () => true)
  if (lines.length === 0) return ''
  const textOf = ({ text, before, detail }: StepCell): string =>
    before === undefined || detail === undefined ? text : `${before.text} → ${text}`
  const heads = stepHeads(lines, words).map(({ column, label }) =>
    column === 'name' ? words('stepTable.title') : label,
  )
  const shown = markdownTable(
    heads,
    lines
      .slice(0, MAX_ROWS)
      .map(({ label, depth, cells }) => [`${'↳ '.repeat(depth)}${plain(label)}`, ...cells.map(textOf)]),
  )
  return lines.length <= MAX_ROWS
    ? shown
    : `${shown}\n\n${words('stepTable.leftOut', { count: lines.length - MAX_ROWS })}`
}

function failedRequestsRow(summary: Summary, words: ReportWords): string[] {
  const ended = endedRequestsOf(summary)
  const counts = words('report.errorsOf', { failed: count(ended.failed), completed: count(ended.requests) })
  return [words('tile.failedRequests'), `${percent(failedShare(ended))} (${counts})`]
}

function resultTable({ title, sub, heads, rows, note = '', leftOut = 0 }: Table, words: ReportWords): string {
  const cells = rows.map((row) => row.map(cellText))
  return paragraphs([
    sub === undefined ? '' : `${title}: ${plain(sub)}`,
    rows.length === 0 ? '' : markdownTable(heads, cells),
    leftOut === 0 ? '' : words('stepTable.leftOut', { count: leftOut }),
    plain(note),
  ])
}

function cellText({ text, mark, href }: Cell): string {
  const shown = href === undefined ? plain(text) : `[${plain(text)}](${href.replace(/[()|\\]/g, percentEncoded)})`
  return mark === undefined ? shown : `${EMOJI[mark.tone]} ${shown}`
}

function percentEncoded(char: string): string {
  return `%${char.charCodeAt(0).toString(16)}`
}

/** Markdown has no pictures, so the course is drawn with characters. Each shows the fewest open connections of its time. */
function heldCharts({ points, run }: Summary, words: ReportWords): string {
  const seconds = points.filter(({ atMs }) => atMs < run.durationMs).map(({ held }) => held ?? { open: 0, messages: 0 })
  if (seconds.every(({ open }) => open === 0)) return ''
  const parts = [...Map.groupBy(seconds, (_, i) => Math.floor((i * CHART_CHARS) / seconds.length)).values()]
  const open = parts.map((part) => part.reduce((least, one) => Math.min(least, one.open), Infinity))
  const messages = parts.map((part) => part.reduce((sum, one) => sum + one.messages, 0) / part.length)
  return [
    `- ${code(sparkline(open, CHART_CHARS))} ${words('chart.open')}`,
    `- ${code(sparkline(messages, CHART_CHARS))} ${words('chart.messages')}`,
  ].join('\n')
}
