import { parseCsv, type Delimiter, type CsvOptions } from '../../../../shared/csv.ts'
import { roughText, type Encoding } from '../../../../shared/text-encoding.ts'
import { dataPath, memberOf, objectOf, readDataBytes, textOfValue } from '../../../../shared/task/data/data-text.ts'
import { MASK } from '../../../../shared/task/secrets/mask-spec.ts'
import type { Problem } from '../../../../shared/errors.ts'
import type { DataSpec } from '../../../../shared/task/task.ts'
import { byName } from '../fields/pairs.ts'

/** One data file of the task. Without `content`, the file must exist on every node at the path that the task gives. */
export interface DataRow {
  name: string
  format: 'csv' | 'jsonl'
  /** File name or path. */
  file: string
  mode: NonNullable<DataSpec['mode']>
  reuse?: boolean | undefined
  delimiter: Delimiter | null
  loose?: DataSpec['loose']
  trim?: boolean | undefined
  cast?: boolean | undefined
  /** Null: UTF-8, unless the file has a byte order mark. */
  encoding: Encoding | null
  columns: string[]
  /** The `header` option of a task that refers to a file by path. */
  header: boolean | null
  /** Columns whose values are masked. */
  secret: string[]
  rows: number
  bytes: number | null
  hash: string | null
  content: string | null
  files?: DataSpec['files']
  /** The user chose that the first row holds values, not column names. */
  isHeadless: boolean
  /**
   * The user has given a file whose rows are not read yet. The task is incomplete until then, because `file` alone could
   * name another file.
   */
  waiting?: Waiting | undefined
  /** Rows that the user has typed, and that cannot be read. The task is incomplete until they can. */
  typed?: { text: string; problem: Problem } | undefined
}

export interface Waiting {
  problem: Problem
  /** The bytes of the file. Null if a draft has not kept them. */
  base64: string | null
}

/** The content of a chosen file, or why it cannot be used. */
export type ReadFile = { ok: true; row: DataRow } | { ok: false; problem: Problem }

export const MODES: readonly DataRow['mode'][] = ['auto', 'sequential', 'random', 'unique', 'user']
/** Number of characters that are parsed for the preview. */
const PREVIEW_CHARACTERS = 65_536

export function dataRows(data: Record<string, DataSpec> | undefined): DataRow[] {
  return Object.entries(data ?? {}).map(([name, spec]) => ({
    name,
    format: spec.jsonl === undefined ? 'csv' : 'jsonl',
    file: spec.jsonl ?? spec.csv ?? '',
    mode: spec.mode ?? 'auto',
    reuse: spec.reuse,
    delimiter: spec.delimiter ?? null,
    loose: spec.loose,
    trim: spec.trim,
    cast: spec.cast,
    encoding: spec.encoding ?? null,
    columns: spec.columns ?? [],
    header: spec.header ?? null,
    secret: spec.secret ?? [],
    rows: spec.rows ?? 0,
    bytes: spec.bytes ?? null,
    hash: spec.hash ?? null,
    content: spec.content ?? null,
    files: spec.files,
    isHeadless: false,
  }))
}

/**
 * Returns the input for the parser. It includes the columns and the number of rows, so that the file is not parsed
 * again on every key press.
 */
export function dataInput(rows: readonly DataRow[]): Record<string, unknown> | undefined {
  if (rows.length === 0) return undefined
  return byName(rows.map((row) => [row.name, fileInput(row)]))
}

function fileInput({ format, file, mode, loose, trim, cast, columns, rows, secret, ...row }: DataRow): object {
  const { reuse, delimiter, encoding, header, bytes, hash, content, files } = row
  const fields = {
    [format]: file,
    mode: mode === 'auto' ? null : mode,
    reuse,
    delimiter,
    ...(content === null && { loose, trim }),
    cast: cast || null,
    encoding,
    columns: columns.length === 0 ? null : columns,
    rows: rows || null,
    header,
    secret: secret.length === 0 ? null : secret,
    bytes,
    hash,
    content,
    files,
  }
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== null && value !== undefined))
}

/** Options for reading a file. Its layout is detected where they are missing. */
export type Chosen = CsvOptions & { encoding?: Encoding }

/** Reads a file in the same way as the command line. */
export function readFileRow(file: string, bytes: Uint8Array, taken: readonly string[], chosen: Chosen = {}): ReadFile {
  const format = formatOf(file, bytes, chosen)
  const read = readDataBytes(format, bytes, '', { ...chosen, file })
  if (!read.ok) return { ok: false, problem: read.problems[0] ?? { path: '', message: '' } }
  const { delimiter, encoding, columns, rows, content } = read
  return {
    ok: true,
    row: {
      name: freeName(file, taken),
      format,
      file,
      mode: 'auto',
      delimiter,
      encoding,
      columns,
      header: null,
      secret: [],
      rows,
      bytes: bytes.length,
      hash: null,
      content,
      isHeadless: chosen.header === false,
      waiting: undefined,
      typed: undefined,
    },
  }
}

/** The row for a file that cannot be read before the user has chosen its encoding. */
export function unreadRow(file: string, bytes: Uint8Array, taken: readonly string[]): DataRow {
  return dataRows({ [freeName(file, taken)]: { [formatOf(file, bytes, {})]: file } })[0]!
}

export function isUnread({ content, rows }: DataRow): boolean {
  return content === null && rows === 0
}

/** Why the files that wait and the rows that were typed are not read. A script uses no data files. */
export function waitingProblems({ data, script }: { data: readonly DataRow[]; script: object | null }): Problem[] {
  return (script === null ? data : []).flatMap(({ name, waiting, typed }) => {
    if (typed) return { ...typed.problem, path: `${dataPath(name)}.content` }
    return waiting ? { ...waiting.problem, path: `${dataPath(name)}.encoding` } : []
  })
}

/** A text names only the file of a row that waits. Restores the rest, for rows that were made from such a text. */
export function keepWaiting(rows: DataRow[], former: readonly DataRow[]): void {
  for (const row of rows.filter(isUnread)) row.waiting = former.find(({ file }) => file === row.file)?.waiting
}

function formatOf(file: string, bytes: Uint8Array, { encoding }: Chosen): DataRow['format'] {
  if (/\.(csv|tsv|txt)$/i.test(file)) return 'csv'
  return /\.(jsonl|ndjson)$/i.test(file) || /^\s*[{[]/.test(roughText(bytes, encoding)) ? 'jsonl' : 'csv'
}

/** Returns the first rows of a file that is stored in the task, with its secret columns masked. */
export function previewRows(row: DataRow, max: number): string[][] {
  const isSecret = row.columns.map((column) => row.secret.includes(column))
  return firstRows(row, max).map((cells) => cells.map((cell, i) => (isSecret[i] === true ? MASK : cell)))
}

function firstRows({ content, format, delimiter, columns }: DataRow, max: number): string[][] {
  const text = (content ?? '').slice(0, PREVIEW_CHARACTERS)
  if (format === 'csv') return parseCsv(text, delimiter ?? ',').rows.slice(1, max + 1)
  const lines = text
    .split(/[\r\n]+/)
    .filter((line) => line.trim() !== '')
    .slice(0, max)
  return lines
    .map(objectOf)
    .flatMap((object) => (object === null ? [] : [columns.map((column) => textOfValue(memberOf(object, column)))]))
}

/** Returns an unused name for a file, without characters that variables do not allow: `users.csv` → `users`. */
function freeName(file: string, taken: readonly string[]): string {
  const stem =
    file
      .replace(/^.*[/\\]/, '')
      .replace(/\.[^.]*$/, '')
      .replace(/[^\w-]+/g, '_')
      .replace(/^(?=[\d-])/, '_')
      .slice(0, 60) || 'data'
  let name = stem
  for (let n = 2; taken.includes(name); n++) name = `${stem}_${String(n)}`
  return name
}
