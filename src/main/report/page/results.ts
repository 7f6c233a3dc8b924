import { elapsed, latency } from '../../../shared/format.ts'
import { bodyOfSample, type RequestBody } from '../../../shared/results/views/sample-request.ts'
import { errorAnswers } from '../../../shared/tables/response-tables.ts'
import type { ErrorGroup, Summary } from '../../../shared/results/summary.ts'
import { resultTables, sourceOfSummary, type Topic } from '../../../shared/tables/result-tables.ts'
import { tableReader, type Cell as TableCell } from '../../../shared/tables/table.ts'
import { card, html, table, type Cell, type Markup, type Part } from './markup.ts'
import type { ReportView } from './view.ts'

/** A card for each table of a topic. `below` goes into the first one. */
export function tableCards(view: ReportView, topic: Topic, below: Part = null): Markup[] {
  const { data, seconds, language, fieldText, section } = view
  const reader = tableReader(language, 'full', fieldText)
  return resultTables(topic, sourceOfSummary(data.summary, seconds), reader).map(
    ({ id, title, sub, heads, rows, note, shown = rows.length }, i) => {
      const first = rows.map((cells) => cells.map(cellOf))
      const rest = first.splice(shown)
      const more = html`<details><summary>${reader.words('slowest.more', { count: rest.length })}</summary>${table(title, heads, rest)}</details>`
      const end = [rest.length > 0 && more, note !== undefined && html`<p class="note">${note}</p>`, i === 0 && below]
      return card(`${section}${id}`, title, [table(title, heads, first), end], sub)
    },
  )
}

function cellOf({ text, value, notes = [], mark, colour, tone, href, isCode }: TableCell): Cell {
  const spoken = mark?.label === undefined ? html`aria-hidden="true"` : html`role="img" aria-label="${mark.label}"`
  const plain = isCode === true ? html`<code>${text}</code>` : tone ? html`<span class="${tone}">${text}</span>` : text
  const outside = href?.startsWith('#') === false && html` target="_blank" rel="noopener noreferrer"`
  const shown = [
    mark !== undefined && html`<span class="mark ${mark.tone}" ${spoken}>${mark.sign}</span>`,
    colour !== undefined && html`<i class="key" style="background:var(--${colour})" aria-hidden="true"></i>`,
    href === undefined ? plain : html`<a href="${href}"${outside}>${plain}</a>`,
    notes.map((note) => html`<br /><small>${note}</small>`),
  ]
  return value === undefined ? shown : { shown, by: value }
}

/** A check with more characters needs the full width of the page. */
const SHORT_CHECK = 40

/** Status codes and checks, side by side if they fit, and what else became of the requests. */
export function responses(view: ReportView): Markup[] {
  const { scenarios, checks } = view.data.summary
  // Scenarios have their checks in their own sections.
  const cards = [...tableCards(view, 'statuses'), ...(scenarios === undefined ? tableCards(view, 'checks') : [])]
  const fit = checks.every(({ expression }) => expression.length <= SHORT_CHECK)
  const pair = html`<div class="${fit ? 'pair' : ''}">${cards}</div>`
  return [...(cards.length === 0 ? [] : [pair]), ...tableCards(view, 'requests')]
}

/** Errors by kind, with samples. */
export function errors(view: ReportView): Markup[] {
  const { data, words, fieldText } = view
  const { summary, requests } = data
  return tableCards(view, 'errors', samples(summary.errors, requests, words, fieldText, nodeNames(summary.nodes)))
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
  if (groups.every((group) => group.samples.length === 0)) return null
  const parts = groups.map((group) => {
    const { shown, others } = errorAnswers(group, words)
    return [
      shown.map(({ sample, times, cut }) => {
        const translated = { ...sample, message: fieldText(sample, 'message') }
        const exchange = sampleOf(translated, bodyOfSample(requests, sample), nodes.get(sample.nodeId ?? ''), words)
        return html`<article>${times !== '' && html`<h4>${words('error.times', { times })}</h4>`}${exchange}${cut !== '' && html`<p class="note">${cut}</p>`}</article>`
      }),
      others !== '' && html`<p class="note">${words('error.others', { times: others })}</p>`,
    ]
  })
  return html`<details class="samples"><summary>${words('report.samples')}</summary>${parts}</details>`
}

function sampleOf(
  { method, url, status, kind, responseTimeMs, atMs, head, body, message }: ErrorGroup['samples'][number],
  requestBody: string | null,
  node: string | undefined,
  words: ReportView['words'],
): Markup {
  const response = [head.trim(), body].filter((part) => part !== '').join('\n\n')
  return html`<p><b>${method}</b> <span class="mono">${url}</span> → <b class="bad">${status === 0 ? kind : status}</b> ${latency(responseTimeMs)}, ${elapsed(atMs)}${node !== undefined && `, ${node}`}</p>${requestBody !== null && html`<h4>${words('error.requestBody')}</h4><pre tabindex="0">${requestBody}</pre><h4>${words('error.response')}</h4>`}<pre tabindex="0">${response === '' ? message : response}</pre>`
}
