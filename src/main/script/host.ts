import type { Text } from '../../shared/messages/message.ts'
import type { ErrorKind } from '../../shared/errors.ts'
import type { LogLevel, LogSource } from '../../shared/contract/script-log.ts'

/**
 * The interfaces between a script and the engine. A thread compiles its script once (`compile/`), creates one
 * {@link VirtualUser} for each user, and gives it a {@link ScriptHost}, through which the functions of k6 (`api/`) send
 * requests and report what they measure.
 */

/** One virtual user, with its own copy of the state of the script's modules. */
export interface VirtualUser {
  /** The reason, once this user has called `exec.test.fail()`. */
  readonly runFailure?: string | null
  /** What the script has set in `exec.vu.tags`. */
  readonly tags?: ScriptTags | null
  /** Executes the script's function once. Resolves when everything that it started has ended; never rejects. */
  iterate(iteration: IterationNumbers): Promise<IterationEnd>
  /**
   * Ends the iteration under way, even if the script waits for something that never happens. Its timers stop, and code
   * that waits for a response is not continued. Another iteration needs `ScriptProgram.resumeUser`.
   */
  stop(): void
}

export interface IterationNumbers {
  /** The number among this user's iterations in the scenario, from 0. */
  ofUser: number
  /** The number among all iterations of the run, from 0. */
  ofRun: number
  /** When the load began, ms since the epoch. Default: with the first iteration. */
  loadStart?: number | undefined
}

export interface IterationEnd {
  /** What the script threw, with its line. */
  error: Text | null
  /** The reason, if the script called `exec.test.abort()`. */
  abort?: string
  /** The reason, if the script called `exec.test.fail()`. The run has then failed, but continues. */
  failsRun?: string
}

/** What the functions of k6 need from the engine. One per virtual user. */
export interface ScriptHost {
  /** Sends one request, without following redirects. A failure is part of the reply. */
  send(request: ScriptRequest): Promise<ScriptReply>
  /** Opens a WebSocket. A failure is part of the reply. The socket is closed at the end of the iteration. */
  connect(request: SocketRequest, events: SocketEvents): Promise<SocketReply>
  /**
   * Opens a connection for gRPC calls. It stays open for further iterations. Rejects with an error whose message says why
   * it cannot be opened.
   */
  openChannel(target: ChannelTarget): Promise<GrpcChannel>
  pause(ms: number): Promise<void>
  /** @param reply the response that is checked, if the script has passed one. */
  check(name: string, passed: boolean, tags?: ScriptTags | null, reply?: ScriptReply): void
  /** Adds a value to a metric of the script. */
  record(metric: ScriptMetric, value: number, tags?: ScriptTags | null): void
  /** A group begins or ends. Groups can be nested; what happens in between belongs to them. */
  enter(group: string): void
  leave(): void
  log(level: LogLevel, text: string, source?: LogSource): void
}

/** The tags that a script attaches to a measured value. A threshold can apply to values with certain tags. */
export type ScriptTags = Readonly<Record<string, unknown>>

export interface ScriptRequest {
  method: string
  /** Absolute URL with http or https. */
  url: string
  /** Names as the script wrote them. `Host` and `Content-Length` are added if they are missing. */
  headers: [name: string, value: string][]
  body: string | Uint8Array | null
  /** Requests with the same name are counted together. Null: named by method and path. */
  name: string | null
  tags: ScriptTags | null
  /** Time limit for the request, including all of its redirects. */
  timeoutMs: number
  /** Set when following a redirect: how much of `timeoutMs` the earlier requests have used. */
  spentMs?: number
  /** Set when following a redirect: the request that the script has made. */
  redirectedFrom?: ScriptRequest
  /** The account with which the host answers the challenges of NTLM. */
  login?: { type: 'ntlm'; username: string; password: string } | undefined
  /** Why the request cannot be sent as the script describes it. It then only counts as failed. */
  flaw?: string
  /** False if the script does not read the body; then its bytes are only counted. */
  needsBody: boolean
  /** Whether a status counts as a success. Any other status makes the request count as failed. */
  isExpected(status: number): boolean
}

export const MAX_BODY_MIB = 64

export interface ScriptReply {
  /** 0 without a response. */
  status: number
  statusText: string
  /** In the order of the response, with names as received. */
  headers: [name: string, value: string][]
  /** Whether there is a Set-Cookie header, from a host that knows it at a lower cost than all headers. */
  setsCookies?: boolean
  /** Decoded, if the response was compressed. Null if the script does not need it. */
  body: Uint8Array | null
  /** The body is longer than {@link MAX_BODY_MIB}, so `body` has only its beginning. */
  isCut?: boolean
  /** The body as UTF-8, from a host that has it at a lower cost than the bytes. */
  text?: string | undefined
  /** The body with one character per byte, if it is valid UTF-8. */
  utf8Bytes?: string | undefined
  /** The body will never be read, so that the host can use its memory again. */
  dropBody?(): void
  /** Only for the host, which gets it back with a failed check. */
  readonly good?: GoodRequest | null
  protocol: 'HTTP/1.0' | 'HTTP/1.1' | 'HTTP/2.0'
  /** With the names of k6, such as `tls1.3`. Undefined without TLS or without a response. */
  tls?: { version: string; cipherSuite: string } | undefined
  error: { kind: ErrorKind; message: Text } | null
  /** In ms; 0 for a phase that did not occur, e.g. connecting on a reused connection. */
  timings: {
    blocked: number
    lookingUp: number
    connecting: number
    tlsHandshaking: number
    sending: number
    waiting: number
    receiving: number
    duration: number
  }
  remoteAddress: string
  remotePort: number
}

/** A request that has not failed. It counts for the goodput until a check rejects its response. */
export interface GoodRequest {
  /** Index of its name. */
  readonly place: number
  readonly dueAt: number
  isRejected: boolean
}

export interface SocketRequest {
  /** Absolute URL with ws or wss. */
  url: string
  /** As in a {@link ScriptRequest}. Subprotocols are requested by a header, too. */
  headers: [name: string, value: string][]
  /** Offer to compress messages. */
  compresses: boolean
  /** WebSockets with the same name are counted together. Null: named by their path. */
  name: string | null
  /** Time limit for connecting and for the server's reply to the handshake. */
  timeoutMs: number
}

/** Receives the events of a WebSocket. They can arrive before {@link ScriptHost.connect} has resolved. */
export interface SocketEvents {
  message(data: string | ArrayBuffer): void
  ping(): void
  pong(data: string): void
  /** Called once, whoever closed it. The code is 1006 if the server did not send one. */
  closed(code: number, reason: string): void
}

export interface SocketReply {
  /** 101 if the WebSocket is open; 0 without a response. */
  status: number
  headers: [name: string, value: string][]
  /** The response body if the server refused the connection. */
  body: string
  error: ScriptReply['error']
  /** Null if it was not opened. */
  socket: ScriptSocket | null
}

export interface ScriptSocket {
  /** The subprotocol that the server has chosen, or an empty text. */
  readonly protocol: string
  readonly extensions: string
  /** Bytes that have not been sent yet. */
  readonly bufferedAmount: number
  send(data: string | ArrayBuffer | ArrayBufferView | Blob): void
  ping(data: string): void
  close(code: number, reason?: string): void
}

/** A server that receives gRPC calls. */
export interface ChannelTarget {
  /** Host and port. */
  address: string
  /** Overrides `address` as the `:authority` and as the name in the server's certificate; null: no override. */
  authority: string | null
  /** PEM texts; null: without TLS. */
  tls: { ca?: string; cert?: string; key?: string; passphrase?: string } | null
  timeoutMs: number
}

/** A connection for gRPC calls. */
export interface GrpcChannel {
  /** Begins a call. If the connection was lost, the call still begins, and then fails. */
  call(request: GrpcRequest, events: GrpcEvents): GrpcCall
  /** Ends the calls under way with the status CANCELLED. */
  close(): void
}

export interface GrpcRequest {
  /** `/shop.v1.Cart/Add` */
  method: string
  metadata: [name: string, value: string][]
  /** Calls with the same name are counted together. Null: named by their method. */
  name: string | null
  tags: ScriptTags | null
  /** Infinity: no limit. */
  timeoutMs: number
  /** Limit of one received message. */
  maxReceiveBytes: number
}

export interface GrpcEvents {
  /** Receives a message, without the gRPC message prefix. */
  message(bytes: Buffer): void
  /** Called once, after all messages. */
  ended(end: GrpcEnd): void
}

/** How a gRPC call ended. */
export interface GrpcEnd {
  /** Status code; 0: OK. */
  code: number
  /** The status message, as in other clients of gRPC. */
  message: string
  /** A google.rpc.Status with details of the error, or null. */
  details: Buffer | null
  /** Without the headers that belong to HTTP/2 itself. */
  headers: [name: string, value: string][]
  /** Without the status. */
  trailers: [name: string, value: string][]
  durationMs: number
}

export interface GrpcCall {
  /** @param message must include the gRPC message prefix. */
  send(message: Buffer): void
  /** Notifies the server that no more messages follow. */
  end(): void
  /** Ends the call with a status that does not come from the server. */
  fail(code: number, message: string): void
  /** Ends the call without calling {@link GrpcEvents}. */
  cancel(): void
}

/** A metric that the script creates. */
export interface ScriptMetric {
  name: string
  type: 'counter' | 'gauge' | 'rate' | 'trend'
  /** The values are times in ms. */
  isTime: boolean
}
