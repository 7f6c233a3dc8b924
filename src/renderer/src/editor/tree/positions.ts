import { isSection, type NodeKind } from '../steps/flow-form.ts'
import { canMove, endOf, fits, type NodeRange, type Position } from './node-edits.ts'
import { withParents, type TreeRow } from './tree-rows.ts'

/** Where nodes go when they are added at a row, dropped on it, or moved with the keyboard. */

export type Side = 'before' | 'inside' | 'after'
export type Direction = 'up' | 'down' | 'in' | 'out'

/** The nodes of neighbouring rows. Null for scenarios and sections, and for rows of several sections. */
export function rangeOf(rows: readonly TreeRow[]): NodeRange | null {
  const [first] = rows
  if (first?.parent == null || isSection(first.kind) || rows.at(-1)!.parent !== first.parent) return null
  return { form: first.form, parent: first.parent.node, index: first.index, nodes: rows.map(({ node }) => node) }
}

/** A range for each section that the rows are in. */
export function rangesOf(rows: readonly TreeRow[]): NodeRange[] {
  return [...Map.groupBy(rows, ({ parent }) => parent).values()].flatMap((some) => rangeOf(some) ?? [])
}

export function positionAt(row: TreeRow, side: Side): Position | null {
  if (side === 'inside') return endOf(row.form, row.node)
  if (row.kind === 'else' && side === 'after') return positionAt(row.parent!, side)
  const range = rangeOf([row])
  return range && { form: range.form, parent: range.parent, index: range.index + Number(side === 'after') }
}

/** Inside the row if it can hold the new nodes, or else at the nearest place after it. */
export function positionFor(row: TreeRow, kinds: readonly NodeKind[]): Position | null {
  const { form } = row
  const positions = [
    positionAt(row, 'inside'),
    ...withParents(row).map((one) => positionAt(one, 'after')),
    endOf(form, form.flow.iterations),
  ]
  return positions.find((position) => position !== null && fits(position, kinds)) ?? null
}

/** Up and down pass a neighbour. At the end of a list, they lead to the next branch or section, or out of the block. */
export function positionTowards(
  rows: readonly TreeRow[],
  direction: Direction,
  all: readonly TreeRow[],
): Position | null {
  const range = rangeOf(rows)
  if (range === null) return null
  const parent = rows[0]!.parent!
  const [above, below] = [parent.children[range.index - 1], parent.children[range.index + rows.length]]
  const branch = (by: number): TreeRow | undefined =>
    parent.kind === 'choice' || isSection(parent.kind)
      ? all.find((row) => row.parent === parent.parent && row.index === parent.index + by)
      : undefined
  const at = (row: TreeRow | undefined, side: Side): Position | null => (row ? positionAt(row, side) : null)
  const startOf = (row: TreeRow | undefined): Position | null =>
    row ? { form: row.form, parent: row.node, index: 0 } : null
  const outside = (side: Side): (Position | null)[] => withParents(parent).map((row) => at(row, side))
  const positions = {
    up: [at(above, 'before'), at(branch(-1), 'inside'), ...outside('before')],
    down: [below?.kind === 'else' ? startOf(below) : at(below, 'after'), startOf(branch(1)), ...outside('after')],
    in: [at(above?.children.findLast(({ kind }) => kind === 'else' || kind === 'choice') ?? above, 'inside')],
    out: outside('after'),
  }[direction]
  return positions.find((position) => position !== null && canMove(range, position)) ?? null
}
