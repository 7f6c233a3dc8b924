import { PREFIX_BYTES } from '../../../proto/grpc-prefix.ts'
import type { Http2Stream } from './http2-stream.ts'

/** Withholds the gRPC messages of the requests on one connection until they are due. */
export class MessagePacer {
  readonly #timers = new Map<Http2Stream, NodeJS.Timeout>()
  readonly #released: (stream: Http2Stream) => void

  /** @param released is called when a later message may be sent. */
  constructor(released: (stream: Http2Stream) => void) {
    this.#released = released
  }

  /** Withholds all but the first message. The times count from now, so that a late timer does not delay the others. */
  begin(stream: Http2Stream, pauseMs: number): void {
    const body = stream.request.body as Buffer
    let dueAt = performance.now()
    const release = (): void => {
      stream.withheld -= PREFIX_BYTES + body.readUInt32BE(body.length - stream.withheld + 1)
      dueAt += pauseMs
      if (stream.withheld === 0) this.#timers.delete(stream)
      else this.#timers.set(stream, setTimeout(next, Math.max(0, dueAt - performance.now())))
    }
    const next = (): void => {
      release()
      this.#released(stream)
    }
    stream.withheld = body.length
    release()
  }

  forget(stream: Http2Stream): void {
    clearTimeout(this.#timers.get(stream))
    this.#timers.delete(stream)
  }

  close(): void {
    for (const stream of this.#timers.keys()) this.forget(stream)
  }
}
