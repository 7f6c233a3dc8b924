import { english } from '../../src/shared/messages/message.ts'
import { Http1Parser } from '../../src/main/engine/transport/http1/http1-parser.ts'

/** Result of parsing some bytes. */
export interface ParseRun {
  responses: { status: number; reusable: boolean; head: string; body: string }[]
  error: string | null
  /** Result of `eof()`, or null after an error. */
  clean: boolean | null
}

export interface ParseOptions {
  collect: boolean
  headOnly?: boolean
}

/**
 * Parses the pieces from a single read buffer, as with a socket: each piece overwrites the previous one. After a
 * response, the rest of its piece is dropped, as on a real connection.
 */
export function parse(pieces: Uint8Array[], { collect, headOnly = false }: ParseOptions): ParseRun {
  const readBuffer = Buffer.alloc(Math.max(8, ...pieces.map((piece) => piece.length)))
  const run: ParseRun = { responses: [], error: null, clean: null }
  let head = ''
  let body = ''
  const parser = new Http1Parser(
    {
      onStatus: () => collect,
      onHeadLines: (bytes, start, end) => void (head += text(bytes, start, end)),
      onFold: (bytes, start, end) => void (head = `${head.trimEnd()} ${text(bytes, start, end)}`),
      onHead: () => undefined,
      onBody: (bytes, start, end) => void (body += text(bytes, start, end)),
      onResponse: (status, reusable) => {
        run.responses.push({ status, reusable, head, body })
        head = body = ''
      },
    },
    headOnly,
  )
  for (const piece of pieces) {
    readBuffer.fill(0xee).set(piece)
    if (!parser.push(readBuffer, 0, piece.length)) {
      run.error = parser.error === null ? null : english(parser.error)
      return run
    }
  }
  run.clean = parser.eof()
  return run
}

function text(bytes: Uint8Array, start: number, end: number): string {
  return Buffer.from(bytes.subarray(start, end)).toString('latin1')
}

/** Cuts the bytes at these offsets. */
export function cutAt(bytes: Uint8Array, offsets: number[]): Uint8Array[] {
  const borders = [
    0,
    ...[...new Set(offsets)].filter((at) => at > 0 && at < bytes.length).sort((a, b) => a - b),
    bytes.length,
  ]
  return borders.slice(1).map((end, i) => bytes.subarray(borders[i], end))
}
