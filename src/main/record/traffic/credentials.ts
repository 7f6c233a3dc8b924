import { detectDelimiter, filledWidth, parseCsv } from '../../../shared/csv.ts'
import { AppError } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/imports.ts'
import { lineAt } from '../../../shared/text-encoding.ts'

export interface Credentials {
  name: string
  password: string
}

/** The value of the header `Authorization` for HTTP Basic (RFC 7617). */
export function basicHeader({ name, password }: Credentials): string {
  return `Basic ${Buffer.from(`${name}:${password}`, 'utf8').toString('base64')}`
}

/** The credentials in an `Authorization` header; null if it is not HTTP Basic. */
export function basicLogin(header: string): Credentials | null {
  const encoded = /^Basic (.+)$/.exec(header)?.[1] ?? ''
  const [, name, password] = /^([^:]+):(.+)$/s.exec(Buffer.from(encoded, 'base64').toString()) ?? []
  return name === undefined || password === undefined ? null : { name, password }
}

const NAME_COLUMN = /^(?:(?:user|login)?[ _]?name|user|login|account|e-?mail|用户名|账号)$/i
const PASSWORD_COLUMN = /^(?:pass(?:word|wd)?|pwd?|密码)$/i

/**
 * Reads a name and a password from each line of CSV or of cells from a spreadsheet. With a header, there can be more
 * columns. Throws AppError `bad-input`, which names the line but not its content.
 */
export function readAccounts(text: string): Credentials[] {
  const { rows, starts, unclosed } = parseCsv(text, detectDelimiter(text))
  const invalid = (at: number): AppError =>
    new AppError('bad-input', msg('record.accountInvalid', { line: lineAt(text, at) }), {
      hint: msg('record.accountExample'),
    })
  if (unclosed >= 0) throw invalid(unclosed)
  const [first = []] = rows
  const named = [NAME_COLUMN, PASSWORD_COLUMN].map((column) => first.findIndex((cell) => column.test(cell)))
  const hasHeader = !named.includes(-1)
  return rows.flatMap((row, i) => {
    if (hasHeader && i === 0) return []
    const [name = '', password = ''] = hasHeader ? named.map((column) => row[column]) : row
    if (name === '' || password === '' || filledWidth(row) > (hasHeader ? first.length : 2)) throw invalid(starts[i]!)
    return [{ name, password }]
  })
}
