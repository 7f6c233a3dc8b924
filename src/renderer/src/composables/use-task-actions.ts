import { useRouter } from 'vue-router'
import type { Shell } from '../../../shared/shell-command.ts'
import { MASK } from '../../../shared/task/secrets/mask-spec.ts'
import type { Task, TaskSpec } from '../../../shared/task/task.ts'
import { taskCommand } from '../../../shared/task/commands/task-command.ts'
import { toCurl } from '../../../shared/task/commands/to-curl.ts'
import { UNDO_MS, useNotices } from '../stores/notices.ts'
import { useTasks } from '../stores/tasks.ts'
import { useCopy, useSave } from './export-text.ts'
import { useText } from '../locales/use-text.ts'
import { exportedTask, type TaskFormat } from './exported-task.ts'

/** Actions of the task menu. Deleting needs no confirmation, because it can be undone. */
export function useTaskActions() {
  const [tasks, notices, router] = [useTasks(), useNotices(), useRouter()]
  const copy = useCopy()
  const save = useSave()
  const { t } = useText()

  async function clone(task: Task): Promise<void> {
    try {
      await router.push({ name: 'task', params: { id: (await tasks.clone(task.id)).id } })
    } catch (error) {
      notices.showError(error)
    }
  }

  async function remove(removed: readonly Task[]): Promise<void> {
    try {
      await Promise.all(removed.map(({ id }) => tasks.remove(id)))
      const [first] = removed
      const text =
        removed.length === 1 && first !== undefined
          ? t('tasks.deleted', { name: first.spec.name })
          : t('tasks.deletedSeveral', { n: removed.length })
      notices.show(
        { level: 'info', text, action: { label: t('shell.undo'), run: () => void restore(removed) } },
        UNDO_MS,
      )
    } catch (error) {
      notices.showError(error)
    }
  }

  async function restore(removed: readonly Task[]): Promise<void> {
    try {
      await Promise.all(removed.map(({ id }) => tasks.restore(id)))
    } catch (error) {
      notices.showError(error)
    }
  }

  /** Exports a task as a file for `stampede run` or for another machine, with its secrets masked. */
  async function exportFile({ id }: Task, format: TaskFormat): Promise<void> {
    try {
      const { spec } = await tasks.get(id)
      const { name, mediaType, content, entry } = await exportedTask(spec, format)
      if (!(await save(content, mediaType, name))) return
      if (entry !== undefined) notices.show({ level: 'info', text: t('export.scriptOnly', { file: entry }) }, UNDO_MS)
      if (JSON.stringify(spec).includes(MASK)) notices.show({ level: 'info', text: t('tasks.exportedMasked') }, UNDO_MS)
    } catch (error) {
      notices.showError(error)
    }
  }

  /** Copies the request as a cURL command. */
  function copyCurl(spec: Pick<TaskSpec, 'request' | 'transport'>): Promise<void> {
    return copy(toCurl(spec))
  }

  /** Copies the whole task as a `stampede` command, if flags can express it. Secrets are masked. */
  function copyCommand(spec: TaskSpec, shell: Shell): Promise<void> {
    return copy(taskCommand(spec, shell) ?? '')
  }

  return { clone, remove, exportFile, copyCurl, copyCommand }
}
