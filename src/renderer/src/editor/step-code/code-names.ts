import type { Environment } from '../../../../shared/environments/environment.ts'
import type { Problem } from '../../../../shared/errors.ts'
import { namesSetBy, usedByCode } from '../../../../shared/task/code/code-mentions.ts'
import { OWN_METRIC_TYPES, type OwnMetric } from '../../../../shared/task/metric-types.ts'
import { codeFor } from '../code/code-form.ts'
import type { DataRow } from '../data/data-form.ts'
import type { Pair } from '../fields/pairs.ts'
import type { ScenarioForm, ScenariosForm } from '../scenarios/scenario-form.ts'
import type { StepForm } from '../steps/step-form.ts'
import type { MarkedLine } from './code-selection.ts'
import { codeNodes } from '../steps/flow-form.ts'

/** What the editors of code need of the editor's state. */
export interface CodeContext {
  form: ScenariosForm & { vars: Pair[]; env: Pair[]; data: DataRow[] }
  problems: readonly Problem[]
  /** The selected scenario and step, and their indexes. */
  scenario: ScenarioForm | undefined
  step: StepForm
  place: number
  selected: number
  markedLine: MarkedLine | null
}

/** The variables of code, as far as they can be told without executing it: those that it sets, and those it starts with. */
export function namesOfCode(task: ScenariosForm, scenario: ScenarioForm | undefined): string[] {
  const { variables = {}, ...code } = codeFor(task, scenario)
  const initial = Object.values(variables).flatMap((rows) => rows.map(({ name }) => name))
  const { steps, flow } = scenario ?? task
  return [...new Set([...namesSetBy({ code, steps, flow: codeNodes(flow) }), ...initial])].filter((name) => name !== '')
}

/** The metrics that code records under a literal name. */
export function metricsOfCode(task: ScenariosForm, scenario: ScenarioForm | undefined): OwnMetric[] {
  const { variables: _, ...code } = codeFor(task, scenario)
  const { steps, flow } = scenario ?? task
  return usedByCode({ code, steps, flow: codeNodes(flow) }, 'metrics').flatMap((use) =>
    OWN_METRIC_TYPES.flatMap((type) => (use.startsWith(`${type} `) ? { type, name: use.slice(type.length + 1) } : [])),
  )
}

/** The names that a script may want to read or set. */
export function variablesForCode({ form, scenario }: CodeContext, environments: readonly Environment[]): string[] {
  const extracted = (scenario ?? form).steps.flatMap(({ extract }) => extract)
  const names = [
    ...namesOfCode(form, scenario),
    ...[...extracted, ...form.vars, ...(scenario?.vars ?? []), ...form.env].map(({ name }) => name),
    ...form.data.flatMap(({ columns }) => columns),
    ...environments.flatMap(({ variables = {}, secrets = [] }) => [...Object.keys(variables), ...secrets]),
  ]
  return [...new Set(names)].filter((name) => name !== '')
}
