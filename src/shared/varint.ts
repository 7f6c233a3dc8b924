/**
 * Encodes unsigned integers up to 2^53 − 1 in 1–8 bytes, low seven bits first, as in Protocol Buffers. Uses division,
 * because bit shifts work only up to 32 bits.
 */

export class ByteWriter {
  #bytes = new Uint8Array(256)
  #length = 0

  /** @param value integer from 0 to 2^53 − 1. */
  write(value: number): void {
    // Fast path: most numbers fit into one byte.
    if (value < 128 && this.#length < this.#bytes.length) this.#bytes[this.#length++] = value
    else this.#writeLong(value)
  }

  /** A copy of the written bytes, in a buffer of its own that can be transferred. */
  take(): Uint8Array {
    return this.#bytes.slice(0, this.#length)
  }

  #writeLong(value: number): void {
    if (this.#length + 8 > this.#bytes.length) this.#grow()
    while (value >= 128) {
      this.#bytes[this.#length++] = (value % 128) | 128
      value = Math.floor(value / 128)
    }
    this.#bytes[this.#length++] = value
  }

  #grow(): void {
    const wider = new Uint8Array(this.#bytes.length * 2)
    wider.set(this.#bytes)
    this.#bytes = wider
  }
}

export class ByteReader {
  readonly #bytes: Uint8Array
  #at = 0

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes
  }

  get ended(): boolean {
    return this.#at >= this.#bytes.length
  }

  /**
   * Reads the next number. NaN if the bytes end early, the number exceeds 2^53 − 1, or its encoding is longer than
   * necessary.
   */
  read(): number {
    const first = this.#bytes[this.#at]
    if (first !== undefined && first < 128) {
      this.#at++
      return first
    }
    return this.#readLong()
  }

  #readLong(): number {
    let value = 0
    for (let scale = 1; scale <= 2 ** 49; scale *= 128) {
      const byte = this.#bytes[this.#at++]
      if (byte === undefined) return NaN
      value += (byte & 127) * scale
      if (byte < 128) return (byte === 0 && scale > 1) || value > Number.MAX_SAFE_INTEGER ? NaN : value
    }
    return NaN
  }
}
