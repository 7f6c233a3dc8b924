import { msg } from '../../../../shared/messages/en/lanes.ts'
import type { Text } from '../../../../shared/messages/message.ts'
import { RPC_ERRORS, type RpcError } from '../../../../shared/task/expressions/json-rpc.ts'
import { fields, first, isFilled, type Fields } from './event-fields.ts'
import { failedEndIn } from './model-formats.ts'

/** Finds the errors that servers report in the JSON of a successful response. */

const MAX_REASON = 200

/**
 * The error in an event of a stream, or in the JSON that came in place of the stream.
 * @param data the text of `json`. @param isError the event has the name `error`.
 */
export function errorInEvent(
  json: unknown,
  data: string,
  isError: boolean,
  rpcErrors: readonly RpcError[] = RPC_ERRORS,
): Text | null {
  // Gemini puts its error into a list.
  const event = Array.isArray(json) && json.length === 1 ? first(json) : fields(json)
  if ('jsonrpc' in event || 'jsonrpc' in first(json)) return rpcErrorIn(json, rpcErrors)
  if (isError || reportsError(event)) {
    const error = event['error'] ?? fields(event['response'])['error']
    return msg('streamFailure.error', { reason: reasonOf(fields(error)['message'], error, event['message'], data) })
  }
  const reason = failedEndIn(event)
  return reason === null ? null : msg('streamFailure.givenUp', { reason: reasonOf(reason) })
}

/** The first error in a response of JSON-RPC, or in a batch of them. @param kinds those that count. */
export function rpcErrorIn(json: unknown, kinds: readonly RpcError[]): Text | null {
  for (const { error, result } of (Array.isArray(json) ? json : [json]).map(fields)) {
    if (isFilled(error) && kinds.includes('error')) {
      const { code, message } = fields(error)
      const reason = reasonOf(message, error)
      return msg('rpcFailure.error', { reason: typeof code === 'number' ? `${code} ${reason}`.trim() : reason })
    }
    const { isError, content } = fields(result)
    if (isError === true && kinds.includes('isError'))
      return msg('rpcFailure.tool', { reason: reasonOf(first(content)['text'], 'isError') })
  }
  return null
}

/** An `error` among other data, as in a stream of log lines or jobs, is content and not a failure of the stream. */
function reportsError(event: Fields): boolean {
  const { type, object, error, choices } = event
  if (type === 'error' || type === 'response.failed' || object === 'error') return true
  return isFilled(error) && (choices !== undefined || Object.keys(event).every((key) => key.startsWith('error')))
}

/**
 * The first text among the values, as one short line. Long words with digits are left out: they may be secrets, and ids
 * of requests would make each error different.
 */
function reasonOf(...values: unknown[]): string {
  const reason = values.find((one) => typeof one === 'string') ?? ''
  const line = reason.replace(/[\w+/=.-]{16,}/g, (word) => (/\d/.test(word) ? '…' : word)).replace(/[\s\p{Cc}]+/gu, ' ')
  return line.length <= MAX_REASON
    ? line
    : line
        .slice(0, MAX_REASON)
        .replace(/[!-~]*$/, '…')
        .toWellFormed()
}
