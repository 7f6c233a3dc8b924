import { useRouter } from 'vue-router'
import { listedTask, type ListedTask } from '../../../shared/task/lists/listed-task.ts'
import type { MenuItem } from '../composables/menu-item.ts'
import { useCommandItems } from '../composables/use-commands.ts'
import { useTaskActions } from '../composables/use-task-actions.ts'
import { useText } from '../locales/use-text.ts'
import { useBridge } from '../stores/bridge.ts'
import { useTasks } from '../stores/tasks.ts'
import { useTaskMenu } from '../tasks/use-task-menu.ts'
import type { Draft } from './draft/draft.ts'

/**
 * Lists the ways to copy, export or delete the open task in the palette. They take the stored task, so they wait until it is saved.
 * @param whenSaved shows the problem instead, if the task cannot be saved.
 */
export function useExportCommands(draft: Draft, whenSaved: (action: (id: string) => unknown) => Promise<void>): void {
  const [bridge, tasks, { exportsOf, cloneOf }] = [useBridge(), useTasks(), useTaskMenu()]
  const [router, { remove }, { t }] = [useRouter(), useTaskActions(), useText()]
  const itemsOf = (task: ListedTask): MenuItem[] => [cloneOf(task), ...exportsOf(task)]
  const runSaved = (label: string): Promise<void> =>
    whenSaved(async (id) => {
      const saved = itemsOf(listedTask(await bridge.invoke('task.get', { id }))).find((item) => item.label === label)
      if (saved?.disabled !== true) saved?.run()
    })
  useCommandItems(() => {
    const row = tasks.rows.find(({ task }) => task.id === draft.id)
    if (row === undefined) return []
    const exports = itemsOf(row.task).map((item) => ({ ...item, run: () => void runSaved(item.label) }))
    // The editor is left first, so that its last save does not come after the deletion.
    const run = (): void =>
      void draft
        .flush()
        .catch(() => null)
        .then(() => router.push({ name: 'tasks' }))
        .then(() => remove([row.task]))
    return [...exports, { label: t('editor.deleteTask'), words: 'delete remove', run }]
  })
}
