import '../../shared/locales/load-chinese.ts'
import { translate, translateField } from '../../shared/locales/translate.ts'
import { changeText, comparisonText, metricValue } from '../../shared/compare/change-text.ts'
import { partsOf, shownVerdict } from '../../shared/compare/cannot-tell.ts'
import { metricRows, partRows } from '../../shared/compare/part-rows.ts'
import type { Comparison } from '../../shared/compare/compare.ts'
import { bytes, count, elapsed, latency, percent, rate } from '../../shared/format.ts'
import type { Language } from '../../shared/messages/message.ts'
import { errorLabel, judgedLabel, thresholdValue } from '../../shared/results/views/labels.ts'
import { allThresholds } from '../../shared/results/scenarios/all-thresholds.ts'
import { requestRateOf, unitOfSummary } from '../../shared/results/counting/iterations.ts'
import { notesOf, outcomeOf } from '../../shared/results/verdict/outcome.ts'
import type { Summary } from '../../shared/results/summary.ts'
import { statusesOf, statusList } from '../../shared/results/views/status-shares.ts'
import { maskUrl } from '../../shared/task/masking.ts'
import { generatorSentence, reportWords, type ReportWords } from './page/view.ts'
import { OUTCOME_MARKS } from '../../shared/results/ending.ts'
import { linesOfRun } from '../../shared/compare/step-changes.ts'
import { stepHeads, type StepCell } from '../../shared/compare/step-table.ts'
import { MAX_ROWS } from '../../shared/results/views/long-lists.ts'
import { overviewOf } from './page/overview.ts'
import { endedRequestsOf, failedShare } from '../../shared/results/failed-requests.ts'
import { firstRedirects, redirectText } from '../../shared/results/redirects.ts'

const EMOJI = { ok: '✅', bad: '❌', warn: '⚠️', plain: '⬜' } as const
const MAX_ERRORS = 5
const MAX_FINDING_CHARS = 4000

/** The run as a comment for a pull request: verdict, thresholds, figures and errors. */
export function markdownOf(summary: Summary, baseline: Comparison | null, language: Language): string {
  const words = reportWords(language)
  const { run } = summary
  const outcome = outcomeOf(summary)
  const parts = [
    `### ${EMOJI[OUTCOME_MARKS[outcome].tone]} ${plain(run.name)}: ${words(`outcome.${outcome}`)}`,
    plain(translate(language, summary.sentence)),
    notesOf(summary)
      .map((note) => `- ${note.isWarning ? '⚠️ ' : ''}${plain(translateField(language, note, 'text'))}`)
      .join('\n'),
    `${summary.scenarios === undefined ? code(`${run.method} ${maskUrl(run.target)}`) : words('report.scenarioCount', { count: summary.scenarios.length })}, ${elapsed(run.durationMs)}, ${words('report.run', { id: run.id })}`,
    overviewOf(summary, baseline, words, (message) => translate(language, message))
      .map(({ label, text }) => `- **${label}:** ${plain(text)}`)
      .join('\n'),
    findingRows(summary, words, language),
    thresholdRows(summary, words),
    scenarioRows(summary, words),
    baseline === null ? figures(summary, words) : comparedFigures(baseline, words, language),
    stepRows(summary, baseline, words),
    statusRows(summary, words),
    redirectRows(summary, words),
    errorRows(summary, words, language),
    `${summary.health.ok ? '' : '⚠️ '}${generatorSentence(summary, words)}`,
  ]
  return `${parts.filter((part) => part !== '').join('\n\n')}\n`
}

function findingRows({ diagnosis }: Summary, words: ReportWords, language: Language): string {
  const rows = (diagnosis?.findings ?? []).map(
    ({ sentence, text }, i) => `${i + 1}. ${plain(translate(language, sentence, text), MAX_FINDING_CHARS)}`,
  )
  return rows.length === 0 ? '' : `**${words('findings.title')}**\n\n${rows.join('\n')}`
}

/** One row per scenario with its main results. */
function scenarioRows({ scenarios }: Summary, words: ReportWords): string {
  if (scenarios === undefined) return ''
  return table(
    [
      '',
      words('report.scenario'),
      words('report.meanRate'),
      words('report.errors'),
      'p50',
      'p95',
      'p99',
      words('report.statusCodes'),
    ],
    scenarios.map((scenario) => {
      const { name, rate: rates, ledger, responseTime: time } = scenario
      return [
        EMOJI[OUTCOME_MARKS[outcomeOf(scenario)].tone],
        plain(name),
        rate(rates.achieved, unitOfSummary(scenario)),
        percent(ledger.completed === 0 ? null : ledger.failed / ledger.completed),
        latency(time.p50),
        latency(time.p95),
        latency(time.p99),
        statusList(statusesOf(scenario), words('run.noResponse')),
      ]
    }),
  )
}

function thresholdRows(summary: Summary, words: ReportWords): string {
  const thresholds = allThresholds(summary)
  if (thresholds.length === 0) return ''
  return table(
    ['', words('report.threshold'), words('report.measured')],
    thresholds.map((result) => [
      !result.ok ? '❌' : result.missedBy ? '⚠️' : '✅',
      plain(judgedLabel(result, words)),
      plain(thresholdValue(result)),
    ]),
  )
}

function comparedFigures(baseline: Comparison, words: ReportWords, language: Language): string {
  const parts = partRows(partsOf({ ...baseline, steps: [] }).slice(1), words)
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
  const verdict = shownVerdict(baseline)
  return [
    ...warnings,
    `${verdict === 'worse' ? '❌ ' : verdict === 'cannot-tell' ? '⚠️ ' : ''}${words('report.compared')}: ${plain(comparisonText(baseline, words))}`,
    table(
      [
        words('report.metric'),
        words('report.baseline', { run: baseline.runs[0]?.id.slice(-8) ?? '' }),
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
  return table(
    [words('report.metric'), ''],
    [
      [
        words('report.meanRate'),
        target === null ? rate(achieved, unit) : `${rate(achieved, unit)} / ${rate(target, unit)}`,
      ],
      ...(unit.startsWith('req') ? [] : [[words('report.stepRequests'), rate(requestRateOf(summary))]]),
      ['p50', latency(time.p50)],
      ['p90', latency(time.p90)],
      ['p95', latency(time.p95)],
      ['p99', latency(time.p99)],
      ['max', latency(time.max)],
      [
        words(unit.startsWith('req') ? 'report.errors' : 'tile.failedIterations'),
        `${percent(ledger.completed === 0 ? null : ledger.failed / ledger.completed)} (${words('report.errorsOf', { failed: count(ledger.failed), completed: count(ledger.completed) })})`,
      ],
      ...(unit.startsWith('req') ? [] : [failedRequestsRow(summary, words)]),
      ...(summary.requests.resent === undefined ? [] : [[words('report.resent'), count(summary.requests.resent)]]),
      ...(summary.requests.relogins === undefined
        ? []
        : [[words('report.relogins'), count(summary.requests.relogins)]]),
      [words('report.received'), bytes(summary.bytes.received)],
    ],
  )
}

/** The steps and transactions of all scenarios. The figures that are judged also show their value in the baseline. */
function stepRows(summary: Summary, baseline: Comparison | null, words: ReportWords): string {
  const lines = linesOfRun(summary, baseline, words)
  if (lines.length === 0) return ''
  const textOf = ({ text, before, detail }: StepCell): string =>
    before === undefined || detail === undefined ? text : `${before.text} → ${text}`
  const heads = stepHeads(lines, words).map(({ column, label }) =>
    column === 'name' ? words('stepTable.title') : label,
  )
  const shown = table(
    heads,
    lines.slice(0, MAX_ROWS).map(({ name, cells }) => [plain(name), ...cells.map(textOf)]),
  )
  return lines.length <= MAX_ROWS
    ? shown
    : `${shown}\n\n${words('stepTable.leftOut', { count: lines.length - MAX_ROWS })}`
}

/** One line for a single status; for several, a table with their response times. */
function statusRows(summary: Summary, words: ReportWords): string {
  const statuses = statusesOf(summary)
  const none = words('run.noResponse')
  if (statuses.every(({ status }) => status === 0)) return ''
  if (statuses.length === 1) return `${words('report.statusCodes')}: ${statusList(statuses, none)}`
  const stats = ['p50', 'p95', 'p99'] as const
  return table(
    [words('report.status'), words('report.count'), ...stats],
    statuses.map(({ status, count: n, times }) => [
      status === 0 ? none : String(status),
      count(n),
      ...stats.map((stat) => latency(times?.[stat] ?? null)),
    ]),
  )
}

function redirectRows({ requests: { redirects } }: Summary, words: ReportWords): string {
  if (redirects === undefined) return ''
  const rows = firstRedirects(redirects).map((one) => [plain(redirectText(one)), count(one.count)])
  return table([words('run.redirects'), words('report.count')], rows)
}

function failedRequestsRow(summary: Summary, words: ReportWords): string[] {
  const ended = endedRequestsOf(summary)
  const counts = words('report.errorsOf', { failed: count(ended.failed), completed: count(ended.requests) })
  return [words('tile.failedRequests'), `${percent(failedShare(ended))} (${counts})`]
}

function errorRows({ errors }: Summary, words: ReportWords, language: Language): string {
  if (errors.length === 0) return ''
  return table(
    [words('report.error'), words('report.count'), words('report.first')],
    errors
      .slice(0, MAX_ERRORS)
      .map((group) => [
        plain(errorLabel(group, translateField(language, group, 'message'), words)),
        count(group.count),
        elapsed(group.firstAtMs),
      ]),
  )
}

function table(heads: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`
  return [line(heads), line(heads.map((_, i) => (i === 0 ? '---' : '---:'))), ...rows.map(line)].join('\n')
}

/** Escapes text from outside, so that it cannot contain markup, mention users, or break a table. */
function plain(text: string, maxChars = 500): string {
  return text
    .replace(/\p{Cc}+/gu, ' ')
    .replace(/[\\`*_{}[\]<>#|~&]/g, '\\$&')
    .replace(/@/g, '@\u200b')
    .slice(0, maxChars)
}

function code(text: string): string {
  return `\`${text.replace(/[`|\r\n]/g, ' ')}\``
}
