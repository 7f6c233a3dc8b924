import { requireTaskSpec } from '../task/schema/task-schema.ts'
import type { DataSpec, TaskSpec } from '../task/task.ts'

/** A file that was opened together with a plan. */
export interface FileBeside {
  name: string
  text: string
}

/** An import reads only this many characters of a data file, because a plan needs only the names of its columns. */
export const MAX_OF_DATA_FILE: number = 2 ** 20

/** Cuts each data file to the beginning that an import needs. */
export function startsOf(files: readonly FileBeside[]): FileBeside[] {
  return files.map(({ name, text }) => ({ name, text: text.slice(0, MAX_OF_DATA_FILE) }))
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
    return [name, found === undefined ? entry : { ...entry, content: found.text }]
  })
  return entries.length === 0 ? spec : requireTaskSpec({ ...spec, data: Object.fromEntries(entries) })
}
