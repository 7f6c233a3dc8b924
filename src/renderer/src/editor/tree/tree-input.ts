import { shallowRef } from 'vue'
import type { Side } from './positions.ts'
import type { TreeEdits } from './tree-edits.ts'
import type { TreeRow } from './tree-rows.ts'
import { outermostRows, type TreeState } from './tree-state.ts'

const PAGE_ROWS = 15

/** Handles the keys that move through a tree and collapse its rows. Returns false for other keys. */
export function navigate(
  { rows: all, current, visible, collapsed, anchor, select }: TreeState,
  key: string,
  extend = false,
): boolean {
  const row = current.value!
  const outermost = outermostRows(all.value, row.place)
  const by = { ArrowUp: -1, ArrowDown: 1, PageUp: -PAGE_ROWS, PageDown: PAGE_ROWS, Home: -Infinity, End: Infinity }[key]
  if (by !== undefined) {
    const neighbours = outermost.includes(row) ? outermost : (row.parent?.children ?? [row])
    const rows = extend ? neighbours : visible.value
    const next = rows[Math.min(Math.max(rows.indexOf(row) + by, 0), rows.length - 1)]!
    select(next.key, extend ? (anchor.value ?? row.key) : null)
  } else if (key === 'mod+a') {
    if (outermost.length > 0) select(outermost.at(-1)!.key, outermost[0]!.key)
  } else if (key === 'ArrowRight') {
    if (!collapsed.delete(row.key)) select((row.children[0] ?? row).key)
  } else if (key === 'ArrowLeft') {
    if (row.children.length > 0 && !collapsed.has(row.key)) collapsed.add(row.key)
    else select((row.parent ?? row).key)
  } else return false
  return true
}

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
