import type { SharedEntries, SharedValue } from '../../../shared/task/values/shared-values.ts'
import { MAX_SHARED_MIB, type SharedChanges } from './shared-store.ts'

/** A node can get a part of a run again after it had none. Its values wait for this long, ms. */
const KEPT_MS = 60_000
/** A process keeps to its own limit. This one protects the node, whatever a process sends. */
const MAX_CHARACTERS = 2 * MAX_SHARED_MIB * 2 ** 20

type Listener = (changes: SharedChanges) => void

const ofRuns = new Map<string, RunValues>()

/**
 * The node's copy of the shared values of a run. The teardown reads it, and so does a new restricted process, for
 * example after the machine has slept.
 */
export class RunValues {
  readonly #runId: string
  readonly #values = new Map<string, SharedValue>()
  readonly #listeners = new Set<Listener>()
  #characters = 0
  #expiry: NodeJS.Timeout | undefined

  /** @param initial those of the setup. They count only if the run is new here. */
  static of(runId: string, initial: SharedEntries): RunValues {
    if (!ofRuns.has(runId)) ofRuns.set(runId, new RunValues(runId)).get(runId)!.change(initial)
    return ofRuns.get(runId)!
  }

  private constructor(runId: string) {
    this.#runId = runId
  }

  get entries(): SharedEntries {
    return [...this.#values]
  }

  /** Keeps the values until the returned function is called. The listener first gets all that there are. */
  keep(listener: Listener = () => {}): () => void {
    clearTimeout(this.#expiry)
    this.#listeners.add(listener)
    listener(this.entries)
    return () => {
      if (this.#listeners.delete(listener) && this.#listeners.size === 0)
        this.#expiry = setTimeout(() => ofRuns.delete(this.#runId), KEPT_MS).unref()
    }
  }

  /** @param from has the changes already. */
  change(changes: SharedChanges, from?: Listener): void {
    const valid = [changes].flat().filter(isChange)
    for (const [name, value] of valid) {
      const characters = this.#characters + sizeOf(name, value) - sizeOf(name, this.#values.get(name))
      if (characters > MAX_CHARACTERS) continue
      this.#characters = characters
      if (value === null) this.#values.delete(name)
      else this.#values.set(name, value)
    }
    for (const listener of this.#listeners) if (listener !== from) listener(valid)
  }
}

function sizeOf(name: string, value: SharedValue | null | undefined): number {
  return value == null ? 0 : name.length + JSON.stringify(value).length
}

function isChange(change: SharedChanges[number]): boolean {
  if (!Array.isArray(change) || typeof change[0] !== 'string') return false
  return (
    change[1] === null || [change[1]?.json, change[1]?.secrets ?? []].flat().every((text) => typeof text === 'string')
  )
}
