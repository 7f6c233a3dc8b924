import { decompressed } from '../../proto/grpc-compression.ts'
import { PREFIX_BYTES } from '../../proto/grpc-prefix.ts'
import { INTERNAL, RESOURCE_EXHAUSTED } from './grpc-status.ts'

/** A received message is too large or cannot be decompressed. The error text matches that of other gRPC clients. */
export class ReadFailure extends Error {
  readonly code: number

  constructor(code: number, message: string) {
    super(message)
    this.code = code
  }
}

/** Splits the body of a gRPC response into its messages. The body can arrive in chunks of any size. */
export class MessageReader {
  readonly #maxBytes: number
  /** The beginning of the next message. */
  #parts: Buffer[] = []
  #length = 0
  /** Bytes of the next message with its prefix; 0: not known yet. */
  #wanted = 0

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes
  }

  /** The content ends within a message. */
  get isIncomplete(): boolean {
    return this.#length > 0
  }

  /** Returns the messages that are complete with these bytes. Throws {@link ReadFailure}. */
  read(bytes: Buffer): Buffer[] {
    this.#parts.push(bytes)
    this.#length += bytes.length
    const messages: Buffer[] = []
    while (this.#length >= Math.max(PREFIX_BYTES, this.#wanted)) {
      const whole = this.#parts.length === 1 ? this.#parts[0]! : Buffer.concat(this.#parts)
      this.#parts = [whole]
      this.#wanted = PREFIX_BYTES + whole.readUInt32BE(1)
      this.#checkSize(this.#wanted - PREFIX_BYTES)
      if (whole.length < this.#wanted) break
      messages.push(this.#contentOf(whole[0]!, whole.subarray(PREFIX_BYTES, this.#wanted)))
      this.#parts = whole.length === this.#wanted ? [] : [whole.subarray(this.#wanted)]
      this.#length -= this.#wanted
      this.#wanted = 0
    }
    return messages
  }

  #contentOf(flag: number, bytes: Buffer): Buffer {
    const content = flag === 0 ? bytes : decompressed(bytes, this.#maxBytes)
    if (content === 'invalid') throw new ReadFailure(INTERNAL, 'grpc: failed to decompress the received message')
    if (content !== 'too-large') return content
    const problem = `grpc: received message after decompression larger than max ${this.#maxBytes}`
    throw new ReadFailure(RESOURCE_EXHAUSTED, problem)
  }

  #checkSize(length: number): void {
    if (length <= this.#maxBytes) return
    const problem = `grpc: received message larger than max (${length} vs. ${this.#maxBytes})`
    throw new ReadFailure(RESOURCE_EXHAUSTED, problem)
  }
}
