import { computed, shallowReactive, watchEffect } from 'vue'
import type { TaskRow } from '../../../shared/contract/contract.ts'
import type { RunFilter } from '../../../shared/results/views/run-filter.ts'
import { searchIdOf } from '../../../shared/results/views/history-entries.ts'
import { tagTexts } from '../labels/task-text.ts'
import { useText } from '../locales/use-text.ts'
import { useRuns } from '../stores/runs.ts'
import { useTasks } from '../stores/tasks.ts'
import { OUTCOMES, type Outcome } from '../../../shared/results/ending.ts'
import { useEnvironments } from '../stores/environments.ts'
import { useKeptChoice } from './use-kept-choice.ts'

const DAY_MS = 86_400_000
const SPANS = { any: null, day: 1, week: 7, month: 30 } as const

/**
 * Returns the filter for the runs of all tasks with this name. There can be several, because each `stampede run`
 * creates a task. If there is only one, the filter uses its id, which also finds its runs from before a rename.
 */
function filterOf(
  name: string,
  tasks: readonly TaskRow[],
  removed: ReadonlySet<string>,
): Pick<RunFilter, 'taskId' | 'taskName'> {
  if (removed.has(name)) return { taskName: name }
  const [first, second] = tasks.filter(({ task }) => task.spec.name === name)
  return first !== undefined && second === undefined ? { taskId: first.task.id } : { taskName: name }
}

/**
 * Names of deleted tasks that still have runs, as after `stampede run --remove-task`. They are collected from all runs
 * listed so far, so that they stay when a filter hides those runs.
 */
function useRemovedTasks(): ReadonlySet<string> {
  const [tasks, runs] = [useTasks(), useRuns()]
  const names = shallowReactive(new Set<string>())
  watchEffect(() => {
    if (!tasks.loaded) return
    const ids = new Set(tasks.rows.map(({ task }) => task.id))
    for (const { taskId, taskName, tags } of runs.list)
      if (!ids.has(taskId) && tags['capacity'] === undefined) names.add(taskName)
  })
  return names
}

/** The filters of the history. `all` and `any` stand for no filter, because a select cannot have an empty value. */
export function useHistoryFilter() {
  const tasks = useTasks()
  const removed = useRemovedTasks()
  /** `all`, or `=` followed by the name of a task. */
  const task = useKeptChoice<string>('task', 'all')
  const outcome = useKeptChoice<Outcome | 'all'>('outcome', 'all')
  const span = useKeptChoice<keyof typeof SPANS>('span', 'any')
  const tag = useKeptChoice<string>('tag', 'all')
  const text = useKeptChoice<string>('text', '')
  const { environment, environmentOptions, byEnvironment } = useEnvironmentFilter()
  const filter = computed<RunFilter>(() => {
    const days = SPANS[span.value]
    return {
      ...(task.value === 'all' ? {} : filterOf(task.value.slice(1), tasks.rows, removed)),
      ...(outcome.value === 'all' ? {} : { outcome: outcome.value }),
      ...byEnvironment.value,
      ...(days === null ? {} : { from: Date.now() - days * DAY_MS }),
      ...(tag.value === 'all' ? {} : { tag: tag.value }),
      ...(text.value.trim() === '' ? {} : { text: text.value.trim() }),
    }
  })
  /** The only task that is shown; null: there are several. */
  const only = computed(() => {
    const [, first, second] = options.value.tasks
    const chosen = task.value === 'all' && second === undefined ? first?.value : task.value
    return chosen === undefined || chosen === 'all'
      ? null
      : { ...filterOf(chosen.slice(1), tasks.rows, removed), ...byEnvironment.value }
  })
  const isNarrow = computed(() => Object.keys(filter.value).length > 0)
  const options = useFilterOptions(
    () => task.value,
    () => tag.value,
    removed,
  )

  function clear(): void {
    task.value = outcome.value = environment.value = tag.value = 'all'
    span.value = 'any'
    text.value = ''
  }
  return { task, outcome, span, tag, text, environment, environmentOptions, options, filter, only, isNarrow, clear }
}

/** Limit for the tasks in the filter, which lists the newest. The search field finds the runs of the others. */
const MAX_TASKS = 100

/** The selected task and tag stay in their lists, even if none of the shown runs has them. */
function useFilterOptions(selectedTask: () => string, selectedTag: () => string, removed: ReadonlySet<string>) {
  const [tasks, runs] = [useTasks(), useRuns()]
  const { t } = useText()
  return computed(() => {
    const tags = [
      ...new Set([selectedTag(), ...runs.list.filter((run) => searchIdOf(run) === undefined).flatMap(tagTexts)]),
    ]
      .filter((tag) => tag !== 'all')
      .sort()
    const newest = [...new Set([...tasks.rows.map(({ task }) => task.spec.name), ...removed])].slice(0, MAX_TASKS)
    const selected = selectedTask() === 'all' ? [] : [selectedTask().slice(1)]
    const names = [...new Set([...newest, ...selected])]
    return {
      tasks: [{ value: 'all', label: t('history.all') }, ...names.map((name) => ({ value: `=${name}`, label: name }))],
      outcomes: [
        { value: 'all' as const, label: t('history.anyResult') },
        ...OUTCOMES.map((value) => ({ value, label: t(`outcome.${value}`) })),
      ],
      spans: [
        { value: 'any' as const, label: t('history.anyTime') },
        { value: 'day' as const, label: t('history.day') },
        { value: 'week' as const, label: t('history.week') },
        { value: 'month' as const, label: t('history.month') },
      ],
      tags: [{ value: 'all', label: t('history.anyTag') }, ...tags.map((tag) => ({ value: tag, label: tag }))],
    }
  })
}

/** The history's filter by environment. It also offers those that only runs know, such as runs of a pipeline. */
function useEnvironmentFilter() {
  const [environments, runs] = [useEnvironments(), useRuns()]
  const { t } = useText()
  /** `all`, or `=` followed by a name, which is empty for runs without an environment. */
  const environment = useKeptChoice<string>('environment', 'all')
  const names = shallowReactive(new Set<string>())
  watchEffect(() => {
    for (const { name } of environments.all) names.add(name)
    for (const run of runs.list) if (run.environment !== undefined) names.add(run.environment)
  })
  const environmentOptions = computed(() => [
    { value: 'all', label: t('environments.any') },
    { value: '=', label: t('environments.none') },
    ...[...names].map((name) => ({ value: `=${name}`, label: name })),
  ])
  const byEnvironment = computed(() => (environment.value === 'all' ? {} : { environment: environment.value.slice(1) }))
  return { environment, environmentOptions, byEnvironment }
}
