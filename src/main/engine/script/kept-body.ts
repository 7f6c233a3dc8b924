import { isAscii, isUtf8 } from 'node:buffer'
import { LARGE_BYTES, largeBuffers } from '../transport/common/spare-buffers.ts'

/** A response body that a script may read at any time: as text with `toString()`, or with {@link bytesOf}. */
export type KeptBody = string | Buffer | BorrowedBody

/**
 * Keeps a body, if possible without a new buffer: V8 collects the whole heap after every few dozen MB of them.
 * @param isOwn whether nobody else uses the bytes. Otherwise they are only valid during the call.
 */
export function keepBody(bytes: Buffer, isOwn: boolean): KeptBody {
  if (bytes.length <= LARGE_BYTES) return isAscii(bytes) ? bytes.toString('latin1') : Buffer.from(bytes)
  // A script can keep many responses, so none may hold much more memory than it needs.
  if (bytes.length * 2 < bytes.buffer.byteLength) return Buffer.from(bytes)
  if (isOwn) return bytes
  return largeBuffers.hold(bytes.buffer) ? new BorrowedBody(bytes) : Buffer.from(bytes)
}

/** The bytes must not be changed. */
export function bytesOf(body: KeptBody): Buffer {
  if (typeof body === 'string') return Buffer.from(body)
  return body instanceof BorrowedBody ? body.bytes() : body
}

/** The body with one character per byte; undefined unless it is valid UTF-8. */
export function utf8BytesOf(body: KeptBody): string | undefined {
  if (typeof body === 'string') return body
  if (body instanceof BorrowedBody) return body.utf8Bytes()
  return isUtf8(body) ? body.toString('latin1') : undefined
}

/** The body must not be read afterwards. */
export function dropBody(body: KeptBody | null): void {
  if (body instanceof BorrowedBody) body.replace('')
}

const unread = new FinalizationRegistry<ArrayBufferLike>((memory) => largeBuffers.release(memory))

/** Stays in the buffer in which it has arrived, until the script reads it or can no longer reach it. */
class BorrowedBody {
  #content: Buffer | string
  /** How a string in `#content` stands for the bytes. */
  #encoding: 'utf8' | 'latin1' = 'utf8'
  #borrowed: ArrayBufferLike | null

  constructor(bytes: Buffer) {
    this.#content = bytes
    this.#borrowed = bytes.buffer
    unread.register(this, bytes.buffer, this)
  }

  toString(): string {
    const content = this.#content
    if (typeof content === 'string') return this.#encoding === 'utf8' ? content : this.bytes().toString()
    const text = content.toString()
    // Other bytes cannot be restored from their text.
    if (isUtf8(content)) this.replace(text)
    return text
  }

  bytes(): Buffer {
    const content = this.#content
    if (typeof content === 'string') return Buffer.from(content, this.#encoding)
    return this.#borrowed === null ? content : this.replace(Buffer.from(content))
  }

  utf8Bytes(): string | undefined {
    const content = this.#content
    if (typeof content === 'string' && this.#encoding === 'latin1') return content
    const bytes = typeof content === 'string' ? Buffer.from(content) : content
    return isUtf8(bytes) ? this.replace(bytes.toString('latin1'), 'latin1') : undefined
  }

  /** Gives the buffer back. */
  replace<T extends Buffer | string>(content: T, encoding: 'utf8' | 'latin1' = 'utf8'): T {
    this.#content = content
    this.#encoding = encoding
    if (this.#borrowed !== null) {
      unread.unregister(this)
      largeBuffers.release(this.#borrowed)
    }
    this.#borrowed = null
    return content
  }
}
