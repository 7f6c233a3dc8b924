import type { ClientHttp2Session, ClientHttp2Stream, IncomingHttpHeaders } from 'node:http2'
import type { GrpcCall, GrpcEvents, GrpcRequest } from '../../script/host.ts'
import { CANCEL, REFUSED_STREAM } from '../transport/http2/http2-frames.ts'
import { MessageReader, ReadFailure } from './grpc-messages.ts'
import {
  CANCELLED,
  DEADLINE_EXCEEDED,
  INTERNAL,
  metadataIn,
  statusIn,
  statusWithout,
  UNAVAILABLE,
  type GrpcStatus,
} from './grpc-status.ts'
import { inBackground } from './in-background.ts'
import { setAwakeTimeout } from '../../system/awake-clock.ts'

type Fields = [name: string, value: string][]

/** What a call needs from its connection. */
export interface CallConnection {
  /** The open connection, or null. */
  readonly session: ClientHttp2Session | null
  /** Opens the connection again. Rejects with an error that says why this is impossible. */
  reopen(): Promise<ClientHttp2Session>
  callEnded(call: EngineCall): void
}

/** One gRPC call of a script: a stream of HTTP/2. */
export class EngineCall implements GrpcCall {
  readonly #connection: CallConnection
  readonly #head: Record<string, string | string[]>
  readonly #events: GrpcEvents
  readonly #startedAt = performance.now()
  readonly #timer: NodeJS.Timeout | null
  #reader: MessageReader
  #stream: ClientHttp2Stream | null = null
  /** The messages sent so far, kept for a retry. Null once a retry is no longer possible. */
  #sent: Buffer[] | null = []
  #hasEnded = false
  #wasRefused = false
  #httpStatus = 0
  #headers: Fields = []
  #trailers: Fields = []
  #isOver = false

  constructor(
    connection: CallConnection,
    head: Record<string, string | string[]>,
    request: GrpcRequest,
    events: GrpcEvents,
  ) {
    this.#connection = connection
    this.#head = head
    this.#events = events
    this.#reader = new MessageReader(request.maxReceiveBytes)
    const { timeoutMs } = request
    this.#timer = timeoutMs === Infinity ? null : setAwakeTimeout(() => this.#expire(), timeoutMs)
    inBackground(this.#open())
  }

  send(message: Buffer): void {
    if (this.#isOver || this.#hasEnded) return
    this.#sent?.push(message)
    this.#stream?.write(message)
  }

  end(): void {
    if (this.#isOver || this.#hasEnded) return
    this.#hasEnded = true
    this.#stream?.end()
  }

  fail(code: number, message: string): void {
    if (this.#isOver) return
    this.#stream?.close(CANCEL)
    this.#finish({ code, message, details: null })
  }

  cancel(): void {
    if (this.#isOver) return
    this.#stop()
    this.#stream?.close(CANCEL)
  }

  /** The script closes the connection. */
  abort(): void {
    this.fail(CANCELLED, 'grpc: the client connection is closing')
  }

  async #open(): Promise<void> {
    try {
      const session = this.#connection.session ?? (await this.#connection.reopen())
      if (!this.#isOver) this.#start(session)
    } catch (error) {
      // Fail only after the constructor has returned, because the caller does not have this object yet.
      await Promise.resolve()
      this.fail(UNAVAILABLE, (error as Error).message)
    }
  }

  #start(session: ClientHttp2Session): void {
    const stream = session.request(this.#head)
    this.#stream = stream
    stream
      .on('response', (headers: IncomingHttpHeaders, _flags: number, raw?: string[]) => {
        this.#httpStatus = Number(headers[':status'])
        this.#headers = pairsOf(raw)
        this.#sent = null
      })
      .on('data', (bytes: Buffer) => this.#receive(bytes))
      .on('trailers', (_headers: IncomingHttpHeaders, _flags: number, raw?: string[]) => {
        this.#trailers = pairsOf(raw)
      })
      // The event `close` follows.
      .on('error', () => {})
      .on('close', () => this.#closed(stream.rstCode))
    for (const message of this.#sent ?? []) stream.write(message)
    if (this.#hasEnded) stream.end()
  }

  #receive(bytes: Buffer): void {
    if (this.#isOver || this.#httpStatus !== 200) return
    try {
      for (const message of this.#reader.read(bytes)) this.#events.message(message)
    } catch (error) {
      if (!(error instanceof ReadFailure)) throw error
      this.fail(error.code, error.message)
    }
  }

  #closed(reset: number): void {
    if (this.#isOver) return
    // The server has not processed the call, for example because it is closing the connection.
    if (reset === REFUSED_STREAM && this.#sent !== null && !this.#wasRefused) {
      this.#wasRefused = true
      return inBackground(this.#open())
    }
    // A response without content has its status in the head.
    const isHeadOnly = this.#trailers.length === 0 && statusIn(this.#headers) !== null
    if (isHeadOnly) [this.#headers, this.#trailers] = [[], this.#headers]
    const status = statusIn(this.#trailers)
    if (status !== null && status.code === 0 && this.#reader.isIncomplete) {
      return this.#finish({ code: INTERNAL, message: 'unexpected EOF', details: null })
    }
    if (status !== null) return this.#finish(status)
    const isLost = this.#connection.session === null
    this.#finish(
      isLost
        ? { code: UNAVAILABLE, message: 'error reading from server: EOF', details: null }
        : statusWithout(this.#httpStatus, reset),
    )
  }

  #expire(): void {
    this.fail(DEADLINE_EXCEEDED, 'context deadline exceeded')
  }

  #finish({ code, message, details }: GrpcStatus): void {
    this.#stop()
    this.#events.ended({
      code,
      message,
      details,
      headers: metadataIn(this.#headers),
      trailers: metadataIn(this.#trailers),
      durationMs: performance.now() - this.#startedAt,
    })
  }

  #stop(): void {
    this.#isOver = true
    this.#sent = null
    if (this.#timer !== null) clearTimeout(this.#timer)
    this.#connection.callEnded(this)
  }
}

/** @param raw names and values in turn. */
function pairsOf(raw: readonly string[] = []): Fields {
  const fields: Fields = []
  for (let i = 0; i < raw.length; i += 2) fields.push([raw[i]!, raw[i + 1]!])
  return fields
}
