import { watch } from 'vue'
import { useText } from '../../locales/use-text.ts'
import { UNDO_MS, useNotices } from '../../stores/notices.ts'
import type { Draft } from './draft.ts'
import { createEditHistory } from './form-history.ts'
import type { EditPlace } from './task-edits.ts'
import type { TreeState } from '../tree/tree-state.ts'

export type Undo = ReturnType<typeof useUndo>

/** The edits of the open task. Undo and Redo also show the row, page and tab of each. */
export function useUndo(draft: Draft, tree: TreeState) {
  const [notices, { t }] = [useNotices(), useText()]
  const history = createEditHistory(
    draft.form,
    () => (document.activeElement?.matches('input, textarea, [contenteditable]') ? document.activeElement : null),
    (): EditPlace => ({ page: draft.page, tab: draft.tab, key: tree.current.value?.key }),
    ({ view, isOutside }, isUndone) => {
      draft.removals.skip()
      if (isOutside === true && isUndone) notices.show({ level: 'warn', text: t('editor.undoneOutside') }, UNDO_MS)
      if (view === undefined) return
      if (view.key !== undefined) tree.select(view.key)
      Object.assign(draft, { page: view.page, tab: view.tab })
    },
  )
  watch(
    () => draft.openings,
    () => draft.edits && history.resume(draft.edits),
    { flush: 'sync' },
  )
  return history
}
