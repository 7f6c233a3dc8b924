import { familyOf } from '../../../shared/charts/error-bars.ts'
import { count, elapsed, latency, percent } from '../../../shared/format.ts'
import { errorLabel } from '../../../shared/results/views/labels.ts'
import { metricText } from '../../../shared/results/views/metric-text.ts'
import { bodyOfSample, type RequestBody } from '../../../shared/results/views/sample-request.ts'
import { byFailures, sortedIfLong } from '../../../shared/results/views/long-lists.ts'
import { statusesOf } from '../../../shared/results/views/status-shares.ts'
import type { Distribution, ErrorGroup, Summary } from '../../../shared/results/summary.ts'
import { card, html, table, type Cell, type Markup } from './markup.ts'
import { sorted } from './times.ts'
import type { ReportView } from './view.ts'
import { redirectText } from '../../../shared/results/redirects.ts'

/** How many error groups are shown. The embedded data contains all of them. */
const MAX_GROUPS = 20
const STATS = ['p50', 'p95', 'p99', 'max'] as const

function timeCells(times: Distribution | undefined): Cell[] {
  return STATS.map((stat) => sorted(times?.[stat] ?? null))
}

/** The metrics that a script has created. */
export function metrics({ data: { summary }, words, section }: ReportView): Markup | null {
  if (summary.metrics === undefined) return null
  const title = words('report.metrics')
  const rows = summary.metrics.map((metric) => [metric.name, metricText(metric)])
  return card(
    `${section}metrics`,
    title,
    table(title, [words('report.scriptMetric'), words('report.metricValue')], rows),
  )
}

/** A check that was never evaluated has neither passed nor failed. */
function checkMark(passed: number, failed: number): Markup {
  const [mark, tone] = failed > 0 ? ['✕', 'bad'] : passed > 0 ? ['✓', 'ok'] : ['–', 'plain']
  return html`<span class="mark ${tone}" aria-hidden="true">${mark}</span>`
}

/** A check with more characters needs the full width of the page. */
const SHORT_CHECK = 40

/** Checks and status codes, side by side if they fit, and redirects. */
export function responses({ data: { summary }, words, section }: ReportView): Markup | null {
  const shares = statusesOf(summary)
  const judged = summary.scenarios === undefined ? summary.checks : []
  if (shares.length === 0 && judged.length === 0) return null
  const total = shares.reduce((sum, { count: n }) => sum + n, 0)
  const codes = shares.map(({ status, count: n, times }) => [
    status === 0 ? words('run.noResponse') : String(status),
    { shown: count(n), by: n },
    { shown: percent(n / total), by: n },
    ...timeCells(times),
  ])
  const checks = sortedIfLong(judged, byFailures).map(({ expression, passed, failed }) => [
    html`${checkMark(passed, failed)}<code>${expression}</code>`,
    { shown: count(passed), by: passed },
    { shown: count(failed), by: failed },
  ])
  const redirects = summary.requests.redirects?.map((one) => [
    redirectText(one),
    { shown: count(one.count), by: one.count },
  ])
  const fit = judged.every(({ expression }) => expression.length <= SHORT_CHECK)
  return html`<div class="${fit ? 'pair' : ''}">
    ${codes.length > 0 && card(`${section}codes`, words('report.statusCodes'), table(words('report.statusCodes'), [words('report.status'), words('report.count'), words('report.share'), ...STATS], codes))}
    ${checks.length > 0 && card(`${section}checks`, words('report.checks'), table(words('report.checks'), [words('report.check'), words('report.checkPassed'), words('report.failedCount')], checks))}
  </div>${redirects !== undefined && card(`${section}redirects`, words('run.redirects'), table(words('run.redirects'), [words('report.redirect'), words('report.count')], redirects))}`
}

/** Errors by kind, with samples. */
export function errors({ data: { summary, requests }, words, fieldText, section }: ReportView): Markup | null {
  if (summary.errors.length === 0) return null
  const total = summary.errors.reduce((sum, { count: n }) => sum + n, 0)
  const shown = summary.errors.slice(0, MAX_GROUPS)
  const rows = shown.map((group) => [
    html`<i class="key err-${familyOf(group.kind, group.status)}" aria-hidden="true"></i>${errorLabel(group, fieldText(group, 'message'), words)}`,
    group.kind,
    { shown: count(group.count), by: group.count },
    { shown: percent(group.count / total), by: group.count },
    { shown: elapsed(group.firstAtMs), by: group.firstAtMs },
  ])
  const more = summary.errors.length - shown.length
  return card(
    `${section}errors`,
    words('report.errors'),
    html`${table(words('report.errors'), [words('report.error'), '', words('report.count'), words('report.share'), words('report.first')], rows)}${more > 0 && html`<p class="note">${words('report.moreErrors', { count: more })}</p>`}${samples(shown, requests, words, fieldText, nodeNames(summary.nodes))}`,
  )
}

/** The node of a sample is named only if there are several. */
function nodeNames(nodes: Summary['nodes']): ReadonlyMap<string, string> {
  return new Map(nodes.length > 1 ? nodes.map(({ id, name }) => [id, name]) : [])
}

function samples(
  groups: readonly ErrorGroup[],
  requests: readonly RequestBody[],
  words: ReportView['words'],
  fieldText: ReportView['fieldText'],
  nodes: ReadonlyMap<string, string>,
): Markup | null {
  const known = groups.flatMap((group) => group.samples)
  if (known.length === 0) return null
  return html`<details class="samples"><summary>${words('report.samples')}</summary>${known.map((sample) => sampleOf({ ...sample, message: fieldText(sample, 'message') }, bodyOfSample(requests, sample), nodes.get(sample.nodeId ?? ''), words))}</details>`
}

function sampleOf(
  { method, url, status, kind, responseTimeMs, atMs, head, body, message }: ErrorGroup['samples'][number],
  requestBody: string | null,
  node: string | undefined,
  words: ReportView['words'],
): Markup {
  const response = [head.trim(), body].filter((part) => part !== '').join('\n\n')
  return html`<article><p><b>${method}</b> <span class="mono">${url}</span> → <b class="bad">${status === 0 ? kind : status}</b> ${latency(responseTimeMs)}, ${elapsed(atMs)}${node !== undefined && `, ${node}`}</p>${requestBody !== null && html`<h4>${words('error.requestBody')}</h4><pre tabindex="0">${requestBody}</pre><h4>${words('error.response')}</h4>`}<pre tabindex="0">${response === '' ? message : response}</pre></article>`
}
