import { measuredMs } from '../../../shared/results/run-length.ts'
import { translate, translateField } from '../../../shared/locales/translate.ts'
import type { Language } from '../../../shared/messages/message.ts'
import { changeText, metricValue } from '../../../shared/compare/change-text.ts'
import type { Comparison } from '../../../shared/compare/compare.ts'
import { bytes, bytesPerSecond, count, elapsed, latency, percent, rate } from '../../../shared/format.ts'
import { comparisonText, type ComparisonTextKey } from '../../../shared/locales/comparison.ts'
import { runText } from '../../../shared/locales/run.ts'
import { wordsIn, type Words } from '../../../shared/locales/words.ts'
import type { Distribution, Summary } from '../../../shared/results/summary.ts'
import { displayWidth, fit, fitName, nameWidth, pad, painter, visible } from './terminal.ts'
import { baselineLines } from './comparison.ts'
import { causeOf, eventLine, isPrinted, words, type Word } from './words.ts'
import { busyUsers } from '../../../shared/results/views/busy-users.ts'
import {
  ITERATION_DURATION,
  rateUnitOf,
  requestRateOf,
  shareOfTarget,
} from '../../../shared/results/counting/iterations.ts'
import { endingOf, isHealthUnknown, notesOf, outcomeOf } from '../../../shared/results/verdict/outcome.ts'
import { metricText } from '../../../shared/results/views/metric-text.ts'
import { thresholdValue } from '../../../shared/results/views/labels.ts'
import { allThresholds } from '../../../shared/results/scenarios/all-thresholds.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import { shownThreshold } from '../../../shared/results/verdict/threshold-value.ts'
import { STATE_STYLES, scenarioRows, stepsOfScenarios } from './scenario-rows.ts'
import { statusRows } from './status-rows.ts'
import { namedInThresholds, OTHER_NAMES } from '../../../shared/results/counting/found-names.ts'
import { byFailures, mostImportant, worstStepFirst } from '../../../shared/results/views/long-lists.ts'
import { mixedStatuses } from '../../../shared/results/views/status-shares.ts'
import { CAUSES, OUTCOME_MARKS } from '../../../shared/results/ending.ts'
import { tokenSpeedTexts } from '../../../shared/results/views/token-speed.ts'
import { targetRows } from './target-rows.ts'
import { tracingRows } from './tracing-rows.ts'
import { furtherServers } from '../../../shared/results/reached-servers.ts'
import { isOwnLoad, variantName } from '../../../shared/task/load/load-variant.ts'
import { endedRequestsOf, failedShare } from '../../../shared/results/failed-requests.ts'
import { unitOfSummary } from '../../../shared/results/counting/iterations.ts'
import { firstRedirects, redirectText } from '../../../shared/results/redirects.ts'

type Paint = ReturnType<typeof painter>

/** The summary on stdout: the verdict first, then the figures. */
export function renderSummary(
  summary: Summary,
  language: Language,
  color: boolean,
  baseline: Comparison | null = null,
  spec: Pick<TaskSpec, 'data'> = {},
): string {
  const paint = painter(process.stdout, color)
  const word = words(language)
  const row = (label: Word | '', ...cells: string[]): string =>
    `   ${paint('dim', pad(label === '' ? '' : word(label), 12))}${cells.join('')}`
  const servers = summary.scenarios === undefined ? furtherServers(summary) : (summary.run.servers ?? [])
  const against = baseline === null ? null : { baseline, words: wordsIn(language, comparisonText) }
  const lines = [
    '',
    headline(summary, language, paint),
    '',
    ` ${paint('bold', summary.run.name)}  ${subject(summary, word)}  ${elapsed(summary.run.durationMs)}  ${paint('dim', `run ${summary.run.id}`)}`,
    ...(isOwnLoad(summary.run) ? [] : [`   ${translate(language, variantName(summary.run))}`]),
    ...servers.map((server, i) => row(i === 0 ? 'servers' : '', visible(server))),
    ...countRows(summary, row, word),
    ...statusRows(summary, row, word, paint),
    ...(summary.responseTime.max === null
      ? []
      : [
          '',
          row('times', paint('dim', word(summary.run.model === 'open' ? 'openNote' : 'closedNote'))),
          ...distribution(summary, word, paint, against),
        ]),
    ...(baseline === null ? [] : baselineLines(baseline, language, color)).map((text, i) =>
      row(i === 0 ? 'baseline' : '', text),
    ),
    ...(baseline?.warnings ?? []).map((warning) => row('', paint('yellow', '▲ '), translate(language, warning))),
    ...streamRows(summary, row, word),
    ...scenarioRows(summary, row, word, paint),
    ...stepRows(summary, row, word, paint),
    ...metricRows(summary, row),
    ...tracingRows(summary, row, language, paint),
    '',
    ...errorRows(summary, row, language),
    ...busyUserRows(summary, spec, row, language),
    ...thresholdRows(summary, row, word, paint),
    ...checkRows(summary, row, paint),
    ...nodeRows(summary, word).map((text, index) => row(index === 0 ? 'nodes' : '', text)),
    ...summary.events
      .filter(isPrinted)
      .map((event, index) => row(index === 0 ? 'events' : '', eventLine(event, language, summary.rate.shownPer))),
    ...generatorLines(summary, language, paint).map((text, index) => row(index === 0 ? 'generator' : '', text)),
    ...(summary.run.lane === '' ? [] : [row('lane', summary.run.lane)]),
    ...targetRows(summary, language, paint),
    '',
  ]
  return `${lines.join('\n')}\n`
}

/** The numbers of requests, iterations, bytes and errors. */
function countRows(summary: Summary, row: Row, word: Words<Word>): string[] {
  return [
    row(
      'requests',
      pad(count(summary.requests.sent), 14),
      `${word('mean', { rate: rate(requestRateOf(summary), rateUnitOf(summary) === 'req/s' ? unitOfSummary(summary) : 'req/s') })}${rateUnitOf(summary) === 'req/s' ? againstTarget(summary, word) : ''}`,
    ),
    ...(['resent', 'relogins'] as const).flatMap((name) =>
      summary.requests[name] === undefined ? [] : [row('', pad(count(summary.requests[name]), 14), word(name))],
    ),
    ...firstRedirects(summary.requests.redirects ?? []).map((one, i) =>
      row(i === 0 ? 'redirected' : '', pad(count(one.count), 14), redirectText(one)),
    ),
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
    ...failedRows(summary, row, word),
  ]
}

function failedRows(summary: Summary, row: Row, word: Words<Word>): string[] {
  const { failed } = summary.requests
  const share = percent(errorRatio(summary))
  const ended = endedRequestsOf(summary)
  if (rateUnitOf(summary) === 'req/s' || failed + ended.failed === 0)
    return [row('errors', pad(count(failed), 14), share)]
  return [
    row('errors', pad(count(failed), 14), word('ofIterations', { share })),
    row('', pad(count(ended.failed), 14), word('ofRequests', { share: percent(failedShare(ended)) })),
  ]
}

/** The method and URL of the run, or its number of scenarios. */
function subject({ run, scenarios }: Summary, word: Words<Word>): string {
  return scenarios === undefined ? `${run.method} ${run.target}` : word('scenarioCount', { n: scenarios.length })
}

/** How the run ended, followed by a line for each warning. */
export function headline(summary: Summary, language: Language, paint: Paint): string {
  const outcome = outcomeOf(summary)
  const { mark, tone } = OUTCOME_MARKS[outcome]
  const label = wordsIn(language, runText)(`outcome.${outcome}`).toUpperCase()
  const plainLabel = wordsIn(language, runText)(`outcome.${CAUSES[endingOf(summary).cause]}`)
  // Remove the label from the sentence. Some sentences begin with it, because they are also shown on their own.
  const text = translate(language, summary.sentence).replace(new RegExp(`^${plainLabel}(: |：)`, 'i'), '')
  const notes = notesOf(summary).map(
    (note) => `   ${note.isWarning ? paint('yellow', '▲') : '·'} ${visible(translateField(language, note, 'text'))}`,
  )
  return [` ${paint(STATE_STYLES[tone], `${mark} ${label}`)}   ${text}`, ...notes].join('\n')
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

function errorRatio(summary: Summary): number | null {
  return summary.ledger.completed === 0 ? null : summary.ledger.failed / summary.ledger.completed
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
 * Shows response time and service time side by side. Their difference is the time spent waiting to be sent. With a
 * baseline, each row also shows the baseline's value and the change.
 */
function distribution(
  { responseTime, serviceTime }: Summary,
  word: Words<Word>,
  paint: Paint,
  against: Baseline | null,
): string[] {
  const line = (name: string, response: string, service: string, change: string): string =>
    `   ${pad('', 12)}${pad(name, 8)}${pad(response, 16)}${paint('dim', pad(service, change === '' ? 0 : 16))}${change}`
  const base =
    against === null ? '' : paint('dim', `${word('baseline')} ${against.baseline.runs[0]?.id.slice(-8) ?? ''}`)
  return [
    line('', word('responseTime'), word('serviceTime'), base),
    ...ROWS.map((name) =>
      line(
        name,
        latency(responseTime[name]),
        latency(serviceTime[name]),
        against === null ? '' : changeOf(name, against, paint),
      ),
    ),
  ]
}

function changeOf(name: (typeof ROWS)[number], { baseline, words }: Baseline, paint: Paint): string {
  const metric = baseline.metrics.find((one) => one.metric === name)
  const [before, now] = metric?.figures ?? []
  if (metric === undefined || before === undefined || now === undefined) return ''
  const text = `${pad(metricValue(metric, before.value), 10)}${changeText(metric, now, words)}`
  return now.verdict === 'worse' ? paint('red', text) : now.verdict === 'better' ? paint('green', text) : text
}

/** For streamed responses: the number of chunks, the time until the first one, and the time between two. */
function streamRows({ stream }: Summary, row: Row, word: Words<Word>): string[] {
  if (stream === undefined) return []
  const times = (distribution: Distribution): string =>
    (['p50', 'p95', 'p99', 'max'] as const).map((name) => `${name} ${latency(distribution[name])}`).join('  ')
  return [
    '',
    row(
      'stream',
      pad(word('chunks', { n: count(stream.chunks) }), 22),
      ...(stream.tokens === undefined ? [] : [word('tokens', { n: count(stream.tokens) })]),
    ),
    row('', pad(word('firstChunk'), 22), times(stream.firstChunk)),
    row('', pad(word('betweenChunks'), 22), times(stream.gap)),
    ...(stream.firstText === undefined ? [] : [row('', pad(word('firstText'), 22), times(stream.firstText))]),
    ...(stream.tokensPerSecond === undefined
      ? []
      : [row('', pad(word('tokenSpeed'), 22), tokenSpeedTexts(stream.tokensPerSecond).join('  '))]),
  ]
}

type Row = (label: Word | '', ...cells: string[]) => string

/** One row per step, if there are several, and below them one per transaction. */
function stepRows(summary: Summary, row: Row, word: Words<Word>, paint: Paint): string[] {
  const steps = summary.scenarios === undefined ? summary.steps : stepsOfScenarios(summary)
  if (steps.length < 2) return []
  const width = Math.max('  200'.length, nameWidth(steps))
  const cells = (name: string, requests: string, failed: string, p50: string, p99: string, service: string): string =>
    `${pad(name, width + 2)}${pad(requests, 12)}${pad(failed, 10)}${pad(p50, 12)}${pad(p99, 12)}${service}`
  const head = (first: Word): string =>
    paint('dim', cells('', word(first), word('failed'), 'p50', 'p99', `p99 ${word('service')}`))
  const rowsOfStep = ({
    name,
    requests,
    failed,
    responseTime,
    serviceTime,
    ...step
  }: Summary['steps'][number]): string[] => [
    ...(displayWidth(name) <= width ? [] : [name]),
    cells(
      displayWidth(name) <= width ? name : '',
      count(requests),
      count(failed),
      latency(responseTime.p50),
      latency(responseTime.p99),
      latency(serviceTime.p99),
    ),
    ...mixedStatuses(step).map(({ status, count: n, times }) =>
      paint(
        'dim',
        cells(`  ${status}`, count(n), '', latency(times?.p50 ?? null), latency(times?.p99 ?? null), '').trimEnd(),
      ),
    ),
  ]
  const byName = namedFirst(summary)
  const rows = (list: Summary['steps']): string[] => {
    const shown = mostImportant(list, (one, other) => byName(one, other) || worstStepFirst(one, other))
    return [...shown.flatMap(rowsOfStep), ...leftOut(list, shown)].map((text) => row('', text))
  }
  const [requests, transactions] = [steps.filter((step) => !step.transaction), steps.filter((step) => step.transaction)]
  return [
    '',
    row('steps', head('requests')),
    ...rows(requests),
    ...(transactions.length === 0 ? [] : ['', row('transactions', head('executed')), ...rows(transactions)]),
  ]
}

/** In a list that is cut, what a threshold names stays visible, and so do the rows that add up further names. */
function namedFirst(summary: Summary): (one: { name: string }, other: { name: string }) => number {
  const thresholds = allThresholds(summary).map(({ expression }) => expression)
  const names = [...namedInThresholds({ thresholds }), ...Object.values(OTHER_NAMES), ITERATION_DURATION.name]
  const prefixes = ['', ...(summary.scenarios ?? []).map(({ name }) => `${name}: `)]
  const named = new Set(prefixes.flatMap((prefix) => names.map((name) => `${prefix}${name}`)))
  return (one, other) => Number(named.has(other.name)) - Number(named.has(one.name))
}

/** The last line of a list that is cut. Result files contain all rows. */
function leftOut(all: readonly unknown[], shown: readonly unknown[]): string[] {
  return shown.length < all.length ? [`+${all.length - shown.length}`] : []
}

/** The metrics of a script. */
function metricRows(summary: Summary, row: Row): string[] {
  const { metrics = [] } = summary
  if (metrics.length === 0) return []
  const shown = mostImportant(metrics, namedFirst(summary))
  const width = nameWidth(shown)
  const rows = shown.map((metric) => `${pad(fitName(metric.name, width), width + 2)}${metricText(metric)}`)
  return ['', ...[...rows, ...leftOut(metrics, shown)].map((text, index) => row(index === 0 ? 'metrics' : '', text))]
}

const MAX_ERRORS = 8
const MAX_CAUSE_WIDTH = 300

function errorRows(summary: Summary, row: Row, language: Language): string[] {
  const word = words(language)
  const rows = summary.errors.slice(0, MAX_ERRORS).map((group, index) => {
    const cause = `${group.kind === 'check' ? '' : `${group.kind}: `}${causeOf(group, language)}`.replace(/\s+/g, ' ')
    return row(
      index === 0 ? 'errors' : '',
      // Let a long cause overflow its column. Cutting it there would lose the end, which says what went wrong.
      pad(`${fit(cause, MAX_CAUSE_WIDTH)}  `, 56),
      pad(count(group.count), 10),
      `${word('first')} ${elapsed(group.firstAtMs)}`,
    )
  })
  if (summary.errors.length > MAX_ERRORS) rows.push(row('', `+${summary.errors.length - MAX_ERRORS}`))
  return rows.length === 0 ? [] : [...rows, ...firstFailureRows(summary, row), '']
}

/** The start of the first response that failed, which often says why. */
function firstFailureRows({ errors }: Summary, row: Row): string[] {
  const responses = errors.flatMap(({ samples }) => samples).filter(({ head, body }) => head + body !== '')
  const [first] = responses.sort((a, b) => a.atMs - b.atMs)
  if (first === undefined) return []
  const { method, url, head, body } = first
  return [`${method} ${url}`, head.split('\r\n')[0]!, body.includes('\0') ? '' : body]
    .map((text) => fit(visible(text.replace(/\s+/g, ' ').trim()), MAX_CAUSE_WIDTH))
    .filter((text) => text !== '')
    .map((text, index) => row(index === 0 ? 'firstFailure' : '', text))
}

function busyUserRows(summary: Summary, spec: Pick<TaskSpec, 'data'>, row: Row, language: Language): string[] {
  const busy = summary.errors.length === 0 ? null : busyUsers(spec, summary.points)
  return busy === null ? [] : [row('', wordsIn(language, runText)('run.busyUsers', { ...busy })), '']
}

function thresholdRows(summary: Summary, row: Row, word: Words<Word>, paint: Paint): string[] {
  const thresholds = allThresholds(summary)
  const width = expressionWidth(thresholds.map(shownThreshold))
  return thresholds.map((threshold, index) => {
    const { ok, withoutDelay } = threshold
    const doubt =
      withoutDelay === undefined
        ? ''
        : `, ${word('withoutDelay')} ${thresholdValue({ ...threshold, value: withoutDelay })}`
    const mark =
      doubt !== '' || (ok && threshold.missedBy) ? paint('yellow', '▲') : ok ? paint('green', '✓') : paint('red', '✕')
    return row(
      index === 0 ? 'thresholds' : '',
      `${mark} ${pad(shownThreshold(threshold).expression, width)} ${thresholdValue(threshold)}${doubt}`,
    )
  })
}

/** Column width for threshold or check expressions. Very long ones are ignored, so that they do not widen every row. */
function expressionWidth(rows: readonly { expression: string }[]): number {
  return Math.max(22, ...rows.map(({ expression }) => displayWidth(expression)).filter((width) => width <= 44))
}

function checkRows({ checks }: Summary, row: Row, paint: Paint): string[] {
  const shown = mostImportant(checks, byFailures)
  const width = expressionWidth(shown)
  const rows = shown.map(({ expression, passed, failed }) =>
    failed === 0
      ? `${passed === 0 ? paint('dim', '–') : paint('green', '✓')} ${pad(expression, width)} ${count(passed)}`
      : `${paint('red', '✕')} ${pad(expression, width)} ${count(passed)} / ✕ ${count(failed)}`,
  )
  return [...rows, ...leftOut(checks, shown)].map((text, index) => row(index === 0 ? 'checks' : '', text))
}

/** Lines about the load generator: whether it kept up, how much delay it added to response times, and its problems. */
function generatorLines(summary: Summary, language: Language, paint: Paint): string[] {
  if (isHealthUnknown(summary)) return []
  const word = words(language)
  const cpu = summary.points.reduce((most, { cpuPercent }) => Math.max(most, cpuPercent), 0)
  const trouble = summary.health.problems.some(({ paused }) => paused) ? 'paused' : 'sentLate'
  const state = summary.health.ok ? paint('green', `✓ ${word('keptUp')}`) : paint('yellow', `▲ ${word(trouble)}`)
  const own = summary.generatorDelay?.p99 ?? 0
  // The same kind of problem can occur in several periods of the run. Only the longest one is shown.
  const longestFirst = summary.health.problems.toSorted((a, b) => b.untilMs - b.atMs - (a.untilMs - a.atMs))
  const problems = [...Map.groupBy(longestFirst, ({ kind, paused }) => paused ?? kind).values()]
    .slice(0, 3)
    .map(([longest]) => longest!)
    .toSorted((a, b) => a.atMs - b.atMs)
  return [
    `${state}: ${word('lag')} p99 ${latency(summary.scheduleLag.p99)}, ${word('cpuMax')} ${Math.round(cpu)}%`,
    ...(own > 0 ? [`  ${word('ownDelay')} ${latency(own)}`] : []),
    ...problems.map(
      (one) => `  ${elapsed(one.atMs)}–${elapsed(one.untilMs)} ${translateField(language, one, 'detail')}`,
    ),
  ]
}

const NAME_WIDTH = 20

/** One row per node, for a run on several nodes: `w1  50%  2,500 started  cpu 31%  lag 0.4 ms`. */
export function nodeRows({ nodes }: Summary, word: Words<Word>): string[] {
  if (nodes.length < 2) return []
  return nodes.map(({ name, share, started, cpuPercent, loopLagMsP99, lostAtMs }) =>
    [
      pad(fitName(name, NAME_WIDTH), NAME_WIDTH + 2),
      pad(percent(share), 8),
      pad(`${word('started')} ${count(started)}`, 20),
      lostAtMs === null
        ? `cpu ${Math.round(cpuPercent)}%  ${word('loopLag')} ${latency(loopLagMsP99)}`
        : `✕ ${word('nodeLost')} ${elapsed(lostAtMs)}`,
    ].join(''),
  )
}
