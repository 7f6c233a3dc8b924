import { AppError } from '../errors.ts'
import { msg } from '../messages/en/store.ts'
import { isSearchTask, isSearchId } from '../task/running/search-task.ts'
import type { TaskSpec } from '../task/task.ts'
import { withTextsForCode } from './code-texts.ts'
import { withFormerCsvValues } from './csv-values.ts'
import { withFormerExtractedTypes } from './extracted-types.ts'
import { withFixedNames } from './fixed-names.ts'
import { withLiteralBraces } from './literal-braces.ts'
import { withFormerWrittenTypes } from './written-types.ts'

/**
 * Converts stored tasks of any release to today's format. Stores and exported runs write a task with the number of its
 * format, because the same fields can change their meaning. Task files have no such number: their `schema` is the same
 * in all releases, so they mean what today's manual says.
 */

/** A task as a store has it. Up to release 0.5.0 it had no `format`; that is format 1. */
export type StoredTask = TaskSpec & { format?: number }

/**
 * Makes a task mean in the next format what it has meant in its own. It runs at each read until the task is saved again,
 * also for the task of each run in a list, so it must be quick and give the same result each time. The task can lack its
 * large parts (`large-texts.ts`), and that of a run has its secrets masked.
 */
export type TaskMigration = (spec: TaskSpec) => TaskSpec

const TO_FORMAT_2: readonly TaskMigration[] = [
  withLiteralBraces,
  withFormerExtractedTypes,
  withTextsForCode,
  withFormerCsvValues,
  withFormerWrittenTypes,
  withFixedNames,
]

/** The first leads from format 1 to 2, and so on. Only append, and never change one that is released. */
const MIGRATIONS: readonly TaskMigration[] = [(spec) => TO_FORMAT_2.reduce((task, migrate) => migrate(task), spec)]

export const TASK_FORMAT: number = MIGRATIONS.length + 1

/** The task as it is written to a store. */
export function storedTask(spec: TaskSpec): StoredTask {
  return { ...spec, format: TASK_FORMAT }
}

/** Throws AppError `cannot-start` for the format of a later release, which would be misunderstood. */
export function upgradeTask(
  { format = 1, ...spec }: StoredTask,
  migrations: readonly TaskMigration[] = MIGRATIONS,
): TaskSpec {
  const ours = migrations.length + 1
  if (format > ours) {
    throw new AppError('cannot-start', msg('store.newerVersion', { path: `"${spec.name}"`, version: format, ours }), {
      hint: msg('store.useNewer'),
    })
  }
  return migrations.slice(format - 1).reduce((task, migrate) => migrate(task), spec)
}

/**
 * The same for a task of its own, not that of a run. If 0.5.0 has restored it from a level of a capacity search, it has the
 * tag that would make its runs levels of that search.
 */
export function upgradeSavedTask(stored: StoredTask): TaskSpec {
  const spec = upgradeTask(stored)
  if (!isSearchId(spec.tags?.['capacity'] ?? '') || isSearchTask({ spec })) return spec
  const { capacity: _, ...tags } = spec.tags
  return { ...spec, tags }
}
