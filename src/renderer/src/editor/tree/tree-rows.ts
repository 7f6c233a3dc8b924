import type { Problem } from '../../../../shared/errors.ts'
import { joinPath } from '../../../../shared/plain-input.ts'
import type { ScenarioForm } from '../scenarios/scenario-form.ts'
import { isBlock, SECTIONS, type FlowNode, type NodeKind } from '../steps/flow-form.ts'
import type { StepsForm } from '../steps/step-form.ts'
import type { ValuesForm } from './carried-parts.ts'

/** The scenarios, blocks and steps of a task as rows, in the order of execution. */

export type TreeForm = ValuesForm & { script: object | null }

export interface TreeRow {
  key: string
  kind: NodeKind | 'scenario'
  /** Index of the scenario; 0 without scenarios. */
  place: number
  scenario: ScenarioForm | undefined
  form: StepsForm
  /** For a scenario: the node of its iterations. */
  node: FlowNode
  parent: TreeRow | null
  children: TreeRow[]
  /** Among the rows with the same parent. */
  index: number
  /** From 1. */
  level: number
  indent: number
  /** Where the node is written, such as `flow[1].do[0]`; empty outside the iterations. */
  path: string
}

export function treeRowKey(place: number, node: FlowNode | null): string {
  return `${String(place)}-${String(node?.id ?? 0)}`
}

export function treeRows(task: TreeForm): TreeRow[] {
  const rows: TreeRow[] = []
  for (const [place, form] of (task.scenarios.length === 0 ? [task] : task.scenarios).entries()) {
    const scenario = task.scenarios[place]
    const add = (
      kind: TreeRow['kind'],
      node: FlowNode,
      parent: TreeRow | null,
      index: number,
      path: string,
    ): TreeRow => {
      const key = treeRowKey(place, kind === 'scenario' ? null : node)
      const level = (parent?.level ?? 0) + 1
      const indent = parent === null ? 0 : parent.indent + Number(kind !== 'else' && !(parent.kind in form.flow))
      const row: TreeRow = { key, kind, place, scenario, form, node, parent, children: [], index, level, indent, path }
      parent?.children.push(row)
      rows.push(row)
      return row
    }
    const addChildren = (row: TreeRow): void =>
      row.node.children.forEach((node, i) => addChildren(add(node.kind, node, row, i, childPath(row, node, i))))
    const top = scenario === undefined ? null : add('scenario', form.flow.iterations, null, place, 'flow')
    if (task.script !== null) continue
    const sections = SECTIONS.filter((name) => name === 'iterations' || form.flow[name].children.length > 0)
    if (top !== null && sections.length === 1 && form.stepOrder !== 'weighted') addChildren(top)
    else
      sections.forEach((name, i) =>
        addChildren(add(name, form.flow[name], top, i, name === 'iterations' ? 'flow' : '')),
      )
  }
  return rows
}

function childPath({ path, node: { kind } }: TreeRow, child: FlowNode, index: number): string {
  if (path === '') return ''
  if (child.kind === 'else') return `${path}.else`
  if (kind === 'iterations' || kind === 'else') return `${path}[${String(index)}]`
  return `${path}.${kind === 'choose' || kind === 'parallel' ? kind : 'do'}[${String(index)}]`
}

/** The row and those around it, from the inside. */
export function withParents(row: TreeRow | null): TreeRow[] {
  return row === null ? [] : [row, ...withParents(row.parent)]
}

/** What holds the `disabled` field of a row, if it can be disabled. */
export function switchOf({ kind, scenario, form, node }: TreeRow): { disabled: boolean } | undefined {
  if (kind === 'scenario') return scenario
  if (kind === 'step') return form.stepwise ? form.steps[node.step] : undefined
  return isBlock(kind) ? node : undefined
}

export function isOff(row: TreeRow): boolean {
  return withParents(row).some((one) => switchOf(one)?.disabled === true)
}

/** The start of the paths in the scenario of a row. */
export function prefixOf({ scenario }: Pick<TreeRow, 'scenario'>): string {
  return scenario === undefined ? '' : `${joinPath('scenarios', scenario.name.trim())}.`
}

/** Returns a function that finds the innermost row for a path in the task. */
export function rowFinder(rows: readonly TreeRow[]): (path: string) => TreeRow | undefined {
  const byPath = new Map<string, TreeRow>()
  for (const row of rows.toReversed()) {
    const prefix = prefixOf(row)
    if (row.path !== '') byPath.set(prefix + row.path, row)
    if (row.path === 'flow') byPath.set(`${prefix}steps`, row)
    if (row.kind === 'scenario') byPath.set(prefix.slice(0, -1), row).set('scenarios', row)
    if (row.kind === 'step')
      byPath.set(prefix + (row.form.stepwise ? `steps[${String(row.node.step)}]` : 'request'), row)
  }
  return (path) => [...path.matchAll(/[.[]|$/g)].map(({ index }) => byPath.get(path.slice(0, index))).findLast(Boolean)
}

/** The problems of each row, by its key. */
export function problemsByRow(rows: readonly TreeRow[], problems: readonly Problem[]): Map<string, Problem[]> {
  const rowAt = rowFinder(problems.length === 0 ? [] : rows)
  return Map.groupBy(problems, ({ path }) => rowAt(path)?.key ?? '')
}
