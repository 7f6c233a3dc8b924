import { bytesToJson } from '../bytes-json.ts'
import { copyWithChange } from './find-change.ts'

/** A state as JSON text, which stores write as a whole, or as an edition, of which they write only the changes. */
export type SavedState = string | Edition

/**
 * A large JSON object that is saved again and again, as it was at one moment. An edition knows what has changed since the
 * one before, so a store that has that one needs nothing else. Byte arrays may occur only inside a `JsonText`.
 */
export class Edition<T extends object = object> {
  /** A copy, which must not be modified. It is frozen, so an edition that contains it looks only at what has changed. */
  readonly value: T
  /** Stands for this edition where its value should not be kept. */
  readonly id: symbol = Symbol()
  readonly #previousId: symbol | undefined
  readonly #change: unknown
  #changeText: string | undefined

  constructor(value: T, previous?: Edition<T> | null) {
    const { copy, change = {} } = copyWithChange(previous?.value, value)
    this.value = Object.freeze(copy) as T
    this.#change = change
    this.#previousId = previous?.id
  }

  /** As text for `afterChanges`. Null unless the edition with this id is the one before. */
  changeSince(id: symbol | undefined): string | null {
    if (id === undefined || id !== this.#previousId) return null
    return (this.#changeText ??= bytesToJson(this.#change))
  }
}

/** The whole state as JSON. This takes time for a large edition. */
export function textOfState(state: SavedState): string {
  return typeof state === 'string' ? state : JSON.stringify(state.value)
}
