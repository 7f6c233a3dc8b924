/** Keeps large buffers for reuse. A new one costs more than filling it: page faults, and collections of the whole heap. */
export class SpareBuffers {
  /** Oldest first. */
  readonly #spare: ArrayBufferLike[] = []
  /** How many users each buffer has that was taken. */
  readonly #holders = new WeakMap<ArrayBufferLike, number>()
  readonly #maxBytes: number
  #spareBytes = 0

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes
  }

  /** Returns a buffer of this size, with any content. */
  take(size: number): Buffer {
    const place = this.#spare.findLastIndex(({ byteLength }) => byteLength === size)
    const buffer = place < 0 ? Buffer.allocUnsafeSlow(size) : Buffer.from(this.#spare.splice(place, 1)[0]!)
    if (place >= 0) this.#spareBytes -= size
    this.#holders.set(buffer.buffer, 1)
    return buffer
  }

  /** Adds a user to a buffer that was taken. Returns false for any other memory. */
  hold(memory: ArrayBufferLike): boolean {
    const holders = this.#holders.get(memory) ?? 0
    if (holders > 0) this.#holders.set(memory, holders + 1)
    return holders > 0
  }

  /** Call this once for each `take` and `hold`. After the last call, the buffer is used again. */
  release(memory: ArrayBufferLike): void {
    const holders = this.#holders.get(memory)! - 1
    this.#holders.set(memory, holders)
    if (holders > 0 || memory.byteLength > this.#maxBytes) return
    this.#spare.push(memory)
    this.#spareBytes += memory.byteLength
    while (this.#spareBytes > this.#maxBytes) this.#spareBytes -= this.#spare.shift()!.byteLength
  }
}

/** Rounds up by at most a quarter, so that buffers for similar lengths have the same size. */
export function roundedSize(length: number): number {
  const step = 2 ** (Math.floor(Math.log2(length)) - 2)
  return Math.ceil(length / step) * step
}

/** Bodies above this size are collected in {@link largeBuffers}. */
export const LARGE_BYTES = 65_536

/** For all lanes of a thread. */
export const largeBuffers = new SpareBuffers(64 * 2 ** 20)
