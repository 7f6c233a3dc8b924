import type { DrawSpec } from '../../../../shared/task/draw.ts'
import { byName, type Pair } from '../fields/pairs.ts'

/** A name and the template of its value. By default it is drawn in each iteration. */
export interface DrawRow extends Pair {
  once?: 'user'
}

export function drawRows(draw: DrawSpec = {}): DrawRow[] {
  return Object.entries(draw).map(([name, entry]) =>
    typeof entry === 'string' ? { name, value: entry } : { name, ...entry },
  )
}

/** Empty rows are left out. */
export function drawInput(rows: readonly DrawRow[]): { draw?: DrawSpec } {
  const entries = rows
    .filter(({ name, value }) => name.trim() !== '' || value !== '')
    .map(({ name, value, once }) => [name.trim(), once === undefined ? value : { value, once }] as const)
  return entries.length === 0 ? {} : { draw: byName(entries) }
}
