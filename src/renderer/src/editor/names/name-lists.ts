import { problem, type Problem } from '../../../../shared/errors.ts'
import { msg } from '../../../../shared/messages/en/monitors.ts'
import { joinPath } from '../../../../shared/plain-input.ts'
import { dataPath } from '../../../../shared/task/data/data-text.ts'
import type { ImportRecord } from '../../../../shared/task/import-record.ts'
import type { Pair } from '../fields/pairs.ts'
import type { LimitRow } from '../load/rate-limit-form.ts'
import type { JudgedForm } from '../removals/criteria.ts'
import type { ScenarioForm } from '../scenarios/scenario-form.ts'
import type { FlowNode } from '../steps/flow-form.ts'
import type { ValuesForm } from '../tree/carried-parts.ts'
import { prefixOf, treeRows } from '../tree/tree-rows.ts'
import type { ToleranceRow } from '../checks/tolerance-form.ts'

/** The parts of the form that have names, or use them. */
export interface NamedForm extends JudgedForm, ValuesForm {
  tags: Pair[]
  rateLimits: LimitRow[]
  tolerances: ToleranceRow[]
  imported: ImportRecord | null | undefined
}

/** Rows whose names must differ, and the path of the field that shows the problem of one. */
type NameList = [rows: readonly { name: string }[], pathOf: (name: string, index: number) => string]

const inObject = (path: string) => (name: string) => joinPath(path, name)
const inList = (path: string) => (_: string, index: number) => `${joinPath(path, index)}.name`

/** Reports each name that an earlier row of its list has too. Headers and fields of a request may be repeated. */
export function repeatedNames(form: NamedForm): Problem[] {
  return listsOf(form).flatMap(([rows, pathOf]) => {
    const seen = new Set<string>()
    return rows.flatMap((row, i) => {
      const name = row.name.trim()
      const isRepeated = name !== '' && seen.has(name)
      seen.add(name)
      return isRepeated ? usedTwice(pathOf(name, i), name) : []
    })
  })
}

export function usedTwice(path: string, name: string): Problem {
  return problem(path, msg('monitors.nameTaken', { name }), msg('monitors.rename'))
}

/** The rows whose uses still have their former name, each with the path of its field. */
export function waitingRows(form: NamedForm): [row: { name: string } | FlowNode, path: string][] {
  const ofLists = listsOf(form).flatMap(([rows, pathOf]) =>
    rows.flatMap((row, i) => ('usedAs' in row ? [[row, pathOf(row.name.trim(), i)] as [typeof row, string]] : [])),
  )
  const ofFlows = treeRows(form)
    .filter(({ node }) => 'usedAs' in node)
    .map((row): [FlowNode, string] => {
      const field = row.kind === 'set' || row.kind === 'count' ? row.kind : 'as'
      return [row.node, `${prefixOf(row)}${row.path}.${field}`]
    })
  return [...ofLists, ...ofFlows]
}

function listsOf(form: NamedForm): NameList[] {
  const ofMonitors = form.monitors.flatMap(({ labels, headers, series }, i): NameList[] => [
    [labels, inObject(`monitors[${i}].labels`)],
    [headers, inObject(`monitors[${i}].headers`)],
    [series, inList(`monitors[${i}].series`)],
  ])
  return [
    [form.scenarios, inObject('scenarios')],
    [form.env, inObject('env')],
    [form.data, dataPath],
    [form.rateLimits, inObject('rateLimits')],
    [form.monitors, inList('monitors')],
    ...ofMonitors,
    ...ownLists(form, '', form.scenarios.length === 0),
    ...form.scenarios.flatMap((one): NameList[] => {
      const at = `${joinPath('scenarios', one.name.trim())}.`
      return [[one.script.env, inObject(`${at}script.env`)], ...ownLists(one, at, true)]
    }),
  ]
}

function ownLists(owner: NamedForm | ScenarioForm, at: string, hasRequests: boolean): NameList[] {
  const steps = hasRequests && owner.stepwise ? owner.steps : []
  const scopes = Object.entries(owner.code.variables ?? {})
  return [
    ...(['vars', 'draw', 'tags'] as const).map((list): NameList => [owner[list], inObject(at + list)]),
    ...scopes.map(([scope, rows]): NameList => [rows, inObject(`${at}code.variables.${scope}`)]),
    [steps, inList(`${at}steps`)],
    ...steps.map(({ extract }, i): NameList => [
      extract,
      (name) => `${joinPath(`${at}steps[${i}].extract`, name)}.name`,
    ]),
  ]
}
