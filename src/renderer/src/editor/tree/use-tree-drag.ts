import { shallowRef } from 'vue'
import type { Side } from './positions.ts'
import type { TreeEdits } from './tree-edits.ts'
import type { TreeRow } from './tree-rows.ts'
import type { TreeState } from './tree-state.ts'

/** Drags the selected rows. `target` is where they would be dropped. */
export function useTreeDrag(tree: TreeState, edits: TreeEdits) {
  const target = shallowRef<{ row: TreeRow; side: Side } | null>(null)
  let isDragging = false

  function begin(row: TreeRow, { dataTransfer }: DragEvent): void {
    if (!tree.selection.value.includes(row)) tree.select(row.key)
    isDragging = true
    if (dataTransfer === null) return
    dataTransfer.setData('application/x-stampede-row', row.key)
    dataTransfer.effectAllowed = 'move'
  }

  function over(row: TreeRow, event: DragEvent): void {
    if (!isDragging) return
    const { top, height } = (event.target as Element).closest('[role="treeitem"]')!.getBoundingClientRect()
    const at = (event.clientY - top) / height
    // What follows an open block on the screen is its content.
    const isOpen = row.children.length > 0 && !tree.collapsed.has(row.key)
    const edges: Side[] = at < 0.5 ? ['before', 'after'] : ['after', 'before']
    const sides: Side[] = at > 0.3 && (at < 0.7 || isOpen) ? ['inside', ...edges] : [...edges, 'inside']
    const side = sides.find((one) => edits.drop(row, one) !== null)
    if (side !== target.value?.side || row !== target.value?.row)
      target.value = side === undefined ? null : { row, side }
    if (side !== undefined) event.preventDefault()
  }

  function drop(event: DragEvent): void {
    if (target.value === null) return
    event.preventDefault()
    edits.drop(target.value.row, target.value.side)?.()
    end()
  }

  function end(): void {
    isDragging = false
    target.value = null
  }

  return { target, begin, over, drop, end }
}
