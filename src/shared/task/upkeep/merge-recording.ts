import { AppError } from '../../errors.ts'
import { msg } from '../../messages/en/upkeep.ts'
import { messageOfField } from '../../messages/message.ts'
import { defined, ofEach } from '../../records.ts'
import { didYouMean } from '../../suggest.ts'
import { workloadsIn } from '../scenarios/scenarios.ts'
import { parseTaskSpec, requireParsed } from '../schema/task-schema.ts'
import { protocolOf } from '../protocol.ts'
import type { ParseResult, ScenarioSpec, TaskSpec } from '../task.ts'
import { drawnAtLogin } from '../users/drawn-uses.ts'
import { mayHaveTransactions } from '../steps/flow.ts'
import { nameOfUrl } from '../steps/main-request.ts'
import { carryValues, surroundingsOf, withCarried, type Surroundings } from './carried-values.ts'
import {
  noteOf,
  warningNote,
  type Destination,
  type Merged,
  type MergeNote,
  type RecordedResponses,
  type TransactionChange,
} from './merge-types.ts'
import { adaptRecording, type Adapted } from './adapted-recording.ts'
import type { MergePlan } from './assemble-steps.ts'
import { withFurtherScenario } from './further-scenario.ts'
import { furtherStepsPlan, partsToFollow } from './further-steps.ts'
import { lossNotes, lostNames, thresholdsAbout, withoutUnsentChecks } from './lost-parts.ts'
import { withNeededValues } from './needed-values.ts'
import { visitOf, type Visit } from './placed-steps.ts'
import { stepGroups } from './step-groups.ts'
import { withFreeFileNames } from './task-accounts.ts'
import { versionPlan } from './version-plan.ts'

/** Puts a recorded task into another task. Both are parsed; their secrets may be masked. */

export const FIRST_SCENARIO = 'scenario 1'

type Parse = (input: unknown) => ParseResult<TaskSpec>

export interface MergeOptions {
  responses?: RecordedResponses | undefined
  /** For a task whose servers or values come from an environment. */
  parse?: Parse
}

export function takesRecording({ script }: { script?: object }): boolean {
  return script === undefined
}

/** The scenarios that can get further steps or a new version. */
export function recordableScenarios({ scenarios = {} }: TaskSpec): string[] {
  return Object.entries(scenarios).flatMap(([name, one]) => (hasPages(one) ? [name] : []))
}

/** The transactions, and the steps outside of them, after which further steps can go. */
export function placesIn(task: TaskSpec, scenario?: string): string[] {
  return partsToFollow(visitOf((scenario === undefined ? task : task.scenarios?.[scenario]) ?? {}).flow)
}

export function transactionChanges(
  task: TaskSpec,
  recorded: TaskSpec,
  scenario?: string,
  responses?: RecordedResponses,
): TransactionChange[] {
  const { workload } = targetIn(task, scenario)
  return stepGroups(adaptRecording(workload, recorded, { responses })).map(({ change }) => change)
}

/** Throws AppError `bad-input` if the destination does not exist, or the result would pass a limit of tasks. */
export function mergeRecording(
  task: TaskSpec,
  recorded: TaskSpec,
  destination: Destination,
  { responses, parse = parseTaskSpec }: MergeOptions = {},
): Merged {
  if (!takesRecording(task)) throw new AppError('bad-input', msg('merge.script'))
  if (destination.as === 'scenario')
    return validated(
      parse,
      task,
      withFurtherScenario(task, recorded, destination.name, destination.firstName ?? FIRST_SCENARIO),
    )
  const target = targetIn(task, destination.scenario)
  if (destination.as === 'steps') {
    const { adapted, plan } = furtherStepsPlan(target.workload, recorded, destination.after)
    return validated(parse, task, withPlan(target, adapted, plan))
  }
  const adapted = adaptRecording(target.workload, recorded, { responses })
  return validated(parse, task, withPlan(target, adapted, versionPlan(adapted, destination.choices ?? {})))
}

interface Target {
  task: TaskSpec
  scenario: string | undefined
  /** The scenario as a task of its own. */
  workload: TaskSpec
}

function hasPages({ steps, request }: Pick<ScenarioSpec, 'steps' | 'request'>): boolean {
  return steps !== undefined || (request !== undefined && protocolOf(request.url) === 'http')
}

function targetIn(given: TaskSpec, name: string | undefined): Target {
  const names = Object.keys(given.scenarios ?? {})
  const scenario = name ?? (names.length === 1 ? names[0] : undefined)
  if (scenario === undefined && names.length > 0)
    throw new AppError('bad-input', msg('merge.whichScenario', { names: names.join(', ') }))
  if (scenario !== undefined && !names.includes(scenario))
    throw new AppError('bad-input', msg('merge.scenarioUnknown', { name: scenario }), {
      ...(names.length > 0 && { hint: didYouMean(scenario, names) }),
    })
  if (!hasPages(partOf(given, scenario))) throw new AppError('bad-input', msg('merge.noSteps'))
  const task = withPart(given, scenario, asSteps(partOf(given, scenario)))
  const { spec } = workloadsIn(task).find((one) => one.name === (scenario ?? ''))!
  return { task, scenario, workload: { ...spec, ...(task.data && { data: task.data }) } }
}

function partOf(task: TaskSpec, scenario: string | undefined): ScenarioSpec {
  return scenario === undefined ? task : task.scenarios![scenario]!
}

function withPart(task: TaskSpec, scenario: string | undefined, part: ScenarioSpec): TaskSpec {
  return scenario === undefined ? (part as TaskSpec) : { ...task, scenarios: { ...task.scenarios, [scenario]: part } }
}

/** The checks of a single request would otherwise apply to the recorded steps too. */
function asSteps(part: ScenarioSpec): ScenarioSpec {
  const { request, steps, checks = [] } = part
  if (steps !== undefined || request === undefined) return part
  return {
    ...part,
    checks: [],
    steps: [{ name: nameOfUrl(request.url), request, ...(checks.length > 0 && { checks }) }],
  }
}

function withPlan({ task, scenario, workload }: Target, adapted: Adapted, plan: MergePlan): Merged {
  const { visit: whole, notes } = withNeededValues(adapted, plan)
  const logsIn = whole.steps.some(({ once }) => once === 'user')
  const hadLogin = adapted.visit.steps.some(({ once }) => once === 'user')
  const steps = whole.steps.filter(({ once }) => logsIn || !hadLogin || once !== 'refresh')
  const visit = { ...whole, steps: withoutUnsentChecks(steps, adapted) }
  const part = partOf(task, scenario)
  const lost = thresholdsAbout(part.thresholds ?? [], lostNames(adapted.visit, visit))
  const changed = defined<ScenarioSpec>({
    ...part,
    ...orderOf(part, visit),
    relogin: logsIn ? part.relogin : undefined,
    thresholds: part.thresholds?.filter((threshold) => !lost.includes(threshold)),
  })
  const added = newValues({ ...workload, ...visit }, adapted.allValues, task)
  const merged = withCarried(withPart(task, scenario, changed), added, scenario)
  const isLast = mayHaveTransactions(task) && !mayHaveTransactions(merged)
  const ofEachTransaction = isLast ? thresholdsAbout(merged.thresholds, lostNames(adapted.visit, visit).slice(-1)) : []
  return {
    task: { ...merged, thresholds: merged.thresholds.filter((threshold) => !ofEachTransaction.includes(threshold)) },
    notes: [
      ...[...lost, ...ofEachTransaction].map((threshold) => warningNote(msg('merge.thresholdRemoved', { threshold }))),
      ...lossNotes(adapted.visit, visit),
      ...(part.relogin !== undefined && !logsIn ? [warningNote(msg('merge.reloginRemoved'))] : []),
      ...notes,
      ...adapted.notes,
      ...Object.values(added.data ?? {}).map(({ csv = '' }) => noteOf(msg('merge.dataAdded', { file: csv }))),
    ],
  }
}

/** A task without a flow gets none as long as its steps simply follow each other. */
function orderOf(
  part: ScenarioSpec,
  { steps, flow }: Visit,
): { [K in keyof ScenarioSpec]?: ScenarioSpec[K] | undefined } {
  const repeated = steps.flatMap(({ name, once }) => (once === undefined ? [name] : []))
  const isPlain =
    part.flow === undefined && flow.length === repeated.length && flow.every((one, i) => one === repeated[i])
  const order = isPlain ? { flow: undefined } : { flow, stepOrder: undefined }
  return { steps, request: steps[0]!.request, ...order }
}

/** The values of the recording that the steps use. One that the login sends must last as long as the login. */
function newValues(workload: TaskSpec, all: Surroundings, task: TaskSpec): Surroundings {
  const own = surroundingsOf(workload)
  const { steps = [], flow } = workload
  const { added } = carryValues({ steps: steps.map(({ before: _, after: __, ...step }) => step), flow }, all, own)
  const { shared } = drawnAtLogin({ ...workload, draw: { ...all.draw } })
  return defined<Surroundings>({
    vars: added.vars,
    draw:
      added.draw &&
      ofEach(added.draw, (entry, name) => {
        const value = typeof entry === 'string' ? entry : entry.value
        return shared.includes(name) ? { value, once: 'user' as const } : value
      }),
    data: added.data && withFreeFileNames(added.data, task),
  })
}

/** Also tells of warnings that the task did not have, such as too few accounts. */
function validated(parse: Parse, former: TaskSpec, { task, notes }: Merged): Merged {
  const { load: _, request: __, ...withScenarios } = task
  const parsed = parse(task.scenarios === undefined ? task : withScenarios)
  const known = new Set(parse(former).warnings.map(({ message }) => message))
  const warnings = parsed.warnings.filter(({ message }) => !known.has(message))
  const all: MergeNote[] = [...notes, ...warnings.map((one) => warningNote(messageOfField(one, 'message')))]
  return { task: requireParsed(parsed), notes: [...new Map(all.map((note) => [note.text, note])).values()] }
}
