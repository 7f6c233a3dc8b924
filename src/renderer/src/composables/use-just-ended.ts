import { ref, watch, type Ref } from 'vue'

/** Long enough to cover the second click of a double click, or a click that comes just too late. */
const SETTLE_MS = 800

/**
 * True for a moment after `isLive` turns false. Used to keep a late click on *Stop* from hitting the button that has
 * taken its place.
 */
export function useJustEnded(isLive: () => boolean): Readonly<Ref<boolean>> {
  const justEnded = ref(false)
  watch(
    isLive,
    (live, _was, onCleanup) => {
      justEnded.value = !live
      const timer = setTimeout(() => (justEnded.value = false), SETTLE_MS)
      onCleanup(() => clearTimeout(timer))
    },
    { flush: 'sync' },
  )
  return justEnded
}
