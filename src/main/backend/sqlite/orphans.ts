import { texts } from '../../../shared/messages/message.ts'
import { msg } from '../../../shared/messages/en/store.ts'
import { parseRunState, type RunState } from '../../../shared/results/verdict/run-state.ts'
import type { Run } from '../../../shared/results/run.ts'
import { resultSoFar } from '../../../shared/diagnosis/result-so-far.ts'
import type { TaskStatus } from '../../../shared/task/task.ts'
import { isLive } from '../../../shared/task/running/transition.ts'
import type { Owner } from '../owner.ts'
import type { TaskStore } from '../task-store.ts'
import type { SqliteDatabase } from './database.ts'
import { ownerOf, runOf, unlessDamaged, type Row } from './rows.ts'
import { SqliteRunStates } from './run-states.ts'
import { UnstoredRuns } from './unstored-runs.ts'

/**
 * Closes the runs that dead processes have left open, with the data recorded so far, and marks their tasks as aborted.
 * Returns the ids of the runs.
 */
export async function closeOrphans(
  database: SqliteDatabase,
  store: TaskStore,
  isAlive: (owner: Owner) => boolean,
): Promise<string[]> {
  const left = (row: Row): boolean => {
    const owner = ownerOf(row)
    return owner === null || !isAlive(owner)
  }
  // Rows are read again after the check, because their process may have finished them just before it ended.
  const runs = database
    .all('SELECT id, owner FROM runs WHERE ended_at IS NULL')
    .filter(left)
    .flatMap((row) =>
      database.all('SELECT id, run, run_sum FROM checked_runs WHERE id = ? AND ended_at IS NULL', row['id'] as string),
    )
  const unstored = new UnstoredRuns(database.path)
  for (const row of runs) {
    const id = row['id'] as string
    const run = unlessDamaged(() => runOf(row))
    // A damaged run gets only an end, so that it can be deleted.
    if (run === null) database.run('UPDATE runs SET ended_at = started_at, state = NULL WHERE id = ?', id)
    else await closeOrphanedRun(store, run, new SqliteRunStates(database), unstored.has(id))
    if (database.isWritableFile) unstored.remove(id)
  }
  const tasks = database
    .all('SELECT id, status, revision, owner FROM tasks')
    .filter((row) => isLive(row['status'] as TaskStatus) && left(row))
    .flatMap((row) =>
      database.all(
        'SELECT id FROM tasks WHERE id = ? AND revision = ?',
        row['id'] as string,
        row['revision'] as number,
      ),
    )
  for (const row of tasks)
    await store.change(row['id'] as string, { type: 'aborted', ...texts({ reason: msg('run.processEnded') }) })
  return runs.map((row) => row['id'] as string)
}

async function closeOrphanedRun(
  store: TaskStore,
  run: Run,
  states: SqliteRunStates,
  isUnstored: boolean,
): Promise<void> {
  const points = await store.points(run.id)
  const state = stateOf(run, states)
  const events = state?.eventsBefore === undefined ? null : await store.events(run.id)
  await store.closeRun(
    run.id,
    resultSoFar(
      run,
      state === null || events === null ? state : { ...state, events },
      points,
      isUnstored ? { cause: 'not-stored', machine: '' } : undefined,
    ),
  )
}

function stateOf({ id }: Run, states: SqliteRunStates): RunState | null {
  try {
    const text = states.read(id)
    return text === null ? null : parseRunState(text)
  } catch {
    return null
  }
}
