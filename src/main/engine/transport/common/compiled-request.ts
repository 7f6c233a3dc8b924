import type { RpcError } from '../../../../shared/task/expressions/json-rpc.ts'
import type { Expectation } from '../../../../shared/task/expressions/expect.ts'
import type { ChallengeAuthSpec, HostCertificate, TransportSpec } from '../../../../shared/task/task.ts'
import type { Pattern } from './pattern.ts'
import type { TlsLimits } from './tls-offer.ts'

/** A request prepared once, so that sending it costs one write. Made by `compile-request.ts`, used by every lane. */
export interface CompiledRequest {
  secure: boolean
  /** Host name or address without brackets. */
  host: string
  port: number
  method: string
  /** Path and query as sent. */
  path: string
  /** The `#…` of the redirect that led here. It is not sent. */
  fragment?: string
  /** Every header as sent, Host and Content-Length included, in order. */
  headers: [name: string, value: string][]
  body: Buffer | null
  /** The whole HTTP/1.1 message. */
  wire: Buffer
  /** Null for plain TCP. PEM texts; `pfx` as base64. */
  tls: {
    servername: string | undefined
    rejectUnauthorized: boolean
    ca: string | undefined
    cert: string | undefined
    key: string | undefined
    pfx?: string
    passphrase?: string
    /** Each virtual user has its own certificate, which is filled in for its connections. */
    isOfUser?: true
    keyExchange?: TransportSpec['keyExchange']
    limits?: TlsLimits
  } | null
  /** The settings for TLS if `tls` is null, but a redirect or the proxy uses HTTPS. */
  trust?: Pick<NonNullable<CompiledRequest['tls']>, 'rejectUnauthorized' | 'ca' | 'keyExchange' | 'limits'>
  /** With the values of their secrets. For redirects and the requests of code. */
  certificates?: readonly HostCertificate[]
  proxy: string | null
  /** Proxy rules of the task, for redirects to other hosts. */
  proxies?: Pick<TransportSpec, 'proxy' | 'noProxy'>
  /** Other addresses to connect to, see `route.ts`; TLS and headers keep the original names. */
  routes?: Pick<TransportSpec, 'resolve' | 'connectTo'>
  /** See the fields of `TransportSpec`. */
  followAsGet?: true
  rewriteCookies?: true | 'drop-empty'
  /** Name (lower case) of a header with credentials that must not be sent to other hosts. */
  credentialHeader?: string
  /** Its last parameter is such a credential. */
  hasKeyInQuery?: true
  /** Signs the requests that follow from this one: redirects, the files of a page, and what code has made of it. */
  signer?: Signer | undefined
  /** Set if the request answers challenges, which only the lane of `loadChallengeLane` can do. */
  login?: ((n: number) => Login) | undefined
  http2: boolean
  /**
   * Set if requests differ between iterations, and builds each one. `path`, `headers`, `body` and `wire` are then only
   * an example.
   */
  source?: RequestSource
  /** Set for a gRPC call; `body` then has its messages, each with its prefix. */
  grpc?: GrpcCall
  /** The message of a gRPC call, before it was encoded. */
  json?: Buffer
  /** Set when the response is read as a stream. */
  stream?: StreamPlan
  /** What is exchanged over a WebSocket or a TCP connection; null for HTTP. */
  message: CompiledMessage | null
}

export type TlsSettings = NonNullable<CompiledRequest['tls']>

/** Authentication that is computed from each request. */
export interface Signer {
  /** The headers with a new signature, by the credentials of iteration `n`. */
  headersFor(request: RequestParts, n: number): CompiledRequest['headers']
  /** Removes what a signature has added. */
  unsigned(headers: CompiledRequest['headers']): CompiledRequest['headers']
}

/** An account for Digest or NTLM, with its variables filled in. */
export type Login = ChallengeAuthSpec

/** How to read a streamed response. */
export interface StreamPlan {
  mode: 'sse' | 'chunks' | 'grpc'
  /** For a stream that is held, `any` is the head of the response, and `none` the sending of the request. */
  expect: Expectation
  /** It stays open after the expected content. */
  isHeld?: true
  /** Its body has `"stream": true`, as for a language model. A response with neither events nor an answer then fails. */
  asksForStream?: true
  /** The errors of JSON-RPC that fail it; by default all. */
  rpcErrors?: readonly RpcError[]
  /** The compiled expression of `matches`. */
  pattern?: Pattern
  /** Set if `expect` has variables. Returns null if their values make it unusable; nothing matches then. */
  withValues?: (n: number) => StreamPlan | null
}

/** Makes requests that differ between iterations. `n` is the number of the iteration (1, 2, …). */
export interface RequestSource {
  /**
   * The whole HTTP/1.1 message as binary text, one character per byte: a socket accepts that without an extra buffer.
   */
  textFor(n: number): string
  /** The request in parts, for lanes that encode it themselves, such as HTTP/2. */
  requestFor(n: number): CompiledRequest
  /** The path alone, which is known even if the body cannot be built. */
  pathFor?(n: number): string
  /** Set if all requests have this path. */
  readonly fixedPath?: string | undefined
  /** The request before it is signed, or before its gRPC message is encoded. */
  unsignedFor?(n: number): CompiledRequest
  /** True for a HEAD request: its response has no body. */
  isHead(n: number): boolean
  /** True for a request that may be sent again although it is not safe, because it is an idempotent cleanup. */
  mayRepeat?(n: number): boolean
  /** The bytes to send over a WebSocket or a TCP connection. */
  payloadFor(n: number): Buffer
  /** Set if only some responses are streams. Takes the place of `CompiledRequest.stream`. */
  readonly streamFor?: ((n: number) => StreamPlan | undefined) | undefined
  /** Set if the gRPC method differs between requests. Takes the place of `CompiledRequest.grpc`. */
  callFor?(n: number): GrpcCall
  /** Takes the place of `CompiledRequest.login`. */
  loginFor?(n: number): Login | undefined
  /** Stores the cookies that a challenge sets. Returns the new value of `Cookie`, or undefined if it stays. */
  cookiesAfter?(n: number, head: string): string | undefined
}

/** One iteration over a WebSocket or a plain TCP connection. */
export interface CompiledMessage {
  /** Null: nothing is sent, and the iteration consists of opening the connection. */
  payload: Buffer | null
  /** Send a binary WebSocket message instead of a text message. */
  binary: boolean
  expect: Expectation
}

/** Returns the HTTP/1.1 message. Header values are sent as UTF-8, which is how servers read them. */
export function wireOf(
  method: string,
  path: string,
  headers: [name: string, value: string][],
  body: Buffer | null,
): Buffer {
  const head = Buffer.from(`${method} ${path} HTTP/1.1\r\n${headerLines(headers)}\r\n`, 'utf8')
  return body === null ? head : Buffer.concat([head, body])
}

export function headerLines(headers: CompiledRequest['headers']): string {
  return headers.map(([name, value]) => `${name}: ${value}\r\n`).join('')
}

/** The parts of a request that differ between iterations. */
export type RequestParts = Pick<CompiledRequest, 'method' | 'path' | 'headers' | 'body'>

/** The reverse of {@link wireOf}. @param text one character per byte. */
export function splitRequest(text: string): RequestParts {
  const end = text.indexOf('\r\n\r\n')
  const [first = '', ...lines] = text.slice(0, end).split('\r\n')
  const [method = '', path = ''] = first.split(' ')
  const headers = lines.map((line): [string, string] => {
    const colon = line.indexOf(': ')
    return [line.slice(0, colon), Buffer.from(line.slice(colon + 2), 'latin1').toString('utf8')]
  })
  const body = text.slice(end + 4)
  return { method, path, headers, body: body === '' ? null : Buffer.from(body, 'latin1') }
}

/**
 * Requests that are harmless to repeat, by the same rules as Go's net/http. They may be resent if a server closes a
 * reused connection instead of responding.
 */
export const SAFE_METHODS: ReadonlySet<string> = new Set(['GET', 'HEAD', 'OPTIONS', 'TRACE'])
const KEY = /^(x-)?idempotency-key$/i
const KEY_LINE = /\r\n(x-)?idempotency-key:/i

export function isRepeatable({ method, headers }: Pick<CompiledRequest, 'method' | 'headers'>): boolean {
  return SAFE_METHODS.has(method) || headers.some(([name]) => KEY.test(name))
}

/** Like {@link isRepeatable}, for a whole HTTP/1.1 message as binary text. */
export function isRepeatableMessage(message: string): boolean {
  return (
    SAFE_METHODS.has(message.slice(0, message.indexOf(' '))) ||
    KEY_LINE.test(message.slice(0, message.indexOf('\r\n\r\n')))
  )
}

/** `user:password@` of a URL, as `Authorization: Basic` (RFC 7617). */
export function basicOf(url: URL): string {
  return `Basic ${Buffer.from(`${decodeURIComponent(url.username)}:${decodeURIComponent(url.password)}`).toString('base64')}`
}

/** The target of connections. Requests share connections if all of these are equal. */
export type Origin = Pick<CompiledRequest, 'secure' | 'host' | 'port' | 'tls' | 'trust' | 'proxy' | 'http2' | 'routes'>

/** Scheme, host and port of a target. */
export function originKey(origin: Origin): string {
  return `${origin.secure ? 'https' : 'http'}://${authorityOf(origin)}`
}

/** Scheme, host and port, without a default port. @param scheme the one without TLS. */
export function originText(target: Origin & { grpc?: GrpcCall }, scheme = target.grpc ? 'grpc' : 'http'): string {
  return target.secure
    ? `${scheme}s://${authorityOf(target).replace(/:443$/, '')}`
    : `${scheme}://${authorityOf(target).replace(/:80$/, '')}`
}

/** Host and port, with brackets around an IPv6 address. */
export function authorityOf({ host, port }: Pick<Origin, 'host' | 'port'>): string {
  return `${host.includes(':') ? `[${host}]` : host}:${port}`
}

/** What the lane needs to know about a gRPC method. */
export interface GrpcCall {
  /** The server streams its response messages. */
  streams: boolean
  /** Set if the messages of the request are not simply sent at once. */
  pacing?: Pacing
  /** A check accepts `DEADLINE_EXCEEDED`, so the deadline ends the call with this status instead of a timeout. */
  mayExceedDeadline?: boolean
  /** Converts a message to JSON, for checks. Throws when the bytes are not a message of the expected type. */
  show(message: Buffer): Buffer
  /** Encodes the message of a step, with its prefix. Throws LaneFailure if it does not fit its type. */
  encode?: (json: Buffer) => Buffer
}

/** How a stream of gRPC messages is sent. */
export interface Pacing {
  /** From one message to the next; can be 0. */
  pauseMs: number
  /** The request does not end after its last message, because a server may then end the call. */
  staysOpen: boolean
}
