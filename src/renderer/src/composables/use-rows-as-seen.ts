import { computed, ref, useTemplateRef, watch, type ComputedRef } from 'vue'

/** Number of rows rendered at first. About 25 fit on a screen. */
const FIRST = 30
/** Rows that are added at a time. */
const PAGE = 50

/**
 * Renders the rows of a long list only when the user scrolls towards them. While `more` is true, the template must have
 * an element with `ref="rest"` after the list.
 */
export function useRowsAsSeen<Row>(rows: () => readonly Row[]): {
  seen: ComputedRef<readonly Row[]>
  more: ComputedRef<boolean>
} {
  const count = ref(FIRST)
  const rest = useTemplateRef<HTMLElement>('rest')
  watch([rest, count], ([element], _, onCleanup) => {
    if (element === null) return
    // A new observer reports at once whether the element is still in sight.
    const observer = new IntersectionObserver(
      (entries) => {
        if (entries.some(({ isIntersecting }) => isIntersecting)) count.value += PAGE
      },
      { scrollMargin: '1000px' },
    )
    observer.observe(element)
    onCleanup(() => observer.disconnect())
  })
  return { seen: computed(() => rows().slice(0, count.value)), more: computed(() => rows().length > count.value) }
}
