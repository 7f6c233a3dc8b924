import { defineStore } from 'pinia'
import { computed, ref, shallowRef } from 'vue'
import type { CapacityView } from '../../../shared/results/capacity.ts'
import type { CapacityInput } from '../../../shared/contract/contract.ts'
import type { SearchBy } from '../../../shared/task/running/search-plan.ts'
import { useBridge } from './bridge.ts'
import { useEnvironments } from './environments.ts'
import { createReads } from './reads.ts'

/** The fields of the form, as typed. Null: as the task says. */
export interface CapacityForm {
  taskId: string
  by: SearchBy | null
  from: string | null
  ceiling: string
  /** The loads of a sweep; null for a search. */
  levels: string | null
  hold: string
}

/** The capacity searches of this node, newest first. */
export const useCapacity = defineStore('capacity', () => {
  const bridge = useBridge()
  const searches = shallowRef<CapacityView[]>([])
  const loaded = ref(false)
  /** The form input of the last search, restored when the screen is opened again. */
  const entered = shallowRef<CapacityForm | null>(null)
  const running = computed(() => searches.value.find(({ status }) => status === 'running') ?? null)
  const ended = computed(() => searches.value.filter(({ status }) => status !== 'running'))
  const reads = createReads()

  async function load(): Promise<void> {
    await reads.read(bridge.invoke('capacity.list', {}), (listed) => {
      searches.value = listed
      loaded.value = true
    })
  }

  bridge.onReset?.(() => void load().catch(() => undefined))

  function update(view: CapacityView): void {
    const known = searches.value.some(({ id }) => id === view.id)
    searches.value = known
      ? searches.value.map((search) => (search.id === view.id ? view : search))
      : [view, ...searches.value]
  }

  async function start(input: CapacityInput): Promise<void> {
    const started = await bridge.invoke('capacity.start', { ...input, ...useEnvironments().choice })
    reads.patch(() => {
      if (!searches.value.some(({ id }) => id === started.id)) update(started)
    })
  }

  return {
    searches,
    loaded,
    entered,
    running,
    ended,
    load,
    start,
    /** A search is deleted with its last level. */
    forgetRun(id: string): void {
      if (searches.value.some(({ holds }) => holds.some(({ runId }) => runId === id)))
        void load().catch(() => undefined)
    },
    stop: (id: string) => bridge.invoke('capacity.stop', { id }),
    listen: () => bridge.on('capacity:changed', (view) => reads.patch(() => update(view))),
  }
})
