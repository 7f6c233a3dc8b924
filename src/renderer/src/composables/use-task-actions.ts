import { lightSpec } from '../../../shared/task/stored/large-texts.ts'
import { useRouter } from 'vue-router'
import { fileNameOf } from '../../../shared/file-name.ts'
import { quoteForAnyShell, shellCommand, type Shell } from '../../../shared/shell-command.ts'
import { MASK } from '../../../shared/task/secrets/mask-spec.ts'
import type { ListedTask } from '../../../shared/task/lists/listed-task.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import { taskCommand } from '../../../shared/task/commands/task-command.ts'
import { toCurl } from '../../../shared/task/commands/to-curl.ts'
import { useBin } from '../stores/bin.ts'
import { useEnvironments } from '../stores/environments.ts'
import { useHandOver } from '../stores/hand-over.ts'
import { UNDO_MS, useNotices } from '../stores/notices.ts'
import { useTasks } from '../stores/tasks.ts'
import { useCommandItem } from './use-commands.ts'
import { useCopy, useSave } from './export-text.ts'
import { useText } from '../locales/use-text.ts'
import { exportedTask, type TaskFormat } from './exported-task.ts'

/** Actions of the task menu. Deleting needs no confirmation, because the task goes to the bin. */
export function useTaskActions() {
  const [tasks, bin, notices, router] = [useTasks(), useBin(), useNotices(), useRouter()]
  const { t } = useText()

  async function clone(task: ListedTask): Promise<void> {
    try {
      await router.push({ name: 'task', params: { id: (await tasks.clone(task.id)).id } })
    } catch (error) {
      notices.showError(error)
    }
  }

  async function remove(chosen: readonly ListedTask[]): Promise<void> {
    const ids = await bin.add(chosen.map(({ id }) => id))
    const first = chosen.find(({ id }) => id === ids[0])
    if (first === undefined) return
    const text =
      ids.length === 1 ? t('tasks.deleted', { name: first.spec.name }) : t('tasks.deletedSeveral', { n: ids.length })
    notices.show({ level: 'info', text, action: { label: t('shell.undo'), run: () => void bin.restore(ids) } }, UNDO_MS)
  }

  return { clone, remove, ...useExports() }
}

/** The ways in which a task leaves the app. */
function useExports() {
  const [tasks, notices, environments, dialogs] = [useTasks(), useNotices(), useEnvironments(), useHandOver()]
  const [copy, save, { t }, command] = [useCopy(), useSave(), useText(), useCommandItem()]

  /** Exports a task as a file for `stampede run` or for another machine, with its secrets masked. */
  async function exportFile({ id }: ListedTask, format: TaskFormat): Promise<void> {
    try {
      const { spec } = await tasks.get(id)
      const { name, mediaType, content, entry } = await exportedTask(spec, format)
      if (!(await save(content, mediaType, name))) return
      if (entry !== undefined) notices.show({ level: 'info', text: t('export.scriptOnly', { file: entry }) }, UNDO_MS)
      if (JSON.stringify(spec).includes(MASK)) offerHandOver(id, t('tasks.exportedMasked'))
    } catch (error) {
      notices.showError(error)
    }
  }

  /** Copies the request as a cURL command. */
  function copyCurl(spec: Pick<TaskSpec, 'request' | 'transport'>): Promise<void> {
    return copy(toCurl(spec))
  }

  function copyCurlOf({ id }: ListedTask): Promise<void> {
    return tasks.get(id).then(({ spec }) => copyCurl(spec), notices.showError)
  }

  /** Copies a `stampede` command: with the whole task and masked secrets if flags can express it, otherwise with its file. */
  async function copyCommand({ id, spec, file }: ListedTask, shell: Shell): Promise<void> {
    const task = await tasks.get(id).catch(notices.showError)
    if (!task) return
    // A large body or data file is left to the file, as no shell takes it.
    const ofFlags = taskCommand(
      lightSpec(task.spec, () => ''),
      shell,
    )
    if (ofFlags !== null) return copy(ofFlags)
    const path = file?.path ?? `${fileNameOf(spec.name)}.yaml`
    const { environment } = environments.choice
    const words = ['stampede', 'run', path, ...(environment === undefined ? [] : ['--environment', environment])]
    await copy(shellCommand([words], shell) ?? words.map(quoteForAnyShell).join(' '))
    if (file === undefined) offerHandOver(id, t('tasks.commandOfFile', { file: path }))
  }

  function handOver(id: string): void {
    dialogs.taskId = id
  }

  function offerHandOver(id: string, text: string): void {
    notices.show(
      { level: 'info', text, action: { label: command('hand-over').label, run: () => handOver(id) } },
      UNDO_MS,
    )
  }

  return { handOver, exportFile, copyCurl, copyCurlOf, copyCommand }
}
