import { changeText, comparisonText, metricValue } from '../../../shared/compare/change-text.ts'
import type { ComparedMetric, Comparison } from '../../../shared/compare/compare.ts'
import { metricRows } from '../../../shared/compare/part-rows.ts'
import { METRICS } from '../../../shared/compare/metrics.ts'
import { bytes, bytesPerSecond, count, countShort, elapsed, latency, percent, rate } from '../../../shared/format.ts'
import { requestRateOf, shareOfTarget, unitOfSummary } from '../../../shared/results/counting/iterations.ts'
import type { JudgedThreshold } from '../../../shared/results/verdict/evidence.ts'
import { notesOf, outcomeOf, type EndedRun } from '../../../shared/results/verdict/outcome.ts'
import { answersOf } from '../../../shared/results/counting/answers.ts'
import { measuredMs } from '../../../shared/results/run-length.ts'
import { allThresholds } from '../../../shared/results/scenarios/all-thresholds.ts'
import type { Summary } from '../../../shared/results/summary.ts'
import { judgedLabel, thresholdValue } from '../../../shared/results/views/labels.ts'
import { parseThreshold } from '../../../shared/task/thresholds/threshold-parser.ts'
import { card, html, table, type Markup } from './markup.ts'
import { generatorSentence, moment, type ReportView, type ReportWords } from './view.ts'
import { OUTCOME_MARKS } from '../../../shared/results/ending.ts'
import { endedRequestsOf, failedShare } from '../../../shared/results/failed-requests.ts'

type Figures = Omit<Summary, 'points'>

/** The name of the run, its time and its generators, then the verdict. */
export function head(view: ReportView): Markup {
  const {
    data: { summary, zone },
    words,
  } = view
  const { run, nodes } = summary
  const span = words('report.span', {
    from: moment(run.startedAt, zone),
    to: moment(run.endedAt, zone),
    duration: elapsed(run.durationMs),
  })
  const generators =
    nodes.length === 1 ? words('report.generator') : words('report.generators', { count: nodes.length })
  return html`<header>
    <h1>${run.name}</h1>
    <p class="meta"><b class="mono">${summary.scenarios === undefined ? `${run.method} ${run.target}` : words('report.scenarioCount', { count: summary.scenarios.length })}</b><span>${span}</span><span>${generators}</span><span>${words('report.run', { id: run.id })}</span></p>
  </header>${verdict(view)}`
}

/** The verdict of a scenario as a symbol with its name for screen readers. */
export function verdictMark(scenario: EndedRun, words: ReportWords): Markup {
  const outcome = outcomeOf(scenario)
  const { mark, tone } = OUTCOME_MARKS[outcome]
  return html`<span class="mark ${tone}" role="img" aria-label="${words(`outcome.${outcome}`)}">${mark}</span>`
}

/** The warnings and remarks of a run or a scenario, each on a line of its own. */
export function warningList(run: EndedRun, { words, fieldText }: ReportView): Markup | false {
  const lines = notesOf(run).map(
    (note) =>
      html`<li>${note.isWarning && html`<span class="mark warn" aria-hidden="true">▲</span> `}${fieldText(note, 'text')}</li>`,
  )
  return lines.length > 0 && html`<ul class="warnings" aria-label="${words('run.warnings')}">${lines}</ul>`
}

function verdict(view: ReportView): Markup {
  const { language, words, sentence } = view
  const { summary } = view.data
  const outcome = outcomeOf(summary)
  const { mark, tone } = OUTCOME_MARKS[outcome]
  return html`<section class="verdict ${tone}" aria-labelledby="verdict"><h2 id="verdict"><span aria-hidden="true">${mark}</span> ${words(`outcome.${outcome}`)}</h2><p>${[sentence(summary.sentence), ...sentences(summary, words)].join(language === 'zh-CN' ? '' : ' ')}</p>${warningList(summary, view)}</section>`
}

/** Additional sentences: since when a threshold failed, what was sent, and whether the result can be trusted. */
function sentences(summary: Figures, words: ReportWords): string[] {
  const {
    rate: { target, achieved },
    ledger,
    responseTime,
  } = summary
  if (ledger.completed === 0 || answersOf(ledger, summary.errors, summary.statusCodes) === 0) return []
  const unit = unitOfSummary(summary)
  const failing = allThresholds(summary).find(({ ok, failingSinceMs }) => !ok && failingSinceMs !== null)
  const ended = endedRequestsOf(summary)
  const said = [
    failing !== undefined &&
      words('report.say.since', { threshold: judgedLabel(failing, words), time: elapsed(failing.failingSinceMs) }),
    target === null
      ? words('report.say.closed', { achieved: rate(achieved, unit) })
      : words('report.say.rate', { achieved: rate(achieved, unit), target: rate(target, unit) }),
    unit.startsWith('iter') && words('report.say.requests', { requests: rate(requestRateOf(summary)) }),
    words('report.say.latency', { p50: latency(responseTime.p50), p99: latency(responseTime.p99) }),
    ledger.failed === 0
      ? summary.errors.length === 0 && words('report.say.noErrors')
      : words(unit.startsWith('req') ? 'report.say.errors' : 'report.say.failedIterations', {
          errors: percent(ledger.failed / ledger.completed),
        }),
    !unit.startsWith('req') && ended.failed > 0 && words('report.say.errors', { errors: percent(failedShare(ended)) }),
    ledger.dropped > 0 && words('report.say.dropped', { dropped: count(ledger.dropped) }),
    ledger.lost > 0 && words('report.say.lost', { lost: count(ledger.lost) }),
    generatorSentence(summary, words),
  ]
  return said.filter((sentence) => sentence !== false).filter((sentence) => sentence !== '')
}

/** Six key figures, each with a value to compare it with. */
export function tiles({ data: { summary }, seconds: points, words }: ReportView): Markup {
  const {
    ledger,
    rate: { target, achieved },
    responseTime: time,
    bytes: { received },
    run,
  } = summary
  const answered = ledger.completed > 0
  const seconds = measuredMs({ run, points }) / 1000
  const unit = unitOfSummary(summary)
  const share = shareOfTarget(summary.rate, ledger.planned)
  const planned =
    target === null || target === 0
      ? words('report.requests', { count: count(summary.requests.sent) })
      : share === null
        ? `${words('tile.target')} ${rate(target, unit)}`
        : words('report.ofTarget', { percent: percent(share), target: rate(target, unit) })
  const ofTarget = unit.startsWith('req') ? planned : `${planned}, ${rate(requestRateOf(summary))}`
  const ofRequests = unit.startsWith('req')
    ? ''
    : ` · ${words('tile.failedRequests')} ${percent(failedShare(endedRequestsOf(summary)))}`
  return html`<dl class="tiles">
    ${tile(words('report.meanRate'), 'accent', answered ? rate(achieved, unit) : '–', ofTarget)}
    ${tile('p50', 'p50', latency(time.p50), `min ${latency(time.min)}`)}
    ${tile('p95', 'p95', latency(time.p95), `p90 ${latency(time.p90)}`)}
    ${tile('p99', 'p99', latency(time.p99), `p99.9 ${latency(time['p99.9'])}, max ${latency(time.max)}`)}
    ${tile(words(unit.startsWith('req') ? 'report.errors' : 'tile.failedIterations'), 'bad', percent(answered ? ledger.failed / ledger.completed : null), words('report.errorsOf', { failed: count(ledger.failed), completed: countShort(ledger.completed) }) + ofRequests)}
    ${tile(words('report.received'), null, bytesPerSecond(received / seconds), words('report.inAll', { bytes: bytes(received) }))}
  </dl>`
}

function tile(name: string, colour: string | null, figure: string, beneath: string): Markup {
  const [, number = figure, unit = ''] = /^([<>]?[\d.,–−+]+)\s*(.*)$/.exec(figure) ?? []
  return html`<div><dt>${colour !== null && html`<i class="key ${colour}" aria-hidden="true"></i>`}${name}</dt><dd class="figure">${number}${unit !== '' && html` <small>${unit}</small>`}</dd><dd class="beneath">${beneath}</dd></div>`
}

/** The thresholds with the measured values, and the comparison with the baseline. */
export function thresholdSection(view: ReportView): Markup {
  const {
    data: { summary, baseline },
    words,
  } = view
  const thresholds = allThresholds(summary)
  if (thresholds.length === 0 && baseline === null) return html`<p class="note">${words('report.noThresholds')}</p>`
  const heads = [
    words('report.threshold'),
    words('report.measured'),
    words('report.failingSince'),
    ...(baseline === null ? [] : [words('report.baseline', { run: shortRun(baseline) }), words('report.change')]),
  ]
  return html`${
    thresholds.length > 0 &&
    html`<section class="card plain" aria-label="${words('report.threshold')}">${table(
      words('report.threshold'),
      heads,
      thresholds.map((result) => rowOf(result, view)),
    )}</section>`
  }${baseline !== null && baselineTable(view, baseline)}`
}

function rowOf(result: JudgedThreshold, { data: { baseline }, words }: ReportView): Markup[] {
  const { scenario, expression, ok, failingSinceMs } = result
  const word = words(!ok ? 'threshold.fails' : result.missedBy ? 'threshold.partly' : 'threshold.holds')
  const { mark, tone } = OUTCOME_MARKS[!ok ? 'failed' : result.missedBy ? 'passed-with-warnings' : 'passed']
  const metric = baseline === null || scenario !== undefined ? null : metricOf(expression, baseline)
  const [before, now] = metric?.figures ?? []
  return [
    html`<span class="mark ${tone}" role="img" aria-label="${word}">${mark}</span>${judgedLabel(result, words)}`,
    html`<b class="${ok ? '' : 'bad'}">${thresholdValue(result)}</b>`,
    html`${failingSinceMs === null ? '–' : elapsed(failingSinceMs)}`,
    ...(baseline === null
      ? []
      : [
          html`${metric === null ? '–' : metricValue(metric, before?.value ?? null)}`,
          html`${metric === null || now === undefined ? '–' : changeText(metric, now, words)}`,
        ]),
  ]
}

/** The metric of the comparison that matches a threshold; null if there is none, as for thresholds of steps. */
function metricOf(expression: string, { metrics }: Comparison): ComparedMetric | null {
  const parsed = parseThreshold(expression)
  if (!parsed.ok || parsed.threshold.step !== undefined || parsed.threshold.status !== undefined) return null
  const { threshold } = parsed
  const name = !('stat' in threshold)
    ? threshold.metric
    : threshold.metric !== 'response'
      ? null
      : typeof threshold.stat === 'number'
        ? `p${threshold.stat}`
        : threshold.stat
  // A threshold on the rate is in percent of the target, but the compared metric is the rate itself.
  return name === 'rate'
    ? null
    : (metrics.find(({ metric }) => metric === METRICS.find((known) => known === name)) ?? null)
}

/** All metrics compared with the baseline. */
function baselineTable(view: ReportView, baseline: Comparison): Markup {
  const { words, sentence } = view
  const rows = metricRows(baseline.metrics, words).map((metric) => {
    const [before, now] = metric.figures
    const tone = now?.verdict === 'worse' ? 'bad' : now?.verdict === 'better' ? 'ok' : ''
    return [
      metric.label,
      metricValue(metric, before?.value ?? null),
      metricValue(metric, now?.value ?? null),
      html`${now === undefined ? '–' : html`<span class="${tone}">${tone !== '' && html`<span aria-hidden="true">${tone === 'bad' ? '✕ ' : '✓ '}</span>`}${changeText(metric, now, words)}</span>`}`,
    ]
  })
  const notes = baseline.warnings.map((warning) => html`<p class="note">▲ ${sentence(warning)}</p>`)
  return card(
    `${view.section}against`,
    words('report.compared'),
    html`<p class="note"><b>${comparisonText(baseline, words)}</b></p>${notes}${table(words('report.compared'), [words('report.metric'), words('report.baseline', { run: shortRun(baseline) }), words('report.thisRun'), words('report.change')], rows)}`,
  )
}

function shortRun({ runs }: Comparison): string {
  return runs[0]?.id.slice(-8) ?? ''
}
