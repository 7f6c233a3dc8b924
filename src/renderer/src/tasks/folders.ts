import type { TaskRow } from '../../../shared/contract/contract.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'

/**
 * The tag that names the folder of a task. Runs have the tags of their task, so the history can show the runs of a
 * folder.
 */
const TAG = 'folder'

/** An entry of the list of tasks: a task, or the heading of a folder above its tasks. */
export type Entry = { row: TaskRow; folder: string } | { row: null; folder: string; count: number; isOpen: boolean }

type Tagged = Pick<TaskSpec, 'tags'>

/** Returns the name of the folder, or an empty text. */
export function folderOf({ tags }: Tagged): string {
  return tags[TAG] ?? ''
}

/** Returns the tags that put a task into a folder, or into none if `folder` is empty. */
export function tagsIn(folder: string, { tags }: Tagged): Record<string, string> {
  const { [TAG]: _, ...others } = tags
  const name = folder.trim()
  return name === '' ? others : { ...others, [TAG]: name }
}

/** Returns the names of all folders in alphabetical order. */
export function folderNames(rows: readonly TaskRow[]): string[] {
  const names = new Set(rows.map(({ task }) => folderOf(task.spec)).filter((name) => name !== ''))
  return [...names].sort((a, b) => a.localeCompare(b, undefined, { numeric: true }))
}

/**
 * Groups the tasks under folder headings and keeps their order within each folder. Tasks without a folder come last. If
 * there are no folders, there are no headings.
 * @param closed names of the folders whose tasks are hidden.
 */
export function folderEntries(rows: readonly TaskRow[], closed: ReadonlySet<string>): Entry[] {
  const names = folderNames(rows)
  if (names.length === 0) return rows.map((row) => ({ row, folder: '' }))
  const inFolders = Map.groupBy(rows, ({ task }) => folderOf(task.spec))
  return [...names, ''].flatMap((folder): Entry[] => {
    const own = inFolders.get(folder) ?? []
    const isOpen = !closed.has(folder)
    if (own.length === 0) return []
    return [{ row: null, folder, count: own.length, isOpen }, ...(isOpen ? own.map((row) => ({ row, folder })) : [])]
  })
}
