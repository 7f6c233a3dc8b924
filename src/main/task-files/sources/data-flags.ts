import { basename } from 'node:path'
import { asDataName, rowsFormatOf } from '../../../shared/imports/data-files.ts'

export interface DataFlags {
  /** `users.csv` or `name=users.csv`. */
  csv?: string[]
  csvMode?: string
  /** `user,password`. */
  csvColumns?: string
}

/** An entry of `data`, before it is validated. */
export type FlaggedData = Record<string, unknown>

/** The data files of `--csv` by their names. Their paths are relative to the current folder. */
export function flaggedData({ csv = [], csvMode, csvColumns }: DataFlags): Record<string, FlaggedData> {
  const columns = csvColumns === undefined ? {} : { columns: csvColumns.split(',').map((column) => column.trim()) }
  const mode = csvMode === undefined ? {} : { mode: csvMode }
  return Object.fromEntries(
    csv.map((given) => {
      const [, name, path = given] = /^([A-Za-z_][\w-]*)=(.*)$/.exec(given) ?? []
      return [
        name ?? asDataName(basename(path).replace(/\.[^.]*$/, '')),
        { [rowsFormatOf(path)]: path, ...mode, ...columns },
      ]
    }),
  )
}
