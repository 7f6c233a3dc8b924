import { basename } from 'node:path'
import { asDataName, rowsFormatOf } from '../../../shared/imports/data-files.ts'
import { encodingNamed } from '../../../shared/task/request/charset.ts'

export interface DataFlags {
  /** `users.csv` or `name=users.csv`. */
  csv?: string[]
  csvMode?: string
  /** `user,password`. */
  csvColumns?: string
  csvEncoding?: string
}

/** An entry of `data`, before it is validated. */
export type FlaggedData = Record<string, unknown>

/** The data files of `--csv` by their names. Their paths are relative to the current folder. */
export function flaggedData({ csv = [], csvMode, csvColumns, csvEncoding }: DataFlags): Record<string, FlaggedData> {
  const columns = csvColumns === undefined ? {} : { columns: csvColumns.split(',').map((column) => column.trim()) }
  const mode = csvMode === undefined ? {} : { mode: csvMode }
  const encoding = csvEncoding === undefined ? {} : { encoding: encodingNamed(csvEncoding) ?? csvEncoding }
  return Object.fromEntries(
    csv.map((given) => {
      const [, name, path = given] = /^([A-Za-z_][\w-]*)=(.*)$/.exec(given) ?? []
      return [
        name ?? asDataName(basename(path).replace(/\.[^.]*$/, '')),
        { [rowsFormatOf(path)]: path, ...mode, ...columns, ...encoding },
      ]
    }),
  )
}
