import { isDeepStrictEqual } from 'node:util'
import type { AggregateCommit } from '../../src/main/backend/cluster-state.ts'
import { textAfterChanges } from '../../src/shared/changes/apply-change.ts'
import { textOfState } from '../../src/shared/changes/edition.ts'

interface Saved {
  revision: number
  first: string
  changes: string[]
  lastId: symbol | undefined
}

/** Keeps the states of runs as Redis and SQLite do: one as a whole, and the changes since then. */
export class SavedChanges {
  readonly #runs = new Map<string, Saved>()

  add({ runId, revision, state }: AggregateCommit): void {
    const known = this.#runs.get(runId)
    const [lastId, change] =
      typeof state === 'string' ? [undefined, null] : [state.id, state.changeSince(known?.lastId)]
    if (known === undefined || change === null)
      return void this.#runs.set(runId, { revision, first: textOfState(state), changes: [], lastId })
    known.changes.push(change)
    Object.assign(known, { revision, lastId })
  }

  /** False also if this is not the revision that was added last. */
  differsFrom(runId: string, revision: number, state: string): boolean {
    const known = this.#runs.get(runId)
    if (known?.revision !== revision) return false
    return !isDeepStrictEqual(parsed(textAfterChanges(known.first, known.changes)), parsed(state))
  }
}

function parsed(state: string): unknown {
  return JSON.parse(state, (key, value: unknown) => (key === 'aggregate' ? JSON.parse(value as string) : value))
}
