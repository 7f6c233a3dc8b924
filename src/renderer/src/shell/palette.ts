import { computed, type ComputedRef } from 'vue'
import { useRouter } from 'vue-router'
import type { NodeRow, TaskRow } from '../../../shared/contract/contract.ts'
import type { Run } from '../../../shared/results/run.ts'
import { keys, newTaskKeys } from '../composables/use-keys.ts'
import { useStart } from '../composables/use-start.ts'
import { taskText } from '../labels/task-text.ts'
import { moment } from '../labels/time-text.ts'
import type { TextKey } from '../locales/index.ts'
import { useText, type Text } from '../locales/use-text.ts'
import { useCluster } from '../stores/cluster.ts'
import { useRuns } from '../stores/runs.ts'
import { useSettings } from '../stores/settings.ts'
import { useTasks } from '../stores/tasks.ts'
import { manualUrl } from '../../../shared/results/manual-links.ts'

/** One entry of the command palette. */
export interface PaletteEntry {
  id: string
  group: 'actions' | 'tasks' | 'runs' | 'nodes'
  label: string
  /** Shown beside the label, and also searched. */
  detail: string
  keys?: string
  run: () => void
}

/** In display order. */
export const GROUPS: readonly [PaletteEntry['group'], TextKey][] = [
  ['actions', 'palette.actions'],
  ['tasks', 'shell.tasks'],
  ['runs', 'palette.runs'],
  ['nodes', 'shell.nodes'],
]

/** Actions of the shell, for the palette and for shortcuts. */
export interface ShellActions {
  newTask: () => void
  paste: () => void
  stopAll: () => void
  shortcuts: () => void
}

/** Returns all entries of the command palette. */
export function usePalette({ newTask, paste, stopAll, shortcuts }: ShellActions): ComputedRef<PaletteEntry[]> {
  const [tasks, runs, cluster, settings, router, { start }] = [
    useTasks(),
    useRuns(),
    useCluster(),
    useSettings(),
    useRouter(),
    useStart(),
  ]
  const text = useText()
  const { t } = text
  const go = (name: string, params: Record<string, string> = {}): void => void router.push({ name, params })
  const action = (id: string, label: string, run: () => void, shortcut?: string): PaletteEntry => ({
    id,
    group: 'actions',
    label,
    detail: '',
    run,
    ...(shortcut === undefined ? {} : { keys: shortcut }),
  })
  return computed(() => [
    action('new', t('keys.new'), newTask, newTaskKeys()),
    action('record', t('record.title'), () => go('record')),
    action('paste', t('tasks.paste'), paste, keys('V', true)),
    action('tasks', t('shell.tasks'), () => go('tasks'), keys('1')),
    action('nodes', t('shell.nodes'), () => go('nodes'), keys('2')),
    action('history', t('shell.history'), () => go('history'), keys('3')),
    action('capacity', t('shell.capacity'), () => go('capacity'), keys('4')),
    action('environments', t('shell.environments'), () => go('environments')),
    action('settings', t('shell.settings'), () => go('settings'), keys(',')),
    action('stop-all', t('palette.stopAll'), stopAll, keys('.', true)),
    action(
      'theme',
      t('palette.theme'),
      () => void settings.change({ theme: settings.theme === 'dark' ? 'light' : 'dark' }),
    ),
    action(
      'language',
      t('palette.language'),
      () => void settings.change({ language: text.language.value === 'en' ? 'zh-CN' : 'en' }),
    ),
    action('manual', t('shell.manual'), () => void window.open(manualUrl(), '_blank', 'noopener')),
    action('shortcuts', t('shell.shortcuts'), shortcuts, '?'),
    ...itemEntries(
      { tasks: tasks.rows, runs: runs.list, nodes: cluster.nodes },
      text,
      go,
      ({ task }) => void start(task.id, task.spec.request.url),
    ),
  ])
}

type Go = (name: string, params?: Record<string, string>) => void

/** Returns the entries that open or run a task, and those that open a run or a node. */
function itemEntries(
  { tasks, runs, nodes }: { tasks: readonly TaskRow[]; runs: readonly Run[]; nodes: readonly NodeRow[] },
  { t, language }: Pick<Text, 't' | 'language'>,
  go: Go,
  start: (row: TaskRow) => void,
): PaletteEntry[] {
  return [
    ...tasks.flatMap((row): PaletteEntry[] => {
      const { id, spec } = row.task
      const detail = taskText(spec, t)
      return [
        { id: `task-${id}`, group: 'tasks', label: spec.name, detail, run: () => go('task', { id }) },
        {
          id: `run-task-${id}`,
          group: 'tasks',
          label: t('palette.runTask', { name: spec.name }),
          detail,
          run: () => start(row),
        },
      ]
    }),
    ...runs.map((run): PaletteEntry => ({
      id: `run-${run.id}`,
      group: 'runs',
      label: run.taskName,
      detail: moment(run.startedAt, language.value),
      run: () => go('run', { id: run.id }),
    })),
    ...nodes.map(({ info }): PaletteEntry => ({
      id: `node-${info.id}`,
      group: 'nodes',
      label: info.name,
      detail: info.role,
      run: () => go('nodes'),
    })),
  ]
}

const MAX_PER_GROUP = 8

/**
 * Returns the entries that contain every typed word, at most {@link MAX_PER_GROUP} per group. Entries that start with
 * the first word are at the top of their group.
 */
export function matching(entries: readonly PaletteEntry[], typed: string): PaletteEntry[] {
  const words = typed.toLowerCase().split(/\s+/).filter(Boolean)
  const rank = ({ label, detail }: PaletteEntry): number => {
    const text = `${label} ${detail}`.toLowerCase()
    if (!words.every((word) => text.includes(word))) return -1
    return words[0] !== undefined && label.toLowerCase().startsWith(words[0]) ? 1 : 0
  }
  const ranked = entries
    .map((entry) => ({ entry, rank: rank(entry) }))
    .filter((row) => row.rank >= 0)
    .sort((a, b) => b.rank - a.rank)
  return GROUPS.flatMap(([group]) =>
    ranked
      .filter(({ entry }) => entry.group === group)
      .slice(0, MAX_PER_GROUP)
      .map(({ entry }) => entry),
  )
}
