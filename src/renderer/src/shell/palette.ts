import { computed, type ComputedRef } from 'vue'
import { useRouter, type RouteLocationRaw } from 'vue-router'
import type { NodeRow, TaskRow } from '../../../shared/contract/contract.ts'
import type { Run } from '../../../shared/results/run.ts'
import type { MenuItem } from '../composables/menu-item.ts'
import { offeredItems } from '../composables/use-commands.ts'
import { useStart } from '../composables/use-start.ts'
import { taskText } from '../labels/task-text.ts'
import { moment } from '../labels/time-text.ts'
import type { TextKey } from '../locales/index.ts'
import { useText, type Text } from '../locales/use-text.ts'
import { useCluster } from '../stores/cluster.ts'
import { useRuns } from '../stores/runs.ts'
import { useTasks } from '../stores/tasks.ts'

/** One entry of the command palette. */
export interface PaletteEntry extends MenuItem {
  id: string
  group: 'actions' | 'tasks' | 'runs' | 'nodes'
  /** Shown beside the label, and also searched. */
  detail: string
}

/** In display order. */
const GROUPS: readonly [PaletteEntry['group'], TextKey][] = [
  ['actions', 'palette.actions'],
  ['tasks', 'shell.tasks'],
  ['runs', 'palette.runs'],
  ['nodes', 'shell.nodes'],
]

/** Returns all entries of the command palette. */
export function usePalette(): ComputedRef<PaletteEntry[]> {
  const [tasks, runs, cluster, router, { start }] = [useTasks(), useRuns(), useCluster(), useRouter(), useStart()]
  const text = useText()
  const go: Go = (to) => void router.push(to)
  return computed(() => [
    ...offeredItems(text.language.value).map((item, i): PaletteEntry => ({
      ...item,
      id: `action-${i}`,
      group: 'actions',
      detail: '',
    })),
    ...itemEntries(
      { tasks: tasks.rows, runs: runs.list, nodes: cluster.nodes },
      text,
      go,
      ({ task }) => void start(task.id, task.spec.request.url),
    ),
  ])
}

type Go = (to: RouteLocationRaw) => void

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
        { id: `task-${id}`, group: 'tasks', label: spec.name, detail, run: () => go({ name: 'task', params: { id } }) },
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
      run: () => go({ name: 'run', params: { id: run.id } }),
    })),
    ...nodes.map(({ info }): PaletteEntry => ({
      id: `node-${info.id}`,
      group: 'nodes',
      label: info.name,
      detail: info.role,
      run: () => go({ name: 'nodes', query: { node: info.id } }),
    })),
  ]
}

const MAX_PER_GROUP = 8

export interface PaletteSection {
  title: TextKey
  entries: PaletteEntry[]
}

/** How well an entry matches, from worst to best. */
const [NONE, BESIDE_LABEL, IN_LABEL, AT_START, WHOLE_LABEL] = [0, 1, 2, 3, 4]

function rankOf({ label, detail, words: further = '' }: PaletteEntry, words: readonly string[]): number {
  const name = label.toLowerCase()
  // A tab has the name of its row in front: `Task: YAML`.
  if (name === words.join(' ') || name.endsWith(`: ${words.join(' ')}`)) return WHOLE_LABEL
  if (words.every((word) => name.includes(word))) return name.startsWith(words[0] ?? '') ? AT_START : IN_LABEL
  const text = `${name} ${detail} ${further}`.toLowerCase()
  return words.every((word) => text.includes(word)) ? BESIDE_LABEL : NONE
}

/**
 * Returns the entries that contain every typed word: first those with the words in their label, by group, and then the
 * others. A group with exactly the typed label comes first. A section has at most {@link MAX_PER_GROUP} entries, but every
 * action that was searched for.
 */
export function matching(entries: readonly PaletteEntry[], typed: string): PaletteSection[] {
  const words = typed.toLowerCase().split(/\s+/).filter(Boolean)
  const ranked = entries.map((entry) => ({ entry, rank: rankOf(entry, words) })).sort((a, b) => b.rank - a.rank)
  const sectionsOf = (rows: typeof ranked): PaletteSection[] =>
    GROUPS.map(([group, title]) => ({ group, title, found: rows.filter(({ entry }) => entry.group === group) }))
      .filter(({ found }) => found.length > 0)
      .sort((a, b) => Number(b.found[0]!.rank === WHOLE_LABEL) - Number(a.found[0]!.rank === WHOLE_LABEL))
      .map(({ group, title, found }) => ({
        title,
        entries: found
          .slice(0, group === 'actions' && words.length > 0 ? undefined : MAX_PER_GROUP)
          .map(({ entry }) => entry),
      }))
  const named = sectionsOf(ranked.filter(({ rank }) => rank >= IN_LABEL))
  const others = sectionsOf(ranked.filter(({ rank }) => rank === BESIDE_LABEL))
  // The same heading twice in a row would look like a fault.
  const last = named.at(-1)
  if (last !== undefined && last.title === others[0]?.title) last.entries.push(...others.shift()!.entries)
  return [...named, ...others]
}
