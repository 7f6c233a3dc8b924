import { msg } from '../../../shared/messages/en/lanes.ts'
import type { CompiledRequest, CompiledMessage, RequestSource } from './common/compiled-request.ts'
import type { Dial } from './common/dial.ts'
import type { Failure } from './common/failure.ts'
import type { LaneOptions, LaneSink, Lane } from './common/lane.ts'
import { MessageSocket, NOTHING, type Greeting } from './common/message-socket.ts'
import { INCOMPLETE, DelimiterFinder, type Pattern } from './common/pattern.ts'
import type { Address } from './common/resolver.ts'
import { SerialLane } from './common/serial-lane.ts'
import type { SerialOwner } from './common/serial-lane.ts'
import { soughtOf, type Expected, type Sought } from './common/sought.ts'

/**
 * The lane of `tcp:` and `tls:`: sends bytes and waits for a response, one exchange at a time per connection. Without
 * bytes to send, an iteration opens a connection and, if a response is expected, waits for the server's first bytes.
 * Throws AppError `bad-input` for an unusable certificate.
 */
export function createTcpLane(request: CompiledRequest, options: LaneOptions, sink: LaneSink): Lane {
  const { message } = request
  if (message === null) throw new TypeError('not a TCP exchange')
  const greeting: Greeting = { late: 0, state: message.expect.answer === 'none' ? 'ignored' : 'unknown' }
  const traits = { message, source: request.source ?? null, greeting, server: { needsNoWait: false } }
  return new SerialLane(
    (owner, dial, address, deadline) => new TcpConnection(owner, dial, address, traits, deadline),
    { ...request, alpn: [] },
    options,
    sink,
    message.payload !== null,
  )
}

/** Plain TCP has no status. */
const NO_STATUS = 0

/** What all connections of a lane share. */
interface TcpTraits {
  message: CompiledMessage
  /** Set when the bytes to send differ between iterations. */
  source: RequestSource | null
  greeting: Greeting
  /**
   * `needsNoWait`: the server needs no client certificate or sent no answer to it, so later connections do not wait.
   */
  server: { needsNoWait: boolean }
}

/** One TCP connection: sends bytes and waits for a response. */
class TcpConnection extends MessageSocket {
  protected readonly greeting: Greeting
  private readonly message: CompiledMessage & Expected
  private readonly source: RequestSource | null
  private finder: ResponseFinder | null
  private readonly server: TcpTraits['server']
  private used = false
  /** Runs while an exchange waits for the answer to the client certificate. */
  private answerTimer: NodeJS.Timeout | null = null

  constructor(
    owner: SerialOwner,
    dial: Dial,
    address: Address,
    { message, source, greeting, server }: TcpTraits,
    deadline: number,
  ) {
    super(owner, dial, address, deadline)
    this.greeting = greeting
    this.message = message
    this.source = source
    this.server = server
    this.finder = responseFinder(message)
  }

  /** Half-closes the connection, so that a raw TCP server knows that nothing more will come. */
  override linger(until: number): void {
    super.linger(until)
    if (!this.owner.doubtsReuse) this.socket.end()
  }

  protected override ready(): void {
    if (this.answer !== null)
      this.answer.onTicket = () => {
        this.server.needsNoWait = this.answer?.isExpected === false
        this.accepted()
      }
    super.ready()
  }

  /**
   * Bytes before the first request are a greeting, and are ignored. Unexpected bytes after it would corrupt a response.
   */
  protected override read(count: number, bytes: Uint8Array): boolean {
    if (this.phase === 'busy' || this.message.payload === null) return super.read(count, bytes)
    if (this.used) return this.finder === null || super.read(count, bytes)
    this.greeted()
    return true
  }

  protected send(): number {
    const payload = this.source?.payloadFor(this.n) ?? this.message.payload ?? NOTHING
    this.used = true
    if (this.message.soughtFor !== undefined) this.finder = textFinder(this.message.soughtFor(this.n))
    this.finder?.start(payload)
    if (payload.length > 0) this.socket.write(payload)
    if (this.finder === null) setImmediate(this.whenSent)
    return payload.length
  }

  protected receive(bytes: Uint8Array, count: number): void {
    if (this.finder === null) return this.accepted()
    if (this.headAt === 0) this.responseBegins()
    const end = this.finder.find(bytes, 0, count)
    this.collector?.addBody(bytes, 0, end < 0 ? count : end)
    if (end === WRONG) this.broken({ kind: 'protocol', message: msg('tcpFailure.unexpected') })
    else if (end === TOO_LONG) this.broken({ kind: 'protocol', message: msg('tcpFailure.noMatch') })
    // Unexpected bytes after the response would be mistaken for the next one, so the connection is not reused.
    else if (end !== INCOMPLETE) this.completed(NO_STATUS, end === count && this.message.payload !== null)
  }

  protected ending(): Failure {
    return {
      kind: 'eof',
      message: msg(this.headAt === 0 ? 'connection.closedWithoutResponse' : 'connection.closedInResponse'),
    }
  }

  protected override closedByServer(failure: Failure, refused: boolean): void {
    if (this.answerTimer !== null && this.answer?.isExpected === false) this.accepted(false)
    else super.closedByServer(failure, refused)
  }

  private responseBegins(): void {
    this.headAt = this.readAt
    this.collector = this.owner.collectorFor(NO_STATUS, this.n)
  }

  protected sent(): void {
    this.readAt = performance.now()
    this.responseBegins()
    if (this.answer?.isPending === true && !this.server.needsNoWait) this.awaitAnswer(this.answer.dueAt)
    else this.completed(NO_STATUS, this.message.payload !== null)
  }

  /**
   * Keeps the exchange open, so that it fails if the server refuses the client certificate. The wait ends before the
   * exchange would time out.
   */
  private awaitAnswer(dueAt: number): void {
    const waitMs = Math.min(dueAt - this.readAt, (this.deadline - this.readAt) / 2)
    this.answerTimer = setTimeout(
      // On a busy thread the answer may have arrived unread, so let the event loop read the socket first.
      () =>
        setImmediate(() => {
          if (this.phase === 'busy' && this.answerTimer !== null) this.server.needsNoWait = true
          this.accepted()
        }),
      Math.max(0, waitMs),
    )
  }

  /** Completes an exchange that waits for the answer to the client certificate. The wait is not part of its time. */
  private accepted(isOpen: boolean = true): void {
    if (this.answerTimer === null || this.phase !== 'busy') return
    clearTimeout(this.answerTimer)
    this.answerTimer = null
    this.readAt = performance.now()
    this.completed(NO_STATUS, isOpen && this.message.payload !== null, this.headAt)
  }
}

/** Finds the end of the expected response in bytes that may be cut anywhere. One per connection. */
interface ResponseFinder {
  start(sent: Buffer): void
  /** Searches `[start, end)`. Returns the offset after the response, or INCOMPLETE, WRONG or TOO_LONG. */
  find(bytes: Uint8Array, start: number, end: number): number
}
/** The bytes can no longer become the expected response. */
const WRONG = -2
const TOO_LONG = -3

/** Limit of bytes searched for a regular expression. */
const MAX_MATCHED_BYTES = 16_384

/** Returns null when no response is expected. */
function responseFinder({ expect, soughtFor }: Expected): ResponseFinder | null {
  switch (expect.answer) {
    case 'any':
      return { start: () => {}, find: (_bytes, _start, end) => end }
    case 'echo':
      return new EchoFinder()
    case 'bytes':
      return new LengthFinder(expect.count)
    case 'until':
    case 'matches':
      return textFinder(soughtFor === undefined ? soughtOf(expect) : null)
    default:
      return null
  }
}

function textFinder(sought: Sought): ResponseFinder {
  if (sought === null) return { start: () => {}, find: () => WRONG }
  return Buffer.isBuffer(sought) ? new DelimiterFinder(sought) : new PatternFinder(sought)
}

class LengthFinder implements ResponseFinder {
  private readonly length: number
  private left = 0

  constructor(length: number) {
    this.length = length
  }

  start(): void {
    this.left = this.length
  }

  find(_bytes: Uint8Array, start: number, end: number): number {
    const next = Math.min(end, start + this.left)
    this.left -= next - start
    return this.left === 0 ? next : INCOMPLETE
  }
}

class EchoFinder implements ResponseFinder {
  private sent: Buffer = Buffer.alloc(0)
  private at = 0

  start(sent: Buffer): void {
    this.sent = sent
    this.at = 0
  }

  find(bytes: Uint8Array, start: number, end: number): number {
    const next = Math.min(end, start + this.sent.length - this.at)
    if (this.sent.compare(bytes, start, next, this.at, this.at + next - start) !== 0) return WRONG
    this.at += next - start
    return this.at === this.sent.length ? next : INCOMPLETE
  }
}

/** Ends the response as soon as the bytes read so far match the pattern, decoded either as Latin-1 or as UTF-8. */
class PatternFinder implements ResponseFinder {
  private readonly pattern: Pattern
  private text = ''

  constructor(pattern: Pattern) {
    this.pattern = pattern
  }

  start(): void {
    this.text = ''
  }

  find(bytes: Uint8Array, start: number, end: number): number {
    this.text += Buffer.from(bytes.buffer, bytes.byteOffset + start, end - start).toString('latin1')
    if (this.pattern.test(this.text)) return end
    if (/[\x80-\xff]/.test(this.text) && this.pattern.test(Buffer.from(this.text, 'latin1').toString())) return end
    return this.text.length < MAX_MATCHED_BYTES ? INCOMPLETE : TOO_LONG
  }
}
