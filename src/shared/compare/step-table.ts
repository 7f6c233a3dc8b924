import { writeCsv } from '../csv.ts'
import { count, latency, percent, significant, rateWithPeriod } from '../format.ts'
import type { ComparisonTextKey } from '../locales/comparison.ts'
import type { Words } from '../locales/words.ts'
import type { StepPlace } from '../results/more-steps.ts'
import type { Distribution } from '../results/summary.ts'
import { sortedIfLong } from '../results/views/long-lists.ts'
import type { StepRow } from '../results/views/step-rows.ts'
import { partName } from './change-text.ts'
import type { Change } from './comparison.ts'
import { partKey, type PartName } from './part-name.ts'
import { visibleLines } from '../control-characters.ts'

/** The table of steps and transactions, as all screens and reports show it. */

const TIMES = ['mean', 'p50', 'p90', 'p95', 'p99', 'max'] as const
const FIGURES = ['count', 'rate', 'failed', 'errors', ...TIMES] as const
type Figure = (typeof FIGURES)[number]
type Figures = Partial<Pick<StepRow, 'count' | 'rate' | 'shownPer' | 'failed' | 'errors'>> & {
  times?: Distribution | undefined
}
export type StepColumn = 'name' | Figure | 'change'
export type TableWords = Words<ComparisonTextKey>

export interface StepCell {
  column: Figure | 'change'
  value: number | null
  text: string
  tone?: 'ok' | 'bad'
  /** In a comparison: the figure of the first run. */
  before?: Pick<StepCell, 'value' | 'text'>
  /** In a comparison: the change of this figure and its noise. */
  detail?: string
}

export interface StepLine {
  key: string
  part: PartName
  name: string
  /** The key of the transaction that this is a part of. */
  parent?: string
  /** Null for a step that only the first run of a comparison has. */
  place: StepPlace | null
  cells: StepCell[]
  /** The responses by status, shown below the line. */
  statuses: { status: number; cells: StepCell[] }[]
  verdict?: Change
  shownPer?: 'm' | 'h'
}

export interface StepSort {
  column: StepColumn
  direction: 'ascending' | 'descending'
}

/** In the order of the task. A long table begins with the steps that failed, and then the slowest. */
export function stepLines(rows: readonly StepRow[], words: TableWords): StepLine[] {
  const worstFirst = (a: StepRow, b: StepRow): number =>
    (b.failed ?? 0) - (a.failed ?? 0) || (b.times.p99 ?? 0) - (a.times.p99 ?? 0)
  return sortedIfLong(rows, worstFirst).map((row) => ({
    key: partKey(row),
    part: row,
    name: partName(row, words),
    ...(row.within !== undefined && { parent: partKey({ ...row, step: row.within, transaction: true }) }),
    place: row.place,
    ...(row.shownPer && { shownPer: row.shownPer }),
    cells: cellsOf(row),
    statuses: row.statuses.map((share) => ({ status: share.status, cells: cellsOf(share) })),
  }))
}

export function cellsOf(figures: Figures): StepCell[] {
  const formats = {
    count,
    rate: (n: number | null) => rateWithPeriod(n, figures.shownPer),
    failed: count,
    errors: percent,
  }
  return FIGURES.map((column): StepCell => {
    const value = (isTime(column) ? figures.times?.[column] : figures[column]) ?? null
    const text = (isTime(column) ? latency : formats[column])(value)
    return { column, value, text, ...(column === 'errors' && (value ?? 0) > 0 ? { tone: 'bad' } : {}) }
  })
}

export function stepHeads([first]: readonly StepLine[], words: TableWords): { column: StepColumn; label: string }[] {
  const columns: StepColumn[] = ['name', ...(first?.cells ?? []).map(({ column }) => column)]
  return columns.map((column) => ({
    column,
    label:
      column === 'rate' && first?.shownPer !== undefined
        ? words('stepTable.throughput')
        : column === 'mean' || !isTime(column)
          ? words(`stepTable.${column}`)
          : column,
  }))
}

/** Clicks on a heading sort one way, then the other way, and then restore the original order. */
export function nextSort(sort: StepSort | null, column: StepColumn): StepSort | null {
  const first = column === 'name' ? 'ascending' : 'descending'
  if (sort?.column !== column) return { column, direction: first }
  return sort.direction === first ? { column, direction: first === 'ascending' ? 'descending' : 'ascending' } : null
}

/** Lines without a value come last in both directions. */
export function sortLines(lines: readonly StepLine[], sort: StepSort | null): readonly StepLine[] {
  if (sort === null) return lines
  const sign = sort.direction === 'ascending' ? 1 : -1
  if (sort.column === 'name') {
    const names = new Intl.Collator(undefined, { numeric: true })
    return lines.toSorted((a, b) => sign * names.compare(a.name, b.name))
  }
  const valueOf = ({ cells }: StepLine): number | null =>
    cells.find(({ column }) => column === sort.column)?.value ?? null
  return lines.toSorted((one, other) => {
    const [a, b] = [valueOf(one), valueOf(other)]
    return a === null || b === null ? Number(a === null) - Number(b === null) : sign * (a - b)
  })
}

/** Plain numbers under headings that name their units, the same in every language. */
export function stepCsv(lines: readonly StepLine[]): string {
  const rows = lines.map(csvFields)
  return writeCsv([Object.keys(rows[0] ?? {}), ...rows.map((row) => Object.values(row))], ',')
}

function csvFields({ part: { scenario, step, transaction }, cells, verdict }: StepLine): Record<string, string> {
  const type = transaction ? 'transaction' : step === undefined ? 'scenario' : 'step'
  const fields: Record<string, string> = { scenario: asText(scenario), name: asText(step ?? scenario), type }
  for (const { column, value, before } of cells) {
    if (column === 'change') continue
    const head = isTime(column) ? `${column}_ms` : CSV_HEADS[column]
    const write = (n: number | null): string =>
      n === null ? '' : String(column === 'errors' ? significant(100 * n) : n)
    fields[head] = write(value)
    if (before !== undefined) fields[`${head}_before`] = write(before.value)
  }
  return verdict === undefined ? fields : { ...fields, change: verdict }
}

const CSV_HEADS = { count: 'count', rate: 'per_second', failed: 'failed', errors: 'errors_percent' } as const

/** Names can come from a recorded site. A spreadsheet must not take them for formulas, nor a terminal for commands. */
function asText(name = ''): string {
  const visible = visibleLines(name)
  return /^\s*[=+\-@]/.test(visible) ? `'${visible}` : visible
}

function isTime(column: StepColumn): column is (typeof TIMES)[number] {
  return TIMES.some((time) => time === column)
}
