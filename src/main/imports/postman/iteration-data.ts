import { parseCsv, type Delimiter } from '../../../shared/csv.ts'
import { AppError } from '../../../shared/errors.ts'
import { MAX_OF_DATA_FILE, rowsFormatOf, type FileBeside } from '../../../shared/imports/data-files.ts'
import { msg } from '../../../shared/messages/en/imports.ts'
import { readDataText } from '../../../shared/task/data/data-text.ts'
import { isSecretVariable } from '../../../shared/task/secret-names.ts'
import { encodingError, UNREADABLE } from '../../../shared/text-encoding.ts'
import { columnsOf, dataName, type DataSets } from '../common/data-sets.ts'
import { isJson, record, type Foreign } from '../common/foreign.ts'
import type { DeclaredVariables } from './declared.ts'

const SAMPLE_CHARACTERS = 65_536

/** The command line passes the first rows of any data file as JSON lines. */
type DataStandIn = FileBeside & { isOfCsv?: boolean; shortened?: string[] }

/**
 * The rows at the start of a data file, which show what its columns hold. `shortened` has the columns with a number
 * that loses characters when it is read, such as `007`.
 * @param delimiter null for JSON lines.
 * @param written the start of the file itself, with the quotes that `content` has lost.
 */
export function firstRows(
  content: string,
  delimiter: Delimiter | null,
  written: string,
  asText = false,
): { rows: Foreign[]; shortened: string[] } {
  const start = content.slice(0, SAMPLE_CHARACTERS)
  if (delimiter === null) {
    const lines = start.split('\n').filter(isJson)
    return { rows: lines.map((line) => record(JSON.parse(line))), shortened: [] }
  }
  const [names = [], ...rows] = parseCsv(start, delimiter).rows
  // As in newman, a number in quotes is a text. Here that is decided for the whole column.
  const quoted = new Set(written.slice(0, 2 * SAMPLE_CHARACTERS).match(/(?<=")[-+.\d]+(?=")/g))
  const isText = names.map((_, i) => {
    const numbers = rows.map((row) => row[i] ?? '').filter(isNumberText)
    return (
      numbers.every((one) => quoted.has(one)) || numbers.some((one) => quoted.has(one) && String(Number(one)) !== one)
    )
  })
  const cell = (value = '', i: number): unknown =>
    !asText && !isText[i] && isNumberText(value) ? Number(value) : value
  const columns = columnsOf(names)
  return {
    rows: rows.map((row) => Object.fromEntries(columns.map((name, i) => [name, cell(row[i], i)]))),
    shortened: columns.filter((_, i) => rows.some((row) => String(cell(row[i], i)) !== (row[i] ?? ''))),
  }
}

export function isNumberText(value: string): boolean {
  return value.trim() !== '' && Number.isFinite(Number(value))
}

/**
 * Makes the columns of a data file available as variables, as the collection runner of Postman does. Each iteration gets
 * the next row. Returns the data of the task. Throws AppError `bad-input` if the file cannot be read.
 * @param readsNumbers false if all cells of CSV are texts.
 */
export function declareData(
  file: DataStandIn | undefined,
  declared: DeclaredVariables,
  readsNumbers = true,
): { data?: DataSets } {
  if (file === undefined) return {}
  const format = rowsFormatOf(file.name)
  // Only the beginning of a large file is available, so drop the last line, which may be incomplete.
  const text = file.text.length < MAX_OF_DATA_FILE ? file.text : file.text.slice(0, file.text.lastIndexOf('\n'))
  // newman removes the spaces around values.
  const layout = format === 'csv' && /(?:^|[,;|])[ \t]|[ \t](?:[,;|]|$)/m.test(text) ? { trim: true } : {}
  const read = readDataText(format, text, file.name, layout)
  if (!read.ok)
    throw new AppError('bad-input', msg('postman.dataInvalid', { name: file.name }), { problems: read.problems })
  // The encoding can be chosen later, but the names of the columns are needed now.
  if (file.base64 !== undefined && read.columns.join().includes(UNREADABLE)) throw encodingError(file.name, 'utf-8', 1)
  const name = dataName(file.name, {})
  const { rows, shortened } = firstRows(read.content, read.delimiter, text)
  const sample = (value: unknown): unknown =>
    !readsNumbers && (file.isOfCsv ?? format === 'csv') ? String(value) : value
  declared.data = {
    name,
    samples: new Map(read.columns.map((column) => [column, rows.map((row) => sample(row[column]))])),
    shortened: readsNumbers ? (file.shortened ?? shortened) : [],
  }
  const secret = read.columns.filter((column) => isSecretVariable(column))
  return { data: { [name]: { [format]: file.name, ...layout, ...(secret.length === 0 ? {} : { secret }) } } }
}
