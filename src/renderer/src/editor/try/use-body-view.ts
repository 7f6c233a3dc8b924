import { computed, ref, type WritableComputedRef } from 'vue'

export const SOURCE_VIEWS = ['pretty', 'raw'] as const
export const PAGE_VIEWS = ['text', 'page', ...SOURCE_VIEWS] as const
export type BodyView = (typeof PAGE_VIEWS)[number]

const KEY = 'stampede.page-view'
const pageView = ref(remembered())

/**
 * How a body is shown. The choice for HTML is remembered. Until there is one, a failed step shows its text, which says
 * why it has failed, and others show their source, from which values are extracted.
 */
export function useBodyView(response: () => { isPage: boolean; ok: boolean }): WritableComputedRef<BodyView> {
  const otherView = ref<BodyView>('pretty')
  return computed({
    get: () => (response().isPage ? (pageView.value ?? (response().ok ? 'pretty' : 'text')) : otherView.value),
    set(view) {
      if (response().isPage) remember((pageView.value = view))
      else otherView.value = view
    },
  })
}

function remembered(): BodyView | undefined {
  try {
    return PAGE_VIEWS.find((view) => view === localStorage.getItem(KEY))
  } catch {
    return undefined
  }
}

function remember(view: BodyView): void {
  try {
    localStorage.setItem(KEY, view)
  } catch {
    // Without storage, the choice lasts as long as the window.
  }
}
