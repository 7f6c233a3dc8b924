import type { Run } from '../results/run.ts'
import { storedTask, upgradeTask, type StoredTask } from './task.ts'

/** Converts stored runs of any release to today's format. */

/** A run as a store has it. */
export type StoredRun = Omit<Run, 'spec'> & { spec: StoredTask }

/** The run as it is written to a store. */
export function storedRun(run: Run): StoredRun {
  return { ...run, spec: storedTask(run.spec) }
}

export function upgradeRun(run: StoredRun): Run {
  return { ...run, spec: upgradeTask(run.spec) }
}
