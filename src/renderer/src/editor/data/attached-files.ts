import { toRaw } from 'vue'
import type { Problem } from '../../../../shared/errors.ts'
import { fileNamed, type FileBeside } from '../../../../shared/imports/data-files.ts'
import { MAX_CONTENT_CHARACTERS } from '../../../../shared/task/schema/parts/data-schema.ts'
import { isEncodingProblem, markLength } from '../../../../shared/text-encoding.ts'
import type { Text } from '../../locales/use-text.ts'
import { isUnread, readFileRow, unreadRow, type Chosen, type DataRow } from './data-form.ts'

/** A file, and the options with which it is read. */
interface Attached {
  bytes: Uint8Array
  chosen: Chosen
}

/** The files attached in this window, kept so that they can be read again with other options. */
const attached = new WeakMap<DataRow, Attached>()

function attachedTo(row: DataRow): Attached | undefined {
  if (row.waiting === undefined) return attached.get(toRaw(row))
  const { base64 } = row.waiting
  return base64 === null ? undefined : { bytes: Uint8Array.fromBase64(base64), chosen: settingsOf(row) }
}

/** A file that cannot be used, and why. */
export interface Refusal {
  file: string
  text: string
}

/** Recognises data files by their extension. Other dropped files become tasks of their own. */
export function isDataFile({ name }: { name: string }): boolean {
  return /\.(csv|tsv|jsonl|ndjson)$/i.test(name)
}

/** Adds files to the data of a task. Returns those that cannot be used. */
export async function attachFiles(
  rows: DataRow[],
  files: Iterable<File>,
  text: Pick<Text, 't' | 'messageText'>,
): Promise<Refusal[]> {
  const refusals: Refusal[] = []
  for (const file of files) {
    const reason = await attachFile(rows, file, text)
    if (reason !== null) refusals.push({ file: file.name, text: reason })
  }
  return refusals
}

/**
 * Returns null, or why the file cannot be used. A file with the same name replaces the old one and keeps its settings.
 */
async function attachFile(
  rows: DataRow[],
  file: File,
  { t, messageText }: Pick<Text, 't' | 'messageText'>,
): Promise<string | null> {
  if (file.size > MAX_CONTENT_CHARACTERS * 2) return t('data.tooLarge')
  const bytes = new Uint8Array(await file.arrayBuffer())
  const taken = rows.map(({ name }) => name)
  const missing = rows.find((row) => row.content === null && fileNamed(row.file, [file]) !== undefined)
  const former = missing ?? rows.find((row) => row.file === file.name)
  const chosen = missing === undefined ? {} : settingsOf(missing)
  const read = readFileRow(file.name, bytes, taken, chosen)
  if (!read.ok && !needsChoice(read.problem)) return messageText(read.problem)
  const waiting = read.ok ? undefined : { problem: read.problem, base64: bytes.toBase64() }
  const row = read.ok ? read.row : { ...unreadRow(file.name, bytes, taken), waiting }
  const others = rows.filter((one) => one !== former)
  const size = [row, ...others].reduce((sum, { content }) => sum + (content?.length ?? 0), 0)
  if (size > MAX_CONTENT_CHARACTERS) return t('data.tooLarge')
  if (read.ok) attached.set(toRaw(former ?? row), { bytes, chosen })
  if (former === undefined) rows.push(row)
  // An imported row keeps its options until its file is read.
  else if (read.ok || missing === undefined) Object.assign(former, row, usageOf(former))
  else Object.assign(former, { file: file.name, rows: 0, bytes: bytes.length, hash: null, waiting })
  return null
}

/** Whether a file can be read once the user has chosen its encoding, or what its spaces mean. */
function needsChoice(problem: Problem): boolean {
  return isEncodingProblem(problem) || problem.messages?.message?.key === 'data.spaces'
}

/** Gives the rows of an import the files that came with it and need an encoding. */
export function attachWaiting(rows: DataRow[], beside: readonly FileBeside[]): void {
  for (const row of rows.filter(isUnread)) {
    const base64 = fileNamed(row.file, beside)?.base64
    if (base64 === undefined) continue
    const read = readFileRow(row.file, Uint8Array.fromBase64(base64), [], settingsOf(row))
    Object.assign(row, read.ok ? { ...read.row, ...usageOf(row) } : { waiting: { problem: read.problem, base64 } })
  }
}

function usageOf({ name, mode, reuse, cast, secret, files }: DataRow): Partial<DataRow> {
  return { name, mode, reuse, cast, secret, files }
}

/** The parsing options that an imported task specifies for a file that is not attached yet. */
function settingsOf({ columns, header, delimiter, loose, trim, encoding }: DataRow): Chosen {
  return {
    loose,
    trim,
    ...(columns.length === 0 ? {} : { columns, header: header ?? false }),
    ...(delimiter === null ? {} : { delimiter }),
    ...(encoding === null ? {} : { encoding }),
  }
}

/** Whether the layout of the file can be chosen. Rows that were converted from a loose format no longer fit its bytes. */
export function canReread(row: DataRow): boolean {
  const file = row.content === null ? undefined : attachedTo(row)
  return file !== undefined && file.chosen.loose === undefined
}

/** Whether the file is at hand, and has no byte order mark. The text in a stored task has already been decoded. */
export function canDecode(row: DataRow): boolean {
  const file = attachedTo(row)
  return file !== undefined && markLength(file.bytes) === 0
}

/**
 * Replaces the content of a data file with an edited text, which starts with the column names. If the text cannot be
 * parsed, returns the problem and leaves `row` unchanged.
 */
export function rewrite(row: DataRow, text: string): Problem | null {
  const read = readFileRow(row.file, new TextEncoder().encode(text), [], { delimiter: row.delimiter ?? undefined })
  if (!read.ok) return read.problem
  attached.delete(toRaw(row))
  Object.assign(row, read.row, usageOf(row), { encoding: row.encoding })
  return null
}

/** Reads the file again with other options. If that fails, returns the problem and leaves `row` unchanged. */
export function reread(row: DataRow, changed: Chosen): Problem | null {
  const file = canReread(row) || row.waiting || changed.encoding !== undefined ? attachedTo(row) : undefined
  const bytes = file?.bytes ?? new TextEncoder().encode(row.content ?? '')
  const chosen = { ...(file?.chosen ?? layoutOf(row)), ...changed }
  const read = readFileRow(row.file, bytes, [], chosen)
  if (!read.ok) return read.problem
  if (file !== undefined) attached.set(toRaw(row), { bytes, chosen })
  Object.assign(row, read.row, usageOf(row), file === undefined && { encoding: row.encoding })
  return null
}

function layoutOf({ delimiter, isHeadless, columns }: DataRow): Chosen {
  return { delimiter: delimiter ?? undefined, ...(isHeadless && { columns }) }
}
