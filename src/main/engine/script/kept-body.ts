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

/** The body must not be read afterwards. */
export function dropBody(body: KeptBody | null): void {
  if (body instanceof BorrowedBody) body.replace('')
}

const unread = new FinalizationRegistry<ArrayBufferLike>((memory) => largeBuffers.release(memory))

/** Stays in the buffer in which it has arrived, until the script reads it or can no longer reach it. */
class BorrowedBody {
  #content: Buffer | string
  #borrowed: ArrayBufferLike | null

  constructor(bytes: Buffer) {
    this.#content = bytes
    this.#borrowed = bytes.buffer
    unread.register(this, bytes.buffer, this)
  }

  toString(): string {
    const content = this.#content
    if (typeof content === 'string') return content
    const text = content.toString()
    // Other bytes cannot be restored from their text.
    if (isUtf8(content)) this.replace(text)
    return text
  }

  bytes(): Buffer {
    if (this.#borrowed !== null) this.replace(Buffer.from(this.#content))
    return bytesOf(this.#content)
  }

  /** Gives the buffer back. */
  replace(content: Buffer | string): void {
    this.#content = content
    if (this.#borrowed === null) return
    unread.unregister(this)
    largeBuffers.release(this.#borrowed)
    this.#borrowed = null
  }
}
