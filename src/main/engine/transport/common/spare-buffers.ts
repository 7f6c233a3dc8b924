/** Keeps large buffers for reuse. A new one costs more than filling it: page faults, and collections of the whole heap. */
export class SpareBuffers {
  readonly #buffers: Buffer[] = []
  #room: number

  constructor(maxBytes: number) {
    this.#room = maxBytes
  }

  /** Returns a buffer of at least `size` bytes, with any content. A spare one that is too small is dropped. */
  take(size: number): Buffer {
    const spare = this.#buffers.pop()
    this.#room += spare?.length ?? 0
    return spare !== undefined && spare.length >= size ? spare : Buffer.allocUnsafeSlow(size)
  }

  giveBack(buffer: Buffer): void {
    if (buffer.length > this.#room) return
    this.#room -= buffer.length
    this.#buffers.push(buffer)
  }
}
