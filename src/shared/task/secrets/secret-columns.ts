import { columnName, parseCsv, writeCsv } from '../../csv.ts'
import { isRecord } from '../../records.ts'
import { objectOf } from '../data/data-text.ts'
import { MASK } from '../masking.ts'
import type { DataSpec } from '../task.ts'
import { isSecretName } from '../secret-names.ts'

/** Masks the secret columns of data, such as passwords. Only inline rows need this, because files are never shown. */

/** The keys are spelled as in the file. */
type Row = [key: string, value: unknown][]

/** The task may name a column in other capitals than its file, and has `_` for its spaces. */
function isIn(columns: readonly string[], key: string): boolean {
  const name = columnName(key).toLowerCase()
  return columns.some((column) => column.toLowerCase() === name)
}

/** Also marks the columns whose names say that they are secret. For results; the editor shows their values. */
export function withNamedSecrets(data: DataSpec): DataSpec {
  const { secret = [], columns = [] } = data
  const named = columns.filter((name) => isSecretName(name) && !secret.includes(name))
  return named.length === 0 ? data : { ...data, secret: [...secret, ...named] }
}

export function hasSecretColumns(data: DataSpec): boolean {
  return (withNamedSecrets(data).secret ?? []).length > 0
}

/** Whether an entry of `data`, which need not be valid yet, has the rows of an export. */
export function hasMaskedRows(entry: unknown): boolean {
  if (!isRecord(entry)) return false
  const { content, secret } = entry
  return typeof content === 'string' && Array.isArray(secret) && content.includes(MASK)
}

export function maskColumns(data: DataSpec): DataSpec {
  const { secret = [], content } = data
  if (secret.length === 0 || content === undefined) return data
  const rows = rowsOf(data).map((row): Row =>
    row.map(([name, value]) => [name, isIn(secret, name) && value !== '' ? MASK : value]),
  )
  return { ...data, content: written(data, rows) }
}

/** In a draft, stands for a value that was typed. Unlike `MASK`, it never gets the value of a stored row. */
const TYPED_MASK = `${MASK}?`

/** The rows for a draft. @param saved the data of the stored task, as far as the editor knows them. */
export function maskEditedColumns(data: DataSpec, saved: readonly DataSpec[]): string {
  const known = saved.filter(({ secret = [] }) => secret.length > 0).flatMap(rowsOf)
  const savedRows = new Set(known.map((row) => JSON.stringify(row)))
  const rows = rowsOf(data).map((row): Row => {
    const mask = known.length === 0 || savedRows.has(JSON.stringify(row)) ? MASK : TYPED_MASK
    return row.map(([name, value]) => [name, isIn(data.secret ?? [], name) ? maskedCell(value, mask) : value])
  })
  return written(data, rows)
}

function maskedCell<Value>(value: Value, mask: string): Value | string {
  return value === '' || value === MASK ? value : mask
}

/**
 * Masks a text of CSV rows that have too few or too many cells. Null if its columns cannot be told.
 * @param data the rows before they became unreadable.
 */
export function maskUnreadRows(text: string, data: DataSpec): string | null {
  const { secret = [], delimiter = ',' } = data
  const { rows, unclosed } = parseCsv(text, delimiter)
  const [names = [], ...lines] = rows
  const first = names.findIndex((name) => isIn(secret, name))
  if (data.jsonl !== undefined || unclosed !== -1 || first === -1) return null
  if (names.join() !== parseCsv(data.content ?? '', delimiter).rows[0]?.join()) return null
  const values = secretValues(data).filter((value) => value !== '')
  const isSecret = (cell: string, i: number, { length }: readonly string[]): boolean =>
    isIn(secret, names[i] ?? '') ||
    (length > names.length && i > first) ||
    // A delimiter that is missing, or is another one, has joined two cells.
    (length < names.length && (/[\t,;|]/.test(cell) || values.some((value) => cell.includes(value))))
  const masked = lines.map((cells) =>
    cells.map((cell, i) => (isSecret(cell, i, cells) ? maskedCell(cell, TYPED_MASK) : cell)),
  )
  return writeCsv([names, ...masked], delimiter).slice(0, text.endsWith('\n') ? undefined : -1)
}

/** Replaces each mask by the value from the stored row whose other columns match. Rows can be added and removed. */
export function unmaskColumns(given: Partial<DataSpec>, stored: readonly DataSpec[]): Partial<DataSpec> {
  const rows = rowsOf(given)
  for (const data of stored) {
    const restored = withStoredValues(rows, data)
    if (restored !== null) return { ...given, content: written(given, restored) }
  }
  return given
}

/** Returns null if there is nothing to replace, or if the stored data lack one of the rows. */
function withStoredValues(rows: readonly Row[], data: DataSpec): Row[] | null {
  const { secret = [] } = data
  const isMasked = ([name, value]: Row[number]): boolean => value === MASK && isIn(secret, name)
  if (!rows.some((row) => row.some(isMasked))) return null
  const visible = (row: Row): string =>
    JSON.stringify(row.map(([name, value]) => (isIn(secret, name) ? [name] : [name, value])))
  const originals = Map.groupBy(rowsOf(data), visible)
  const restored: Row[] = []
  for (const row of rows) {
    const original = new Map(originals.get(visible(row))?.shift())
    if (row.some((cell) => isMasked(cell) && !original.has(cell[0]))) return null
    restored.push(row.map((cell) => (isMasked(cell) ? [cell[0], original.get(cell[0])] : cell)))
  }
  return restored
}

/** The secret columns that contain masks instead of their values. */
export function maskedColumns(data: Partial<DataSpec>): string[] {
  if (!hasMaskedRows(data)) return []
  const cells = rowsOf(data).flat()
  return data.secret!.filter((column) =>
    cells.some(([name, value]) => (value === MASK || value === TYPED_MASK) && isIn([column], name)),
  )
}

export function secretValues(data: DataSpec): string[] {
  const { secret = [] } = data
  if (secret.length === 0) return []
  return rowsOf(data).flatMap((row) =>
    row.flatMap(([name, value]) => (isIn(secret, name) && typeof value === 'string' ? [value] : [])),
  )
}

function rowsOf({ content = '', jsonl, delimiter = ',' }: Partial<DataSpec>): Row[] {
  if (jsonl !== undefined)
    return content
      .split(/[\r\n]+/)
      .filter((line) => line.trim() !== '')
      .map((line) => Object.entries(objectOf(line) ?? {}))
  const [names = [], ...rows] = parseCsv(content, delimiter).rows
  return rows.map((row) => names.map((name, i) => [name, row[i] ?? '']))
}

function written({ jsonl, delimiter = ',' }: Partial<DataSpec>, rows: readonly Row[]): string {
  if (jsonl !== undefined) return rows.map((row) => `${JSON.stringify(Object.fromEntries(row))}\n`).join('')
  const names = rows[0]?.map(([name]) => name) ?? []
  return writeCsv([names, ...rows.map((row) => row.map(([, value]) => String(value)))], delimiter)
}
