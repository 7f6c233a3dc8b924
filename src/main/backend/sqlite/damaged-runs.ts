import { AppError } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/store.ts'
import type { Text } from '../../../shared/messages/message.ts'
import { unlessDamaged } from './rows.ts'

/** Remembers the runs whose records have turned out to be damaged. Lists skip them, and the user is told once. */
export class DamagedRuns {
  readonly #unreadable = new Set<string>()
  readonly #incomplete = new Set<string>()

  get notices(): Text[] {
    return [
      ...this.#unreadable.values().map((id) => msg('run.skipped', { id })),
      ...this.#incomplete.values().map((id) => msg('run.secondsSkipped', { id })),
    ]
  }

  /** Null if the run is damaged. */
  skipping<T>(id: string, read: () => T): T | null {
    const value = this.#unreadable.has(id) ? null : unlessDamaged(read)
    if (value === null) this.#unreadable.add(id)
    return value
  }

  /** Throws AppError `not-found` if the run is damaged. */
  requiring<T>(id: string, read: () => T): T {
    const value = this.skipping(id, read)
    if (value !== null) return value
    throw new AppError('not-found', msg('run.damaged', { id }), { hint: msg('run.deleteDamaged', { id }) })
  }

  /** For a second or an event of a run, without which the rest can still be shown. Null if it is damaged. */
  skippingPart<T>(id: string, read: () => T): T | null {
    const value = unlessDamaged(read)
    if (value === null) this.#incomplete.add(id)
    return value
  }

  /** To be called when a run is deleted. */
  forget(id: string): void {
    this.#unreadable.delete(id)
    this.#incomplete.delete(id)
  }
}
