import { toRaw } from 'vue'
import type { Problem } from '../../../../shared/errors.ts'
import { fileNamed } from '../../../../shared/imports/data-files.ts'
import { MAX_CONTENT_CHARACTERS } from '../../../../shared/task/schema/data-schema.ts'
import type { Text } from '../../locales/use-text.ts'
import { readFileRow, type Chosen, type DataRow } from './data-form.ts'

/** The raw bytes of each file attached in this window, kept so that it can be decoded again in another encoding. */
const attached = new WeakMap<DataRow, Uint8Array>()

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
  const read = readFileRow(file.name, bytes, taken, missing === undefined ? {} : settingsOf(missing))
  if (!read.ok) return messageText(read.problem)
  const others = rows.filter((row) => row !== former)
  const size = [read.row, ...others].reduce((sum, { content }) => sum + (content?.length ?? 0), 0)
  if (size > MAX_CONTENT_CHARACTERS) return t('data.tooLarge')
  if (former === undefined) rows.push(read.row)
  else
    Object.assign(former, {
      ...read.row,
      name: former.name,
      mode: former.mode,
      reuse: former.reuse,
      secret: former.secret,
    })
  // Converted rows no longer fit the bytes of their file.
  if (missing?.loose === undefined) attached.set(toRaw(former ?? read.row), bytes)
  return null
}

/** The parsing options that an imported task specifies for a file that is not attached yet. */
function settingsOf({ columns, header, delimiter, loose, encoding }: DataRow): Chosen {
  return {
    loose,
    ...(columns.length === 0 ? {} : { columns, header: header ?? false }),
    ...(delimiter === null ? {} : { delimiter }),
    ...(encoding === null ? {} : { encoding }),
  }
}

/** Returns true if the file can be read in another encoding. A text from a stored task has already been decoded. */
export function canReread(row: DataRow): boolean {
  return attached.has(toRaw(row)) && row.content !== null
}

/**
 * Replaces the content of a data file with an edited text, which starts with the column names. If the text cannot be
 * parsed, returns the problem and leaves `row` unchanged.
 */
export function rewrite(row: DataRow, text: string): Problem | null {
  const read = readFileRow(row.file, new TextEncoder().encode(text), [], {
    ...(row.delimiter === null ? {} : { delimiter: row.delimiter }),
    encoding: 'utf-8',
  })
  if (!read.ok) return read.problem
  attached.delete(toRaw(row))
  const { name, mode, secret, encoding } = row
  Object.assign(row, { ...read.row, name, mode, secret, encoding, hash: null })
  return null
}

/** Reads the file again with other options. If that fails, it returns the problem and the row stays as it is. */
export function reread(row: DataRow, chosen: Chosen): { row: DataRow } | { problem: Problem } {
  const bytes = attached.get(toRaw(row)) ?? new TextEncoder().encode(row.content ?? '')
  const encoding = chosen.encoding ?? (attached.has(toRaw(row)) ? (row.encoding ?? 'utf-8') : 'utf-8')
  const read = readFileRow(row.file, bytes, [], {
    ...(row.isHeadless ? { columns: row.columns, header: false } : {}),
    ...(row.delimiter === null ? {} : { delimiter: row.delimiter }),
    ...chosen,
    encoding,
  })
  return read.ok
    ? {
        row: {
          ...read.row,
          name: row.name,
          mode: row.mode,
          secret: row.secret,
          encoding: chosen.encoding ?? row.encoding,
          hash: null,
        },
      }
    : { problem: read.problem }
}
