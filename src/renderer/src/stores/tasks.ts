import { listedTask } from '../../../shared/task/lists/listed-task.ts'
import { defineStore } from 'pinia'
import { computed, ref, shallowRef } from 'vue'
import type { Input, Imported, ImportInput, TaskRow } from '../../../shared/contract/contract.ts'
import type { FileBeside } from '../../../shared/imports/data-files.ts'
import { isLive } from '../../../shared/task/running/transition.ts'
import { useBridge } from './bridge.ts'
import { useEnvironments } from './environments.ts'
import type { ProjectView } from '../../../shared/contract/project.ts'
import { createReads } from './reads.ts'
import { reloadOnce } from './reload-once.ts'

/** An imported task. The source `text` is kept if the user can still choose among its requests or servers. */
/** The folder of a collection: its path in the desktop app, or its files in a browser. */
export type CollectionFolder = Pick<ImportInput, 'path' | 'files' | 'collection'>

export interface Pasted extends Imported {
  text?: string
  folder?: CollectionFolder
  /** The path of the imported file, in the desktop app. */
  path?: string
  /** The id of the task that the user has chosen to update with this import. */
  updates?: string
  /** The index of the step into whose URL it was pasted. */
  step?: number
  /** The Postman environments that were used for the import. */
  environments?: string[]
  /** The lines `name=value` that the user has entered for the import. */
  properties?: string
  /** What the user has chosen for this import. It stays when something else is chosen. */
  choice?: Pick<ImportInput, 'select' | 'server' | 'environment'>
  /** How the users of an OpenAPI document get in. Null: the user wants single requests. */
  chains?: ImportInput['chains'] | null
  /** A HAR file with responses, in which the dynamic values can be found. */
  recording?: File
  /** Data files that were opened together with the imported file. */
  beside?: readonly FileBeside[]
}

/** All tasks with their last results, most recently used first. */
export const useTasks = defineStore('tasks', () => {
  const bridge = useBridge()
  const { rows, project, loaded, load } = createList()
  // A draft can become a task before the page receives events, so creating one reloads the list too.
  const reload = reloadOnce(load)
  /** A task that was pasted outside an editor. The next editor imports it. */
  const pasted = shallowRef<Pasted | null>(null)
  const running = computed(() => rows.value.filter((row) => isLive(row.task.status)))
  const resting = computed(() =>
    rows.value.filter((row) => !isLive(row.task.status)).sort((a, b) => usedAt(b) - usedAt(a)),
  )

  async function start(id: string, choice = useEnvironments().choice): Promise<string> {
    return (await bridge.invoke('task.start', { id, ...choice })).runId
  }

  return {
    rows,
    project,
    loaded,
    running,
    resting,
    pasted,
    load,
    listen: () => bridge.on('task:changed', reload),
    start,
    get: (id: string) => bridge.invoke('task.get', { id }),
    create: (spec: unknown) => bridge.invoke('task.create', { spec }).finally(reload),
    update: (id: string, spec: unknown) => bridge.invoke('task.update', { id, spec }),
    clone: (id: string) => bridge.invoke('task.clone', { id }),
    remove: (id: string) => bridge.invoke('task.delete', { id }),
    restore: (id: string) => bridge.invoke('task.restore', { id }),
    stop: (id: string) => bridge.invoke('task.stop', { id }),
    /** @param scenario if omitted, sets the total rate of all scenarios. */
    setLoad: (input: Input<'task.setLoad'>) => bridge.invoke('task.setLoad', input),
    setRate: (id: string, rate: number, scenario?: string) =>
      bridge.invoke('task.setRate', { id, rate, ...(scenario === undefined ? {} : { scenario }) }),
    /** @param id the stored task that holds the secrets which are masked in the spec. */
    tryOnce: (spec: unknown, id: string | null, scenario?: string, allow: string[] = []) =>
      bridge.invoke('task.tryOnce', {
        spec,
        ...useEnvironments().choice,
        ...(id === null ? {} : { id }),
        ...(scenario === undefined ? {} : { scenario }),
        ...(allow.length === 0 ? {} : { allow }),
      }),
  }
})

function createList() {
  const bridge = useBridge()
  const rows = shallowRef<TaskRow[]>([])
  const project = shallowRef<ProjectView>({ folder: null, canChoose: false, broken: [] })
  const loaded = ref(false)
  const reads = createReads()
  let isFirstLoad = true

  async function load(): Promise<void> {
    if (isFirstLoad) void preview().catch(() => undefined)
    isFirstLoad = false
    const both = Promise.all([bridge.invoke('task.rows', {}), bridge.invoke('project.get', {})])
    await reads.read(both, ([list, folder]) => {
      rows.value = list
      project.value = folder
      loaded.value = true
    })
  }

  /** Shows the first tasks of a large project folder while the others are being read. */
  async function preview(): Promise<void> {
    await reads.read(bridge.invoke('project.preview', {}), (first) => {
      rows.value = first.map(({ task, recent }) => ({ task: listedTask(task), recent }))
    })
  }

  return { rows, project, loaded, load }
}

/** Returns the time at which a task was last run or changed, ms since 1970. */
function usedAt(row: TaskRow): number {
  return Math.max(row.recent[0]?.startedAt ?? 0, row.task.updatedAt)
}
