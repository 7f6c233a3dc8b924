import { foldLines, holdsLine, openLines, type FoldedLine } from '../../../shared/compare/step-folds.ts'
import { stepHeads, type StepCell, type StepLine, type StepSort } from '../../../shared/compare/step-table.ts'
import { html, type Markup, type Part } from './markup.ts'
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
  /** The transactions that the reader has opened or closed, by key. */
  toggled: Map<string, boolean>
}

/** @param choice missing in the file, which has no buttons because it may be read without scripts. */
export function stepCard(table: StepTable, choice?: StepChoice): Markup | null {
  const { id, sub, lines, words } = table
  if (lines.length === 0) return null
  const heads = stepHeads(lines, words).map(({ column, label }) => {
    const sorted = choice?.sort?.column === column && html` aria-sort="${choice.sort.direction}"`
    return html`<th scope="col"${sorted}>${choice === undefined ? label : html`<button type="button" name="sort" value="${column}">${label}</button>`}</th>`
  })
  const tree = foldLines(lines, choice?.sort ?? null)
  const hasFolds = tree.some(({ inner }) => inner.length > 0)
  return html`<section class="card steps${hasFolds && ' tree'}" aria-labelledby="${id}" data-steps="${id}">
    <h3><span id="${id}">${words('stepTable.title')} <small>${sub}</small></span>${choice !== undefined && html`<button type="button" name="csv">${words('stepTable.copy')}</button>`}</h3>
    <div class="scroll"><table aria-labelledby="${id}"><thead><tr>${heads}</tr></thead>
    <tbody>${openLines(tree, (line) => isOpen(line, choice)).map((line) => rowsOf(line, table, choice))}</tbody></table></div>
  </section>`
}

/** A transaction with a step that is worse opens by itself. Without scripts, all are open. */
function isOpen(line: FoldedLine, choice: StepChoice | undefined): boolean {
  return choice === undefined || (choice.toggled.get(line.key) ?? holdsLine(line, ({ verdict }) => verdict === 'worse'))
}

function rowsOf(line: FoldedLine, { charts, words }: StepTable, choice: StepChoice | undefined): Markup {
  const { key, label, depth, onlyStep } = line
  const isCharted = choice?.charted === key
  const toggle =
    choice !== undefined &&
    line.inner.length > 0 &&
    html`<button type="button" name="fold" value="${key}" aria-expanded="${String(isOpen(line, choice))}" aria-label="${words('stepTable.stepsOf', { name: label })}">${isOpen(line, choice) ? '▾' : '▸'}</button>`
  const name =
    choice !== undefined && charts?.has(line)
      ? html`<button type="button" name="chart" value="${key}" aria-expanded="${String(isCharted)}">${label}</button>`
      : label
  const head = (content: Part): Markup =>
    html`<th scope="row"${depth > 0 && html` style="--depth:${depth}"`}>${content}</th>`
  const statuses = line.statuses.map(
    ({ status, cells }) => html`<tr class="status">${head(`${label} (HTTP ${status})`)}${cells.map(cellOf)}</tr>`,
  )
  const chart = isCharted && html`<tr><td colspan="${line.cells.length + 1}">${charts?.draw(line) ?? null}</td></tr>`
  return html`<tr${line.part.transaction === true && html` class="transaction"`}>${head([toggle, name, onlyStep !== undefined && html` <small>${onlyStep}</small>`])}${line.cells.map(cellOf)}</tr>${statuses}${chart}`
}

function cellOf({ column, text, tone, before, detail }: StepCell): Markup {
  const value = tone === undefined ? text : html`<span class="${tone}">${text}</span>`
  return html`<td${column === 'change' && html` class="change"`}${detail !== undefined && html` title="${detail}"`}>${value}${before !== undefined && html` <small>${before.text}</small>`}</td>`
}
