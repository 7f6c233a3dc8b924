import zlib from 'node:zlib'
import { hasZlibHead } from '../common/content-codings.ts'

/**
 * The parts of Node's zlib streams on which its synchronous functions are built. Those functions need the whole input.
 * The streams work in the thread pool, which would delay each event, and report it after the end of its response.
 */
interface Engine extends Pick<zlib.Gunzip, 'errored' | 'destroy' | 'on'> {
  _handle: {
    writeSync(flush: number, ...buffers: [Uint8Array, at: number, length: number, Buffer, at: 0, length: number]): void
  }
  /** What is left after a write, in bytes: of the output buffer, and of the input. */
  _writeState: [number, number]
  _defaultFlushFlag: number
}

/** Each stream allocates a buffer of this size, which is not used here. */
const UNUSED = { chunkSize: zlib.constants.Z_MIN_CHUNK }
/** The limit of zstd in HTTP is 8 MiB (RFC 9659). */
const ZSTD = { ...UNUSED, params: { [zlib.constants.ZSTD_d_windowLogMax]: 23 } }
const PIECE_BYTES = 65_536
/** The output of all responses of a thread, one for each coding of a response. */
const outputs: Buffer[] = []

/** Undoes one content coding of one response while it arrives. */
export class Decompressor {
  readonly coding: string
  readonly #output: Buffer
  readonly #take: (bytes: Buffer, length: number) => void
  #engine: Engine | null = null
  #isClosed = false

  /** @param place among the codings of the response. @param take gets bytes that are valid only during the call. */
  constructor(coding: string, place: number, take: (bytes: Buffer, length: number) => void) {
    this.coding = coding
    this.#output = outputs[place] ??= Buffer.allocUnsafeSlow(PIECE_BYTES)
    this.#take = take
  }

  /** Why the input is invalid; null while it is not. */
  get error(): string | null {
    return this.#engine?.errored?.message ?? null
  }

  /** Passes on all that these bytes complete, unless it is closed meanwhile. */
  push(bytes: Uint8Array, start: number, end: number): void {
    if (this.#isClosed || start === end) return
    const engine = (this.#engine ??= engineFor(this.coding, bytes.subarray(start, end)))
    for (let at = start; !this.#isClosed && engine.errored === null;) {
      engine._handle.writeSync(engine._defaultFlushFlag, bytes, at, end - at, this.#output, 0, PIECE_BYTES)
      if (engine.errored !== null) return
      const room = engine._writeState[0]
      const next = end - engine._writeState[1]
      if (room < PIECE_BYTES) this.#take(this.#output, PIECE_BYTES - room)
      // A write also stops at the end of a frame. What follows the last one is ignored.
      if (room > 0 && (next === end || next === at)) return
      at = next
    }
  }

  /** Frees its memory, which otherwise only a full garbage collection does. */
  close(): void {
    this.#isClosed = true
    this.#engine?.destroy()
  }
}

function engineFor(coding: string, first: Uint8Array): Engine {
  // The error is read from `errored`, but without a listener it would end the process.
  return streamFor(coding, first).on('error', () => {}) as unknown as Engine
}

function streamFor(coding: string, first: Uint8Array): zlib.Gunzip {
  if (coding === 'br') return zlib.createBrotliDecompress(UNUSED)
  if (coding === 'zstd') return zlib.createZstdDecompress(ZSTD)
  if (coding !== 'deflate') return zlib.createGunzip(UNUSED)
  return hasZlibHead(first) ? zlib.createInflate(UNUSED) : zlib.createInflateRaw(UNUSED)
}
