/** A connection pool: at most `size` holders at a time. The others wait in order, for at most `timeoutMs`. */
export class Pool {
  readonly size: number
  readonly #timeoutMs: number
  readonly #queue = new Set<(acquired: boolean) => void>()
  #used = 0

  constructor(size: number, timeoutMs: number) {
    this.size = size
    this.#timeoutMs = timeoutMs
  }

  get used(): number {
    return this.#used
  }

  get waiting(): number {
    return this.#queue.size
  }

  /** Resolves with false if no connection became free in time. */
  async acquire(): Promise<boolean> {
    if (this.#used < this.size) {
      this.#used++
      return true
    }
    return new Promise((resolve) => {
      const settle = (acquired: boolean): void => {
        clearTimeout(timer)
        this.#queue.delete(settle)
        resolve(acquired)
      }
      const timer = setTimeout(settle, this.#timeoutMs, false)
      this.#queue.add(settle)
    })
  }

  release(): void {
    const [next] = this.#queue
    if (next === undefined) this.#used--
    else next(true)
  }
}
