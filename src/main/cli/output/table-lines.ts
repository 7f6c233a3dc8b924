import { uncapitalized, type Cell, type Table } from '../../../shared/tables/table.ts'
import { STATE_STYLES } from './scenario-rows.ts'
import { displayWidth, fit, fitName, pad, visible, type painter } from './terminal.ts'
import type { Word } from './words.ts'

type Paint = ReturnType<typeof painter>
type Row = (label: Word | '', text: string) => string

/** How a table can be made to take less room. One that is not listed has its title on a line, and all its headings. */
interface Layout {
  /** Stands in the margin, in place of the title and of the first heading. */
  label: Word | ''
  /** The first heading, if the label does not say enough. */
  corner?: string
  /** The least width of each column, and the room after the longest name. */
  widths: number[]
  gap?: number
  /** Without headings, and directly below the line before it. A `block` has an empty line there. */
  list?: 'lines' | 'block'
  isFigureFirst?: true
}

const LAYOUTS: Record<string, Layout> = {
  goodput: { label: 'goodput', widths: [14], list: 'lines', isFigureFirst: true },
  'rare-counts': { label: '', widths: [14], list: 'lines', isFigureFirst: true },
  redirects: { label: 'redirected', widths: [14], list: 'lines', isFigureFirst: true },
  queues: { label: 'queues', widths: [12] },
  codes: { label: 'status', widths: [13, 13, 9, 9, 9, 9] },
  'scenario-codes': { label: '', widths: [12], list: 'lines' },
  phases: { label: 'phases', widths: [12] },
  answers: { label: 'model', widths: [26], list: 'block' },
  tokens: { label: 'tokens', widths: [12] },
  'answer-parts': { label: '', widths: [12] },
  'stream-parts': { label: '', widths: [12] },
  streams: { label: 'stream', widths: [22], list: 'block' },
  held: { label: 'connections', widths: [22], list: 'block' },
  'held-parts': { label: '', widths: [12] },
  scenarios: { label: 'scenarios', widths: [12] },
  metrics: { label: 'metrics', widths: [12], list: 'block' },
  'server-timing': { label: 'serverTiming', corner: 'Server-Timing', widths: [12, 12, 9, 9, 9, 9] },
  'slowest-requests': { label: 'slowest', widths: [9], list: 'block', isFigureFirst: true },
  errors: { label: 'errors', widths: [56, 10], list: 'lines' },
  checks: { label: 'checks', widths: [25], gap: 1, list: 'lines' },
  generators: { label: 'nodes', widths: [22, 8, 20], list: 'lines' },
}

/** Below headings, a longer name is cut in the middle. */
const MAX_NAME_WIDTH = 32
/** In a list, a longer text overflows its column. Cutting it there would lose the end, which says what went wrong. */
const MAX_COLUMN_WIDTH = 46
const MAX_TEXT_WIDTH = 300

export function tableLines(table: Table, row: Row, paint: Paint): string[] {
  const { id, title, sub, rows, note, leftOut = 0 } = table
  const layout = LAYOUTS[id]
  const { label = '', list } = layout ?? {}
  const lines = [
    ...(sub === undefined ? [] : [visible(sub)]),
    ...(rows.length === 0 ? [] : rowLines(table, layout, paint)),
    ...leftOutLines(leftOut),
    ...(note === undefined ? [] : [visible(uncapitalized(note))]),
  ]
  return [
    ...(list === 'lines' || rows.length === 0 ? [] : ['']),
    ...(layout === undefined ? [`   ${paint('dim', uncapitalized(title))}`] : []),
    ...lines.map((text, i) => row(i === 0 ? label : '', text)),
  ]
}

/** The last line of a list that is cut. Result files contain all rows. */
export function leftOutLines(count: number): string[] {
  return count > 0 ? [`+${count}`] : []
}

function rowLines({ heads, rows }: Table, layout: Layout | undefined, paint: Paint): string[] {
  const { widths = [], gap = 2, list, isFigureFirst } = layout ?? {}
  const [first = '', ...others] = heads
  const corner = layout === undefined ? uncapitalized(first) : (layout.corner ?? '')
  const shown = rows.map((cells) => (isFigureFirst ? [cells[1]!, cells[0]!, ...cells.slice(2)] : cells))
  const texts = shown.map((cells) => cells.map((cell, i) => cellText(cell, i, list !== undefined)))
  const headings = list === undefined ? [[corner, ...others.map(uncapitalized)]] : []
  const lines = aligned([...headings, ...texts], widths, gap)
  return [
    ...lines.splice(0, headings.length).map((line) => paint('dim', line)),
    ...shown.flatMap((cells, i) => [
      withPaintedMark(lines[i]!, cells[0]?.mark, paint),
      ...cells.flatMap(({ href }) => (href === undefined ? [] : [pad('', widths[0] ?? 2) + visible(href)])),
    ]),
  ]
}

function cellText({ text, inline = text, mark }: Cell, column: number, isList: boolean): string {
  const line = visible(isList ? inline : text)
  const shown = isList || column > 0 ? fit(line, MAX_TEXT_WIDTH) : fitName(line, MAX_NAME_WIDTH)
  return mark === undefined ? shown : `${mark.sign} ${shown}`
}

/** Colours would count as width, so they are added after the columns are aligned. */
function withPaintedMark(line: string, mark: Cell['mark'], paint: Paint): string {
  if (mark === undefined) return line
  return paint(mark.tone === 'plain' ? 'dim' : STATE_STYLES[mark.tone], mark.sign) + line.slice(mark.sign.length)
}

function aligned(rows: readonly string[][], least: readonly number[], gap: number): string[] {
  const widths = (rows[0] ?? []).map((_, column) => {
    const fitting = rows.map((cells) => displayWidth(cells[column]!)).filter((width) => width <= MAX_COLUMN_WIDTH)
    return Math.max(least[column] ?? 0, Math.max(0, ...fitting) + (column === 0 ? gap : column < least.length ? 1 : 2))
  })
  const padded = (text: string, column: number): string =>
    displayWidth(text) < widths[column]! ? pad(text, widths[column]!) : `${text}  `
  return rows.map((cells) => cells.map(padded).join('').trimEnd())
}
