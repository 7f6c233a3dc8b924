import { useWholeTask } from '../composables/use-whole-task.ts'
import { useRecording } from '../stores/recording.ts'

/** The task that the recording goes into, in its newest version. Null for a new task, and while it is being read. */
export function useTargetTask() {
  const recording = useRecording()
  return useWholeTask(() => (recording.target.as === 'task' ? '' : recording.target.task))
}
