import type { DataFile, Workload } from './generator.ts'
import { same } from './interpreter.ts'
import type { Entry } from './server.ts'

/** The rules of docs/reference/data-files.md. */

/** Throws unless each iteration has used one row of the file, as its mode says. */
export function checkRows({ mode, rows }: DataFile, ledger: readonly Entry[]): void {
  const rowOf = new Map<number, number>()
  for (const { query } of ledger) {
    if (query.row === undefined) continue
    const [iteration, row] = [Number(query.iteration), Number(query.row)]
    const expected = mode === 'sequential' ? ((iteration - 1) % rows) + 1 : (rowOf.get(iteration) ?? row)
    same(`row of iteration ${iteration}`, row, expected)
    same(`row ${query.row} exists`, row >= 1 && row <= rows, true)
    rowOf.set(iteration, row)
  }
  if (mode === 'unique') same('different unique rows', new Set(rowOf.values()).size, rowOf.size)
}

/** The run ends when its unique rows are used up. Undefined if time ends it. */
export function plannedIterations({ load }: Workload, { mode, rows }: DataFile): number | undefined {
  const requests = load.iterationsPerUser === undefined ? load.requests : load.iterationsPerUser * usersOf(load)
  return requests !== undefined && mode === 'unique' ? Math.min(requests, rows) : requests
}

/** User n has row n, after the rows of the scenarios that are written before its own. */
export function rowOfUser(user: number, earlier: readonly Workload[]): number {
  return earlier.reduce((row, { load }) => row + usersOf(load), user)
}

export function usersOf({ connections = 0, userPool = 0, stages = [] }: Workload['load']): number {
  return Math.max(connections, userPool, ...stages.map((stage) => parseInt(stage.split(':')[1]!)))
}
