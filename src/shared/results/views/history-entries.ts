import { isSearchId } from '../../task/running/search-task.ts'
import { SEARCH_TAG } from '../../task/workload/task-load.ts'
import type { Run } from '../run.ts'

/** A line of the history: a run, or a capacity search with the runs of its levels. */
export type HistoryEntry = { id: string; run: Run } | SearchEntry

export interface SearchEntry {
  id: string
  taskName: string
  /** In the order of their tests. */
  levels: Run[]
  /** The levels, and the run that sends the load. That one is listed while it runs, and if its teardown has failed. */
  runs: Run[]
}

const SUFFIX = / · (?:capacity.*|sweep)$/

/** The id of the search that made a run. Users may have a tag of the same name, and may edit those of a run. */
export function searchIdOf({ spec, taskName }: Run): string | undefined {
  const id = spec.tags['capacity']
  return id !== undefined && (SUFFIX.test(taskName) || isSearchId(id)) ? id : undefined
}

/** @param runs newest first. A search takes the place of its newest run. */
export function historyEntries(runs: readonly Run[]): HistoryEntry[] {
  return [...Map.groupBy(runs, (run) => searchIdOf(run) ?? run.id)].map(([id, own]) => {
    const run = own[0]!
    if (searchIdOf(run) === undefined) return { id, run }
    const levels = own.filter(({ tags }) => !(SEARCH_TAG in tags)).reverse()
    return { id, taskName: run.taskName.replace(SUFFIX, ''), levels, runs: own.toReversed() }
  })
}
