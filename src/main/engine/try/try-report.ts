import { texts, type Text } from '../../../shared/messages/message.ts'
import { msg } from '../../../shared/messages/en/engine.ts'
import { msg as expressionMsg } from '../../../shared/messages/en/expressions.ts'
import type { TryResult, TryStep } from '../../../shared/contract/contract.ts'
import { examinesBody, formatCheck, isAnswerTime } from '../../../shared/task/expressions/check.ts'
import type { Check } from '../../../shared/task/expressions/check.ts'
import type { JsonPath } from '../../../shared/task/expressions/json-path.ts'
import { grpcStatusText } from '../../../shared/task/protocol.ts'
import { compileSelector } from '../../content/selectors.ts'
import { JsonReader } from '../json/json-reader.ts'
import { answerFigureOf, Checks, sizeOf } from '../measure/checks.ts'
import type { Exchange } from '../measure/checks.ts'
import { headerValues } from '../transport/common/response-head.ts'
import { SEARCHED_BODY_BYTES } from '../transport/common/response-collector.ts'
import { withBodyLimit } from '../measure/unread-body.ts'

/** Formats the result of a single exchange for the user. */

/** Limit of the body shown, bytes. */
export const SHOWN_BODY_BYTES = 65_536
/** Limit of an HTML page that is read for its text, bytes. Why a form was refused is often far down. */
export const PAGE_BYTES: number = SEARCHED_BODY_BYTES
/** Limit of the text shown for a check, characters. */
const SHOWN_ACTUAL = 120

/** The fields of a result that has no single response to describe. */
export const NO_RESPONSE: Omit<TryResult, 'lane' | 'ok'> = {
  status: null,
  head: '',
  body: '',
  bodyBytes: 0,
  truncated: false,
  timings: { dnsMs: null, connectMs: null, tlsMs: null, firstByteMs: null, totalMs: 0 },
  checks: [],
  error: null,
}

/** The fields of a result that describe the last of its steps. */
export function lastResponse(steps: readonly TryStep[]): typeof NO_RESPONSE {
  const last = steps.at(-1)
  if (last === undefined) return NO_RESPONSE
  const { status, head, body, bodyBytes, truncated, timings, checks, error, sent, page, values, grpcStatus } = last
  return {
    status,
    head,
    body,
    bodyBytes,
    truncated,
    timings,
    checks,
    error,
    ...(grpcStatus && { grpcStatus }),
    ...(last.answer && { answer: last.answer }),
    ...(sent && { sent }),
    ...(page && { page }),
    ...(values && { values }),
  }
}

/** Sums the durations of a connection phase, such as TLS, over several connections. Ignores NaN. */
export function added(sum: number | null, ms: number): number | null {
  return Number.isNaN(ms) ? sum : (sum ?? 0) + ms
}

/**
 * The figures of a model's answer, or the status of a gRPC call. That is without the text of the server, which is in the
 * head and can contain secrets.
 */
export function shownOutcome(exchange: Exchange | null): Pick<TryResult, 'grpcStatus' | 'answer'> {
  if (exchange?.answer != null) return { answer: exchange.answer }
  return exchange?.grpc == null ? {} : { grpcStatus: grpcStatusText(exchange.grpc.code) }
}

type ShownBody = Pick<TryResult, 'body' | 'bodyBytes' | 'truncated' | 'longBody'>

export function shownResponseBody(exchange: Exchange | null): ShownBody {
  if (exchange?.head == null || exchange.body === null) return { body: '', bodyBytes: 0, truncated: false }
  const { body } = exchange
  const shown = shownBody(exchange.head.toString('latin1'), body, exchange.unread != null)
  if (!shown.truncated) return shown
  return { ...shown, bodyBytes: Math.max(body.length, exchange.bytesReceived - exchange.head.length) }
}

/** @param bytes in UTF-8. @param isCut the response had more. */
export function shownBody(head: string, bytes: Buffer, isCut = false): ShownBody {
  const truncated = bytes.length > SHOWN_BODY_BYTES
  const shown = { body: bytes.toString('utf8', 0, SHOWN_BODY_BYTES), bodyBytes: bytes.length, truncated }
  if (!truncated || !isPage(head, shown.body)) return shown
  const longBody = { body: bytes.toString('utf8', 0, PAGE_BYTES), truncated: isCut || bytes.length > PAGE_BYTES }
  return { ...shown, longBody }
}

/** Whether a response is HTML. Some servers give that type to JSON and plain text too, and some name no type. */
export function isPage(head: string, body: string): boolean {
  const type = contentTypeIn(head)
  if (type === '') return /^\s*<(?:!doctype html|html)/i.test(body)
  return /^(?:text\/html|application\/xhtml\+xml)/i.test(type) && !/^\s*[[{]/.test(body) && /<[!a-z]/i.test(body)
}

export function contentTypeIn(head: string): string {
  return /\ncontent-type:[ \t]*([^\r\n]*)/i.exec(head)?.[1] ?? ''
}

/** Returns the result of each check, with the value it found. @param filled see {@link Checks.filled}. */
export function judgeChecks(
  checks: Check[],
  exchange: Exchange,
  filled: readonly (Check | null)[] = checks,
): TryResult['checks'] {
  return filled.map((check, i) => {
    const expression = formatCheck(checks[i]!)
    if (check === null) return { expression, ok: false, actual: '' }
    const ok = new Checks([check]).judge(exchange, new Float64Array(1), new Float64Array(1)) === null
    const found = actualOf(check, exchange)
    const failsOnBody = !ok && examinesBody(check)
    return { expression, ok, ...texts({ actual: failsOnBody ? withBodyLimit(found, exchange) : found }) }
  })
}

function actualOf(check: Check, exchange: Exchange): Text {
  const { status, head, body, responseTimeMs } = exchange
  switch (check.subject) {
    case 'status':
      return String(status)
    case 'duration':
      return `${responseTimeMs.toFixed(1)} ms`
    case 'stream': {
      const value = answerFigureOf(exchange, check.figure)
      return value === null ? '' : `${Number(value.toFixed(1))}${isAnswerTime(check.figure) ? ' ms' : ''}`
    }
    case 'size':
      return msg('value.bytes', { count: sizeOf(exchange) })
    case 'grpc-status':
      return exchange.grpc?.text ?? ''
    case 'header':
      return headerValues(head?.toString('latin1') ?? '', check.name.toLowerCase())
        .join(', ')
        .slice(0, SHOWN_ACTUAL)
    case 'json':
      return foundIn(body, check.path)
    case 'markup':
      return (
        compileSelector(check.selector, 'checks')(exchange)?.values.join(', ').slice(0, SHOWN_ACTUAL) ??
        expressionMsg('selector.noMarkup')
      )
    case 'body':
      return body?.toString('utf8', 0, SHOWN_ACTUAL * 4).slice(0, SHOWN_ACTUAL) ?? ''
  }
}

/** The values at a path, as JSON. They are read in the same way as for the check. */
function foundIn(body: Buffer | null, path: JsonPath): string {
  const json = new JsonReader()
  const place = json.add(path)
  const values = json.values(body, place)
  if (body === null || values === null) return 'no JSON'
  return values
    .slice(0, SHOWN_ACTUAL)
    .map((value, index) => (typeof value === 'string' ? JSON.stringify(value) : json.textOf(body, place, value, index)))
    .join(', ')
    .slice(0, SHOWN_ACTUAL)
}
