import { computed, ref, type WritableComputedRef } from 'vue'
import { remember, remembered } from '../../stores/remembered.ts'

export const SOURCE_VIEWS = ['pretty', 'raw'] as const
export const PAGE_VIEWS = ['text', 'page', ...SOURCE_VIEWS] as const
export type BodyView = (typeof PAGE_VIEWS)[number]

const KEY = 'stampede.page-view'
const pageView = ref(PAGE_VIEWS.find((view) => view === remembered(KEY)))

/**
 * How a body is shown. The choice for HTML is remembered. Until there is one, a failed step shows its text, which says
 * why it has failed, and others show their source, from which values are extracted.
 */
export function useBodyView(response: () => { isPage: boolean; ok: boolean }): WritableComputedRef<BodyView> {
  const otherView = ref<BodyView>('pretty')
  return computed({
    get: () => (response().isPage ? (pageView.value ?? (response().ok ? 'pretty' : 'text')) : otherView.value),
    set(view) {
      if (response().isPage) remember(KEY, (pageView.value = view))
      else otherView.value = view
    },
  })
}
