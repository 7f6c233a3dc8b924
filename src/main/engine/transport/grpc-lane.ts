import { msg } from '../../../shared/messages/en/lanes.ts'
import type { Text } from '../../../shared/messages/message.ts'
import type { StreamCounter } from '../../../shared/results/counting/totals/stream-total.ts'
import { GRPC_STATUSES, grpcStatusText } from '../../../shared/task/protocol.ts'
import { decompressed } from '../../proto/grpc-compression.ts'
import { PREFIX_BYTES } from '../../proto/grpc-prefix.ts'
import type { CompiledRequest, GrpcCall, StreamPlan } from './common/compiled-request.ts'
import { LaneFailure, timeoutsOf, type Failure } from './common/failure.ts'
import { grpcMessageOf, grpcStatusOfHttp } from './common/grpc-errors.ts'
import type { Holder } from './common/holder.ts'
import type { LaneOptions, LaneSink, Lane } from './common/lane.ts'
import { statusText } from './common/response-head.ts'
import type { ResponseReader, GrpcOutcome } from './common/response-reader.ts'
import { createHttp2Lane } from './http2/http2-lane.ts'
import { hasExpectedText, streamPlans, withEndlessHint, type StreamSink } from './streams/stream-reader.ts'

/**
 * The lane of `grpc:` and `grpcs:`: calls are HTTP/2 streams, and their status is in the trailers. Throws AppError
 * `bad-input` for an unusable certificate.
 */
export function createGrpcLane(request: CompiledRequest, options: LaneOptions, sink: LaneSink): Lane {
  const { grpc, source } = request
  if (grpc === undefined) throw new TypeError('not a gRPC call')
  const calls: Calls = {
    callFor: (n) => source?.callFor?.(n) ?? grpc,
    planFor: streamPlans(request),
    sink,
    timeoutMs: options.timeoutMs,
  }
  return createHttp2Lane(request, options, sink, { newReader: () => new GrpcReader(calls) })
}

/** What the readers of a lane share. With steps, the calls have different methods. */
interface Calls {
  callFor: (n: number) => GrpcCall
  planFor: ((n: number) => StreamPlan | undefined) | undefined
  sink: StreamSink
  timeoutMs: number
}

/** Longer messages are refused; this is the default of gRPC's own clients. */
const MAX_MESSAGE_BYTES = 4 * 1024 * 1024
const NO_COUNTERS: readonly StreamCounter[] = []
const SHOWN_CHARACTERS = 200
const [OK, CANCELLED, UNKNOWN, DEADLINE_EXCEEDED] = [0, 1, 2, 4]
/** How servers end a call whose deadline has passed. In Go, a handler that returns the error of its context gives UNKNOWN. */
const AT_DEADLINE = [DEADLINE_EXCEEDED, CANCELLED, UNKNOWN]
/** The timer of a server may be early by this part of the deadline, and by 2 ms. */
const DEADLINE_TOLERANCE = 0.01

/** Reads the messages of a gRPC response, each with a prefix of five bytes, and the status in the trailers. */
class GrpcReader implements ResponseReader {
  failure: Failure | null = null
  firstAt = 0
  holder: Holder | null = null

  private readonly calls: Calls
  private call!: GrpcCall
  /** Undefined: the call is read to its end. */
  private plan: StreamPlan | undefined
  private isSatisfied = false
  private readonly result: GrpcOutcome = { code: -1, text: '', messages: 0, bytes: 0 }
  private readonly prefix = Buffer.alloc(PREFIX_BYTES)
  private prefixLength = 0
  /** Bytes of the current message that have not arrived yet. */
  private left = 0
  /** Kept bytes of the current message, and the last complete message. */
  private parts: Buffer[] = []
  private last: Buffer | null = null
  private isWanted = false
  private status = 0
  private counters: readonly StreamCounter[] = NO_COUNTERS
  private sentAt = 0
  private previousAt = 0

  constructor(calls: Calls) {
    this.calls = calls
  }

  get opensWhenSent(): boolean {
    return this.plan?.expect.answer === 'none'
  }

  get outcome(): GrpcOutcome | null {
    // A call that is left after the expected content has no status.
    return this.result.code === -1 ? { ...this.result, code: OK, text: grpcStatusText(OK) } : this.result
  }

  start(dueAt: number, sentAt: number, n: number): void {
    const { callFor, planFor, sink } = this.calls
    this.call = callFor(n)
    this.plan = planFor?.(n)
    this.holder = (this.plan?.isHeld && sink.holderFor?.(n)) ?? null
    this.isSatisfied = this.opensWhenSent
    this.status = 0
    this.failure = null
    this.firstAt = 0
    this.result.code = -1
    this.result.text = ''
    this.result.messages = 0
    this.result.bytes = 0
    this.prefixLength = 0
    this.left = 0
    this.parts = []
    this.last = null
    this.sentAt = this.previousAt = sentAt
    this.counters = (this.call.streams && this.holder === null ? sink.streamCounters?.(dueAt, n) : null) ?? NO_COUNTERS
  }

  head(status: number, kept: boolean): boolean {
    const { plan } = this
    this.status = status
    this.isWanted = kept || (plan !== undefined && 'text' in plan.expect)
    return status === 200 && plan?.expect.answer === 'any' && (this.isSatisfied = true)
  }

  receive(bytes: Uint8Array, start: number, end: number, now: number): boolean {
    // A response with another HTTP status holds an error page, not messages.
    if (this.status !== 200) return false
    const wasSatisfied = this.isSatisfied
    let at = start
    while (at < end && this.failure === null && (!this.isSatisfied || this.holder !== null))
      at =
        this.prefixLength < PREFIX_BYTES ? this.readPrefix(bytes, at, end, now) : this.readContent(bytes, at, end, now)
    return this.failure !== null || this.isSatisfied !== wasSatisfied
  }

  trailers(field: (name: string) => string | undefined): void {
    const code = field('grpc-status')
    if (code === undefined) return
    if (!/^\d{1,3}$/.test(code)) return this.refuse(msg('grpcFailure.statusInvalid'))
    this.result.code = Number(code)
    this.result.text = textOf(this.result.code, field('grpc-message') ?? '')
  }

  end(isHeld = false): Failure | null {
    const { result, status } = this
    if (this.failure === null && result.code === -1 && status !== 200) {
      result.code = grpcStatusOfHttp(status)
      result.text = textOf(result.code, `HTTP ${statusText(status)}`)
    }
    if (this.failure === null && result.code === -1) this.refuse(msg('grpcFailure.statusMissing'))
    else if (result.code === OK) this.checkCompleteness()
    if (this.failure !== null) return this.failure
    if (isHeld) return { kind: 'eof', message: msg('grpcFailure.endedWhileHeld', { status: result.text }) }
    if (result.code === OK && this.plan !== undefined) return { kind: 'eof', message: msg('streamFailure.ended') }
    return AT_DEADLINE.includes(result.code) && this.isOverdue(performance.now()) ? this.expire() : null
  }

  isOverdue(now: number): boolean {
    return this.plan?.isHeld !== true && now - this.sentAt >= this.calls.timeoutMs * (1 - DEADLINE_TOLERANCE) - 2
  }

  /** The result is the same whichever side has noticed the deadline. */
  expire(): Failure | null {
    const { result, call, plan } = this
    result.code = DEADLINE_EXCEEDED
    result.text = grpcStatusText(DEADLINE_EXCEEDED)
    if (call.mayExceedDeadline === true && plan?.isHeld !== true) return null
    for (const counter of this.counters) counter.recordWait(this.firstAt === 0, performance.now() - this.previousAt)
    const timeout = timeoutsOf(this.calls.timeoutMs)[result.messages > 0 ? 'wholeResponse' : 'response']
    const problem = msg('grpcFailure.deadline', { status: result.text, problem: timeout.message })
    if (plan?.expect.answer === 'any') return { ...timeout, message: msg('grpcFailure.noHeaders', { problem }) }
    const failure = { ...timeout, message: problem }
    return call.streams && plan === undefined ? withEndlessHint(failure) : failure
  }

  shown(): Buffer | null {
    if (this.status !== 200) return null
    return this.last === null ? Buffer.alloc(0) : this.call.show(this.last)
  }

  private readPrefix(bytes: Uint8Array, start: number, end: number, now: number): number {
    const next = Math.min(end, start + PREFIX_BYTES - this.prefixLength)
    for (let at = start; at < next; at++) this.prefix[this.prefixLength++] = bytes[at]!
    if (this.prefixLength === PREFIX_BYTES) this.begin(now)
    return next
  }

  private begin(now: number): void {
    const flag = this.prefix[0]!
    this.left = this.prefix.readUInt32BE(1)
    if (flag > 1) return this.refuse(msg('grpcFailure.notMessages'))
    if (this.left > MAX_MESSAGE_BYTES) return this.refuse(msg('grpcFailure.tooLong'))
    if (++this.result.messages > 1 && !this.call.streams) return this.refuse(msg('grpcFailure.several'))
    this.result.bytes += this.left
    if (this.left === 0) this.complete(now)
  }

  private readContent(bytes: Uint8Array, start: number, end: number, now: number): number {
    const next = Math.min(end, start + this.left)
    if (this.isRead) this.parts.push(Buffer.from(bytes.subarray(start, next)))
    this.left -= next - start
    if (this.left === 0) this.complete(now)
    return next
  }

  /** A compressed message is read even if no check needs it, so that an unusable one always fails. */
  private get isRead(): boolean {
    return (this.isWanted || this.prefix[0] === 1) && !this.isSatisfied
  }

  private keep(message: Buffer): void {
    const content = this.prefix[0] === 0 ? message : decompressed(message, MAX_MESSAGE_BYTES)
    if (typeof content !== 'string') this.last = content
    else this.refuse(msg(content === 'invalid' ? 'grpcFailure.compressed' : 'grpcFailure.tooLong'))
  }

  private complete(now: number): void {
    this.prefixLength = 0
    if (this.isRead) this.keep(this.parts.length === 1 ? this.parts[0]! : Buffer.concat(this.parts))
    // A new array would live until the next message, and end up as garbage in the old generation.
    this.parts.length = 0
    const first = this.firstAt === 0
    if (first) this.firstAt = now
    if (this.holder !== null) this.holder.message(now)
    for (const counter of this.counters) counter.recordPiece(first, now - this.previousAt)
    this.previousAt = now
    if (this.plan !== undefined) this.isSatisfied ||= this.isExpected(this.plan)
  }

  private isExpected(plan: StreamPlan): boolean {
    if ('count' in plan.expect) return this.result.messages >= plan.expect.count
    try {
      return this.last !== null && hasExpectedText(plan, this.call.show(this.last).toString(), false)
    } catch (error) {
      if (!(error instanceof LaneFailure)) throw error
      this.failure = error.failure
      return false
    }
  }

  private checkCompleteness(): void {
    if (this.prefixLength > 0) this.refuse(msg('grpcFailure.incomplete'))
    else if (!this.call.streams && this.result.messages === 0) this.refuse(msg('grpcFailure.missing'))
  }

  private refuse(message: Text): void {
    this.failure = { kind: 'protocol', message }
  }
}

/** Formats a status, such as `14 UNAVAILABLE: no connection`. The server's message is shortened and put on one line. */
function textOf(code: number, message: string): string {
  const said = grpcMessageOf(message)
    .replace(/[\p{Cc}\s]+/gu, ' ')
    .trim()
  const shown = said.length > SHOWN_CHARACTERS ? `${said.slice(0, SHOWN_CHARACTERS).toWellFormed()}…` : said
  return shown === '' || shown === GRPC_STATUSES[code] ? grpcStatusText(code) : `${grpcStatusText(code)}: ${shown}`
}
