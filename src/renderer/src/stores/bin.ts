import { defineStore } from 'pinia'
import { ref, shallowRef } from 'vue'
import type { DeletedTask } from '../../../shared/contract/bin.ts'
import { useBridge } from './bridge.ts'
import { useNotices } from './notices.ts'
import { createReads } from './reads.ts'
import { reloadOnce } from './reload-once.ts'

/** The deleted tasks. Only screens that show them read them. */
export const useBin = defineStore('bin', () => {
  const [bridge, notices, reads] = [useBridge(), useNotices(), createReads()]
  const tasks = shallowRef<readonly DeletedTask[]>([])
  const isOpen = ref(false)
  /** The ids of each deletion in this window, for Undo. */
  const deletions = shallowRef<readonly (readonly string[])[]>([])
  const reload = reloadOnce(async () => {
    await reads.read(bridge.invoke('task.bin', {}), (found) => (tasks.value = found))
  })

  function forget(ids: readonly string[]): void {
    deletions.value = deletions.value
      .map((one) => one.filter((id) => !ids.includes(id)))
      .filter((one) => one.length > 0)
  }

  /** Resolves with the ids of the deleted tasks. One that cannot be deleted does not hold up the others. */
  async function add(ids: readonly string[]): Promise<string[]> {
    const deleted: string[] = []
    for (const id of ids) await bridge.invoke('task.delete', { id }).then(() => deleted.push(id), notices.showError)
    if (deleted.length > 0) deletions.value = [...deletions.value, deleted]
    return deleted
  }

  async function restore(ids: readonly string[]): Promise<void> {
    forget(ids)
    for (const id of ids) await bridge.invoke('task.restore', { id }).catch(notices.showError)
    reload()
  }

  async function erase(ids: readonly string[]): Promise<void> {
    forget(ids)
    await bridge.invoke('task.erase', { ids: [...ids] }).catch(notices.showError)
    reload()
  }

  return { tasks, isOpen, deletions, reload, add, restore, erase }
})
