import { watch } from 'vue'
import type { Draft } from './draft.ts'
import { createEditHistory } from './form-history.ts'
import { formBeforeEdit } from './outside-edit.ts'
import type { TreeState } from './tree/tree-state.ts'

export type Undo = ReturnType<typeof useUndo>

/** The edits of the open task. Undo and Redo also show the row, page and tab of each. */
export function useUndo(draft: Draft, tree: TreeState) {
  const history = createEditHistory(
    draft.form,
    () => (document.activeElement?.matches('input, textarea, [contenteditable]') ? document.activeElement : null),
    () => {
      const [{ page, tab }, key] = [draft, tree.current.value?.key]
      return () => {
        draft.removals.skip()
        if (key !== undefined) tree.select(key)
        Object.assign(draft, { page, tab })
      }
    },
  )
  watch(
    () => draft.openings,
    () => history.clear(formBeforeEdit(draft.id, draft.form)),
    { flush: 'sync' },
  )
  return history
}
