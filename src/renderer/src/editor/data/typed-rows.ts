import { writeCsv } from '../../../../shared/csv.ts'
import type { Problem } from '../../../../shared/errors.ts'
import { isSecretName } from '../../../../shared/task/secret-names.ts'
import { rewrite } from './attached-files.ts'
import { readFileRow, type DataRow } from './data-form.ts'

/** Adds a data file with one row per virtual user. Returns null, or why the text cannot be used. */
export function addAccounts(data: DataRow[], text: string): Problem | null {
  const taken = data.flatMap(({ name, file }) => [name, file.replace(/\.csv$/i, '')])
  const read = readFileRow('users.csv', new TextEncoder().encode(withOneDelimiter(text)), taken)
  if (!read.ok) return read.problem
  const { name, columns } = read.row
  data.push({
    ...read.row,
    file: `${name}.csv`,
    mode: 'user',
    secret: columns.filter((column) => isSecretName(column)),
  })
  return null
}

/** Rows from a spreadsheet have tabs, while the column names above them were typed with commas. */
function withOneDelimiter(text: string): string {
  return text.replace(/^[^\t\n]*(?=\n.*\t)/, (names) => names.replaceAll(',', '\t'))
}

/** Appends a row to a file that is stored in the task. Returns null, or why that is not possible. */
export function appendRow(file: DataRow, typed: Readonly<Record<string, string>>): Problem | null {
  const cells = file.columns.map((column): [string, string] => [column, typed[column] ?? ''])
  const content = file.content ?? ''
  const lineEnd = content.includes('\r\n') ? '\r\n' : '\n'
  const line =
    file.format === 'csv'
      ? writeCsv([cells.map(([, text]) => text)], file.delimiter ?? ',').replace(/\r?\n$/, '')
      : JSON.stringify(Object.fromEntries(cells))
  return rewrite(file, `${content}${content.endsWith('\n') ? '' : lineEnd}${line}${lineEnd}`)
}
