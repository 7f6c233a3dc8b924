import { parseCsv, type Delimiter } from '../../../shared/csv.ts'
import { asDataName } from '../../../shared/imports/data-files.ts'
import type { DataSpec } from '../../../shared/task/task.ts'

/** The data of an imported task, as a user writes it in a task file. */
export type DataSets = Record<string, Omit<DataSpec, 'mode'> & Partial<Pick<DataSpec, 'mode'>>>

export const DELIMITERS: Readonly<Record<string, NonNullable<DataSpec['delimiter']>>> = {
  ',': ',',
  ';': ';',
  '|': '|',
  '\t': '\t',
  '\\t': '\t',
}
/** Names that other variables of a task use. */
const RESERVED = new Set(['vars', 'env', 'step', 'int', 'now', 'seq', 'uuid', 'draw'])

/**
 * Derives a unique data set name from a title or a file path.
 * @param shared a name that may be returned even if it is already taken.
 */
export function dataName(written: string, sets: DataSets, shared?: string): string {
  const base = asDataName(written.replace(/^.*[\\/]/s, '').replace(/\.\w+$/, '')).slice(0, 50) || 'data'
  let name = base
  for (let n = 2; (Object.hasOwn(sets, name) && name !== shared) || RESERVED.has(name); n += 1) name = `${base}_${n}`
  return name
}

/** Makes column names valid for a task: unique, and without spaces, braces or quotes. */
export function columnsOf(names: readonly string[]): string[] {
  const found: string[] = []
  for (const [i, name] of names.entries()) {
    const column = name.replace(/[\s{}'"]+/g, '_') || `column_${i + 1}`
    found.push(found.includes(column) ? `${column}_${i + 1}` : column)
  }
  return found
}

/** The values in the first row of a CSV file, or `['']` if it has no rows. @param text the start of the file. */
export function headerIn(text: string, delimiter: Delimiter): string[] {
  const [line = ''] = text.split(/\r?\n/, 1)
  return (parseCsv(line, delimiter).rows[0] ?? ['']).map((one) => one.trim())
}
