import { computed, watch, type ComputedRef } from 'vue'
import { useSettings } from '../stores/settings.ts'
import { useTasks } from '../stores/tasks.ts'

/** The requests per second that this machine has reached. They are read when a screen opens, and after each run. */
export function useMeasuredRate(): ComputedRef<{ highest: number | null; limit: number | null }> {
  const [settings, tasks] = [useSettings(), useTasks()]
  // If they cannot be read, the last figures stay. A store that is unreachable is reported elsewhere.
  watch(
    () => tasks.running.length,
    () => void settings.refreshCapabilities().catch(() => undefined),
    { immediate: true },
  )
  return computed(() => ({
    highest: settings.capabilities?.requestRate ?? null,
    limit: settings.capabilities?.requestLimit ?? null,
  }))
}
