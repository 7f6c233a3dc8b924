import { isDeepStrictEqual } from 'node:util'
import { parseCsv, writeCsv, type Delimiter } from '../../../shared/csv.ts'
import { MAX_OF_DATA_FILE } from '../../../shared/imports/data-files.ts'
import type { DataSpec } from '../../../shared/task/task.ts'
import { columnsOf, dataName, DELIMITERS, headerIn, type DataSets } from '../common/data-sets.ts'
import type { FilesBeside } from '../common/files-beside.ts'
import type { ImportNotes } from '../common/notes.ts'
import { encodingNamed } from './charset.ts'
import { isOnlyStep } from './element-kinds.ts'
import { elementWith, type PlanElement } from './plan.ts'
import type { PlanValues } from './values.ts'

/** Data files, and other elements that set variables once per iteration. */

/** Limit for the rows of generated numbers, such as one row for each virtual user. */
const MAX_NUMBERS = 1000
/** How much of a file is read to get example values. */
const EXAMPLE_CHARACTERS = 10_000

/** As in JMeter, users start again at the first row if there are too few. */
const PER_USER = { mode: 'user', reuse: true } as const
/** Written out, so that counters go on counting even if a login reads them. */
const PER_ITERATION = { mode: 'sequential' } as const

type RowOrder = typeof PER_USER | typeof PER_ITERATION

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
  readonly #notes: ImportNotes
  readonly #files: FilesBeside
  /** Element → name of its data. */
  readonly #known = new Map<PlanElement, string>()
  /** Files that functions read, by path. */
  readonly #read = new Map<string, PlanElement>()
  /** Thread group → the variable for the numbers of its users. */
  readonly #userNumbers = new Map<GroupSize, string>()
  readonly #headers = new Map<PlanElement, readonly string[]>()

  constructor(values: PlanValues, notes: ImportNotes, files: FilesBeside) {
    this.#values = values
    this.#notes = notes
    this.#files = files
  }

  /** Translates a JMeter variable that an element in scope sets to a task variable. Null if no element sets it. */
  variable(name: string, scope: readonly PlanElement[], size: GroupSize): string | null {
    for (const element of scope) {
      const found = this.#variableOf(name, element, size)
      if (found !== null) return found
    }
    return null
  }

  /** Whether the element is a data set whose file has this column. Unlike {@link variable}, it adds nothing to the task. */
  hasColumn(element: PlanElement, name: string): boolean {
    if (element.type !== 'CSVDataSet') return false
    const columns = namesIn(element.properties.text('variableNames'))
    if (columns.length === 0) return this.#headerOf(element).includes(name)
    return columns.includes(name) && columns.indexOf(name) < this.#widthOf(element)
  }

  /** A column of a file, which `${__CSVRead(users.csv,0)}` reads without a data set. Null if the file cannot be read. */
  column(filename: string, place: number, size: GroupSize): string | null {
    const width = headerIn(this.#files.startOf(filename), ',').length
    if (place >= width || this.#files.startOf(filename) === '') return null
    const names = Array.from({ length: width }, (_, i) => `column${i + 1}`)
    const element = this.#read.get(filename) ?? elementWith('CSVDataSet', { filename, variableNames: names.join(',') })
    this.#read.set(filename, element)
    return this.#variableOf(names[place]!, element, size)
  }

  #variableOf(name: string, element: PlanElement, size: GroupSize): string | null {
    const { type, properties } = element
    switch (type) {
      case 'CSVDataSet':
      case 'RandomCSVDataSetConfig': {
        const columns = namesIn(properties.text('variableNames'))
        const at = columns.indexOf(name)
        // JMeter sets variables without a value in the file to an empty text.
        if (at >= this.#widthOf(element)) {
          this.#values.define(name, '')
          return null
        }
        if (columns.length > 0)
          return at === -1
            ? null
            : this.#columnOf(element, `${this.#fileOf(element, columns, size)}.${columnsOf(columns)[at]}`, at)
        const place = this.#headerOf(element).indexOf(name)
        const column = columnsOf(this.#headerOf(element))[place]
        return place === -1 ? null : this.#columnOf(element, `${this.#fileOf(element, [], size)}.${column}`, place)
      }
      case 'RandomVariableConfig': {
        if (properties.text('variableName').trim() !== name) return null
        const [min, max] = ['minimumValue', 'maximumValue'].map((one) =>
          Math.round(this.#values.number(properties.text(one))),
        ) as [number, number]
        this.#values.defineDrawn(name, this.#randomNumber(element, Math.min(min, max), Math.max(min, max)))
        return `draw.${this.#values.nameOf(name)}`
      }
      case 'CounterConfig': {
        if (properties.text('CounterConfig.name').trim() !== name) return null
        return this.#counterOf(element, size)
      }
      case 'UserParameters': {
        const columns = properties.texts('UserParameters.names').map((one) => one.trim())
        const at = columns.indexOf(name)
        const [first = [], ...others] = properties.rows('UserParameters.thread_values')
        // A single row can contain functions.
        if (at !== -1 && others.length === 0 && this.#values.fixed(first[at] ?? '') === null) {
          this.#values.define(name, first[at]!)
          return null
        }
        return at === -1 ? null : `${this.#parametersOf(element, columns)}.${columnsOf(columns)[at]}`
      }
    }
    return null
  }

  #columnOf(element: PlanElement, variable: string, place: number): string {
    if (!this.examples.has(variable)) {
      const rows = this.#rowsIn(element, this.#textOf(element, EXAMPLE_CHARACTERS))
      if (rows.length > 0) this.examples.set(variable, rows.map((row) => row[place] ?? '').join('\n'))
    }
    return variable
  }

  /** Returns a variable for the virtual user's number, from 1. */
  userNumber(group: GroupSize, isOnce: boolean): string {
    const { users } = group
    if (isOnce || users > MAX_NUMBERS) return 'seq'
    const variable =
      this.#userNumbers.get(group) ?? this.#numbers(`user_of_${users}`, users, (row) => row + 1, PER_USER)
    this.#userNumbers.set(group, variable)
    return variable
  }

  /** Returns a variable for the number of iterations that the virtual user has begun. */
  userIteration({ users, iterations }: GroupSize): string {
    if (users === 1 || iterations > MAX_NUMBERS) return 'seq'
    return this.#numbers(`iteration_of_${users}`, iterations, (row) => Math.floor(row / users) + 1)
  }

  #numbers(title: string, rows: number, numberAt: (row: number) => number, order: RowOrder = PER_ITERATION): string {
    // Thread groups that share data would get different rows of it.
    const name = order === PER_USER ? dataName(title, this.data) : dataName(title, this.data, title)
    const numbers = Array.from({ length: rows }, (_, row) => [String(numberAt(row))])
    this.data[name] ??= { csv: `${name}.csv`, ...order, content: writeCsv([['number'], ...numbers], ',') }
    return `${name}.number`
  }

  /** Translates a counter: to the iteration number if possible, otherwise to data rows that list its values. */
  #counterOf(element: PlanElement, { users, iterations }: GroupSize): string {
    const known = this.#known.get(element)
    if (known !== undefined) return `${known}.number`
    const { properties } = element
    const setting = (name: string, otherwise: number): number =>
      this.#values.number(properties.text(`CounterConfig.${name}`), otherwise)
    const [start, step, end] = [setting('start', 0), setting('incr', 0), setting('end', Infinity)]
    // How many iterations get the same number. With a counter per user, each user gets every number once.
    const repeats = properties.flag('CounterConfig.per_user') ? users : 1
    const numbers = step > 0 ? Math.floor((end - start) / step) + 1 : 1
    const rows = Math.min(iterations, numbers * repeats)
    const [, prefix = '', digits] = /^([^0#.,;%']*)#*(0*)$/.exec(properties.text('CounterConfig.format')) ?? []
    if (
      !isInLoop(element) &&
      start === 1 &&
      step === 1 &&
      repeats === 1 &&
      prefix === '' &&
      !digits &&
      rows === iterations
    )
      return 'seq'
    if (rows < 1 || rows > MAX_NUMBERS || digits === undefined || isInLoop(element)) {
      this.#notes.skip(element.place, 'counter')
      return 'seq'
    }
    const numberAt = (row: number): string =>
      String(start + Math.floor(row / repeats) * step).padStart(digits.length, '0')
    return `${this.#addRows(
      element,
      ['number'],
      Array.from({ length: rows }, (_, row) => [prefix + numberAt(row)]),
    )}.number`
  }

  #fileOf(element: PlanElement, columns: readonly string[], size: GroupSize): string {
    const known = this.#known.get(element)
    if (known !== undefined) return known
    const path = this.#files.dataPath(this.#writtenPath(element), element.place)
    const name = dataName(path, this.data)
    const encoding = encodingOf(element)
    const mode = modeOf(element, size)
    const normalized = this.#normalizedRows(element, columns)
    this.data[name] =
      normalized === null
        ? {
            csv: path,
            ...mode,
            delimiter: this.#delimiterOf(element),
            ...(encoding === undefined ? {} : { encoding }),
            ...this.#columnsFor(element, columns),
          }
        : { csv: path, ...mode, content: writeCsv(normalized, ',') }
    this.#known.set(element, name)
    return name
  }

  /** Names all columns of the file. JMeter ignores unnamed columns and surplus names. */
  #columnsFor(element: PlanElement, names: readonly string[]): { columns?: string[]; header?: boolean } {
    const header = this.#headerOf(element)
    // Each column of a task needs a name.
    if (names.length === 0)
      return header.length > 1 && header.includes('') ? { columns: columnsOf(header), header: true } : {}
    const width = this.#widthOf(element)
    const all = width === Infinity ? names : Array.from({ length: width }, (_, i) => names[i] ?? '')
    return { columns: columnsOf(all), header: element.properties.flag('ignoreFirstLine') }
  }

  /**
   * JMeter reads CSV files with any delimiter and with rows of different lengths, and can take quotes as part of the
   * values. A task cannot. For such a file, this returns a header and the rows as JMeter reads them. It returns null if
   * the file needs no change or is too large.
   */
  #normalizedRows(element: PlanElement, given: readonly string[]): string[][] | null {
    const text = this.#textOf(element, MAX_OF_DATA_FILE)
    const rows = this.#rowsIn(element, text)
    const asTask = parseCsv(text, this.#delimiterOf(element)).rows
    const skipped = given.length === 0 || element.properties.flag('ignoreFirstLine') ? 1 : 0
    // The beginning of a large file is one character shorter if it had a byte order mark.
    const isLarge = text.length >= MAX_OF_DATA_FILE - 1
    const values = rows.slice(skipped, isLarge ? -1 : undefined)
    const isAlike = values.every(
      (row, i) => row.length === asTask[0]?.length && isDeepStrictEqual(row, asTask[skipped + i]),
    )
    if (isLarge && !isAlike) this.#notes.skip(element.place, 'large-data')
    if (isLarge || isAlike) return null
    const names = given.length > 0 ? given : this.#headerOf(element)
    return [columnsOf(names), ...values.map((row) => names.map((_, i) => row[i] ?? ''))]
  }

  #textOf(element: PlanElement, max?: number): string {
    return this.#files.startOf(this.#writtenPath(element), max, encodingOf(element))
  }

  /** Without *Allow quoted data*, JMeter splits the lines at each delimiter and keeps quotes and spaces. */
  #rowsIn(element: PlanElement, text: string, hasQuotes = allowsQuotes(element)): string[][] {
    const unusual = unusualDelimiter(element)
    if (unusual === null && hasQuotes) return parseCsv(text, this.#delimiterOf(element)).rows
    const delimiter = unusual ?? this.#delimiterOf(element)
    const rows = text.split(/[\r\n]+/).map((line) => line.split(delimiter))
    return rows.filter((row) => row.some((cell) => cell.trim() !== ''))
  }

  /** The format is a prefix followed by zeros, which give the minimum number of digits. */
  #randomNumber(element: PlanElement, min: number, max: number): string {
    const format = element.properties.text('outputFormat').trim()
    const [, prefix = '', zeros] = /^([^0#.,;%'\d]*)#*(0+)$/.exec(format) ?? []
    if (format !== '' && (zeros === undefined || (min < 0 && zeros !== '0')))
      this.#notes.skip(element.place, 'number-format')
    return `${prefix}{{int ${min < 0 ? min : String(min).padStart(zeros?.length ?? 0, '0')} ${max}}}`
  }

  /** The delimiter for the task. If the plan's delimiter is unsupported, picks one that is not in the file. */
  #delimiterOf(element: PlanElement): Delimiter {
    const known = DELIMITERS[element.properties.text('delimiter') || ',']
    if (known !== undefined) return known
    const text = this.#files.startOf(this.#writtenPath(element))
    return [',', '\t', '|', ';'].find((sign): sign is Delimiter => !text.includes(sign)) ?? ','
  }

  #writtenPath({ properties }: PlanElement): string {
    return this.#values.fixed(properties.text('filename'))?.trim() ?? ''
  }

  /** The values in the first row of a file, or `['']` if it cannot be read. */
  #headerOf(element: PlanElement): readonly string[] {
    const known = this.#headers.get(element)
    if (known !== undefined) return known
    // JMeter removes the quotes around column names, even without *Allow quoted data*.
    const isHeader = namesIn(element.properties.text('variableNames')).length === 0
    const [first = ['']] = this.#rowsIn(element, this.#textOf(element), isHeader || allowsQuotes(element))
    const header = first.map((one) => one.trim())
    this.#headers.set(element, header)
    return header
  }

  /** The number of values in a row; Infinity if the file cannot be read. */
  #widthOf(element: PlanElement): number {
    const header = this.#headerOf(element)
    return header.length === 1 && header[0] === '' ? Infinity : header.length
  }

  #parametersOf(element: PlanElement, columns: readonly string[]): string {
    const users = element.properties
      .rows('UserParameters.thread_values')
      .map((row) => row.map((one) => this.#values.fixed(one) ?? one))
    return this.#known.get(element) ?? this.#addRows(element, columnsOf(columns), users, PER_USER)
  }

  /** Adds data rows that are written in the plan instead of a file. */
  #addRows(
    element: PlanElement,
    columns: readonly string[],
    rows: readonly string[][],
    order: RowOrder = PER_ITERATION,
  ): string {
    const name = dataName(element.name, this.data)
    this.data[name] = { csv: `${name}.csv`, ...order, content: writeCsv([[...columns], ...rows], ',') }
    this.#known.set(element, name)
    return name
  }
}

/** Without a mode, a file that a login reads has a row per user, and any other a row per iteration. */
function modeOf({ properties, parent }: PlanElement, { isOneLoop }: GroupSize): Partial<DataSpec> {
  if (properties.flag('randomOrder')) return { mode: 'random' }
  // A data set outside the only loop is read once by each user.
  if (isOneLoop === true && /(?:ThreadGroup|TestPlan)$/.test(parent?.type ?? '')) return PER_USER
  return !properties.flag('recycle', true) && properties.flag('stopThread') ? { mode: 'unique' } : {}
}

/** Whether the element is in a loop within an iteration. A counter there increases with each repetition. */
function isInLoop({ parent }: PlanElement): boolean {
  if (parent === null) return false
  return (/^(?:Loop|While|Foreach)Controller$/.test(parent.type) && !isOnlyStep(parent)) || isInLoop(parent)
}

/** The *File encoding* of a data set. Undefined if it is UTF-8 or unknown; the encoding is then detected. */
function encodingOf({ properties }: PlanElement): DataSpec['encoding'] {
  const encoding = encodingNamed(properties.text('fileEncoding'))
  return encoding === 'utf-8' ? undefined : encoding
}

function allowsQuotes({ type, properties }: PlanElement): boolean {
  return type !== 'CSVDataSet' || properties.flag('quotedData')
}

/** Returns the delimiter of a *CSV Data Set* if tasks do not support it, such as `:`. Otherwise returns null. */
function unusualDelimiter({ properties }: PlanElement): string | null {
  const delimiter = properties.text('delimiter') || ','
  return Object.hasOwn(DELIMITERS, delimiter) ? null : delimiter
}

function namesIn(written: string): string[] {
  return written.trim() === '' ? [] : written.split(',').map((one) => one.trim())
}
