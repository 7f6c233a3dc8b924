import { msg } from '../../../../shared/messages/en/lanes.ts'
import type { Text } from '../../../../shared/messages/message.ts'
import type { CompiledRequest, Pacing } from '../common/compiled-request.ts'
import { withServerReason, type Failure } from '../common/failure.ts'
import type { Holder } from '../common/holder.ts'
import type { ResponseCollector } from '../common/response-collector.ts'
import type { ResponseReader } from '../common/response-reader.ts'
import type { Watched } from '../common/timeout-wheel.ts'
import { encodeHeaderBlock, NO_TABLE } from './hpack.ts'
import {
  CONTINUATION,
  DATA,
  END_HEADERS,
  END_STREAM,
  errorName,
  frame,
  FRAME_HEAD_BYTES,
  HEADERS,
  MAX_FRAME_BYTES,
} from './http2-frames.ts'
import { uploadIn, type Upload } from '../common/upload.ts'

/** One iteration sent over HTTP/2. The lane reuses these objects, also for other connections. */
export class Http2Stream<Connection = unknown> implements Watched {
  request: Http2Request
  /** Null if the stream is unused, or is waiting to be resent on another connection. */
  connection: Connection | null = null
  id = 0
  /** `performance.now()` ms. */
  dueAt = 0
  sentAt = 0
  /** Number of the iteration, see Lane.send. */
  n = 0
  headAt = 0
  deadline = Infinity
  slot = -1
  place = 0
  /** 0: the final head has not arrived. */
  status = 0
  /** −1: not given. */
  contentLength = -1
  serverTiming = ''
  content = 0
  /** Bytes of the response so far, with frame heads. */
  received = 0
  /** Content received since its flow-control window was last raised. */
  consumed = 0
  interim = 0
  /** How often a server returned the stream unprocessed. */
  returned = 0
  collector: ResponseCollector | null = null
  /** Null if the response need not be inspected as it arrives. */
  readonly reader: ResponseReader | null
  /** Set while it goes on as a held stream. Its iteration has its response then. */
  holder: Holder | null = null
  /** It was held, and is not used again. */
  isDiscarded = false
  /** A DATA frame has begun and not ended. */
  inFrame = false
  /** Flow-control window of the server, and bytes of the body not sent yet. */
  window = 0
  unsent = 0
  /** The part of `unsent` whose time has not come yet. */
  withheld = 0

  constructor(request: Http2Request, reader: ResponseReader | null = null) {
    this.request = request
    this.reader = reader
  }

  /** Starts a new iteration. */
  begin(dueAt: number, n: number, now: number, deadline: number, request: Http2Request): void {
    this.request = request
    this.dueAt = dueAt
    this.n = n
    this.sentAt = now
    this.deadline = deadline
    this.returned = 0
  }

  /** Starts a request, for the first time or again on another connection. */
  open(connection: Connection, id: number): void {
    this.connection = connection
    this.id = id
    this.headAt = 0
    this.status = 0
    this.contentLength = -1
    this.serverTiming = ''
    this.content = 0
    this.received = 0
    this.consumed = 0
    this.interim = 0
    this.unsent = 0
    this.withheld = 0
    this.inFrame = false
    this.reader?.start(this.dueAt, this.sentAt, this.n)
  }

  /** Marks the stream as unused. */
  recycle(): void {
    this.connection = this.holder = null
    this.deadline = Infinity
  }
}

/** A request encoded once as frames. To send it, they are copied and the stream id is written into each. */
export interface Http2Request {
  /** The header frames, followed by the body if it fits in one DATA frame. */
  wire: Buffer
  /** Size of the head frames in `wire`. */
  headLength: number
  /** Offsets in `wire` of the stream ids. */
  idsAt: number[]
  body: Buffer | Upload
  /** Bytes sent in total, with all frames of the body. */
  totalBytes: number
  /** Responses to HEAD have no content, whatever their content length. */
  headOnly: boolean
  pacing: Pacing | null
  /** The original request. */
  from: Pick<CompiledRequest, 'method' | 'path' | 'headers' | 'grpc'>
}

/** Headers about connections, which HTTP/2 expresses in other ways (RFC 9113 §8.2.2); `:authority` replaces Host. */
export const NOT_IN_HTTP2 = new Set([
  'host',
  'connection',
  'keep-alive',
  'proxy-connection',
  'transfer-encoding',
  'upgrade',
  'http2-settings',
])

const NOTHING = Buffer.alloc(0)

interface EncodedHead extends Pick<CompiledRequest, 'method' | 'headers'> {
  bodiless: boolean
  bytes: Buffer
  /** Offsets of the stream ids. */
  idsAt: number[]
}

const MAX_HEADS = 64

/** Encodes the requests to one server. It keeps the last head of each path, because steps and scripts repeat them. */
export class Http2RequestEncoder {
  private readonly heads = new Map<string, EncodedHead>()

  encode(request: CompiledRequest): Http2Request {
    const body = request.body ?? NOTHING
    const { bytes, idsAt } = this.headOf(request, endsWithHead(body, request))
    return assembled(bytes, idsAt, uploadIn(body) ?? body, request)
  }

  private headOf(request: CompiledRequest, bodiless: boolean): EncodedHead {
    const { method, path, headers } = request
    const known = this.heads.get(path)
    if (known?.method === method && known.bodiless === bodiless && areEqual(known.headers, headers)) return known
    const frames = headFrames(encodeHeaderBlock(fieldsOf(request)), bodiless)
    const head = { method, headers, bodiless, bytes: Buffer.concat(frames), idsAt: idsOf(frames) }
    if (this.heads.size === MAX_HEADS) this.heads.clear()
    this.heads.set(path, head)
    return head
  }
}

function areEqual(a: CompiledRequest['headers'], b: CompiledRequest['headers']): boolean {
  return a === b || (a.length === b.length && a.every((field, i) => field[0] === b[i]![0] && field[1] === b[i]![1]))
}

/** The same request with a header block that first announces that the sender uses no dynamic table (RFC 7541 §4.2). */
export function withoutTable({ wire, headLength, idsAt, body, from }: Http2Request): Http2Request {
  const starts = idsAt.map((at) => at - 5).filter((at) => at < headLength)
  const block = starts.map((at, i) => wire.subarray(at + FRAME_HEAD_BYTES, starts[i + 1] ?? headLength))
  const frames = headFrames(Buffer.concat([NO_TABLE, ...block]), endsWithHead(body, from))
  return assembled(Buffer.concat(frames), idsOf(frames), body, from)
}

function endsWithHead({ length }: Buffer | Upload, { grpc }: Http2Request['from']): boolean {
  return length === 0 && grpc?.pacing?.staysOpen !== true
}

function assembled(head: Buffer, idsAt: number[], body: Buffer | Upload, from: Http2Request['from']): Http2Request {
  const pacing = from.grpc?.pacing ?? null
  const small = pacing === null && body.length > 0 && body.length <= MAX_FRAME_BYTES && Buffer.isBuffer(body)
  return {
    wire: small ? Buffer.concat([head, frame(DATA, END_STREAM, 0, body)]) : head,
    headLength: head.length,
    idsAt: small ? [...idsAt, head.length + 5] : idsAt,
    body,
    totalBytes: head.length + body.length + Math.ceil(body.length / MAX_FRAME_BYTES) * FRAME_HEAD_BYTES,
    headOnly: from.method === 'HEAD',
    pacing,
    from,
  }
}

function fieldsOf(request: CompiledRequest): [name: string, value: string][] {
  const fields = request.headers.map(([name, value]): [string, string] => [name.toLowerCase(), value])
  const host = fields.find(([name]) => name === 'host')?.[1] ?? request.host
  return [
    [':method', request.method],
    [':scheme', request.secure ? 'https' : 'http'],
    [':authority', host],
    [':path', request.path],
    ...fields.filter(([name]) => !NOT_IN_HTTP2.has(name)),
  ]
}

/** Splits a header block into one HEADERS frame and as many CONTINUATION frames as needed. */
function headFrames(block: Buffer, endStream: boolean): Buffer[] {
  const frames: Buffer[] = []
  for (let at = 0; at < block.length; at += MAX_FRAME_BYTES) {
    const first = at === 0
    const last = at + MAX_FRAME_BYTES >= block.length
    const flags = (first && endStream ? END_STREAM : 0) | (last ? END_HEADERS : 0)
    frames.push(frame(first ? HEADERS : CONTINUATION, flags, 0, block.subarray(at, at + MAX_FRAME_BYTES)))
  }
  return frames
}

function idsOf(frames: readonly Buffer[]): number[] {
  return frames.map((_, i) => lengthOf(frames.slice(0, i)) + 5)
}

function lengthOf(frames: readonly Buffer[]): number {
  return frames.reduce((sum, { length }) => sum + length, 0)
}

/** A longer reason is left out. If it were shortened, a secret in it might not be recognised and masked. */
const MAX_REASON_LENGTH = 200
/** The reason in a GOAWAY frame can be binary data. It is shown only if it is text. */
const READABLE = /^[\s\x20-\x7e]*$/
/** Tomcat starts its reason with the connection and stream ids, which would put each error in its own group. */
const IDS = /^(?:(?:Connection|Stream) \[\w+\],? )+/

/** Caches one failure per error code, because a server may reset every stream. */
const resets = new Map<Text, Failure>()

/** The failure of a stream that the server has ended with RST_STREAM. */
export function resetFailure(code: number): Failure {
  const name = errorName(code)
  const failure = resets.get(name) ?? { kind: 'reset', message: msg('http2Failure.reset', { code: name }) }
  resets.set(name, failure)
  return failure
}

/** The failure of a stream whose connection the server has ended with GOAWAY. @param reason the frame's debug data. */
export function shutdownFailure(code: number, reason: string): Failure {
  const shown = reason.length <= MAX_REASON_LENGTH && READABLE.test(reason) ? reason.replace(IDS, '') : ''
  return { kind: 'reset', message: withServerReason(msg('http2Failure.goAway', { code: errorName(code) }), shown) }
}
