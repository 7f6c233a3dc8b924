import { AppError } from '../../errors.ts'
import { msg } from '../../messages/en/upkeep.ts'
import { defined } from '../../records.ts'
import type { ScenarioSpec, TaskSpec } from '../task.ts'
import { thresholdOf } from '../thresholds/threshold-parser.ts'
import { EACH_TRANSACTION } from '../thresholds/threshold.ts'
import { carryValues, surroundingsOf, withCarried } from './carried-values.ts'
import { noteOf, type MergeNote, type Merged } from './merge-types.ts'
import { withServersOf } from './recorded-servers.ts'
import { accountsOfScenario, withFreeFileNames } from './task-accounts.ts'
import { withoutLikeValues, withValueNames } from './value-names.ts'

/** Two sites can both have a start page. */
const COMMON_PATHS = 2

/** The result is not validated. */
export function withFurtherScenario(task: TaskSpec, recorded: TaskSpec, name: string, firstName: string): Merged {
  const { task: whole, notes } = task.scenarios === undefined ? asScenario(task, firstName) : { task, notes: [] }
  const others = Object.entries(whole.scenarios!)
  if (others.some(([other]) => other.toLowerCase() === name.toLowerCase()))
    throw new AppError('bad-input', msg('merge.scenarioTaken', { name }), { hint: msg('merge.otherName') })
  const own = others.flatMap(([, { steps = [] }]) => steps)
  const servers = withServersOf(own, recorded.steps ?? [], surroundingsOf(whole), COMMON_PATHS)
  const accounts = accountsOfScenario(whole, recorded)
  const { load, flow, cookies, pacing, relogin, auth, headers, checks, transport } = recorded
  const thresholds = withoutCopies(whole, recorded)
  const steps = whole.transport.follow
    ? servers.steps.map((step) => ({ ...step, follow: false as const }))
    : servers.steps
  const scenario = defined<ScenarioSpec>({
    load,
    steps,
    flow,
    cookies,
    pacing,
    relogin,
    auth,
    headers,
    checks,
    thresholds,
  })
  if (transport.insecure && !whole.transport.insecure) scenario.transport = { ...whole.transport, insecure: true }
  // The first round only finds free names. The second takes along what is still used with the task's accounts.
  const there = surroundingsOf(whole)
  const named = carryValues(scenario, { ...recorded, data: accounts.data }, withoutLikeValues(there))
  const renamed = new Map(
    named.values.flatMap(({ group, name: former, as }) => (group === 'data' && as ? [[as, former]] : [])),
  )
  const toTask = (value: string): string | undefined =>
    accounts.names.get(value.replace(/^[^.]+/, (data) => renamed.get(data) ?? data))
  const from = surroundingsOf(withCarried(whole, withValueNames(named.added, toTask)))
  const { parts, added } = carryValues(withValueNames(named.parts, toTask), from, there)
  const data = withFreeFileNames(added.data ?? {}, whole)
  const ofFiles =
    accounts.names.size > 0
      ? []
      : Object.values(data).map(({ csv = '' }) => noteOf(msg('merge.accountsOwn', { name, file: csv })))
  const merged = { ...whole, scenarios: { ...whole.scenarios, [name]: parts } }
  return {
    task: withCarried(merged, { ...added, ...(added.data && { data }) }, name),
    notes: [...notes, ...servers.notes, ...accounts.notes, ...ofFiles],
  }
}

/** A copy of a threshold of the task would be missed twice, and would keep its limit when the original is changed. */
function withoutCopies(task: TaskSpec, { thresholds }: TaskSpec): string[] {
  return thresholds.filter((expression) => !isOfTask(expression) || !task.thresholds.includes(expression))
}

/** Whether a threshold is as strict on the task as on each of its scenarios. */
function isOfTask(expression: string): boolean {
  const threshold = thresholdOf({ expression })
  return threshold?.metric === 'monitor' || threshold?.step === EACH_TRANSACTION
}

/**
 * Makes a task the only scenario of a new one. Whatever describes its requests goes with it, also the thresholds that
 * have no name: otherwise the fast responses of another kind of user could hide its slow ones.
 */
function asScenario(task: TaskSpec, name: string): { task: TaskSpec; notes: MergeNote[] } {
  const { load, request, steps, stepOrder, flow, cookies, pacing, relogin, code, headers, auth, checks, ...shared } =
    task
  const thresholds = task.thresholds.filter((expression) => !isOfTask(expression))
  const scenario = defined<ScenarioSpec>({
    ...{ load, request, steps, stepOrder, flow, cookies, pacing, relogin },
    ...{ code, headers, auth, checks, thresholds },
  })
  const whole = { ...shared, load, request, checks: [], thresholds: task.thresholds.filter(isOfTask) }
  return { task: { ...whole, scenarios: { [name]: scenario } }, notes: [noteOf(msg('merge.firstScenario', { name }))] }
}
