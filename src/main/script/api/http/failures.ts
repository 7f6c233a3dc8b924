import { english } from '../../../../shared/messages/message.ts'
import type { ErrorKind } from '../../../../shared/errors.ts'
import type { ScriptReply } from '../../host.ts'

/** Thrown for a request that cannot be sent as the script describes it. `code` is the `error_code` of k6. */
export class RequestError extends Error {
  readonly code: number

  constructor(code: number, message: string) {
    super(message)
    this.code = code
  }
}

/** A flaw that k6 notices only when it sends the request, not when it reads the arguments. */
export class SendError extends RequestError {}

export const OTHER_ERROR = 1000
export const INVALID_URL = 1020

/** `error_code` and `error` of k6 for requests without a response. A null text means: use the engine's message. */
const FAILURES: Readonly<Record<ErrorKind, [code: number, text: string | null]>> = {
  dns: [1101, 'lookup: no such host'],
  refused: [1212, 'dial: connection refused'],
  reset: [1220, 'read: connection reset by peer'],
  'connect-timeout': [1211, 'dial: i/o timeout'],
  timeout: [1050, 'request timeout'],
  tls: [1300, null],
  protocol: [OTHER_ERROR, null],
  eof: [OTHER_ERROR, 'EOF'],
  'too-many-files': [1213, null],
  'ports-exhausted': [1213, null],
  check: [OTHER_ERROR, null],
  aborted: [OTHER_ERROR, null],
  script: [OTHER_ERROR, null],
  other: [OTHER_ERROR, null],
}

/** Failures of TLS for which k6 has a code of their own, by the code of Node in their message. */
const CERTIFICATE_CODES: readonly [RegExp, number][] = [
  [/CERT_UNTRUSTED|SELF_SIGNED_CERT|UNABLE_TO_GET_ISSUER_CERT|UNABLE_TO_VERIFY_LEAF_SIGNATURE/, 1310],
  [/HOSTNAME_MISMATCH|CERT_ALTNAME_INVALID/, 1311],
]

/** The `error_code` of a response; 0 without an error. */
export function errorCodeOf(reply: Pick<ScriptReply, 'status' | 'error'>): number {
  if (reply instanceof UnsentReply) return reply.code
  const { error, status } = reply
  if (error === null) return status >= 400 ? 1000 + status : 0
  const known = error.kind === 'tls' ? CERTIFICATE_CODES.find(([code]) => code.test(english(error.message))) : undefined
  return known?.[1] ?? FAILURES[error.kind][0]
}

/** The `error` of a response. Statuses such as 404 have a code, but no text. */
export function errorTextOf({ error }: Pick<ScriptReply, 'error'>): string {
  return error === null ? '' : (FAILURES[error.kind][1] ?? english(error.message))
}

const NO_TIMINGS: ScriptReply['timings'] = {
  blocked: 0,
  lookingUp: 0,
  connecting: 0,
  tlsHandshaking: 0,
  sending: 0,
  waiting: 0,
  receiving: 0,
  duration: 0,
}

/** Stands for the reply to a request that could not be sent. */
export class UnsentReply implements ScriptReply {
  readonly code: number
  readonly hasInvalidArguments: boolean
  readonly status = 0
  readonly statusText = ''
  readonly headers = []
  readonly body = null
  readonly protocol = 'HTTP/1.1'
  readonly error: NonNullable<ScriptReply['error']>
  readonly timings = NO_TIMINGS
  readonly remoteAddress = ''
  readonly remotePort = 0

  constructor(cause: RequestError) {
    const { code, message } = cause
    this.hasInvalidArguments = !(cause instanceof SendError)
    this.code = code
    this.error = { kind: 'other', message }
  }
}
