import { isSame } from '../../../../shared/plain-input.ts'
import { MASK } from '../../../../shared/task/masking.ts'
import { isMask } from '../../../../shared/task/secrets/masked-values.ts'
import { hasMaskedRows } from '../../../../shared/task/secrets/secret-columns.ts'
import type { DataSpec } from '../../../../shared/task/task.ts'
import {
  carryValues,
  haveOwnValues,
  surroundingsOf,
  type Carried,
  type CarriedValue,
  type Surroundings,
  type ValueGroup,
} from '../../../../shared/task/upkeep/carried-values.ts'
import { codeForm, codeInput, type CodeForm } from '../code/code-form.ts'
import { withoutMasks } from '../connection/auth-form.ts'
import { dataInput, dataRows, type DataRow } from '../data/data-form.ts'
import { drawInput, drawRows, type DrawRow } from '../data/draw-form.ts'
import { deepCopy } from '../fields/deep-copy.ts'
import { named, pairsOf, type Pair } from '../fields/pairs.ts'
import { insertScenario, makeStepsForCode, type ScenarioForm, type ScenariosForm } from '../scenarios/scenario-form.ts'
import { ownerOf } from '../step-code/code-edits.ts'
import type { StepForm } from '../steps/step-form.ts'
import type { CopiedNodes } from './node-edits.ts'
import { codeNodes, nodesIn } from '../steps/flow-form.ts'

/** Gives pasted or moved parts the values and the code that they had in their former place. */

export interface ValuesForm extends ScenariosForm {
  vars: Pair[]
  env: Pair[]
  draw: DrawRow[]
  data: DataRow[]
}

/** A scenario, or a task without scenarios. */
export interface Place {
  /** Tells tasks apart: the id, or else a part of the form that the next task replaces. */
  task: unknown
  form: ValuesForm
  scenario: ScenarioForm | undefined
}

/** `secret`: the screens do not know its value, so it has stayed in its task. */
export type Arrival = CarriedValue | (Omit<CarriedValue, 'outcome'> & { outcome: 'secret' })

/** A copy that later edits do not change. */
export function copyOfPlace({ task, form, scenario }: Place): Place {
  const copy = deepCopy(form)
  return { task, form: copy, scenario: scenario && copy.scenarios[form.scenarios.indexOf(scenario)] }
}

/** Returns the nodes as they are to be inserted. */
export function carryNodes(copied: CopiedNodes, from: Place, to: Place): { nodes: CopiedNodes; arrivals: Arrival[] } {
  const isHome = from.task === to.task
  const steps = [...copied.steps.values()].map((step) => (isHome ? step : withoutStepMasks(step)))
  const [source, target] = [from, to].map(({ form, scenario }) =>
    surroundingsOf(valuesOf(form), scenario && valuesOf(scenario, form)),
  )
  // What the scenarios of a task share is still the same, even if it was edited after the copy.
  const own = [from, to].map(({ scenario }): Surroundings => (scenario === undefined ? {} : valuesOf(scenario)))
  const isShared = (group: ValueGroup, name: string): boolean => {
    if (!isHome || from.scenario?.name === to.scenario?.name) return isHome
    // A drawn value of the task can be made from a value of the scenario.
    return group === 'draw' ? !haveOwnValues(own) : own.every((values) => !Object.hasOwn(values[group] ?? {}, name))
  }
  const carried = carryValues({ steps, nodes: copied.nodes, flow: nodesIn(copied.nodes) }, source!, target!, isShared)
  const indexes = [...copied.steps.keys()]
  return {
    nodes: {
      ...copied,
      nodes: carried.parts.nodes,
      steps: new Map(carried.parts.steps.map((step, i) => [indexes[i]!, step])),
    },
    arrivals: receive(carried, to).filter(
      ({ group, name, outcome }) => outcome !== 'kept' || group === 'code' || !isShared(group, name),
    ),
  }
}

/** Inserts a copy of the scenario of a place. What it inherited there, and would not here, becomes its own. */
export function carryScenario(from: Place, to: Omit<Place, 'scenario'>, index: number): Arrival[] {
  const { form } = to
  if (from.task === to.task) {
    insertScenario(form, index, from.scenario!)
    return []
  }
  insertScenario(form, index, withInherited(from.scenario!, from.form, form))
  const scenario = form.scenarios[index]!
  const [shared, own] = [valuesOf(from.form), valuesOf(scenario, from.form)]
  const others = <T>(values: Record<string, T> = {}, hidden: object = {}): Record<string, T> =>
    Object.fromEntries(Object.entries(values).filter(([name]) => !Object.hasOwn(hidden, name)))
  const code = { ...shared.code, ...own.code }
  const { steps, code: _, ...copy } = deepCopy(scenario)
  const carried = carryValues(
    { copy, steps, flow: codeNodes(copy.flow), code },
    { ...shared, code, vars: others(shared.vars, own.vars), draw: others(shared.draw, own.draw) },
    { ...valuesOf(form), code },
  )
  const parts = Object.entries(codeForm(carried.parts.code))
  const differing = parts.filter(([field, part]) => !isSame(part, form.code[field as keyof CodeForm]))
  Object.assign(scenario, carried.parts.copy, { steps: carried.parts.steps, code: Object.fromEntries(differing) })
  return receive(carried, { ...to, scenario })
}

function withInherited(scenario: ScenarioForm, from: ValuesForm, to: ValuesForm): ScenarioForm {
  const lacking = <Row>(rows: readonly Row[], there: readonly Row[]): Row[] =>
    rows.filter((row) => !there.some((other) => isSame(row, other)))
  const isReplaced = ({ name }: Pair): boolean =>
    scenario.headers.some((own) => own.name.toLowerCase() === name.toLowerCase())
  const auth = scenario.auth ?? (isSame(from.auth, to.auth) ? null : from.auth)
  return {
    ...scenario,
    steps: scenario.steps.map(withoutStepMasks),
    headers: [...lacking(from.headers, to.headers).filter((row) => !isReplaced(row)), ...scenario.headers],
    // The checks of a task without scenarios are about to go to its first scenario.
    checks: [...scenario.checks, ...lacking(from.checks, to.scenarios.length === 0 ? [] : to.checks)],
    auth: auth && withoutMasks(auth),
    transport: scenario.transport ?? (isSame(from.transport, to.transport) ? null : from.transport),
  }
}

/** In another task, a mask would stand for the secret of the step that has the same name there. */
function withoutStepMasks(step: StepForm): StepForm {
  return { ...step, auth: step.auth && withoutMasks(step.auth) }
}

/** @param task for a scenario, whose empty scripts switch off those of its task. */
function valuesOf(holder: ValuesForm | ScenarioForm, task?: ValuesForm): Surroundings {
  // In another task, a file that waits would be only a name.
  const rows = 'data' in holder ? holder.data.filter(({ waiting }) => !waiting) : []
  const data = dataInput(rows) as Record<string, DataSpec> | undefined
  const env =
    'env' in holder ? holder.env.map(({ name, value }) => ({ name, value: isMask(value) ? MASK : value })) : []
  return {
    ...named('vars', holder.vars),
    ...named('env', env),
    ...drawInput(holder.draw),
    ...(data && { data }),
    ...codeInput(holder.code, task?.code),
  }
}

function receive({ added, values }: Carried<unknown>, { form, scenario }: Place): Arrival[] {
  const holder = scenario !== undefined && haveOwnValues(form.scenarios) ? scenario : form
  holder.vars.push(...pairsOf(added.vars))
  // A drawn value must follow those that it uses, and they may be among the own ones of a scenario, or the new ones.
  const isUsed = Object.keys(added.draw ?? {}).some((name) =>
    holder.draw.some((row) => row.value.includes(`draw.${name}`)),
  )
  holder.draw.splice(isUsed ? 0 : holder.draw.length, 0, ...drawRows(added.draw))
  form.env.push(...pairsOf(added.env).filter(({ value }) => value !== MASK))
  form.data.push(...dataRows(deepCopy(added.data)))
  for (const [field, part] of Object.entries<unknown>({ ...codeForm(added.code) }))
    Object.assign((field === 'groups' ? ownerOf(form, scenario, field) : (scenario ?? form)).code, { [field]: part })
  makeStepsForCode(form)
  return values.map((value) => {
    const name = value.as ?? value.name
    const file = value.group === 'data' ? added.data?.[name] : undefined
    const isSecret = file === undefined ? value.group === 'env' && added.env?.[name] === MASK : hasMaskedRows(file)
    return isSecret ? { ...value, outcome: 'secret' } : value
  })
}
