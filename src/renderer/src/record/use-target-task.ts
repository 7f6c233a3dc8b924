import { computed, shallowRef, watch } from 'vue'
import type { Task } from '../../../shared/task/task.ts'
import { useNotices } from '../stores/notices.ts'
import { createReads } from '../stores/reads.ts'
import { useRecording } from '../stores/recording.ts'
import { useTasks } from '../stores/tasks.ts'

/** The task that the recording goes into, in its newest version. Null for a new task, and while it is being read. */
export function useTargetTask() {
  const [recording, tasks, notices, reads] = [useRecording(), useTasks(), useNotices(), createReads()]
  const id = computed(() => (recording.target.as === 'task' ? '' : recording.target.task))
  const read = shallowRef<Task | null>(null)
  const listed = computed(() => tasks.rows.find(({ task }) => task.id === id.value)?.task)

  async function load(): Promise<void> {
    reads.outdate()
    if (id.value !== '') await reads.read(tasks.get(id.value), (task) => (read.value = task))
  }
  watch([id, () => listed.value?.version], () => load().catch(notices.showError), { immediate: true })

  return { task: computed(() => (read.value?.id === id.value ? read.value : null)), load }
}
