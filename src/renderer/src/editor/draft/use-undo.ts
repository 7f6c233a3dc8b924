import { computed } from 'vue'
import { useText } from '../../locales/use-text.ts'
import type { Step } from '../../stores/documents/history.ts'
import { UNDO_MS, useNotices } from '../../stores/notices.ts'
import type { TreeState } from '../tree/tree-state.ts'
import type { Draft } from './draft.ts'
import type { PageName, TabName } from './tabs.ts'
import type { TaskValue } from './task-value.ts'

export type Undo = ReturnType<typeof useUndo>

/** The page, the tab and the row of the tree in which an edit was made. */
interface EditPlace {
  page: PageName
  tab: TabName
  key: string | undefined
}

/** The edits of the open task. Undo and Redo also show the row, page and tab of each. */
export function useUndo(draft: Draft, tree: TreeState) {
  const [notices, { t }] = [useNotices(), useText()]
  const past = computed(() => draft.document?.steps.past ?? [])
  draft.viewOf = (): EditPlace => ({ page: draft.page, tab: draft.tab, key: tree.current.value?.key })

  function show(step: Step<TaskValue> | undefined, isUndone: boolean): void {
    if (step?.isOutside === true && isUndone) notices.show({ level: 'warn', text: t('editor.undoneOutside') }, UNDO_MS)
    if (step?.view === undefined) return
    const { key, page, tab } = step.view as EditPlace
    if (key !== undefined) tree.select(key)
    Object.assign(draft, { page, tab })
  }

  return {
    canUndo: computed(() => past.value.length > 0),
    canRedo: computed(() => (draft.document?.steps.future.length ?? 0) > 0),
    undo: () => show(draft.document?.undo(), true),
    redo: () => show(draft.document?.redo(), false),
    /** How many edits must be undone to reach a value; 0 if there is none. */
    distanceTo: (isWanted: (earlier: TaskValue) => boolean): number =>
      past.value.toReversed().findIndex(({ value }) => isWanted(value)) + 1,
  }
}
