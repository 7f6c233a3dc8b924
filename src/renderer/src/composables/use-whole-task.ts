import { computed, shallowRef, watch } from 'vue'
import type { Task } from '../../../shared/task/task.ts'
import { useNotices } from '../stores/notices.ts'
import { createReads } from '../stores/reads.ts'
import { useTasks } from '../stores/tasks.ts'

/** The newest version of a task, of which the list has only an outline. Null for an empty id, and while it is being read. */
export function useWholeTask(id: () => string) {
  const [tasks, notices, reads] = [useTasks(), useNotices(), createReads()]
  const read = shallowRef<Task | null>(null)
  const listed = computed(() => tasks.rows.find(({ task }) => task.id === id())?.task)

  async function load(): Promise<void> {
    reads.outdate()
    if (id() !== '') await reads.read(tasks.get(id()), (task) => (read.value = task))
  }
  watch([id, () => listed.value?.version], () => load().catch(notices.showError), { immediate: true })

  return { listed, task: computed(() => (read.value?.id === id() ? read.value : null)), load }
}
