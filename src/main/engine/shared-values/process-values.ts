import type { SharedValue } from '../../../shared/task/values/shared-values.ts'
import type { SharedChanges, SharedStore } from './shared-store.ts'

/** In the main thread of a restricted process: exchanges the shared values with the node, see `run-values.ts`. */
export class ProcessValues {
  readonly #store: SharedStore
  readonly #send: (changes: SharedChanges) => void
  /** What the node has. */
  #known = new Map<string, SharedValue>()
  #version = 0

  constructor(store: SharedStore, send: (changes: SharedChanges) => void) {
    this.#store = store
    this.#send = send
  }

  receive(changes: SharedChanges): void {
    for (const [name, value] of changes) {
      const isFull = this.#store.values.set(name, value) === 'full'
      if (value === null) this.#known.delete(name)
      else if (!isFull) this.#known.set(name, value)
    }
  }

  sendChanges(): void {
    const { values } = this.#store
    if (values.version === this.#version) return
    this.#version = values.version
    const [known, present] = [this.#known, new Map(values.entries())]
    this.#known = present
    const changes: SharedChanges = []
    for (const name of known.keys()) if (!present.has(name)) changes.push([name, null])
    for (const [name, value] of present) if (known.get(name)?.json !== value.json) changes.push([name, value])
    if (changes.length > 0) this.#send(changes)
  }
}
