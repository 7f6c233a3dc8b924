import type { ActiveRunState } from '../../../../src/main/node/run/active-run-state.ts'
import { openedRun, participantOf } from '../../../../src/main/node/run/active-run-state.ts'
import type { Share } from '../../../../src/shared/cluster/cluster.ts'
import type { Task } from '../../../../src/shared/task/task.ts'
import { specOf } from '../../../contract/fixtures.ts'

/** A running task with 100 arrivals per second for a minute. */
export function runningTask(changes: Partial<Task> = {}): Task {
  return {
    id: 'task',
    spec: specOf({ load: { rate: 100, duration: '60s' } }),
    status: 'running',
    revision: 3,
    runId: 'run',
    wantedRate: null,
    reason: null,
    createdAt: 0,
    updatedAt: 0,
    ...changes,
  }
}

/** A run that was opened at `openedAt`, with a part for each node. Boot ids are `<id>-boot`, as in `nodeOf`. */
export function runOf(shares: Record<string, Share>, openedAt = 0, task = runningTask()): ActiveRunState {
  const participants = Object.entries(shares).map(([id, share]) =>
    participantOf({ id, boot: `${id}-boot`, name: id }, share, openedAt),
  )
  return { ...openedRun(task, 'run', openedAt), participants, dividedAmong: participants.length }
}
