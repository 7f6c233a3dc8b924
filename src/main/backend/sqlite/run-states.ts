import { textAfterChanges } from '../../../shared/changes/apply-change.ts'
import { textOfState, type SavedState } from '../../../shared/changes/edition.ts'
import type { SqliteDatabase } from './database.ts'

/** What was stored of a run's last edition. */
interface Written {
  editionId: symbol
  /** How many characters of changes may be added before the state is written as a whole again. */
  room: number
}

/**
 * The states of open runs. The column `state` has a checkpoint, and a table the changes since then. A new checkpoint is
 * written when those are as large as the last one, so at most about twice the changes are written.
 */
export class SqliteRunStates {
  readonly #database: SqliteDatabase
  readonly #written = new Map<string, Written>()

  constructor(database: SqliteDatabase) {
    this.#database = database
  }

  /** Stores the state of an open run in one transaction with `along`. */
  write(runId: string, state: SavedState | undefined, along: () => void): void {
    const written = this.#database.transaction(() => {
      along()
      return state === undefined ? this.#written.get(runId) : this.#write(runId, state)
    })
    if (written === undefined) this.#written.delete(runId)
    else this.#written.set(runId, written)
  }

  /** The last state of a run; null if it has none. */
  read(runId: string): string | null {
    // One statement, because the run's process may replace the changes with a checkpoint at any time.
    const rows = this.#database.all(
      `SELECT 0 AS place, state AS text FROM runs WHERE id = ?1
       UNION ALL SELECT rowid, change FROM state_changes WHERE run_id = ?1
       ORDER BY place`,
      runId,
    )
    const [state = null, ...changes] = rows.map(({ text }) => text as string | null)
    return state === null ? null : textAfterChanges(state, changes as string[])
  }

  /** Call it when a run is closed. */
  remove(runId: string): void {
    this.#written.delete(runId)
    this.#database.run('DELETE FROM state_changes WHERE run_id = ?', runId)
  }

  #write(runId: string, state: SavedState): Written | undefined {
    if (this.#database.get('SELECT 1 FROM runs WHERE id = ? AND ended_at IS NULL', runId) === undefined)
      return undefined
    const { editionId, room = 0 } = this.#written.get(runId) ?? {}
    const change = typeof state === 'string' ? null : state.changeSince(editionId)
    if (typeof state !== 'string' && change !== null && change.length < room) {
      this.#database.run('INSERT INTO state_changes (run_id, change) VALUES (?, ?)', runId, change)
      return { editionId: state.id, room: room - change.length }
    }
    const text = textOfState(state)
    this.#database.run('UPDATE runs SET state = ? WHERE id = ?', text, runId)
    this.#database.run('DELETE FROM state_changes WHERE run_id = ?', runId)
    return typeof state === 'string' ? undefined : { editionId: state.id, room: text.length }
  }
}
