import { accounted, peek } from '../common/accounting.ts'
import { columnsOf, dataName, DELIMITERS, headerIn, type DataSets } from '../common/data-sets.ts'
import type { FilesBeside } from '../common/files-beside.ts'
import { list, record, text, type Foreign } from '../common/foreign.ts'
import { keysIn, valueAt } from './expressions.ts'

/** Data files (`payload`), and lists from which each virtual user gets one element. */
export class ScriptData {
  readonly data: DataSets = {}
  readonly #payloads: readonly Foreign[]
  readonly #files: FilesBeside
  readonly #pathOf: (written: string) => string
  /** For each list, the paths that are used within its elements. */
  readonly #paths = new Map<unknown, Set<string>>()
  readonly #known = new Map<unknown, string>()
  #columns: string[] | undefined

  /** @param pathOf replaces variables in a path. */
  constructor(payload: unknown, files: FilesBeside, pathOf: (written: string) => string) {
    this.#payloads = [payload].flat().map(record)
    this.#files = files
    this.#pathOf = pathOf
  }

  /** The names that the files give to each user. A file with `loadAll` gives its rows as one list instead. */
  get columns(): string[] {
    const byRow = this.#payloads.filter((one) => peek(() => one['loadAll']) !== true && one['path'] !== undefined)
    return (this.#columns ??= [...new Set(byRow.flatMap((one) => this.#fieldsOf(one)))])
  }

  has(column: string): boolean {
    return this.#payloads.some((one) => this.#fieldsOf(one).includes(column))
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
  element(name: string, elements: readonly unknown[], path: string): string {
    const data = this.#known.get(elements) ?? dataName(name, this.data)
    const paths = [...(this.#paths.get(elements) ?? new Set<string>()).add(path)]
    const columns = columnsOf(paths.map((one) => keysIn(one).join('_') || 'value'))
    const rows = elements.map((element) =>
      JSON.stringify(Object.fromEntries(paths.map((one, i) => [columns[i]!, valueAt(element, one) ?? null]))),
    )
    this.data[data] = { jsonl: `${data}.jsonl`, mode: 'random', content: `${rows.join('\n')}\n` }
    this.#known.set(elements, data)
    this.#paths.set(elements, new Set(paths))
    return `${data}.${columns[paths.indexOf(path)]}`
  }

  /** The names of the lists that hold whole files (`loadAll`). */
  get wholeFiles(): string[] {
    return this.#payloads.flatMap((one) => (one['loadAll'] === true ? (text(one['name']) ?? []) : []))
  }

  /** The settings of a file have no effect if no request uses it. */
  accountForUnused(): void {
    accounted(this.#payloads.filter((one) => !this.#known.has(one)))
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
    const path = this.#writtenPath(payload)
    // Without `fields`, the names in the file go into the task.
    const start = payload['fields'] === undefined ? this.#files.startOf(path) : this.#files.roughStartOf(path)
    return headerIn(start, this.#delimiterOf(payload) ?? ',')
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
      trim: record(payload['options'])['trim'] === true,
      ...(payload['cast'] !== false && { cast: true }),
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
