import { isDeepStrictEqual } from 'node:util'
import { canQuoteWith, looseRows, parseCsv, writeCsv, type Delimiter, type LooseCsv } from '../../../../shared/csv.ts'
import { MAX_OF_DATA_FILE } from '../../../../shared/imports/data-files.ts'
import type { Counter } from '../../../../shared/task/flow-action.ts'
import type { DataSpec } from '../../../../shared/task/task.ts'
import { msg } from '../../../../shared/messages/en/imports.ts'
import { encodingNamed } from '../../../../shared/task/request/charset.ts'
import { UNREADABLE } from '../../../../shared/text-encoding.ts'
import { columnsOf, dataName, DELIMITERS, headerIn, type DataSets } from '../../common/data-sets.ts'
import type { FilesBeside } from '../../common/files-beside.ts'
import { affecting, topOf, type PlanNotes } from '../document/plan-notes.ts'
import { elementWith, type PlanElement } from '../document/plan.ts'
import type { PlanValues } from './values.ts'

/** The data files of a plan, and the rows that are written in it. `sequences.ts` decides how they are read. */

/** Limit for the rows of generated numbers, such as one row for each virtual user. */
const MAX_NUMBERS = 100_000
/** The rows of a file are counted if it has fewer characters. */
const MAX_COUNTED = 16 * 2 ** 20
/** How much of a file is read to get example values. */
const EXAMPLE_CHARACTERS = 10_000

const THREAD_NUMBER = /\$\{__threadNum(?:\(\))?\}/g

/** As in JMeter, users start again at the first row if there are too few. */
export const PER_USER = { mode: 'user', reuse: true } as const
/** Written out, so that each iteration gets a new row even if a login reads them. */
export const PER_ITERATION = { mode: 'sequential' } as const

type RowOrder = Pick<DataSpec, 'mode' | 'reuse'>

/** The number of users and iterations of a thread group. */
export interface GroupSize {
  users: number
  /** The number of iterations of all users together; Infinity if it depends on the responses. */
  iterations: number
  /** Each user executes the thread group once, with a loop inside. */
  isOneLoop?: boolean
}

export class PlanData {
  readonly data: DataSets = {}
  /** The first values of each column that is used. */
  readonly examples = new Map<string, string>()
  readonly #values: PlanValues
  readonly #notes: PlanNotes
  readonly #files: FilesBeside
  /** The names of the data, by element or thread group, and by how it is read. */
  readonly #known = new Map<object, Map<unknown, string>>()
  /** Files that functions read, by path. */
  readonly #read = new Map<string, PlanElement>()
  readonly #headers = new Map<PlanElement, readonly string[]>()
  readonly #widths = new Map<PlanElement, number>()

  constructor(values: PlanValues, notes: PlanNotes, files: FilesBeside) {
    this.#values = values
    this.#notes = notes
    this.#files = files
  }

  /** The variables that a data set sets. */
  variablesOf(element: PlanElement): readonly string[] {
    const names = this.#namesIn(element)
    return names.length > 0 ? names : this.#headerOf(element)
  }

  /** Null if the rows are too short for the variable. */
  columnOf(element: PlanElement, file: string, name: string): string | null {
    const place = this.variablesOf(element).indexOf(name)
    if (place >= this.#widthOf(element)) return null
    const variable = `${file}.${columnsOf(this.variablesOf(element))[place]}`
    if (!this.examples.has(variable)) {
      const rows = looseRows(this.#textOf(element, EXAMPLE_CHARACTERS), looseOf(element))
      if (rows.length > 0) this.examples.set(variable, rows.map((row) => row[place] ?? '').join('\n'))
    }
    return variable
  }

  /** Infinity if the file is very large or cannot be read. */
  rowCount(element: PlanElement): number {
    const text = this.#textOf(element, MAX_COUNTED)
    // The console passes on only the beginning of a file.
    return text === '' || isCut(text, MAX_OF_DATA_FILE) || isCut(text, MAX_COUNTED)
      ? Infinity
      : looseRows(text, looseOf(element)).length - Number(this.#hasHeader(element))
  }

  /** The variables that have the same value in all rows of a small file. */
  commonValues(element: PlanElement): [name: string, value: string][] {
    if (this.hasFilePerUser(element)) return []
    const text = this.#textOf(element, EXAMPLE_CHARACTERS)
    const [first = [], ...others] = looseRows(text, looseOf(element)).slice(Number(this.#hasHeader(element)))
    return (isCut(text, EXAMPLE_CHARACTERS) || text.includes(UNREADABLE) ? [] : this.variablesOf(element)).flatMap(
      (name, i): [string, string][] =>
        i < first.length && others.every((row) => row[i] === first[i]) ? [[name, first[i]!]] : [],
    )
  }

  #hasHeader(element: PlanElement, user = 1): boolean {
    if (this.#namesIn(element).length === 0) return true
    if (!element.properties.flag('ignoreFirstLine')) return false
    // JMeter ignores the first line even if it is empty. For a task, that is no row, so the next one must stay.
    const firstLine = /^[^\r\n]*[\r\n]/.exec(this.#textOf(element, undefined, user))?.[0]
    return firstLine === undefined || looseRows(firstLine, looseOf(element)).length > 0
  }

  /** A column of a file, which `${__CSVRead(users.csv,0)}` reads without a data set. Null if the file cannot be read. */
  column(filename: string, place: number, order: RowOrder): string | null {
    const width = headerIn(this.#files.roughStartOf(filename), ',').length
    if (place >= width || this.#files.roughStartOf(filename) === '') return null
    const names = Array.from({ length: width }, (_, i) => `column${i + 1}`)
    const element = this.#read.get(filename) ?? elementWith('CSVDataSet', { filename, variableNames: names.join(',') })
    this.#read.set(filename, element)
    return this.columnOf(element, this.fileOf(element, order), names[place]!)
  }

  /** Returns a variable for the virtual user's number, from 1. After `last`, the numbers begin again. */
  userNumber(group: GroupSize, last: number = Math.min(group.users, MAX_NUMBERS)): string {
    const numbers = (): string[][] =>
      Array.from({ length: Math.max(last, Math.min(group.users, MAX_NUMBERS)) }, (_, row) => [String((row % last) + 1)])
    return `${this.#once(group, last, () => this.#addRows(`user_of_${last}`, ['number'], numbers()))}.number`
  }

  /** A counter as rows, for a task without a flow. */
  numbersOf({ from = 1, by = 1, to, digits = 1, shared }: Counter, element: PlanElement, size: GroupSize): string {
    const repeats = shared === true ? 1 : size.users
    const length = Math.min(size.iterations, repeats * (to === undefined ? Infinity : Math.floor((to - from) / by) + 1))
    if (length > MAX_NUMBERS) {
      this.#notes.skip(affecting(element.parent, element.place), 'counter')
      return 'seq'
    }
    const rows = Array.from({ length }, (_, row) => [
      String(from + by * Math.floor(row / repeats)).padStart(digits, '0'),
    ])
    return `${this.#addRows(element.name, ['number'], rows, PER_ITERATION)}.number`
  }

  /** The column for one of the User Parameters. */
  parameter(element: PlanElement, name: string, group: GroupSize): string {
    const names = element.properties.texts('UserParameters.names').map((one) => one.trim())
    const rows = element.properties.rows('UserParameters.thread_values')
    const users = rows.map((row) => names.map((_, i) => this.#values.fixed(row[i] ?? '') ?? ''))
    // Thread groups that share data would get different rows of it.
    const data = this.#once(group, element, () => this.#addRows(element.name, columnsOf(names), users))
    const variable = `${data}.${columnsOf(names)[names.indexOf(name)]}`
    this.examples.set(variable, users.map((row) => row[names.indexOf(name)]).join('\n'))
    return variable
  }

  /** Notes that a variable can hold several parts of a URL, if it gets such a text. */
  addExample(variable: string, template: string): void {
    const text = template.replace(
      /\{\{(?:vars\.([\w-]+)|(.*?))\}\}/g,
      (_, constant: string | undefined, other: string) =>
        (constant === undefined ? this.examples.get(other) : this.#values.vars[constant]) ?? '',
    )
    if (/[/?&%]/.test(text))
      this.examples.set(
        variable,
        [...new Set([this.examples.get(variable) ?? text, text])].join('\n').slice(0, EXAMPLE_CHARACTERS),
      )
  }

  /** Returns the name of the data. */
  fileOf(element: PlanElement, order: RowOrder): string {
    return this.#once(element, order.mode, () => this.#addFile(element, order))
  }

  hasFilePerUser({ properties }: PlanElement): boolean {
    return properties.text('filename').search(THREAD_NUMBER) >= 0
  }

  /**
   * Joins the files of all users. Row `u + k × users`, counted round, is the `k`th of user `u`, both from 1. Null if a
   * file cannot be read, or if they are too large.
   * @param most how many rows a user can read.
   */
  filesOfUsers(element: PlanElement, users: number, most: number): { name: string; lengths: number[] } | null {
    const columns = columnsOf(this.variablesOf(element))
    const files: string[][][] = []
    for (let [user, left] = [1, MAX_OF_DATA_FILE]; user <= users; user++) {
      const text = this.#exactTextOf(element, MAX_OF_DATA_FILE, user)
      const rows = looseRows(text, looseOf(element), columns).slice(Number(this.#hasHeader(element, user)))
      left -= text.length
      if (rows.length === 0 || left <= 1) return null
      this.#noteRows(element, text, user)
      files.push(rows)
    }
    const lengths = files.map(({ length }) => length)
    // All rows are kept, because a flag or the editor can make the run longer.
    const wanted = Math.min(Math.max(most, ...lengths), Math.floor(MAX_NUMBERS / users))
    if (lengths.some((rows) => rows > wanted)) return null
    const rounds = lengths.reduce((all, one) => Math.min(wanted, commonMultiple(all, one)), 1)
    const rowsOf = (round: number): string[][] => files.map((rows) => rows[round % rows.length]!)
    const rows = Array.from({ length: rounds }, (_, i) => rowsOf((i + rounds - 1) % rounds)).flat()
    return { name: this.#addRows(element.name, columns, rows, PER_ITERATION), lengths }
  }

  #once(owner: object, key: unknown, add: () => string): string {
    const known = this.#known.get(owner) ?? new Map<unknown, string>()
    this.#known.set(owner, known.set(key, known.get(key) ?? add()))
    return known.get(key)!
  }

  #addFile(element: PlanElement, mode: RowOrder): string {
    const columns = this.#namesIn(element)
    // An error names the file as the plan does.
    const written = this.writtenPath(element) || element.properties.text('filename').replace(/\s+/g, ' ').trim()
    const path = this.#files.dataPath(written, element.place)
    const name = dataName(path, this.data)
    this.data[name] = { csv: path, ...mode, ...this.#layoutOf(element, columns) }
    return name
  }

  /** Names all columns of the file. JMeter ignores unnamed columns and surplus names. */
  #columnsFor(element: PlanElement, names: readonly string[]): { columns?: string[]; header?: boolean } {
    const header = this.#headerOf(element)
    // Each column of a task needs a name.
    if (names.length === 0)
      return header.length > 1 && header.includes('') ? { columns: columnsOf(header), header: true } : {}
    const all = this.#widthOf(element) === Infinity ? names : header.map((_, i) => names[i] ?? '')
    return { columns: columnsOf(all), header: this.#hasHeader(element) }
  }

  /**
   * JMeter reads CSV files with any delimiter and with rows of different lengths, and can take quotes as part of the
   * values. A file for which this matters is read in that way, and so is a large one, of which only the beginning is known.
   */
  #layoutOf(element: PlanElement, given: readonly string[]): Partial<DataSpec> {
    const text = this.#textOf(element, MAX_OF_DATA_FILE)
    const [loose, delimiter, encoding] = [looseOf(element), this.#delimiterOf(element), this.#encodingOf(element)]
    this.#noteRows(element, text)
    const header = this.#hasHeader(element)
    const columns = columnsOf(this.variablesOf(element))
    const asJMeter = { loose, ...(encoding && { encoding }), columns, header }
    if (isCut(text, MAX_OF_DATA_FILE)) return asJMeter
    const rows = looseRows(text, loose)
    const asTask = parseCsv(text, delimiter).rows
    const isAlike =
      rows.length === asTask.length &&
      rows.every(
        (row, i) => (header && i === 0) || (row.length === asTask[0]?.length && isDeepStrictEqual(row, asTask[i])),
      )
    return isAlike ? { delimiter, ...(encoding && { encoding }), ...this.#columnsFor(element, given) } : asJMeter
  }

  /** Reports the rows that JMeter reads otherwise. */
  #noteRows(element: PlanElement, text: string, user = 1): void {
    const [loose, file] = [looseOf(element), `${element.name}: ${this.writtenPath(element, user)}`]
    if (allowsQuotes(element) && !loose.quotes && text.includes('"'))
      this.#notes.skip(affecting(element.parent, `${element.place}: quotedData`), 'unsupported')
    if (hasEmptyRow(text, element)) this.#notes.skip(file, 'empty-line')
    const width = Math.min(this.variablesOf(element).length, this.#widthOf(element))
    const end = isCut(text, MAX_OF_DATA_FILE) ? -1 : undefined
    const rows = looseRows(text, loose).slice(Number(this.#hasHeader(element, user)), end)
    const shortest = rows.reduce((least, { length }) => Math.min(least, length), width)
    if (
      this.variablesOf(element)
        .slice(shortest, width)
        .some((name) => isNamedBeside(element, name))
    )
      this.#notes.skip(affecting(element.parent, file), 'short-row')
  }

  /** Undefined for UTF-8. So is an encoding that we lack, which is noted; its file is refused unless it fits UTF-8. */
  #encodingOf({ properties, place }: PlanElement): DataSpec['encoding'] {
    const written = properties.text('fileEncoding').trim()
    const name = this.#values.beforeRun(written)?.trim()
    const encoding = encodingNamed(name ?? '')
    if (encoding === undefined && name !== '') this.#notes.skip(`${place}: fileEncoding`, 'unsupported')
    return encoding === 'utf-8' ? undefined : encoding
  }

  #textOf(element: PlanElement, max?: number, user = 1): string {
    return this.#files.roughStartOf(this.writtenPath(element, user), max, this.#encodingOf(element))
  }

  /** For a text that goes into the task. Throws AppError `bad-input` if the file has another encoding. */
  #exactTextOf(element: PlanElement, max?: number, user = 1): string {
    const hint = msg('import.setFileEncoding', { name: element.name })
    return this.#files.startOf(this.writtenPath(element, user), max, { encoding: this.#encodingOf(element), hint })
  }

  /** The delimiter for the task. If the plan's delimiter is unsupported, picks one that is not in the file. */
  #delimiterOf(element: PlanElement): Delimiter {
    const known = DELIMITERS[element.properties.text('delimiter') || ',']
    if (known !== undefined) return known
    const text = this.#files.roughStartOf(this.writtenPath(element))
    return [',', '\t', '|', ';'].find((sign): sign is Delimiter => !text.includes(sign)) ?? ','
  }

  writtenPath({ properties }: PlanElement, user = 1): string {
    return this.#values.beforeRun(properties.text('filename').replace(THREAD_NUMBER, String(user)))?.trim() ?? ''
  }

  /** The values in the first row of a file, or `['']` if it cannot be read. */
  #headerOf(element: PlanElement): readonly string[] {
    const known = this.#headers.get(element)
    if (known !== undefined) return known
    // JMeter removes the quotes around column names, even without *Allow quoted data*.
    const isHeader = this.#namesIn(element).length === 0
    const [first = ['']] = looseRows(this.#textOf(element), looseOf(element, isHeader || allowsQuotes(element)))
    const header = first.map((one) => one.trim())
    if (isHeader && header.join().includes(UNREADABLE)) this.#exactTextOf(element)
    this.#headers.set(element, header)
    return header
  }

  /** The number of values in the widest of the first rows; Infinity if the file cannot be read. */
  #widthOf(element: PlanElement): number {
    if (!this.#widths.has(element)) {
      const rows = looseRows(this.#textOf(element), looseOf(element))
      this.#widths.set(element, rows.reduce((widest, row) => Math.max(widest, row.length), 0) || Infinity)
    }
    return this.#widths.get(element)!
  }

  #namesIn({ properties }: PlanElement): string[] {
    const written = this.#values.fixed(properties.text('variableNames')) ?? ''
    return written.trim() === '' ? [] : written.split(',').map((one) => one.trim())
  }

  #addRows(title: string, columns: readonly string[], rows: readonly string[][], order: RowOrder = PER_USER): string {
    const name = dataName(title, this.data)
    this.data[name] = { csv: `${name}.csv`, ...order, content: writeCsv([[...columns], ...rows], ',') }
    return name
  }
}

function commonMultiple(one: number, other: number): number {
  const divisor = (a: number, b: number): number => (b === 0 ? a : divisor(b, a % b))
  return (one * other) / divisor(one, other)
}

/** Whether JMeter reads an empty line as a row. */
function hasEmptyRow(text: string, element: PlanElement): boolean {
  const lines = (looseOf(element).quotes ? text.replace(/"[^"]*(?:"|$)/g, '""') : text).split(/\r\n?|\n/)
  return lines.slice(Number(element.properties.flag('ignoreFirstLine')), -1).includes('')
}

/** Whether another element may read a variable of a data set. */
function isNamedBeside(element: PlanElement, name: string): boolean {
  const names = (one: PlanElement): boolean =>
    (one !== element && one.properties.allText().includes(name)) || one.children.some(names)
  return names(topOf(element))
}

function allowsQuotes({ type, properties }: PlanElement): boolean {
  return type !== 'CSVDataSet' || properties.flag('quotedData')
}

/** Without *Allow quoted data*, JMeter splits the lines at each delimiter and keeps quotes and spaces. */
function looseOf(element: PlanElement, hasQuotes = allowsQuotes(element)): LooseCsv {
  const written = element.properties.text('delimiter') || ','
  const delimiter = Object.hasOwn(DELIMITERS, written) ? DELIMITERS[written]! : written
  return { delimiter, quotes: hasQuotes && canQuoteWith(delimiter) }
}

/** The beginning of a file is one character shorter if it had a byte order mark. */
function isCut({ length }: string, max: number): boolean {
  return length === max || length === max - 1
}
