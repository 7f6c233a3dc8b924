import { msg } from '../../messages/en/task.ts'
import type { Text } from '../../messages/message.ts'
import { didYouMean, show } from '../../suggest.ts'

/**
 * Formats of dates, always in UTC: `iso`, `s` and `ms` since 1970, or a pattern such as `yyyy-MM-dd HH:mm`. Letters
 * other than T and Z are fields; text in single quotes is kept.
 */
export type DateFormatter = (ms: number) => string

export type ParsedDateFormat = { ok: true; format: DateFormatter } | { ok: false; message: Text; hint: Text }

const MONTHS = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec']
const DAYS = ['Sun', 'Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat']

/** The pattern fields. Each function reads its field from an ISO date such as `2026-01-31T12:00:00.000Z`. */
const FIELDS: Readonly<Record<string, (iso: string) => string>> = {
  yyyy: (iso) => iso.slice(0, 4),
  yy: (iso) => iso.slice(2, 4),
  MMM: (iso) => MONTHS[Number(iso.slice(5, 7)) - 1]!,
  MM: (iso) => iso.slice(5, 7),
  M: (iso) => String(Number(iso.slice(5, 7))),
  dd: (iso) => iso.slice(8, 10),
  d: (iso) => String(Number(iso.slice(8, 10))),
  EEE: (iso) => DAYS[new Date(iso).getUTCDay()]!,
  HH: (iso) => iso.slice(11, 13),
  mm: (iso) => iso.slice(14, 16),
  ss: (iso) => iso.slice(17, 19),
  SSS: (iso) => iso.slice(20, 23),
}
const PIECE = /'([^']*)'|([A-Za-z])\2*|[^A-Za-z']+/y

export function parseDateFormat(text: string): ParsedDateFormat {
  if (text === 'iso') return { ok: true, format: (ms) => new Date(ms).toISOString() }
  if (text === 'ms') return { ok: true, format: String }
  if (text === 's') return { ok: true, format: (ms) => String(Math.floor(ms / 1000)) }
  const pieces: (string | ((iso: string) => string))[] = []
  for (let at = 0; at < text.length; at = PIECE.lastIndex) {
    PIECE.lastIndex = at
    const match = PIECE.exec(text)
    if (match === null)
      return {
        ok: false,
        message: msg('date.quotesOpen', { format: show(text), position: at + 1 }),
        hint: msg('date.example'),
      }
    const [piece, quoted, letter] = match
    if (letter === undefined || piece === 'T' || piece === 'Z') pieces.push(quoted ?? piece)
    else if (Object.hasOwn(FIELDS, piece)) pieces.push(FIELDS[piece]!)
    else
      return {
        ok: false,
        message: msg('date.fieldUnknown', { format: show(text), field: piece, position: at + 1 }),
        hint: didYouMean(piece, Object.keys(FIELDS)),
      }
  }
  return {
    ok: true,
    format: (ms) => {
      const iso = new Date(ms).toISOString()
      let date = ''
      for (const piece of pieces) date += typeof piece === 'string' ? piece : piece(iso)
      return date
    },
  }
}
