import type { Topic } from './cluster-state.ts'

/**
 * Listeners by topic. Several notifications in the same turn of the event loop are delivered once, after the step that
 * caused them.
 */
export class Notifications {
  readonly #listeners = new Map<Topic, Set<() => void>>()
  readonly #due = new Set<Topic>()

  watch(topic: Topic, listener: () => void): () => void {
    const listeners = this.#listeners.getOrInsert(topic, new Set())
    listeners.add(listener)
    return () => listeners.delete(listener)
  }

  notify(topic: Topic): void {
    if (this.#due.size === 0) queueMicrotask(() => this.#deliver())
    this.#due.add(topic)
  }

  clear(): void {
    this.#listeners.clear()
  }

  #deliver(): void {
    const topics = [...this.#due]
    this.#due.clear()
    for (const topic of topics) for (const listener of this.#listeners.get(topic) ?? []) listener()
  }
}
