import { computed, onScopeDispose, ref, watch, type ComputedRef, type Ref } from 'vue'
import { useCluster } from '../stores/cluster.ts'

/**
 * Returns the current time, ms since 1970. It is updated every `everyMs` while `isActive` returns true, so that an idle
 * page needs no timer. When `updates` changes, the time is updated too and the timer restarts, so that both changes
 * cause a single redraw.
 */
export function useNow(
  everyMs: number,
  isActive: () => boolean = () => true,
  updates?: () => unknown,
): Readonly<Ref<number>> {
  const now = ref(Date.now())
  const tick = (): void => void (now.value = Date.now())
  let timer: ReturnType<typeof setInterval> | undefined
  watch(
    [isActive, () => updates?.()],
    ([active]) => {
      clearInterval(timer)
      if (!active) return
      tick()
      timer = setInterval(tick, everyMs)
    },
    { immediate: true },
  )
  onScopeDispose(() => clearInterval(timer))
  return now
}

export interface ClusterClock {
  /** Brings a duration that the cluster reported up to date, by adding the time since that report. In ms. */
  grown: (ms: number) => number
  /** Whole seconds, rounded up, until the disconnected workers stop by themselves. Null while Redis is reachable. */
  stopInSeconds: ComputedRef<number | null>
}

/**
 * Keeps durations ticking between cluster updates, such as how long a node has been silent, how long there has been no
 * master, and the countdown until the workers stop.
 */
export function useClusterClock(): ClusterClock {
  const cluster = useCluster()
  const now = useNow(250, () => cluster.view?.mode === 'redis')
  const passed = computed(() => Math.max(0, now.value - cluster.receivedAt))
  return {
    grown: (ms) => ms + passed.value,
    stopInSeconds: computed(() => {
      const ms = cluster.view?.workersStopInMs ?? null
      return ms === null ? null : Math.ceil(Math.max(0, ms - passed.value) / 1000)
    }),
  }
}
