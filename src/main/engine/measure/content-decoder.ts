import type { Text } from '../../../shared/messages/message.ts'
import { msg } from '../../../shared/messages/en/engine.ts'
import { isUtf8 } from 'node:buffer'
import zlib from 'node:zlib'
import { utf8Converter } from '../../content/decode-text.ts'
import { codingsOf, encodingIn, hasZlibHead } from '../transport/common/content-codings.ts'
import type { Exchange } from './checks.ts'

interface Coding {
  decode(bytes: Buffer, options: { maxOutputLength: number; finishFlush: number; info: true }): unknown
  /** Values of `finishFlush` for complete input, and for input that is cut off. */
  end: number
  flush: number
}

/** What the functions of zlib return with the option `info`. */
interface Decoded {
  buffer: Buffer
  engine: { _outBuffer: unknown }
}

const { Z_SYNC_FLUSH, Z_FINISH, BROTLI_OPERATION_FLUSH, BROTLI_OPERATION_FINISH, ZSTD_e_flush, ZSTD_e_end } =
  zlib.constants
const GZIP: Coding = { decode: gunzip, end: Z_FINISH, flush: Z_SYNC_FLUSH }
const ZLIB: Coding = { decode: zlib.inflateSync, end: Z_FINISH, flush: Z_SYNC_FLUSH }
const RAW_DEFLATE: Coding = { decode: zlib.inflateRawSync, end: Z_FINISH, flush: Z_SYNC_FLUSH }
const BROTLI: Coding = {
  decode: zlib.brotliDecompressSync,
  end: BROTLI_OPERATION_FINISH,
  flush: BROTLI_OPERATION_FLUSH,
}
const ZSTD: Coding = { decode: zlib.zstdDecompressSync, end: ZSTD_e_end, flush: ZSTD_e_flush }

const HAS_FIELD = /\ncontent-encoding:/i
const TYPE = /\ncontent-type:[ \t]*([^\r\n]*)/i
/** A single zlib call may produce this many times `maxBytes`. The result is then cut to `maxBytes`. */
const MAX_OUTPUT_FACTOR = 4

/**
 * Undoes the Content-Encoding of responses that are examined, whether or not the request asked for one. Returns at most
 * `maxBytes`, so that a decompression bomb costs neither memory nor time. Then converts the text to UTF-8.
 */
export class ContentDecoder {
  readonly #maxBytes: number
  #contentType = ''
  #toUtf8 = utf8Converter('')
  readonly #keepsCharset: boolean

  /** @param maxBytes limit of a collected body. @param keepsCharset for scripts, which get the bytes as in k6. */
  constructor(maxBytes: number, { keepsCharset = false }: { keepsCharset?: boolean } = {}) {
    this.#keepsCharset = keepsCharset
    this.#maxBytes = maxBytes
  }

  /**
   * Replaces the collected body by its decoded content. Returns an error message if the body does not match its
   * Content-Encoding (and leaves it unchanged), or null.
   * @param headText the head with one character per byte, if the caller has it already.
   */
  decode(exchange: Exchange, headText?: string): Text | null {
    const { head, body: received } = exchange
    const text = head === null || received === null ? '' : (headText ?? head.toString('latin1'))
    const wrong = this.#decompress(exchange, text)
    const { body, unread } = exchange
    if (this.#keepsCharset || head === null || body === null || unread === 'encoded') return wrong
    const contentType = TYPE.exec(text)?.[1] ?? ''
    if (contentType !== this.#contentType) this.#toUtf8 = utf8Converter((this.#contentType = contentType))
    exchange.body = this.#toUtf8(body)
    if (exchange.body === body) return null
    exchange.encodedBytes ??= body.length
    exchange.unconverted = body
    return null
  }

  #decompress(exchange: Exchange, head: string): Text | null {
    const { body } = exchange
    exchange.encodedBytes = null
    let isCut = body !== null && body.length >= this.#maxBytes
    exchange.unread = isCut ? { afterBytes: this.#maxBytes } : null
    if (body === null || body.length === 0 || !HAS_FIELD.test(head)) return null
    const codings = codingsOf(encodingIn(head))
    // Some servers name a character set as the coding of plain text.
    if (codings === null && !isUtf8(body)) exchange.unread ??= 'encoded'
    if (codings === null || codings.length === 0) return null
    let content = body
    for (const name of codings) {
      try {
        const coding = codingOf(name, content)
        const whole = this.#decoded(coding, content, isCut || exchange.isStream ? coding.flush : coding.end)
        isCut ||= whole === null || whole.length > this.#maxBytes
        content = (whole ?? this.#beginning(coding, content)).subarray(0, this.#maxBytes)
      } catch (error) {
        exchange.unread = 'encoded'
        return msg('failure.encoding', { encoding: name, reason: (error as Error).message })
      }
    }
    exchange.encodedBytes = body.length
    exchange.body = content
    if (isCut) exchange.unread = { afterBytes: this.#maxBytes }
    return null
  }

  /** Returns null when the output exceeds the limit. */
  #decoded(coding: Coding, bytes: Buffer, finishFlush: number): Buffer | null {
    try {
      const maxOutputLength = this.#maxBytes * MAX_OUTPUT_FACTOR
      const { buffer, engine } = coding.decode(bytes, { maxOutputLength, finishFlush, info: true }) as Decoded
      // Only a full garbage collection frees Node's decoder. Until then it would hold the content: 60 MB in a busy thread.
      engine._outBuffer = null
      return buffer
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ERR_BUFFER_TOO_LARGE') return null
      throw error
    }
  }

  /**
   * A decoder returns nothing if its output exceeds the limit. So this searches for a prefix of the input that decodes
   * to enough bytes without exceeding it.
   */
  #beginning(coding: Coding, bytes: Buffer): Buffer {
    let [found, enough, tooMuch] = [bytes.subarray(0, 0), 0, bytes.length]
    while (found.length < this.#maxBytes && tooMuch - enough > 1) {
      const middle = (enough + tooMuch) >> 1
      const decoded = this.#decoded(coding, bytes.subarray(0, middle), coding.flush)
      if (decoded === null) tooMuch = middle
      else [found, enough] = [decoded, middle]
    }
    return found
  }
}

const MIN_CHUNK_BYTES = 1024
const MAX_CHUNK_BYTES = 2 ** 20

/** The last four bytes of gzip give the size of the content. It then fits into one buffer, and needs no copy. */
function gunzip(bytes: Buffer, options: zlib.ZlibOptions): Buffer {
  const claimed = bytes.length < 4 ? 0 : bytes.readUInt32LE(bytes.length - 4)
  // Node takes another buffer as soon as one is full.
  const chunkSize = Math.min(MAX_CHUNK_BYTES, Math.max(MIN_CHUNK_BYTES, bytes.length, claimed + 1))
  return zlib.gunzipSync(bytes, { ...options, chunkSize })
}

function codingOf(name: string, bytes: Buffer): Coding {
  switch (name) {
    case 'br':
      return BROTLI
    case 'zstd':
      return ZSTD
    case 'deflate':
      return hasZlibHead(bytes) ? ZLIB : RAW_DEFLATE
    default:
      return GZIP
  }
}
