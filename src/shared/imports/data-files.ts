import { requireTaskSpec } from '../task/schema/task-schema.ts'
import type { DataSpec, TaskSpec } from '../task/task.ts'
import { decodeText, UNREADABLE } from '../text-encoding.ts'

/** A file that was opened together with a plan. */
export interface FileBeside {
  name: string
  text: string
  /** The bytes of a file that is not ASCII. If it is not UTF-8 either, its `text` shows only how it is divided. */
  base64?: string | undefined
}

/** The data file with the accounts of a recording or an import. */
export const ACCOUNTS_FILE = 'users.csv'
/** Each virtual user has its own account. At a rate, each iteration takes the next one. */
export const OWN_ACCOUNTS = { mode: 'user', reuse: true } as const

/** An import reads only this many characters of a data file, because a plan needs only the names of its columns. */
export const MAX_OF_DATA_FILE: number = 2 ** 20
/** As many characters of two bytes. */
export const MAX_BASE64_OF_DATA_FILE: number = 3 * MAX_OF_DATA_FILE

/** Cuts each data file to the beginning that an import needs. */
export function startsOf(files: readonly FileBeside[]): FileBeside[] {
  return files.map(({ name, text, base64 }) => ({
    name,
    text: text.slice(0, MAX_OF_DATA_FILE),
    ...(base64 !== undefined && { base64: base64.slice(0, MAX_BASE64_OF_DATA_FILE) }),
  }))
}

/** Whether a file holds rows for a task, by its name. */
export function isRowsName(name: string): boolean {
  return /\.(?:csv|tsv|jsonl|ndjson)$/i.test(name)
}

/** Replaces the characters that a variable name cannot contain: `test users` → `test_users`. */
export function asDataName(text: string): string {
  return text.replace(/[^\w-]+/g, '_').replace(/^(?![A-Za-z_])/, '_')
}

export function rowsFormatOf(name: string): 'csv' | 'jsonl' {
  return /\.(?:json|jsonl|ndjson)$/i.test(name) ? 'jsonl' : 'csv'
}

/** Finds the file that a path in the plan refers to, by its name alone. Folders are ignored. */
export function fileNamed<T extends { name: string }>(path: string, files: readonly T[]): T | undefined {
  const name = path.replace(/^.*[\\/]/s, '')
  return files.find((file) => file.name === name)
}

/** Adds the contents of the data files that an imported task refers to. Throws AppError `bad-input`. */
export function withDataFiles(spec: TaskSpec, files: readonly FileBeside[]): TaskSpec {
  const entries = Object.entries(spec.data ?? {}).map(([name, entry]): [string, DataSpec] => {
    const found = entry.content === undefined ? fileNamed(entry.csv ?? entry.jsonl ?? '', files) : undefined
    const content = found && textOf(found, entry)
    return [name, content === undefined ? entry : { ...entry, content }]
  })
  return entries.length === 0 ? spec : requireTaskSpec({ ...spec, data: Object.fromEntries(entries) })
}

/** Undefined if the user has yet to choose the encoding. */
function textOf({ name, text, base64 }: FileBeside, { encoding }: DataSpec): string | undefined {
  if (base64 === undefined) return text
  if (encoding === undefined) return text.includes(UNREADABLE) ? undefined : text
  return decodeText(Uint8Array.fromBase64(base64), name, { encoding })
}
