import { tracingText } from '../../../shared/locales/tracing.ts'
import { wordsIn } from '../../../shared/locales/words.ts'
import { tracingTables, type TracingCell } from '../../../shared/results/views/tracing-tables.ts'
import { card, html, table, type Cell, type Markup } from './markup.ts'
import type { ReportView } from './view.ts'

/** Server-Timing and the slowest requests. */
export function tracingCards({ data: { summary }, language }: ReportView): Markup[] {
  if (summary.tracing === undefined) return []
  const words = wordsIn(language, tracingText)
  return tracingTables(summary.tracing, words).map(({ id, title, sub, heads, rows, shown }) => {
    const first = rows.map((cells) => cells.map(cellOf))
    const rest = first.splice(shown)
    const more = html`<details><summary>${words('slowest.more', { count: rest.length })}</summary>${table(title, heads, rest)}</details>`
    return card(id, title, [table(title, heads, first), rest.length > 0 && more], sub)
  })
}

function cellOf({ text, value, notes = [], href, isCode }: TracingCell): Cell {
  const plain = isCode === true ? html`<span class="mono">${text}</span>` : text
  const main =
    href === undefined ? plain : html`<a href="${href}" target="_blank" rel="noopener noreferrer">${plain}</a>`
  return { shown: [main, notes.map((note) => html`<br /><small>${note}</small>`)], by: value ?? text }
}
