import { defineStore } from 'pinia'
import { computed, ref, shallowRef, watch } from 'vue'
import type { EnvironmentChange, EnvironmentList } from '../../../shared/contract/environments.ts'
import { isSame } from '../../../shared/plain-input.ts'
import { useBridge } from './bridge.ts'
import { createReads } from './reads.ts'
import { remember, remembered } from './remembered.ts'

const KEY = 'stampede.environment'
/** Many tasks can change at once. The environments are read once for all of them, after this many ms. */
const RELOAD_MS = 300

/** The environments, and the one in which this window runs and tries tasks. */
export const useEnvironments = defineStore('environments', () => {
  const bridge = useBridge()
  const list = shallowRef<EnvironmentList>({ environments: [], setSecrets: {}, secretIds: {}, file: null, error: null })
  const all = computed(() => list.value.environments)
  /** Empty for none. A name stays if its environment disappears, so that a run fails instead of going elsewhere. */
  const selected = ref(remembered(KEY) ?? '')
  watch(selected, (name) => remember(KEY, name))
  /** For the input of commands. */
  const choice = computed<{ environment?: string }>(() =>
    selected.value === '' ? {} : { environment: selected.value },
  )
  const reads = createReads()

  async function load(): Promise<void> {
    await reads.read(bridge.invoke('environment.list', {}), (found) => {
      if (!isSame(found, list.value)) list.value = found
    })
  }

  /** Opening a project and editing its files also change the environments. */
  function listen(): () => void {
    let timer: ReturnType<typeof setTimeout> | undefined
    const reload = (): void => {
      clearTimeout(timer)
      // A lost connection is reported by its own banner.
      timer = setTimeout(() => void load().catch(() => undefined), RELOAD_MS)
    }
    const stops = [bridge.on('environment:changed', reload), bridge.on('task:changed', reload)]
    addEventListener('focus', reload)
    return () => {
      for (const stop of stops) stop()
      removeEventListener('focus', reload)
      clearTimeout(timer)
    }
  }

  /** An answer to an earlier `load` may still arrive, and lacks the change. */
  function showChanged(changed: EnvironmentList): void {
    reads.outdate()
    list.value = changed
  }

  async function save(change: EnvironmentChange): Promise<void> {
    showChanged(await bridge.invoke('environment.save', change))
    if (selected.value === change.replaces?.name) selected.value = change.environment.name
  }

  async function remove(name: string): Promise<void> {
    showChanged(await bridge.invoke('environment.delete', { name }))
    if (selected.value === name) selected.value = ''
  }

  async function importPostman(text: string): Promise<string> {
    const { name } = await bridge.invoke('environment.import', { text })
    await load()
    return name
  }

  return { list, all, selected, choice, load, listen, save, remove, importPostman }
})
