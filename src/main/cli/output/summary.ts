import { runName, changeText, metricValue } from '../../../shared/compare/change-text.ts'
import type { Comparison } from '../../../shared/compare/compare.ts'
import { bytes, bytesPerSecond, count, elapsed, latency, percent, rate } from '../../../shared/format.ts'
import { comparisonText, type ComparisonTextKey } from '../../../shared/locales/comparison.ts'
import { overviewText } from '../../../shared/locales/overview.ts'
import { runText } from '../../../shared/locales/run.ts'
import { translate, translateField } from '../../../shared/locales/translate.ts'
import { wordsIn, type Words } from '../../../shared/locales/words.ts'
import { messageOfField, type Language } from '../../../shared/messages/message.ts'
import { ownLagText } from '../../../shared/overview/generator.ts'
import type { Overview } from '../../../shared/overview/overview.ts'
import { rateUnitOf, shareOfTarget, unitOfSummary } from '../../../shared/results/counting/figures/iterations.ts'
import { furtherServers } from '../../../shared/environments/reached-servers.ts'
import { measuredMs } from '../../../shared/results/run-length.ts'
import type { Distribution, Summary, SummaryWithoutPoints } from '../../../shared/results/summary.ts'
import { isHealthUnknown } from '../../../shared/results/outcome.ts'
import { bodyLine } from '../../../shared/results/error-bodies.ts'
import { busyUsers } from '../../../shared/results/views/busy-users.ts'
import { resultTables, sourceOfSummary, type Topic } from '../../../shared/tables/result-tables.ts'
import { tableReader } from '../../../shared/tables/table.ts'
import { isOwnLoad, variantName } from '../../../shared/task/load/load-variant.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import { headline, overviewIn, overviewRows } from './overview-rows.ts'
import { OUTCOME_LINKS, topicOf } from '../../../shared/results/manual-links.ts'
import { stepTable } from './step-rows.ts'
import { tableLines } from './table-lines.ts'
import { targetRows } from './target-rows.ts'
import { fit, pad, painter, visible } from './terminal.ts'
import { eventLine, isPrinted, words, type Word } from './words.ts'
import { requestLine } from '../../../shared/task/protocol.ts'

type Paint = ReturnType<typeof painter>

/** The summary on stdout: what reports show first, and then the details. */
export function renderSummary(
  summary: Summary,
  language: Language,
  color: boolean,
  baseline: Comparison | null = null,
  spec: TaskSpec | null = null,
): string {
  const paint = painter(process.stdout, color)
  const word = words(language)
  const row = (label: Word | '', ...cells: string[]): string =>
    `   ${paint('dim', pad(label === '' ? '' : word(label), 12))}${cells.join('')}`
  const servers = summary.scenarios === undefined ? furtherServers(summary) : (summary.run.servers ?? [])
  const against = baseline?.comparable === true ? { baseline, words: wordsIn(language, comparisonText) } : null
  const overview = overviewIn(language, summary, spec, baseline)
  const { serviceTime } = overview.matters
  const steps = stepTable(summary, serviceTime, language, paint)
  const tables = tablesByTopic(summary, language, row, paint)
  const errors = tables('errors')
  const lines = [
    '',
    headline(overview, paint),
    '',
    ` ${paint('bold', summary.run.name)}  ${subject(summary, word)}  ${elapsed(summary.run.durationMs)}  ${paint('dim', `run ${summary.run.id}`)}`,
    ...(isOwnLoad(summary.run) ? [] : [`   ${translate(language, variantName(summary.run))}`]),
    ...servers.map((server, i) => row(i === 0 ? 'servers' : '', visible(server))),
    ...overviewRows(overview, row, word, paint),
    '',
    ...countRows(summary, row, word, tables('requests')),
    ...tables('statuses'),
    ...timeRows(summary, serviceTime, row, word, paint, against),
    ...(baseline?.warnings ?? [])
      .map((warning) => translate(language, warning))
      .filter((text) => overview.change?.note.includes(text) !== true)
      .map((text) => row('', paint('yellow', '▲ '), visible(text))),
    ...tables('times'),
    ...tables('answers'),
    ...tables('streams'),
    ...tables('scenarios'),
    ...(steps.length === 0 ? [] : ['', ...steps.map((text, i) => row(i === 0 ? 'steps' : '', text))]),
    ...tables('metrics'),
    ...tables('tracing'),
    '',
    ...(errors.length === 0 ? [] : [...errors, ...exampleRows(summary, row), '']),
    ...busyUserRows(summary, spec ?? {}, row, language),
    ...tables('checks'),
    ...tables('generators'),
    ...summary.events
      .filter(isPrinted)
      .map((event, index) => row(index === 0 ? 'events' : '', eventLine(event, language, summary.rate.shownPer))),
    ...generatorLines(summary, overview, language, paint).map((text, index) =>
      row(index === 0 ? 'generator' : '', text),
    ),
    ...(summary.run.lane === '' ? [] : [row('lane', summary.run.lane)]),
    ...manualTopics(summary, overview).map((topic, i) => row(i === 0 ? 'manual' : '', `stampede docs ${topic}`)),
    ...targetRows(summary, language, paint),
    '',
  ]
  return `${lines.join('\n')}\n`
}

/** Whether {@link renderSummary} takes anything from the seconds of this result, without a baseline. */
export function summaryShowsSeconds(result: SummaryWithoutPoints, spec: TaskSpec): boolean {
  const summary = { ...result, points: [] }
  const mayHaveBusyUsers = summary.errors.length > 0 && busyUsers(spec, [{ inFlight: Infinity }]) !== null
  return (
    summary.monitoring !== undefined || mayHaveBusyUsers || showsGenerator(summary, overviewIn('en', summary, spec))
  )
}

function tablesByTopic(summary: Summary, language: Language, row: Row, paint: Paint): (topic: Topic) => string[] {
  const source = sourceOfSummary(summary, summary.points)
  const reader = tableReader(language, 'short', (object, field) => translateField(language, object, field))
  return (topic) => resultTables(topic, source, reader).flatMap((table) => tableLines(table, row, paint))
}

/** The sections of the manual that explain the ending and its warnings. */
function manualTopics(summary: Summary, { notes }: Overview): string[] {
  const links = [OUTCOME_LINKS[summary.ending.outcome], ...notes.map(({ link }) => link)]
  return [...new Set(links.filter((link) => link !== undefined).map(topicOf))]
}

/** The numbers of requests, iterations and bytes. `more` follows the requests. */
function countRows(summary: Summary, row: Row, word: Words<Word>, more: readonly string[]): string[] {
  return [
    row(
      'requests',
      pad(count(summary.requests.sent), 14),
      `${word('mean', { rate: rate(summary.requests.perSecond, rateUnitOf(summary) === 'req/s' ? unitOfSummary(summary) : 'req/s') })}${rateUnitOf(summary) === 'req/s' ? againstTarget(summary, word) : ''}${summary.requests.redirects ? word('withRedirects') : ''}`,
    ),
    ...more,
    row('iterations', ledger(summary, word)),
    ...(rateUnitOf(summary) === 'req/s'
      ? []
      : [
          row(
            '',
            pad('', 14),
            `${word('mean', { rate: rate(summary.rate.achieved, unitOfSummary(summary)) })}${againstTarget(summary, word)}`,
          ),
        ]),
    row(
      'received',
      pad(bytes(summary.bytes.received), 14),
      bytesPerSecond((summary.bytes.received * 1000) / measuredMs(summary)),
    ),
  ]
}

/** The method and URL of the run, or its number of scenarios. */
function subject({ run, scenarios }: Summary, word: Words<Word>): string {
  return scenarios === undefined
    ? requestLine({ method: run.method, url: run.target })
    : word(scenarios.length === 1 ? 'oneScenario' : 'scenarioCount', { n: scenarios.length })
}

/** Returns a text such as `, target 400 req/s (50%)`. Empty if the load has no target rate. */
function againstTarget(summary: Summary, word: Words<Word>): string {
  const { target } = summary.rate
  if (target === null || target === 0) return ''
  const share = shareOfTarget(summary.rate, summary.ledger.planned)
  return `${word('ofTarget', { rate: rate(target, unitOfSummary(summary)) })}${share === null ? '' : ` (${percent(share)})`}`
}

function ledger({ ledger: entry, imbalance }: Summary, word: Words<Word>): string {
  const parts: [Word, number][] = [
    ['planned', entry.planned],
    ['started', entry.started],
    ['completed', entry.completed],
    ['dropped', entry.dropped],
    ['lost', entry.lost],
    ['cancelled', entry.cancelled],
  ]
  const shown = parts
    .filter(([, value], index) => index < 3 || value > 0)
    .map(([name, value]) => `${word(name)} ${count(value)}`)
  return shown.join('  ') + (imbalance === null ? '' : `  ▲ ${imbalance}`)
}

const ROWS = [
  'min',
  'mean',
  'p50',
  'p90',
  'p95',
  'p99',
  'p99.9',
  'max',
] as const satisfies readonly (keyof Distribution)[]

interface Baseline {
  baseline: Comparison
  words: Words<ComparisonTextKey>
}

/**
 * The percentiles: on one line, or as a table if there is more to show. That is the service time if it matters, and the
 * baseline's value with the change.
 */
function timeRows(
  { responseTime, serviceTime, run }: Summary,
  showsService: boolean,
  row: Row,
  word: Words<Word>,
  paint: Paint,
  against: Baseline | null,
): string[] {
  if (responseTime.max === null) return []
  const note = run.model === 'closed' ? word('closedNote') : showsService ? word('openNote') : null
  const notes = note === null ? [] : [row('', paint('dim', note))]
  if (!showsService && against === null)
    return [row('times', ROWS.map((name) => `${name} ${latency(responseTime[name])}`).join('  ')), ...notes]
  const line = (name: string, response: string, service: string, change: string): string =>
    `${pad(name, 8)}${pad(response, 16)}${showsService ? paint('dim', pad(service, 16)) : ''}${change}`.trimEnd()
  const base =
    against === null ? '' : paint('dim', `${word('baseline')} ${visible(runName(against.baseline.runs[0]!))}`)
  const change = (name: (typeof ROWS)[number]): string => (against === null ? '' : changeOf(name, against, paint))
  return [
    '',
    row('times', line('', word('responseTime'), word('serviceTime'), base)),
    ...ROWS.map((name) => row('', line(name, latency(responseTime[name]), latency(serviceTime[name]), change(name)))),
    ...notes,
  ]
}

function changeOf(name: (typeof ROWS)[number], { baseline, words }: Baseline, paint: Paint): string {
  const metric = baseline.metrics.find((one) => one.metric === name)
  const [before, now] = metric?.figures ?? []
  if (metric === undefined || before === undefined || now === undefined) return ''
  const text = `${pad(metricValue(metric, before.value), 10)}${changeText(metric, now, words)}`
  return now.verdict === 'worse' ? paint('red', text) : now.verdict === 'better' ? paint('green', text) : text
}

type Row = (label: Word | '', ...cells: string[]) => string

const MAX_SAMPLE_WIDTH = 300

/** The start of the most frequent answer of the most frequent error, which often says why. */
function exampleRows({ errors }: Summary, row: Row): string[] {
  const sample = errors.flatMap(({ samples }) => samples).find(({ head, body }) => head + body !== '')
  if (sample === undefined) return []
  const { method, url, head } = sample
  return [
    `${method} ${url}`,
    head.split('\r\n')[0]!,
    bodyLine(sample, MAX_SAMPLE_WIDTH, messageOfField(sample, 'message')),
  ]
    .map((text) => fit(visible(text.replace(/\s+/g, ' ').trim()), MAX_SAMPLE_WIDTH))
    .filter((text) => text !== '')
    .map((text, index) => row(index === 0 ? 'example' : '', text))
}

function busyUserRows(summary: Summary, spec: Pick<TaskSpec, 'data'>, row: Row, language: Language): string[] {
  const busy = summary.errors.length === 0 ? null : busyUsers(spec, summary.points)
  return busy === null ? [] : [row('', wordsIn(language, runText)('run.busyUsers', { ...busy })), '']
}

function showsGenerator(summary: Summary, { matters }: Overview): boolean {
  return !isHealthUnknown(summary) && (matters.generator || matters.lag)
}

/** If the load generator matters: how it did, how much delay it added to response times, and its problems. */
function generatorLines(summary: Summary, overview: Overview, language: Language, paint: Paint): string[] {
  if (!showsGenerator(summary, overview)) return []
  const { generator } = overview
  const word = words(language)
  const cpu = summary.points.reduce((most, { cpuPercent }) => Math.max(most, cpuPercent), 0)
  const isLate = generator.state === 'late' || generator.state === 'paused'
  const own = summary.generatorDelay?.p99 ?? 0
  const ofLag = ownLagText(summary, wordsIn(language, overviewText))
  // The same kind of problem can occur in several periods of the run. Only the longest one is shown.
  const longestFirst = summary.health.problems.toSorted((a, b) => b.untilMs - b.atMs - (a.untilMs - a.atMs))
  const problems = [...Map.groupBy(longestFirst, ({ kind, paused }) => paused ?? kind).values()]
    .slice(0, 3)
    .map(([longest]) => longest!)
    .toSorted((a, b) => a.atMs - b.atMs)
  return [
    ...(generator.text === '' ? [] : [isLate ? paint('yellow', `▲ ${generator.text}`) : generator.text]),
    `  ${word('lag')} p99 ${latency(summary.scheduleLag.p99)}, ${word('cpuMax')} ${Math.round(cpu)}%`,
    ...(ofLag !== '' ? [`  ${ofLag}`] : own > 0 ? [`  ${word('ownDelay')} ${latency(own)}`] : []),
    ...problems.map(
      (one) => `  ${elapsed(one.atMs)}–${elapsed(one.untilMs)} ${translateField(language, one, 'detail')}`,
    ),
  ]
}
