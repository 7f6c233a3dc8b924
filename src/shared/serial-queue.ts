/** Runs asynchronous work one call at a time, in the order of the calls. A call that fails does not stop later ones. */
export class SerialQueue {
  #last: Promise<unknown> = Promise.resolve()

  run<T>(work: () => Promise<T>): Promise<T> {
    const result = this.#last.then(work)
    this.#last = result.catch(() => undefined)
    return result
  }

  /** Resolves when all calls so far have ended. */
  settled(): Promise<unknown> {
    return this.#last
  }
}
