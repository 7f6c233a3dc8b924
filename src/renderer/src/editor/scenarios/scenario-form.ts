import type { TransportSpec } from '../../../../shared/task/task.ts'
import { metricParts, splitMetric, thresholdText, type ThresholdRow } from '../checks/threshold-form.ts'
import { codeFor, hasScripts, type CodeForm } from '../code/code-form.ts'
import type { AuthForm } from '../connection/auth-form.ts'
import type { LoadForm } from '../load/load-form.ts'
import { usesCode, type StepsForm } from '../steps/step-form.ts'
import type { Pair } from '../fields/pairs.ts'
import { requestsOf } from '../steps/requests-of.ts'
import type { DrawRow } from '../data/draw-form.ts'
import { reloginForm } from '../steps/relogin-form.ts'
import { deepCopy } from '../fields/deep-copy.ts'
import { freeName } from '../fields/free-name.ts'
import { flowForm, transactionNames } from '../steps/flow-form.ts'
import { canHaveSteps, makeStepwise, stepBeside } from '../steps/step-order.ts'
import { metricsOf } from '../steps/value-metrics.ts'
import { EACH_TRANSACTION } from '../../../../shared/task/thresholds/threshold.ts'
import { awaitedBy } from '../../../../shared/task/load/scenario-order.ts'

/** The requests and the load of a task, or of one of its scenarios. */
export interface WorkloadForm extends StepsForm {
  load: LoadForm
  abortOnFail: boolean
}

/** One of several workloads that run at the same time. */
export interface ScenarioForm extends WorkloadForm {
  name: string
  disabled: boolean
  /** The names of the scenarios whose end it waits for. */
  after: string[]
  /** Time from the start of the run, or from the end of `after`; empty: at once. */
  startAfter: string
  /** If `auth` or `transport` is null, the scenario inherits that setting from the task. */
  auth: AuthForm | null
  transport: TransportSpec | null
  /** Added to those of the task, like `headers`, `draw` and `tags`. */
  vars: Pair[]
  headers: Pair[]
  draw: DrawRow[]
  tags: Pair[]
  code: CodeForm
  /** The function of the task's script that the scenario executes (empty: the default), and its own variables. */
  script: { exec: string; env: Pair[] }
}

/** The fields of a task that change when scenarios are added or removed. */
export interface ScenariosForm extends WorkloadForm {
  /** Empty for a task without scenarios. If there are any, the task's own requests and load are not used. */
  scenarios: ScenarioForm[]
  /** For all requests. */
  headers: Pair[]
  auth: AuthForm
  transport: TransportSpec
  code: CodeForm
}

/** Turns the requests and load of an ordinary task into scenario 1. Its whole-run thresholds stay with the task. */
function makeScenarios(form: ScenariosForm): void {
  if (form.scenarios.length > 0) return
  form.scenarios.push({
    ...deepCopy(workloadOf(form)),
    thresholds: form.thresholds.filter(isOfStep),
    ...sharedSettings('scenario 1'),
  })
  form.thresholds = form.thresholds.filter((row) => !isOfStep(row))
  form.checks = []
}

/** Adds a scenario with the same load and host as the last one. Returns its index. */
export function addScenario(form: ScenariosForm): number {
  makeScenarios(form)
  const last = form.scenarios.at(-1)!
  const steps = [stepBeside(last.steps[0])]
  form.scenarios.push({
    steps,
    stepwise: false,
    stepOrder: 'sequence',
    statesSequence: false,
    flow: flowForm(steps),
    cookies: 'auto',
    pacing: '',
    relogin: reloginForm(),
    checks: [],
    thresholds: [],
    load: deepCopy(last.load),
    abortOnFail: form.abortOnFail,
    ...sharedSettings(freeName(`scenario ${String(form.scenarios.length + 1)}`, namesOf(form))),
    // In a script task, the new scenario executes the same function as the last one.
    script: deepCopy(last.script),
  })
  makeStepsForCode(form)
  return form.scenarios.length - 1
}

/** Whether the steps of a scenario, or of a task without scenarios, have code or can use some. */
export function needsStepsForCode(form: ScenariosForm, scenario?: ScenarioForm): boolean {
  const code = codeFor(form, scenario)
  return hasScripts(code) || (code.groups ?? code.variables) !== undefined || (scenario ?? form).steps.some(usesCode)
}

/** Only steps can have code, so a single request to which code applies becomes one. */
export function makeStepsForCode(form: ScenariosForm): void {
  for (const scenario of form.scenarios.length === 0 ? [undefined] : form.scenarios) {
    const workload = scenario ?? form
    if (!workload.stepwise && canHaveSteps(workload) && needsStepsForCode(form, scenario)) makeStepwise(workload)
  }
}

/** Inserts a copy of a scenario. Returns its index. */
export function insertScenario(form: ScenariosForm, index: number, scenario: ScenarioForm): number {
  makeScenarios(form)
  const after = scenario.after.filter((name) => namesOf(form).includes(name))
  form.scenarios.splice(index, 0, { ...deepCopy(scenario), after, name: freeName(scenario.name, namesOf(form)) })
  makeStepsForCode(form)
  return index
}

/** Removes a scenario. If one is left, the task becomes an ordinary one, with the same load and requests. */
export function removeScenario(form: ScenariosForm, index: number): void {
  const [removed] = form.scenarios.splice(index, 1)
  if (removed !== undefined && !namesOf(form).includes(removed.name)) replaceAwaited(form, removed.name, removed.after)
  const [lost, left] = [new Set(removed && judgedIn(removed)), new Set(form.scenarios.flatMap(judgedIn))]
  form.thresholds = form.thresholds.filter((row) => !lost.has(nameIn(row)) || left.has(nameIn(row)))
  const [last] = form.scenarios
  if (form.scenarios.length !== 1 || last === undefined || last.disabled || needsScenario(last, form)) return
  const own = last.thresholds.map(thresholdText)
  const { auth, transport } = last
  Object.assign(form, {
    ...workloadOf(last),
    checks: [...last.checks, ...form.checks],
    thresholds: [...last.thresholds, ...form.thresholds.filter((row) => !own.includes(thresholdText(row)))],
    abortOnFail: last.abortOnFail || form.abortOnFail,
    ...(auth === null ? {} : { auth }),
    ...(transport === null ? {} : { transport }),
    code: codeFor(form, last),
    scenarios: [],
  })
}

export function replaceAwaited({ scenarios }: ScenariosForm, name: string, others: readonly string[]): void {
  for (const one of scenarios)
    if (one.after.includes(name)) one.after = [...new Set(one.after.flatMap((old) => (old === name ? others : old)))]
}

/** The scenarios for which this one can wait: all that do not wait for it. */
export function awaitableBy({ scenarios }: ScenariosForm, { name }: ScenarioForm): string[] {
  const afterOf = (other: string): string[] | undefined => scenarios.find((one) => one.name === other)?.after
  return scenarios.map((one) => one.name).filter((other) => other !== name && !awaitedBy(other, afterOf).has(name))
}

/** Whether the last scenario has something that an ordinary task cannot say in the same way. */
function needsScenario(scenario: ScenarioForm, task: ScenariosForm): boolean {
  const { name, startAfter, headers, vars, draw, tags, script } = scenario
  return (
    [script.exec, startAfter].some((text) => text.trim() !== '') ||
    [headers, vars, draw, tags, script.env].some((rows) => rows.length > 0) ||
    (name !== '' && task.thresholds.some((row) => nameIn(row) === name))
  )
}

/** The names by which thresholds of the task can refer to a scenario or to what it measures. */
function judgedIn(scenario: ScenarioForm): string[] {
  const each = transactionNames(scenario.flow).length > 0 ? [EACH_TRANSACTION] : []
  return [scenario.name, ...each, ...metricsOf(scenario, []).keys()].filter((name) => name !== '')
}

function nameIn({ metric }: ThresholdRow): string {
  return metricParts(metric).name
}

function workloadOf(form: WorkloadForm): WorkloadForm {
  const { checks, thresholds, load, abortOnFail } = form
  return { ...requestsOf(form), checks, thresholds, load, abortOnFail }
}

function sharedSettings(name: string): Omit<ScenarioForm, keyof WorkloadForm> {
  return {
    name,
    disabled: false,
    after: [],
    startAfter: '',
    auth: null,
    transport: null,
    headers: [],
    vars: [],
    draw: [],
    tags: [],
    code: {},
    script: { exec: '', env: [] },
  }
}

function isOfStep({ metric }: ThresholdRow): boolean {
  return splitMetric(metric).step !== ''
}

function namesOf({ scenarios }: ScenariosForm): string[] {
  return scenarios.map(({ name }) => name)
}
