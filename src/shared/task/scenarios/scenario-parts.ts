import { withRowOffsets } from '../users/user-rows.ts'
import { uploadsOf } from '../data/uploads.ts'
import { hasCode } from '../code.ts'
import { userOffsets, userShares } from './scenario-users.ts'
import type { LoadChange, Task, TaskSpec } from '../task.ts'
import { rpsOf } from '../load/script-load.ts'
import type { UserNumbering } from '../load/user-numbering.ts'
import { numberingsOf } from './user-numbers.ts'
import { plannedStarts } from '../load/scenario-order.ts'
import type { Workload } from '../workload.ts'
import { workloadsIn } from './scenarios.ts'
import { hasScenarios, scenarioNames } from '../parts.ts'
import { thresholdOf } from '../thresholds/threshold-parser.ts'

/**
 * While a task with scenarios runs, the master manages an ordinary task and run for each scenario. Their ids are the id
 * of the whole task or run, followed by a number: `<id>.1`, `<id>.2`, …
 */
const PART = /^(.+)\.(\d+)$/

/** An ordinary task, or one scenario of a task as an ordinary task. */
export interface TaskPart {
  /** Name of the scenario; null for an ordinary task. */
  scenario: string | null
  task: Task
  /** Only for a scenario. */
  numberings?: () => Record<string, UserNumbering>
  /** Only for a scenario with `after`, see `plannedStarts`. */
  plannedStartMs?: () => number
}

export function partId(id: string, index: number): string {
  return `${id}.${index + 1}`
}

/** The id of the whole task or run, and the index of the scenario; null for the id of an ordinary task or run. */
export function parentOfPart(id: string): { id: string; index: number } | null {
  const [, whole, number] = PART.exec(id) ?? []
  return whole === undefined ? null : { id: whole, index: Number(number) - 1 }
}

/** The tasks that the nodes execute: the task itself, or one for each of its scenarios. */
export function executedParts(task: Task): TaskPart[] {
  if (!hasScenarios(task.spec)) return [{ scenario: null, task }]
  const scenarios = workloadsIn(task.spec).map(({ name, spec }) => ({ name, spec: withWholeWindows(spec, task.spec) }))
  const specs = scenarios.map(({ spec }) => spec)
  const offsets = task.spec.script === undefined ? [] : userOffsets(specs)
  const shares = rpsOf(task.spec.script) === null ? null : userShares(specs)
  const uploading = specs.filter((spec) => uploadsOf(spec).length > 0)
  return scenarios.map(({ name, spec }, index) => ({
    scenario: name,
    numberings: () => numberingsOf(specs, index),
    ...(spec.load.after && { plannedStartMs: () => plannedStarts(scenarios).get(name)! }),
    task: {
      ...task,
      id: partId(task.id, index),
      runId: task.runId === null ? null : partId(task.runId, index),
      spec:
        spec.script === undefined
          ? withOtherUploads(withRowOffsets(spec, specs, index), uploading)
          : {
              ...spec,
              script: { ...spec.script, userOffset: offsets[index]!, ...(shares && { rpsShare: shares[index]! }) },
            },
      ...wantedOf(task, name),
    },
  }))
}

/** The windows of the whole run are put together from the results of its scenarios. */
export function withWholeWindows(spec: Workload, { thresholds }: TaskSpec): Workload {
  const wholeWindows = thresholds.filter((expression) => thresholdOf({ expression })?.everyMs !== undefined)
  return wholeWindows.length === 0 ? spec : { ...spec, wholeWindows }
}

/** Lets all scenarios with code read the same files, so that they share a process, and with it `pm.shared`. */
function withOtherUploads(spec: Workload, scenarios: readonly Workload[]): Workload {
  if (!hasCode(spec)) return spec
  const own = new Set(uploadsOf(spec).map(({ path }) => path))
  const all = new Map(scenarios.filter(hasCode).flatMap((one) => uploadsOf(one).map((file) => [file.path, file])))
  const otherUploads = [...all.values()].filter(({ path }) => !own.has(path))
  return otherUploads.length === 0 ? spec : { ...spec, otherUploads }
}

/**
 * The requested rate and the status of one scenario. A scenario whose rate was never changed stays `running` while
 * others change.
 */
function wantedOf({ status, revision, wantedRates = {}, wantedLoads }: Task, name: string): Partial<Task> {
  const load = wantedLoads?.[name]
  const wanted = wantedRates[name] ?? load
  const isChanging = status === 'pending-rate-change'
  return {
    wantedRate: wantedRates[name]?.rate ?? null,
    ...(wantedLoads && { wantedLoads: load === undefined ? {} : { '': load } }),
    status: isChanging && wanted === undefined ? 'running' : status,
    revision: isChanging && wanted !== undefined ? wanted.revision : revision,
  }
}

/** The latest change that was requested for an ordinary task or a part; null if there is none. */
export function wantedChange({ wantedRate, wantedLoads }: Task): LoadChange | null {
  return wantedRate === null ? (wantedLoads?.['']?.change ?? null) : { rate: wantedRate }
}

/** Ids of the tasks that the nodes execute for a task. */
export function partIds(id: string, spec: TaskSpec): string[] {
  return hasScenarios(spec) ? scenarioNames(spec).map((_, index) => partId(id, index)) : [id]
}
