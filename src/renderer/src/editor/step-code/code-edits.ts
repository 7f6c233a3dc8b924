import type { Code, VariableScope } from '../../../../shared/task/code.ts'
import {
  codeFor,
  isWritten,
  SIDES,
  type CodeForm,
  type Scripts,
  type ScriptHolder,
  type VariableRow,
} from '../code/code-form.ts'
import { deepCopy } from '../fields/deep-copy.ts'
import { freeName } from '../fields/free-name.ts'
import { makeStepsForCode, type ScenarioForm, type ScenariosForm } from '../scenarios/scenario-form.ts'
import type { StepForm } from '../steps/step-form.ts'
import { codeNodes } from '../steps/flow-form.ts'

/** Edits of scripts and groups. An `owner` is the task, or a scenario with code of its own. */

export type CodeOwner = ScenariosForm | ScenarioForm

const FIELDS = ['shared', ...SIDES] as const

function allScripts(task: ScenariosForm): (Code | undefined)[] {
  return [task, ...task.scenarios].flatMap(({ code, steps, flow }) => {
    const holders: ScriptHolder[] = [code, ...Object.values(code.groups ?? {}), ...steps]
    return [
      ...holders.flatMap((holder) => FIELDS.map((field) => holder[field])),
      ...Object.values(code.modules ?? {}),
      ...codeNodes(flow).map((node) => node.code),
    ]
  })
}

/** A script from a file keeps its file, and changes in all places that name it. An empty module stays. */
export function setScript<Field extends string>(
  task: ScenariosForm,
  holder: Scripts<Field>,
  field: Field,
  text: string,
): void {
  const former: Code | undefined = holder[field]
  const isModule = [task, ...task.scenarios].some(({ code }) => code.modules === holder)
  if (typeof former === 'object') {
    for (const code of allScripts(task)) if (typeof code === 'object' && code.file === former.file) code.text = text
  } else if (text === '' && !isModule) delete holder[field]
  else holder[field] = text
  makeStepsForCode(task)
}

/** Whose `groups` or `variables` apply to the steps of a scenario. */
export function ownerOf(task: ScenariosForm, scenario: ScenarioForm | undefined, field: keyof CodeForm): CodeOwner {
  return scenario?.code[field] === undefined ? task : scenario
}

/** The steps that can be in the groups of an owner. */
export function stepsOfOwner(task: ScenariosForm, owner: CodeOwner): StepForm[] {
  if (owner !== task || task.scenarios.length === 0) return owner.steps
  return task.scenarios.filter(({ code }) => code.groups === undefined).flatMap(({ steps }) => steps)
}

/** Returns its name. The groups of a scenario replace those of the task, so it starts with those that it uses. */
export function addGroup(task: ScenariosForm, owner: CodeOwner, wanted = 'group 1'): string {
  const used = owner.steps.flatMap(({ groups = [] }) => groups)
  const inherited = Object.entries(task.code.groups ?? {}).filter(([name]) => used.includes(name))
  const groups = owner.code.groups ?? deepCopy(Object.fromEntries(inherited))
  const name = freeName(wanted, Object.keys(groups))
  owner.code.groups = { ...groups, [name]: {} }
  makeStepsForCode(task)
  return name
}

/** Returns false, and changes nothing, if the name is empty or that of another group. */
export function renameGroup(task: ScenariosForm, owner: CodeOwner, former: string, name: string): boolean {
  const groups = Object.entries(owner.code.groups ?? {})
  if (name === '' || groups.some(([other]) => other === name && other !== former)) return false
  const renamed = (one: string): string => (one === former ? name : one)
  owner.code.groups = Object.fromEntries(groups.map(([one, code]) => [renamed(one), code]))
  for (const step of stepsOfOwner(task, owner))
    if (step.groups?.includes(former)) step.groups = step.groups.map(renamed)
  return true
}

export function removeGroup(task: ScenariosForm, owner: CodeOwner, name: string): void {
  for (const step of stepsOfOwner(task, owner)) setInGroup(step, name, false)
  delete owner.code.groups?.[name]
  if (Object.keys(owner.code.groups ?? {}).length === 0) delete owner.code.groups
}

/** A further group is the innermost: its code is executed after that of the others. */
export function setInGroup(step: StepForm, name: string, isIn: boolean): void {
  const { groups = [] } = step
  if (groups.includes(name) !== isIn) step.groups = isIn ? [...groups, name] : groups.filter((one) => one !== name)
}

/** Whether a step, or one of its groups, has a script. */
export function hasOwnCode(task: ScenariosForm, scenario: ScenarioForm | undefined, step: StepForm): boolean {
  const holders = [step, ...(step.groups ?? []).map((name) => codeFor(task, scenario).groups?.[name] ?? {})]
  return holders.some((holder) => SIDES.some((side) => isWritten(holder[side])))
}

/** The variables of a scenario replace those of the task, so they begin as a copy of these. */
export function setVariables(task: ScenariosForm, owner: CodeOwner, scope: VariableScope, rows: VariableRow[]): void {
  const variables = { ...(owner.code.variables ?? deepCopy(task.code.variables)), [scope]: rows }
  if (rows.length === 0) delete variables[scope]
  if (owner === task && Object.keys(variables).length === 0) delete owner.code.variables
  else owner.code.variables = variables
  makeStepsForCode(task)
}
