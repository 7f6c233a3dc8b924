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
const NONE: EnvironmentList = { environments: [], setSecrets: {}, secretIds: {}, folder: null, file: null, error: null }

/** The environments, and the one in which this window runs and tries tasks. */
export const useEnvironments = defineStore('environments', () => {
  const bridge = useBridge()
  const list = shallowRef(NONE)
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

  async function save(change: EnvironmentChange): Promise<EnvironmentList> {
    const changed = await bridge.invoke('environment.save', change)
    showChanged(changed)
    if (selected.value === change.replaces?.name) selected.value = change.environment.name
    return changed
  }

  async function remove(name: string): Promise<void> {
    showChanged(await bridge.invoke('environment.delete', { name }))
    if (selected.value === name) selected.value = ''
  }

  /** By the name of an environment that an import has changed. Its page begins from there, so that Undo can go back. */
  const beforeImport = new Map<string, EnvironmentList>()
  function takeListBeforeImport(name: string): EnvironmentList | undefined {
    const before = beforeImport.get(name)
    beforeImport.delete(name)
    return before?.folder === list.value.folder ? before : undefined
  }

  async function importPostman(text: string): Promise<string> {
    const before = list.value
    const { name } = await bridge.invoke('environment.import', { text })
    if (before.environments.some((one) => one.name === name)) beforeImport.set(name, before)
    await load()
    return name
  }

  return { list, all, selected, choice, load, listen, save, remove, importPostman, takeListBeforeImport }
})
