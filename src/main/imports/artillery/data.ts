import { writeCsv } from '../../../shared/csv.ts'
import { columnsOf, dataName, DELIMITERS, headerIn, type DataSets } from '../common/data-sets.ts'
import type { FilesBeside } from '../common/files-beside.ts'
import { list, record, text, writtenOf, type Foreign } from '../common/foreign.ts'

/** Data files (`payload`), and lists from which each virtual user gets one element. */
export class ScriptData {
  readonly data: DataSets = {}
  readonly #payloads: readonly Foreign[]
  readonly #files: FilesBeside
  readonly #pathOf: (written: string) => string
  readonly #known = new Map<unknown, string>()

  /** @param pathOf replaces variables in a path. */
  constructor(payload: unknown, files: FilesBeside, pathOf: (written: string) => string) {
    this.#payloads = [payload].flat().map(record)
    this.#files = files
    this.#pathOf = pathOf
  }

  /** The column with this name; null if no file has it. */
  variable(name: string): { variable: string; isText: boolean } | null {
    // If several files have this column, the last one is used.
    const payload = this.#payloads.findLast((one) => this.#fieldsOf(one).includes(name))
    if (payload === undefined) return null
    const fields = this.#fieldsOf(payload)
    const column = columnsOf(fields)[fields.indexOf(name)]
    return { variable: `${this.#fileOf(payload)}.${column}`, isText: payload['cast'] === false }
  }

  /**
   * Stores a list as a data set with random rows, and returns the variable for one column. Used for lists of objects,
   * and of strings that do not fit into `{{pick …}}`.
   */
  element(name: string, elements: readonly unknown[], column: string): string {
    const rows = elements.map((element) => (typeof element === 'object' ? record(element) : { value: element }))
    const columns = [...new Set(rows.flatMap((row) => Object.keys(row)))]
    const names = columnsOf(columns)
    let data = this.#known.get(elements)
    if (data === undefined) {
      data = dataName(name, this.data)
      const cells = rows.map((row) => columns.map((one) => writtenOf(row[one])))
      this.data[data] = { csv: `${data}.csv`, mode: 'random', content: writeCsv([names, ...cells], ',') }
      this.#known.set(elements, data)
    }
    return `${data}.${names[columns.indexOf(column)]}`
  }

  #fieldsOf(payload: Foreign): string[] {
    return payload['fields'] === undefined
      ? this.#firstRow(payload)
      : list(payload['fields']).flatMap((one) => text(one) ?? [])
  }

  /** Artillery ignores the columns after its `fields`, but a task needs a name for each. */
  #allColumns(payload: Foreign): string[] {
    const fields = this.#fieldsOf(payload)
    const unnamed = this.#firstRow(payload).slice(fields.length)
    return columnsOf([...fields, ...unnamed.fill('')])
  }

  #firstRow(payload: Foreign): string[] {
    return headerIn(this.#files.startOf(this.#writtenPath(payload)), this.#delimiterOf(payload) ?? ',')
  }

  #writtenPath(payload: Foreign): string {
    return this.#pathOf(text(payload['path']) ?? '').replace(/^(?:\.\/)+/, '')
  }

  #delimiterOf(payload: Foreign): (typeof DELIMITERS)[string] | undefined {
    return DELIMITERS[text(payload['delimiter']) ?? text(record(payload['options'])['delimiter']) ?? ',']
  }

  #fileOf(payload: Foreign): string {
    const known = this.#known.get(payload)
    if (known !== undefined) return known
    const path = this.#files.dataPath(this.#writtenPath(payload), 'payload')
    const name = dataName(path, this.data)
    const delimiter = this.#delimiterOf(payload)
    this.data[name] = {
      csv: path,
      ...(payload['order'] === 'sequence' ? {} : { mode: 'random' as const }),
      ...(delimiter === undefined || delimiter === ',' ? {} : { delimiter }),
      ...(payload['fields'] === undefined
        ? {}
        : { columns: this.#allColumns(payload), header: payload['skipHeader'] === true }),
    }
    this.#known.set(payload, name)
    return name
  }
}
