import { isSame } from '../../../../shared/plain-input.ts'
import { VARIABLE_SCOPES } from '../../../../shared/task/code.ts'
import { codeFor, hasScripts, isWritten, type CodeForm } from '../code/code-form.ts'
import { deepCopy } from '../fields/deep-copy.ts'
import type { ScenarioForm, ScenariosForm } from '../scenarios/scenario-form.ts'
import type { StepForm } from '../steps/step-form.ts'
import { addGroup, ownerOf, setVariables, type CodeOwner } from './code-edits.ts'

/**
 * Steps have arrived from another scenario or task. Gives them what their code needs and their new place lacks: their
 * groups, the variables that they mention, and the shared functions and modules if there are none yet. Code for every step stays
 * behind, like common headers.
 * @param from the code that applied to them.
 */
export function carryCode(
  from: CodeForm,
  steps: readonly StepForm[],
  task: ScenariosForm,
  scenario: ScenarioForm | undefined,
): void {
  const names = [...new Set(steps.flatMap(({ groups = [] }) => groups))]
  const groups = Object.entries(from.groups ?? {}).filter(([name]) => names.includes(name))
  const holders = [...steps, ...groups.map(([, code]) => code)]
  const renamed = new Map(groups.map(([name, code]) => [name, groupWith(code, name, task, scenario)]))
  for (const step of steps) step.groups &&= step.groups.map((name) => renamed.get(name) ?? name)
  const isScripted = holders.some(hasScripts)
  if (isScripted && isWritten(from.shared) && codeFor(task, scenario).shared === undefined)
    (scenario ?? task).code.shared = deepCopy(from.shared)
  if (isScripted && from.modules !== undefined && codeFor(task, scenario).modules === undefined)
    (scenario ?? task).code.modules = deepCopy(from.modules)
  if (isScripted || steps.some(({ postman }) => postman !== undefined))
    addVariables(from, JSON.stringify([holders, from.shared]), task, scenario ?? task)
}

/** The name of a group with this code. A group of the same name with other code is left as it is. */
function groupWith(code: CodeForm, wanted: string, task: ScenariosForm, scenario: ScenarioForm | undefined): string {
  const owner = ownerOf(task, scenario, 'groups')
  const known = Object.entries(owner.code.groups ?? {}).filter(([, other]) => isSame(other, code))
  const [same] = known.find(([name]) => name === wanted) ?? known.find(([name]) => name.startsWith(`${wanted} `)) ?? []
  if (same !== undefined) return same
  const name = addGroup(task, owner, wanted)
  owner.code.groups![name] = deepCopy(code)
  return name
}

function addVariables({ variables = {} }: CodeForm, text: string, task: ScenariosForm, owner: CodeOwner): void {
  const all = Object.values(variables).flat()
  const mentioned = new Set(all.filter(({ name }) => text.includes(JSON.stringify(name).slice(1, -1))))
  // A value can name further variables.
  for (const { value } of mentioned) for (const row of all) if (value.includes(row.name)) mentioned.add(row)
  for (const scope of VARIABLE_SCOPES) {
    const rows = codeFor(task, owner).variables?.[scope] ?? []
    const added = variables[scope]?.filter((row) => mentioned.has(row) && !rows.some(({ name }) => name === row.name))
    if (added?.length) setVariables(task, owner, scope, deepCopy([...rows, ...added]))
  }
}

/** A scenario from another task gets as its own each part of its code that differs in this task. */
export function carryScenarioCode(from: CodeForm, task: ScenariosForm, scenario: ScenarioForm): void {
  const differing = Object.entries(from).filter(([field, part]) => !isSame(part, task.code[field as keyof CodeForm]))
  scenario.code = { ...deepCopy(Object.fromEntries(differing)), ...scenario.code }
}
