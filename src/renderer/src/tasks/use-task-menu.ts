import { useRouter, type RouteLocationRaw } from 'vue-router'
import { APP_COMMANDS, type CommandId } from '../../../shared/app-commands.ts'
import type { TaskRow } from '../../../shared/contract/contract.ts'
import { shellsOf } from '../../../shared/shell-command.ts'
import type { ListedTask } from '../../../shared/task/lists/listed-task.ts'
import type { MenuItem, Submenu } from '../composables/menu-item.ts'
import { formatsOf } from '../composables/exported-task.ts'
import { useTaskActions } from '../composables/use-task-actions.ts'
import { useText } from '../locales/use-text.ts'
import { useProjectActions } from '../project/use-project.ts'
import { recordRoute } from '../stores/record-target.ts'
import { useTasks } from '../stores/tasks.ts'

const RECORD_INTO = [
  ['record.again', 'version'],
  ['record.scenario', 'scenario'],
] as const

export interface TaskMenu {
  /** @param move asks for the group of the task. */
  menuOf: (row: TaskRow, move: () => void) => (MenuItem | Submenu)[]
  /** The ways to copy or export a task, without the hand-over. */
  exportsOf: (task: ListedTask) => MenuItem[]
  cloneOf: (task: ListedTask) => MenuItem
}

/** The menu of a task, for its row and for the palette. */
export function useTaskMenu(): TaskMenu {
  const [router, actions, tasks, project] = [useRouter(), useTaskActions(), useTasks(), useProjectActions()]
  const { t, language } = useText()
  const go = (to: RouteLocationRaw) => (): void => void router.push(to)
  const named = (id: CommandId): Pick<MenuItem, 'label' | 'command'> => ({
    label: APP_COMMANDS[id][language.value],
    command: id,
  })

  const cloneOf = (task: ListedTask): MenuItem => ({ label: t('tasks.clone'), run: () => void actions.clone(task) })
  const exportsOf = (task: ListedTask): MenuItem[] => [
    ...formatsOf(task.spec).map((format) => ({
      label: t(`export.${format}`),
      run: () => void actions.exportFile(task, format),
    })),
    { label: t('tasks.copyCurl'), disabled: !task.spec.isForCurl, run: () => void actions.copyCurlOf(task) },
    ...shellsOf(navigator.platform).map((shell) => ({
      label: t(`tasks.copyCommand.${shell}`),
      run: () => void actions.copyCommand(task, shell),
    })),
  ]

  function menuOf({ task, recent: [last] }: TaskRow, move: () => void): (MenuItem | Submenu)[] {
    const { id } = task
    const canMove = tasks.project.folder !== null && task.file === undefined
    const handOver = { ...named('hand-over'), focuses: true, run: () => actions.handOver(id) }
    return [
      { label: t('tasks.open'), run: go({ name: 'task', params: { id } }) },
      { label: t('tasks.lastRun'), disabled: !last, run: go({ name: 'run', params: { id: last?.runId ?? '' } }) },
      { ...named('try-once'), run: go({ name: 'task', params: { id }, query: { try: '1' } }) },
      { ...named('capacity'), run: go({ name: 'capacity', query: { task: id } }) },
      {
        label: t('record.record'),
        disabled: task.spec.script !== undefined,
        items: RECORD_INTO.map(([label, as]) => ({ label: t(label), run: go(recordRoute({ as, task: id })) })),
      },
      { label: t('folders.moveTo'), focuses: true, run: move },
      ...(canMove ? [{ label: t('folder.moveAll'), run: () => project.move([task]) }] : []),
      cloneOf(task),
      { label: t('tasks.export'), items: [handOver, ...exportsOf(task)] },
      { label: t('tasks.delete'), danger: true, run: () => void actions.remove([task]) },
    ]
  }

  return { menuOf, exportsOf, cloneOf }
}
