import type { FlowPart } from '../../../shared/task/task.ts'
import { loopData } from '../../../shared/task/workload/loop-rows.ts'
import type { Rows } from '../request/variables.ts'
import { countersIn } from '../../../shared/task/workload/flow.ts'

/**
 * Lets the data of loops with `nextRow` give the row of the current round.
 * @param roundOf see `Iteration`.
 */
export function withRoundRows(
  data: ReadonlyMap<string, Rows>,
  flow: readonly FlowPart[] | undefined,
  roundOf: (data: string) => number,
): ReadonlyMap<string, Rows> {
  const all = new Map(data)
  for (const name of [...loopData(flow), ...countersIn(flow).flatMap(({ rowOf }) => rowOf ?? [])]) {
    const rows = data.get(name)
    if (rows === undefined) continue
    const row: Rows['row'] = (n) => rows.row(n, roundOf(name))
    all.set(name, { columns: rows.columns, last: rows.last, changes: true, row, nextRound: rows.nextRound })
  }
  return all
}
