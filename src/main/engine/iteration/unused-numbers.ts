/** Beyond this many, and one for each iteration in progress, further blocks are not needed. */
const MAX_SPARE_BLOCKS = 10_000

/**
 * The numbers of a shared counter that iterations reach unequally often. Each iteration adds the block of numbers that it
 * owns, and takes the oldest unused ones of its thread. So no other thread has the same, and one thread leaves no gaps.
 */
export class UnusedNumbers {
  readonly #size: number
  /** The numbers of the iterations whose blocks are not used up. */
  readonly #blocks: number[] = []
  /** Of the first block. */
  #used = 0
  #slots = 0

  /** @param size the most numbers that an iteration can take. */
  constructor(size: number) {
    this.#size = size
  }

  add({ n, slot }: { n: number; slot: number }): void {
    this.#slots = Math.max(this.#slots, slot + 1)
    if (this.#blocks.length < MAX_SPARE_BLOCKS + this.#slots) this.#blocks.push(n)
  }

  /** Numbers count from 0. */
  take(): number {
    const number = (this.#blocks[0]! - 1) * this.#size + this.#used
    this.#used = (this.#used + 1) % this.#size
    if (this.#used === 0) this.#blocks.shift()
    return number
  }
}
