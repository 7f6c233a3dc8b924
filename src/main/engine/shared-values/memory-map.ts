/** Places in the head of the memory. `ROUND` counts how often the log was written anew. */
const [LOCK, VERSION, ROUND, END] = [0, 1, 2, 3]
const HEAD_BYTES = 16
const LOCK_WAIT_MS = 100
/** A lock that is held for longer belongs to a thread that was ended. */
const LOCK_WAITS = 200

/**
 * A map of JSON values that several threads use synchronously. The memory holds a log of changes, one per line. Each
 * thread keeps a copy of the map, and reads the new lines first, so a read costs one atomic load unless something has changed.
 */
export class MemoryMap<Value> {
  readonly #head: Int32Array
  readonly #log: Buffer
  readonly #entries = new Map<string, { value: Value; line: string; bytes: number }>()
  #bytes = 0
  #seen = { version: 0, round: 0, end: 0 }

  /** The log has twice the size of the entries, so it is rarely written anew. */
  static memory(maxBytes: number): SharedArrayBuffer {
    return new SharedArrayBuffer(HEAD_BYTES + 2 * maxBytes)
  }

  constructor(memory: SharedArrayBuffer) {
    this.#head = new Int32Array(memory, 0, HEAD_BYTES / 4)
    this.#log = Buffer.from(memory, HEAD_BYTES)
  }

  /** Differs after each change. */
  get version(): number {
    return Atomics.load(this.#head, VERSION)
  }

  get(name: string): Value | undefined {
    this.#refresh()
    return this.#entries.get(name)?.value
  }

  entries(): [string, Value][] {
    this.#refresh()
    return Array.from(this.#entries, ([name, { value }]) => [name, value])
  }

  /**
   * @param value null removes the entry.
   * @param accepts gets the present value while no other thread can change it.
   */
  set(
    name: string,
    value: Value | null,
    accepts?: (present: Value | undefined) => boolean,
  ): 'done' | 'refused' | 'full' {
    const line = JSON.stringify([name, value])
    const bytes = Buffer.byteLength(line) + 1
    return this.#locked(() => {
      const present = this.#entries.get(name)
      if (accepts?.(present?.value) === false) return 'refused'
      if (value !== null && this.#bytes - (present?.bytes ?? 0) + bytes > this.#log.length / 2) return 'full'
      this.#apply(name, value, line)
      const seen = this.#seen
      const fits = seen.end + bytes <= this.#log.length
      if (!fits) [seen.round, seen.end] = [seen.round + 1, 0]
      for (const one of fits ? [{ line }] : this.#entries.values())
        seen.end += this.#log.write(`${one.line}\n`, seen.end)
      this.#head[ROUND] = seen.round
      this.#head[END] = seen.end
      seen.version = Atomics.store(this.#head, VERSION, (seen.version + 1) | 0)
      return 'done'
    })
  }

  #refresh(): void {
    if (this.version !== this.#seen.version) this.#locked(() => {})
  }

  /** `use` finds the copy up to date. */
  #locked<T>(use: () => T): T {
    for (let waits = 0; Atomics.compareExchange(this.#head, LOCK, 0, 1) !== 0;)
      if (Atomics.wait(this.#head, LOCK, 1, LOCK_WAIT_MS) === 'timed-out' && ++waits > LOCK_WAITS)
        throw new Error('A thread has ended while it was using pm.shared')
    try {
      if (this.version !== this.#seen.version) this.#readLog()
      return use()
    } finally {
      Atomics.store(this.#head, LOCK, 0)
      Atomics.notify(this.#head, LOCK, 1)
    }
  }

  #readLog(): void {
    const [round, end] = [this.#head[ROUND]!, this.#head[END]!]
    if (round !== this.#seen.round) {
      this.#entries.clear()
      this.#bytes = this.#seen.end = 0
    }
    // Line by line, because a part of a longer text would keep all of that in memory.
    for (let at = this.#seen.end; at < end;) {
      const lineEnd = this.#log.indexOf(0x0a, at)
      const line = this.#log.toString('utf8', at, lineEnd)
      this.#apply(...(JSON.parse(line) as [string, Value | null]), line)
      at = lineEnd + 1
    }
    this.#seen = { version: this.version, round, end }
  }

  #apply(name: string, value: Value | null, line: string): void {
    const bytes = value === null ? 0 : Buffer.byteLength(line) + 1
    this.#bytes += bytes - (this.#entries.get(name)?.bytes ?? 0)
    if (value === null) this.#entries.delete(name)
    else this.#entries.set(name, { value, line, bytes })
  }
}
