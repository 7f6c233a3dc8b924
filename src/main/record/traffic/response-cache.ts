/** Caches for results computed from responses, which are needed again for every value that is searched for. */

/** Results for each response, by a key. For small results only: they are kept as long as the response. */
export class ResponseCache<T> {
  readonly #results = new WeakMap<object, Map<string, T>>()

  of(response: object, key: string, compute: () => T): T {
    const results = this.#results.getOrInsert(response, new Map<string, T>())
    return results.getOrInsertComputed(key, () => compute())
  }
}

/** Maximum total length of the bodies whose values are cached, in characters. */
const MAX_KEPT = 3 * 2 ** 20

/**
 * Caches values such as parsed JSON for the most recently used responses. Caching them for all responses of a long
 * recording would need many times the memory of the recording itself.
 */
export class Recent<T> {
  readonly #kept = new Map<object, { value: T; length: number }>()
  #length = 0

  /** @param length of the body of the response. */
  of(response: object, length: number, make: () => T): T {
    const known = this.#kept.get(response)
    if (known !== undefined) {
      // Move the entry to the end, because the first entries are dropped first.
      this.#kept.delete(response)
      this.#kept.set(response, known)
      return known.value
    }
    const value = make()
    this.#length += length
    for (const [old, one] of this.#kept) {
      if (this.#length <= MAX_KEPT) break
      this.#kept.delete(old)
      this.#length -= one.length
    }
    this.#kept.set(response, { value, length })
    return value
  }
}
