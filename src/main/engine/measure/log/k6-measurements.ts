import { cached } from '../../../../shared/cached.ts'
import { errorCodeOf, errorTextOf } from '../../../script/api/http/failures.ts'
import type { ScriptMetric } from '../../../script/host.ts'
import type { RequestLine } from './formats.ts'
import type { Measurement, Tags } from './k6-formats.ts'

const TYPES: [RegExp, ScriptMetric['type']][] = [
  [/^(checks|http_req_failed)$/, 'rate'],
  [/^vus/, 'gauge'],
  [/^data_|s$/, 'counter'],
]

/** One of the metrics of k6 that the log itself writes. */
export const builtInMetric: (name: string) => ScriptMetric = cached((name) => {
  const type = TYPES.find(([pattern]) => pattern.test(name))?.[1] ?? 'trend'
  return { name, type, isTime: type === 'trend' }
})

export function builtInValues(values: Record<string, number>): Measurement['values'] {
  return Object.entries(values).map(([name, value]) => [builtInMetric(name), value])
}

/**
 * The metrics of k6 for a request. Null if it has no result.
 * @param ofScript the tags that a script has given it; null for other tasks.
 */
export function measurementOf(line: RequestLine, ofScript: Tags | null): Omit<Measurement, 'time'> | null {
  const { error_kind: kind, waiting_ms: waiting } = line
  if (kind === 'cancelled' || kind === 'resent') return null
  const status = line.status ?? 0
  const error = status === 0 && kind !== null ? { kind, message: line.error ?? '' } : null
  const code = errorCodeOf({ status, error })
  const name = (ofScript === null ? line.step : ofScript['name']) ?? line.url
  const tags: Tags = {
    ...(error !== null && { error: errorTextOf({ error }) }),
    ...(code !== 0 && { error_code: String(code) }),
    expected_response: String(kind === null),
    ...(line.method !== null && { method: line.method }),
    name,
    status: String(status),
    // As in k6, a name also replaces the URL.
    url: ofScript === null ? line.url : name,
    ...(ofScript ?? { group: '', scenario: line.scenario ?? 'default' }),
  }
  const values = builtInValues({
    http_reqs: 1,
    http_req_duration: waiting !== null || kind?.endsWith('timeout') === true ? line.total_ms : 0,
    http_req_blocked: line.blocked_ms,
    http_req_connecting: line.connect_ms ?? 0,
    http_req_tls_handshaking: line.tls_ms ?? 0,
    http_req_sending: 0,
    http_req_waiting: waiting ?? 0,
    http_req_receiving: line.receiving_ms ?? 0,
    http_req_failed: kind === null ? 0 : 1,
    // A script reports them with its iteration.
    ...(ofScript === null && { data_sent: line.bytes_sent ?? 0, data_received: line.bytes_received ?? 0 }),
  })
  return { values, tags }
}
