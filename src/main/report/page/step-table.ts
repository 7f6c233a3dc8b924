import {
  sortLines,
  stepHeads,
  type StepCell,
  type StepLine,
  type StepSort,
} from '../../../shared/compare/step-table.ts'
import { html, type Markup } from './markup.ts'
import type { ReportWords } from './view.ts'

/** A table of steps and transactions in the report of a run or a comparison. */
export interface StepTable {
  id: string
  sub: string
  lines: readonly StepLine[]
  words: ReportWords
  charts?: { has: (line: StepLine) => boolean; draw: (line: StepLine) => Markup }
}

/** What the reader has chosen. `charted` is the key of a line. */
export interface StepChoice {
  sort: StepSort | null
  charted: string | null
}

/** @param choice missing in the file, which has no buttons because it may be read without scripts. */
export function stepCard(table: StepTable, choice?: StepChoice): Markup | null {
  const { id, sub, lines, words } = table
  if (lines.length === 0) return null
  const heads = stepHeads(lines, words).map(({ column, label }) => {
    const sorted = choice?.sort?.column === column && html` aria-sort="${choice.sort.direction}"`
    return html`<th scope="col"${sorted}>${choice === undefined ? label : html`<button type="button" name="sort" value="${column}">${label}</button>`}</th>`
  })
  return html`<section class="card steps" aria-labelledby="${id}" data-steps="${id}">
    <h3><span id="${id}">${words('stepTable.title')} <small>${sub}</small></span>${choice !== undefined && html`<button type="button" name="csv">${words('stepTable.copy')}</button>`}</h3>
    <div class="scroll"><table aria-labelledby="${id}"><thead><tr>${heads}</tr></thead>
    <tbody>${sortLines(lines, choice?.sort ?? null).map((line) => rowsOf(line, table, choice))}</tbody></table></div>
  </section>`
}

function rowsOf(line: StepLine, { charts }: StepTable, choice: StepChoice | undefined): Markup {
  const isCharted = choice?.charted === line.key
  const name =
    choice !== undefined && charts?.has(line)
      ? html`<button type="button" name="chart" value="${line.key}" aria-expanded="${String(isCharted)}">${line.name}</button>`
      : line.name
  const statuses = line.statuses.map(
    ({ status, cells }) =>
      html`<tr class="status"><th scope="row">${line.name} (HTTP ${status})</th>${cells.map(cellOf)}</tr>`,
  )
  const chart = isCharted && html`<tr><td colspan="${line.cells.length + 1}">${charts?.draw(line) ?? null}</td></tr>`
  return html`<tr><th scope="row">${name}</th>${line.cells.map(cellOf)}</tr>${statuses}${chart}`
}

function cellOf({ column, text, tone, before, detail }: StepCell): Markup {
  const value = tone === undefined ? text : html`<span class="${tone}">${text}</span>`
  return html`<td${column === 'change' && html` class="change"`}${detail !== undefined && html` title="${detail}"`}>${value}${before !== undefined && html` <small>${before.text}</small>`}</td>`
}
