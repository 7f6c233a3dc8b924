import { visit } from 'jsonc-parser'
import { computed, ref, type WritableComputedRef } from 'vue'
import { formatJsonPath } from '../../../../shared/task/expressions/json-path.ts'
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

/** A piece of a JSON text. A value also has its path. */
export interface Piece {
  text: string
  kind: 'key' | 'string' | 'number' | 'plain'
  path?: string
}

/** Splits valid JSON into keys, values and the text between them. Numbers stay as written, so no digits are lost. */
export function jsonPieces(text: string): Piece[] {
  const pieces: Piece[] = []
  let end = 0
  function add(offset: number, length: number, piece: Omit<Piece, 'text'>): void {
    if (offset > end) pieces.push({ text: text.slice(end, offset), kind: 'plain' })
    end = offset + length
    pieces.push({ text: text.slice(offset, end), ...piece })
  }
  visit(text, {
    onObjectProperty: (_, offset, length) => add(offset, length, { kind: 'key' }),
    onLiteralValue: (value, offset, length, _, __, path) =>
      add(offset, length, {
        kind: typeof value === 'string' ? 'string' : 'number',
        path: formatJsonPath({ steps: path() }),
      }),
  })
  return end < text.length ? [...pieces, { text: text.slice(end), kind: 'plain' }] : pieces
}
