import { sortLines, type StepLine, type StepSort } from './step-table.ts'

/** Arranges the lines of the table of steps as a tree, in which steps fold under their transaction. */

export interface FoldedLine extends StepLine {
  /** 0 outside of all transactions. */
  depth: number
  /** The name without what the lines above it already say. */
  label: string
  /** The lines that fold under a transaction. */
  inner: FoldedLine[]
  /** The only step of a transaction. It has no line, because it would repeat the figures of the transaction. */
  onlyStep?: string
}

/** Sorts within each transaction. Without `sort`, a transaction takes the place of its first line. */
export function foldLines(lines: readonly StepLine[], sort: StepSort | null = null): FoldedLine[] {
  const byKey = new Map(lines.map((line) => [line.key, line]))
  const below = new Map<StepLine | undefined, Set<StepLine>>()
  for (const line of lines) {
    const path = pathTo(line, byKey)
    path.forEach((one, i) => below.set(path[i - 1], (below.get(path[i - 1]) ?? new Set<StepLine>()).add(one)))
  }
  const linesBelow = (parent: StepLine | undefined, depth: number): FoldedLine[] =>
    sortLines([...(below.get(parent) ?? [])], sort).map((line) => folded(line, linesBelow(line, depth + 1), depth))
  return linesBelow(undefined, 0)
}

/** The lines from top to bottom, without those inside closed transactions. */
export function openLines(lines: readonly FoldedLine[], isOpen: (line: FoldedLine) => boolean): FoldedLine[] {
  return lines.flatMap((line) => [line, ...(isOpen(line) ? openLines(line.inner, isOpen) : [])])
}

/** Whether a line inside this transaction, at any depth, meets the condition. */
export function holdsLine({ inner }: FoldedLine, isWanted: (line: FoldedLine) => boolean): boolean {
  return inner.some((line) => isWanted(line) || holdsLine(line, isWanted))
}

/** From the outermost transaction to the line. Groups of a script can contain each other, and then do not fold. */
function pathTo(line: StepLine, byKey: ReadonlyMap<string, StepLine>): StepLine[] {
  const path = [line]
  for (let parent = byKey.get(line.parent ?? ''); parent !== undefined; parent = byKey.get(parent.parent ?? '')) {
    if (path.includes(parent)) return [line]
    path.unshift(parent)
  }
  return path
}

function folded(line: StepLine, inner: FoldedLine[], depth: number): FoldedLine {
  const { scenario, step = line.name, includesPauses } = line.part
  // Its name says that it has pauses, and its only step has other times.
  if (includesPauses) return { ...line, depth, label: line.name.replace(depth > 0 ? `${scenario} › ` : '', ''), inner }
  const plainName = depth > 0 || scenario === undefined ? step : `${scenario} › ${step}`
  const label = depth > 0 || inner.length > 0 ? plainName : line.name
  const only = inner.length === 1 && repeats(inner[0]!, line) ? inner[0] : undefined
  if (only === undefined) return { ...line, depth, label, inner }
  return { ...line, depth, label, inner: [], onlyStep: only.label, statuses: only.statuses }
}

/** A step in a loop or a condition is executed more or less often than its transaction, and has other times. */
function repeats(step: StepLine, transaction: StepLine): boolean {
  const countOf = ({ cells }: StepLine): number | null | undefined =>
    cells.find(({ column }) => column === 'count')?.value
  return step.part.transaction !== true && countOf(step) === countOf(transaction)
}
