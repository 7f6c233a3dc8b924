import { type Text, messageOfField } from '../../../../shared/messages/message.ts'
import { msg } from '../../../../shared/messages/en/lanes.ts'
import { type ErrorKind, TranslatableError } from '../../../../shared/errors.ts'

/** A failure as it is counted. Messages contain no ports, addresses or times, so that a run has few different ones. */
export interface Failure {
  kind: ErrorKind
  message: Text
  /** The server has closed a WebSocket on purpose, and has named no fault. */
  isOrderly?: boolean
}

const BY_CODE: Record<string, [ErrorKind, Text]> = {
  ENOTFOUND: ['dns', msg('socket.hostNotFound')],
  EAI_AGAIN: ['dns', msg('socket.lookupTemporary')],
  EAI_FAIL: ['dns', msg('socket.lookupFailed')],
  EAI_NODATA: ['dns', msg('socket.noAddress')],
  EAI_NONAME: ['dns', msg('socket.hostNotFound')],
  ENODATA: ['dns', msg('socket.noAddress')],
  ECONNREFUSED: ['refused', msg('socket.refused')],
  ECONNRESET: ['reset', msg('socket.reset')],
  EPIPE: ['reset', msg('socket.closedWhileSending')],
  ECONNABORTED: ['reset', msg('socket.aborted')],
  EMFILE: ['too-many-files', msg('socket.noDescriptors')],
  ENFILE: ['too-many-files', msg('socket.machineDescriptors')],
  EADDRNOTAVAIL: ['ports-exhausted', msg('socket.noPort')],
  EADDRINUSE: ['ports-exhausted', msg('socket.noPort')],
  // Windows reports a lack of local ports with this code (Microsoft KB 196271).
  ENOBUFS: ['ports-exhausted', msg('socket.noBuffers')],
  // Since macOS 15, also if the user has not allowed the program to use the local network.
  EHOSTUNREACH: ['other', msg(process.platform === 'darwin' ? 'socket.noRouteOnMac' : 'socket.noRouteToHost')],
  ENETUNREACH: ['other', msg('socket.noRouteToNetwork')],
  EPROTO: ['tls', msg('socket.tls')],
  CERT_HAS_EXPIRED: ['tls', msg('certificate.expired')],
  CERT_NOT_YET_VALID: ['tls', msg('certificate.notYetValid')],
  CERT_REVOKED: ['tls', msg('certificate.revoked')],
  CERT_UNTRUSTED: ['tls', msg('certificate.notTrusted')],
  DEPTH_ZERO_SELF_SIGNED_CERT: ['tls', msg('certificate.selfSigned')],
  SELF_SIGNED_CERT_IN_CHAIN: ['tls', msg('certificate.unknownRoot')],
  UNABLE_TO_GET_ISSUER_CERT: ['tls', msg('certificate.unknownIssuer')],
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: ['tls', msg('certificate.unknownIssuer')],
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: ['tls', msg('certificate.unknownIssuer')],
  HOSTNAME_MISMATCH: ['tls', msg('certificate.otherHost')],
  ERR_TLS_CERT_ALTNAME_INVALID: ['tls', msg('certificate.otherHost')],
  // Node's code for all other reasons to refuse a certificate.
  UNSPECIFIED: ['tls', msg('certificate.unacceptable')],
  ERR_SSL_WRONG_VERSION_NUMBER: ['tls', msg('socket.noTls')],
}

/** Created once, because a target that is down causes the same failure for every request. */
const FAILURES = new Map(
  Object.entries(BY_CODE).map(([code, [kind, problem]]): [string, Failure] => [
    code,
    { kind, message: msg('socket.known', { problem, code }) },
  ]),
)

/** Common reasons why a handshake fails. Only the end of a code is matched: the rest depends on the TLS library. */
const HANDSHAKE_PROBLEMS: readonly [code: RegExp, problem: Text][] = [
  [/(ALERT_PROTOCOL_VERSION|UNSUPPORTED_PROTOCOL)$/, msg('handshake.version')],
  [/ALERT_CERTIFICATE_REQUIRED$/, msg('handshake.needsCertificate')],
  [/ALERT_(UNKNOWN_CA|(BAD|UNSUPPORTED)_CERTIFICATE|CERTIFICATE_\w+)$/, msg('handshake.certificateRefused')],
  [/ALERT_HANDSHAKE_FAILURE$/, msg('handshake.refused')],
  [/UNRECOGNIZED_NAME$/, msg('handshake.name')],
  [/NO_APPLICATION_PROTOCOL$/, msg('handshake.protocol')],
]

const TLS_CODE =
  /^(ERR_SSL|ERR_TLS|CERT_|CRL_|UNABLE_TO_|SELF_SIGNED|DEPTH_ZERO|INVALID_CA|INVALID_PURPOSE|PATH_LENGTH|ERROR_IN_C)/

/**
 * Describes an error of a socket or a name lookup. @param connecting the connection (with TLS) was not established yet.
 */
export function describeSocketError(error: NodeJS.ErrnoException, connecting: boolean): Failure {
  const code = error.code ?? 'UNKNOWN'
  if (code === 'ETIMEDOUT') return { kind: connecting ? 'connect-timeout' : 'timeout', message: msg('socket.timedOut') }
  if (code === 'ECONNRESET' && connecting) return { kind: 'reset', message: msg('socket.resetConnecting') }
  if (error.syscall === 'bind' && (code === 'EINVAL' || code === 'EADDRNOTAVAIL'))
    return { kind: 'other', message: msg('socket.known', { problem: msg('socket.localIp'), code }) }
  const known = FAILURES.get(code)
  if (known !== undefined) return known
  if (!TLS_CODE.test(code)) return { kind: 'other', message: msg('socket.code', { code }) }
  const problem = HANDSHAKE_PROBLEMS.find(([pattern]) => pattern.test(code))?.[1]
  return { kind: 'tls', message: problem ? msg('socket.known', { problem, code }) : msg('socket.tlsCode', { code }) }
}

/** Appends the reason that a server gave for closing a connection, if there is one. */
export function withServerReason(closed: Text, reason: string): Text {
  const words = reason.replace(/[\s\p{Cc}]+/gu, ' ').trim()
  // This message is not only for WebSockets. It keeps its key because stored results contain it.
  return words === '' ? closed : msg('webSocketFailure.withReason', { closed, words })
}

/** Errors that concern a single address; another address of the same name may work. */
const ABOUT_ADDRESS = new Set([
  'ECONNREFUSED',
  'ETIMEDOUT',
  'EHOSTUNREACH',
  'ENETUNREACH',
  'EADDRNOTAVAIL',
  'EAFNOSUPPORT',
  'EINVAL',
])

/** True when another address of the same name may work. @param error null: the attempt timed out. */
export function isAboutAddress(error: NodeJS.ErrnoException | null): boolean {
  return error === null || ABOUT_ADDRESS.has(error.code ?? '')
}

/** A failed request detected by a lane itself; errors of sockets are converted to a kind instead. */
export class LaneFailure extends TranslatableError {
  readonly kind: ErrorKind

  constructor(kind: ErrorKind, message: Text) {
    super(message)
    this.kind = kind
  }

  /** The failure as it is counted, with a message that can be translated. */
  get failure(): Failure {
    return { kind: this.kind, message: messageOfField(this, 'message') }
  }
}

/** Formats a duration for messages: `10 s`, `250 ms`. */
function spanOf(ms: number): string {
  return ms % 1000 === 0 ? `${ms / 1000} s` : `${ms} ms`
}

/** One timeout failure for each thing that an iteration can be waiting for. */
export type Timeouts = Readonly<
  Record<'lookup' | 'connection' | 'freeConnection' | 'response' | 'wholeResponse', Failure>
>

/** Returns the timeout failures. A lane creates them once, because a slow target causes one for every request. */
export function timeoutsOf(timeoutMs: number): Timeouts {
  const time = spanOf(timeoutMs)
  return {
    lookup: { kind: 'dns', message: msg('connection.lookupTimeout', { time }) },
    connection: { kind: 'connect-timeout', message: msg('connection.timeout', { time }) },
    freeConnection: { kind: 'timeout', message: msg('connection.noneFree', { time }) },
    response: { kind: 'timeout', message: msg('failure.noResponse', { time }) },
    wholeResponse: { kind: 'timeout', message: msg('failure.incomplete', { time }) },
  }
}

/**
 * Whether a request waited until its time was up, in any phase. That time counts as its response time. Otherwise a
 * threshold could pass because the slowest requests failed.
 */
export function isTimeout({ kind, message }: Failure): boolean {
  if (kind === 'dns') return typeof message !== 'string' && message.key === 'connection.lookupTimeout'
  return kind === 'timeout' || kind === 'connect-timeout'
}

/** If the failure is a timeout, returns it with `timeoutMs` in its message. Returns other failures unchanged. */
export function withTimeout(failure: Failure, timeoutMs: number): Failure {
  const keyOf = ({ message }: Failure): string | null => (typeof message === 'string' ? null : message.key)
  return Object.values(timeoutsOf(timeoutMs)).find((other) => keyOf(other) === keyOf(failure)) ?? failure
}

/** True when the server has closed the connection, cleanly or by a reset. */
export function isClosing({ kind }: Failure): boolean {
  return kind === 'eof' || kind === 'reset'
}
