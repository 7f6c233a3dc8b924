import { ref, shallowRef } from 'vue'
import type { RunFilter } from '../../../shared/results/views/run-filter.ts'
import type { Run } from '../../../shared/results/run.ts'
import type { ScreenBridge } from './bridge.ts'
import { UNDO_MS } from './notices.ts'
import { createReads } from './reads.ts'

/** Rows that are loaded at a time. */
const PAGE = 100
/** Limit for the rows that a reload requests. The API lists at most 1000. */
const MAX_RELOADED = 9 * PAGE

/**
 * The stored runs that match a filter, newest first.
 * @param onDelete called when a run is deleted for good.
 */
export function createRunList(bridge: ScreenBridge, onDelete: (id: string) => void) {
  const list = shallowRef<Run[]>([])
  const listed = ref(false)
  /** Whether older runs can be loaded. */
  const more = ref(false)
  /** Runs that were deleted but can still be restored. */
  const deleting = new Set<string>()
  let filter: RunFilter = {}
  /** Number of rows that the user has asked for. */
  let size = PAGE
  const reads = createReads()
  /** The last read, after whose rows the next page starts. */
  let lastRead: Promise<unknown> = Promise.resolve()

  /** Loads the first page of runs that match a filter. Without an argument, reloads the pages that are shown. */
  async function loadList(wanted: RunFilter = filter): Promise<void> {
    if (wanted !== filter) reads.outdate()
    const count = wanted === filter ? Math.min(size, MAX_RELOADED) : PAGE
    size = count
    filter = wanted
    lastRead = reads.read(bridge.invoke('run.list', { ...wanted, limit: count + 1 }), (page) => show([], page, count))
    await lastRead
  }

  async function loadMore(): Promise<void> {
    size += PAGE
    lastRead = reads.read(lastRead.then(nextPage, nextPage), (page) => show(list.value, page, PAGE))
    await lastRead
  }

  function nextPage(): Promise<Run[]> {
    const last = list.value.at(-1)
    return bridge.invoke('run.list', { ...filter, ...(last && { before: last.startedAt }), limit: PAGE + 1 })
  }

  function changeRows(change: (run: Run) => Run): void {
    reads.patch(() => (list.value = list.value.map(change)))
  }

  function show(before: readonly Run[], page: readonly Run[], count: number): void {
    list.value = [...before, ...page.slice(0, count)].filter(({ id }) => !deleting.has(id))
    more.value = page.length > count
    listed.value = true
  }

  /** Removes runs from the list at once, but deletes them only after the undo period. Returns the undo function. */
  function remove(ids: readonly string[], onError: (error: unknown) => void): () => void {
    for (const id of ids) deleting.add(id)
    list.value = list.value.filter(({ id }) => !deleting.has(id))
    const cancel = afterUndoTime(() => {
      for (const id of ids)
        void bridge
          .invoke('run.delete', { id })
          .then(() => onDelete(id), onError)
          .finally(() => deleting.delete(id))
    })
    return () => {
      cancel()
      for (const id of ids) deleting.delete(id)
      void loadList().catch(onError)
    }
  }

  return { list, listed, more, loadList, loadMore, changeRows, remove }
}

/** Calls `action` after the undo period, or earlier if the page is closed or reloaded. Returns a cancel function. */
function afterUndoTime(action: () => void): () => void {
  const timer = setTimeout(act, UNDO_MS)
  window.addEventListener('pagehide', act)
  function cancel(): void {
    clearTimeout(timer)
    window.removeEventListener('pagehide', act)
  }
  function act(): void {
    cancel()
    action()
  }
  return cancel
}
