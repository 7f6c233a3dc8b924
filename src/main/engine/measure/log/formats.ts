import type { ErrorKind } from '../../../../shared/errors.ts'
import { cell } from './csv-cell.ts'
import { K6_CSV, K6_CSV_HEADER, K6_JSON, type MeasurementFormat } from './k6-formats.ts'

/** `resent`: the server closed the connection or refused the stream. The next attempt has a line of its own. */
export type LoggedErrorKind = ErrorKind | 'cancelled' | 'resent'

/** Only the answers of language models have these. In CSV they come last, so that the other columns keep their places. */
const OF_ANSWERS = [
  'first_text_ms',
  'token_gap_ms',
  'text_gap_ms',
  'tokens_per_second',
  'tokens',
  'prompt_tokens',
] as const
const NO_ANSWER = `${','.repeat(OF_ANSWERS.length - 1)}\n`

/** One request as the log shows it, without secrets. Times are ms. Null: does not apply. */
export interface RequestLine extends Partial<Record<(typeof OF_ANSWERS)[number], number | null>> {
  /** ISO 8601, UTC. */
  time: string
  run: string
  scenario: string | null
  user: number | null
  iteration: number | null
  step: string | null
  method: string | null
  url: string
  status: number | null
  total_ms: number
  blocked_ms: number
  dns_ms: number | null
  connect_ms: number | null
  tls_ms: number | null
  waiting_ms: number | null
  receiving_ms: number | null
  bytes_sent: number | null
  bytes_received: number | null
  error_kind: LoggedErrorKind | null
  error: string | null
}

export interface LogFormat {
  /** File extensions that select the format. */
  extensions: readonly string[]
  header: string
  /** Returns whole lines. Line breaks in values must be escaped or replaced. */
  write?: (line: RequestLine, node?: string) => string
  /** Instead of `write`, for a format with a line for each measured value. */
  measurements?: MeasurementFormat
}

export type LogFormatName = 'csv' | 'jsonl' | 'k6-json' | 'k6-csv'

export const LOG_FORMATS: Record<LogFormatName, LogFormat> = {
  csv: {
    extensions: ['csv'],
    header:
      'time,run,scenario,user,iteration,step,method,url,status,total_ms,blocked_ms,dns_ms,connect_ms,tls_ms,' +
      `waiting_ms,receiving_ms,bytes_sent,bytes_received,error_kind,error,${OF_ANSWERS.join(',')}\n`,
    write: csvLine,
  },
  jsonl: { extensions: ['jsonl', 'ndjson', 'json'], header: '', write: jsonLine },
  'k6-json': { extensions: [], header: '', measurements: K6_JSON },
  'k6-csv': { extensions: [], header: K6_CSV_HEADER, measurements: K6_CSV },
}

/** @param hasNodes whether the lines name their node. The formats of k6 have it among their tags. */
export function headerOf(format: LogFormatName, hasNodes: boolean): string {
  const { header, write } = LOG_FORMATS[format]
  return hasNodes && write !== undefined ? header.replace(',error,', ',error,node,') : header
}

function jsonLine(line: RequestLine, node?: string): string {
  const json = JSON.stringify(line)
  return node === undefined ? `${json}\n` : `${json.slice(0, -1)},"node":${JSON.stringify(node)}}\n`
}

/** `join` writes null as an empty cell, and makes one string where `+` would leave forty pieces to collect. */
function csvLine(line: RequestLine, node?: string): string {
  return [
    line.time,
    line.run,
    cell(line.scenario),
    line.user,
    line.iteration,
    cell(line.step),
    cell(line.method),
    cell(line.url),
    line.status,
    decimal(line.total_ms),
    decimal(line.blocked_ms),
    line.dns_ms,
    line.connect_ms,
    line.tls_ms,
    decimal(line.waiting_ms),
    decimal(line.receiving_ms),
    line.bytes_sent,
    line.bytes_received,
    line.error_kind,
    node === undefined ? cell(line.error) : `${cell(line.error)},${cell(node)}`,
    line.tokens === undefined ? NO_ANSWER : `${OF_ANSWERS.map((name) => line[name]).join(',')}\n`,
  ].join(',')
}

/** Made at the first use, because converting so many numbers costs each thread half a megabyte. */
let fractions: string[] | undefined

/** Like `String` for a number with at most three decimals, but faster. */
function decimal(ms: number | null): string {
  if (ms === null) return ''
  const whole = Math.floor(ms)
  fractions ??= Array.from({ length: 1000 }, (_, thousandths) => String(thousandths / 1000).slice(1))
  return whole + fractions[Math.round((ms - whole) * 1000)]!
}
