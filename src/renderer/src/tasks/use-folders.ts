import { computed, shallowRef } from 'vue'
import type { Task } from '../../../shared/task/task.ts'
import { useNotices } from '../stores/notices.ts'
import { useTasks } from '../stores/tasks.ts'
import { folderNames, tagsIn } from './folders.ts'

const KEY = 'stampede.closed-folders'
/** The names of the closed folders, for all lists of this window. */
const closed = shallowRef<ReadonlySet<string>>(storedNames())

/** Lists the task folders, opens and closes them, and moves tasks between them. */
export function useFolders() {
  const [tasks, notices] = [useTasks(), useNotices()]
  const names = computed(() => folderNames(tasks.rows))

  function toggle(folder: string): void {
    const others = [...closed.value].filter((name) => name !== folder)
    closed.value = new Set(closed.value.has(folder) ? others : [...others, folder])
    try {
      localStorage.setItem(KEY, JSON.stringify([...closed.value]))
    } catch {
      // Without storage, all folders are open after a reload.
    }
  }

  /** Moves tasks to a folder, or out of their folders if `folder` is empty. */
  async function move(moved: readonly Pick<Task, 'id'>[], folder: string): Promise<void> {
    try {
      for (const { id } of moved) {
        const { spec } = await tasks.get(id)
        await tasks.update(id, { ...spec, tags: tagsIn(folder, spec) })
      }
    } catch (error) {
      notices.showError(error)
    }
  }

  return { names, closed, toggle, move }
}

function storedNames(): Set<string> {
  try {
    const names: unknown = JSON.parse(localStorage.getItem(KEY) ?? '[]')
    return new Set(Array.isArray(names) ? names.filter((name) => typeof name === 'string') : [])
  } catch {
    return new Set()
  }
}
