import { hasStepCode } from '../code.ts'
import type { RequestSpec } from '../task.ts'
import type { Workload } from '../workload.ts'
import { formatJsonPath } from './json-path.ts'
import type { Check } from './check.ts'

/** How a response of JSON-RPC reports a failure: by its `error`, or for a tool of MCP by `result.isError`. */
export const RPC_ERRORS = ['error', 'isError'] as const

export type RpcError = (typeof RPC_ERRORS)[number]

/**
 * Whether the request may be a call of JSON-RPC whose response is read as a whole. Streams look at each of their events.
 * @param task has the code and the values that can make the message.
 */
export function isRpcCall({ body, send, stream }: RequestSpec, task?: Workload): boolean {
  if (stream !== undefined) return false
  const message = body ?? send ?? ''
  if (/"jsonrpc"\s*:/.test(message)) return true
  if (task === undefined || !(hasStepCode(task) || message.trimStart().startsWith('{{'))) return false
  return mentions.getOrInsertComputed(task, () => JSON.stringify(task).includes('jsonrpc'))
}

const mentions = new WeakMap<Workload, boolean>()

/** The kinds of errors that fail a request. A check that names one decides about it, as it does for a status. */
export function failingRpcErrors(checks: readonly Check[]): RpcError[] {
  const named = checks.flatMap(wordsAccepting)
  return RPC_ERRORS.filter((kind) => !named.includes(kind))
}

/** A text that must be absent accepts no error, and an `error` within the result is another field. */
function wordsAccepting(check: Check): string[] {
  if (check.subject === 'body') return /^(?:not|!)/.test(check.operator) ? [] : check.text.split(/\W+/)
  const words = check.subject === 'json' ? formatJsonPath(check.path).split(/\W+/) : []
  return words.includes('result') ? words.filter((word) => word !== 'error') : words
}
