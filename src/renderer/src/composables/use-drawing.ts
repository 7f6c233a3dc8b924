import { onBeforeUnmount, onMounted, ref, type Ref } from 'vue'

/** Tracks the size of an element in px. It is 0 before the first layout. */
export function useElementSize(element: Readonly<Ref<HTMLElement | null>>): {
  width: Ref<number>
  height: Ref<number>
} {
  const width = ref(0)
  const height = ref(0)
  const observer = new ResizeObserver(([entry]) => {
    width.value = Math.floor(entry?.contentRect.width ?? 0)
    height.value = Math.floor(entry?.contentRect.height ?? 0)
  })
  onMounted(() => {
    if (element.value !== null) observer.observe(element.value)
  })
  onBeforeUnmount(() => observer.disconnect())
  return { width, height }
}

/** Tracks whether any part of an element is scrolled into view. */
export function useInSight(element: Readonly<Ref<HTMLElement | null>>): Ref<boolean> {
  const isInSight = ref(false)
  const observer = new IntersectionObserver((entries) => (isInSight.value = entries.at(-1)?.isIntersecting ?? false))
  onMounted(() => {
    if (element.value !== null) observer.observe(element.value)
  })
  onBeforeUnmount(() => observer.disconnect())
  return isInSight
}

/**
 * Returns a function that requests a call of `draw`, at most once per frame. While the window is hidden, the call is
 * put off until it is shown again.
 */
export function useFrame(draw: () => void): () => void {
  let frame = 0
  let wanted = false

  function run(): void {
    frame = 0
    wanted = false
    draw()
  }

  function requestDraw(): void {
    wanted = true
    if (frame === 0 && !document.hidden) frame = requestAnimationFrame(run)
  }

  function onVisibility(): void {
    if (wanted) requestDraw()
  }

  onMounted(() => document.addEventListener('visibilitychange', onVisibility))
  onBeforeUnmount(() => {
    document.removeEventListener('visibilitychange', onVisibility)
    cancelAnimationFrame(frame)
  })
  return requestDraw
}
