import type { TreeState } from './tree-state.ts'

const PAGE_ROWS = 15

/** Handles the keys that move through a tree and collapse its rows. Returns false for other keys. */
export function navigate(
  { current, visible, collapsed, anchor, select }: TreeState,
  key: string,
  extend = false,
): boolean {
  const row = current.value!
  const by = { ArrowUp: -1, ArrowDown: 1, PageUp: -PAGE_ROWS, PageDown: PAGE_ROWS, Home: -Infinity, End: Infinity }[key]
  if (by !== undefined) {
    const rows = extend ? (row.parent?.children ?? [row]) : visible.value
    const next = rows[Math.min(Math.max(rows.indexOf(row) + by, 0), rows.length - 1)]!
    select(next.key, extend ? (anchor.value ?? row.key) : null)
  } else if (key === 'ArrowRight') {
    if (!collapsed.delete(row.key)) select((row.children[0] ?? row).key)
  } else if (key === 'ArrowLeft') {
    if (row.children.length > 0 && !collapsed.has(row.key)) collapsed.add(row.key)
    else select((row.parent ?? row).key)
  } else return false
  return true
}
