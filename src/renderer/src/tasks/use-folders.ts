import { computed, shallowRef } from 'vue'
import type { Task } from '../../../shared/task/task.ts'
import { useBridge } from '../stores/bridge.ts'
import { useNotices } from '../stores/notices.ts'
import { remember, rememberedNames } from '../stores/remembered.ts'
import { useTasks } from '../stores/tasks.ts'
import { folderNames, tagsIn } from './folders.ts'

const KEY = 'stampede.closed-folders'
/** The names of the closed folders, for all lists of this window. */
const closed = shallowRef<ReadonlySet<string>>(new Set(rememberedNames(KEY)))

/** Lists the task folders, opens and closes them, and moves tasks between them. */
export function useFolders() {
  const [bridge, tasks, notices] = [useBridge(), useTasks(), useNotices()]
  const names = computed(() => folderNames(tasks.rows))

  function toggle(folder: string): void {
    const others = [...closed.value].filter((name) => name !== folder)
    closed.value = new Set(closed.value.has(folder) ? others : [...others, folder])
    remember(KEY, JSON.stringify([...closed.value]))
  }

  /** Moves tasks to a folder, or out of their folders if `folder` is empty. */
  async function move(moved: readonly Pick<Task, 'id'>[], folder: string): Promise<void> {
    try {
      for (const { id } of moved) {
        const { spec, version } = await tasks.get(id)
        await bridge.invoke('task.update', { id, version, spec: { ...spec, tags: tagsIn(folder, spec) } })
      }
    } catch (error) {
      notices.showError(error)
    }
  }

  return { names, closed, toggle, move }
}
