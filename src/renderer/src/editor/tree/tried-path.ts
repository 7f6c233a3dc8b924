import type { TryResult, TryStep } from '../../../../shared/contract/contract.ts'
import type { TaskSpec } from '../../../../shared/task/task.ts'
import { enabledSteps, writtenPath, type WrittenPaths } from '../../../../shared/task/steps/enabled-steps.ts'
import { isSection, stepName, type FlowNode } from '../steps/flow-form.ts'
import { isFailure } from '../try/tried-response.ts'
import { withParents, type TreeRow } from './tree-rows.ts'

/** What "Try once" did at a row. */
export interface TriedRow {
  /** How often the row was reached. */
  reached: number
  /** For a block: how often its content was executed. For a condition, how often it was true. */
  passes: number
  /** A step in or below the row has failed. */
  hasFailed: boolean
  /** For a step or code: its first failure here, or else its last response. */
  response:
    | Pick<TryStep, 'ok' | 'status' | 'grpcStatus' | 'extracted' | 'recorded' | 'code' | 'checks' | 'error'>
    | undefined
}

/**
 * Returns a function that assigns a result to the rows, by their nodes. It is made when the task is sent,
 * because the user can go on editing.
 * @param rows those of the tried scenario.
 */
export function pathReader(
  rows: readonly TreeRow[],
  sent: Pick<TaskSpec, 'steps' | 'flow'>,
): (result: TryResult) => Map<FlowNode, TriedRow> {
  const paths: WrittenPaths = new Map()
  enabledSteps(sent, paths)
  const named = rows
    .filter(({ node }) => !isSection(node.kind))
    .map((row) => ({
      row,
      name: row.kind === 'step' ? stepName(row.form.steps, row.node.step) : row.kind === 'code' ? null : '',
    }))
  return (result) => {
    const visits = new Map(
      Object.entries(result.visits ?? {}).map(([path, count]) => [writtenPath(path, paths), count]),
    )
    // Code needs no name, and is found by its place.
    const byName = Map.groupBy(result.steps ?? [], ({ name, code }) => (code?.isOfFlow ? null : name))
    const tried = new Map<FlowNode, TriedRow>()
    for (const { row, name } of named) {
      const at = row.parent?.kind === 'parallel' ? row.parent.path : row.path
      const responses =
        result.steps === undefined
          ? [{ ...result, extracted: {} }]
          : (byName.get(name) ?? []).filter(
              ({ place = '' }) => sent.flow === undefined || writtenPath(place, paths) === at,
            )
      const response = responses.find(isFailure) ?? responses.at(-1)
      const passes = visits.get(`${row.path}.do`) ?? 0
      const reached = row.kind === 'step' ? responses.length : (visits.get(row.path) ?? passes)
      tried.set(row.node, { reached, passes, hasFailed: false, response })
      if (response?.ok === false)
        for (const around of withParents(row).flatMap(({ node }) => tried.get(node) ?? [])) around.hasFailed = true
    }
    return tried
  }
}
