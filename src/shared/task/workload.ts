import type { ScriptSpec } from './script.ts'
import type { DataSpec, StepSpec, TaskSpec, UploadSpec } from './task.ts'
import { hasScenarios } from './parts.ts'

/**
 * One scenario with all that it inherits, or a task without scenarios: one load, and what its iterations execute.
 * `workloadsIn` makes them from a task. The engine and the counting take nothing else, so they cannot forget a scenario.
 *
 * A workload can be used as a task, but a task cannot be used as a workload.
 */
export type Workload = RequestWorkload | StepsWorkload | ScriptWorkload

/** Each iteration sends `request`. */
export interface RequestWorkload extends CommonFields {
  steps?: never
  script?: never
}

export interface StepsWorkload extends CommonFields {
  steps: StepSpec[]
  script?: never
}

export interface ScriptWorkload extends CommonFields {
  steps?: never
  script: ScriptSpec
}

/** The fields of a task, and those that the program adds for the engine. */
interface CommonFields extends Omit<TaskSpec, 'scenarios' | 'steps' | 'script' | 'data'> {
  scenarios?: never
  data?: Record<string, WorkloadData>
  /** The values of the setup, see `iterationSpec`. Null if the setup has not extracted a value. */
  setupValues?: Record<string, string | null>
  /** Only for a scenario: the uploads of the others with code, whose process it shares. */
  otherUploads?: UploadSpec[]
  /** Only for a scenario: the thresholds of its task with `in every`, for which it keeps its recent results. */
  wholeWindows?: string[]
}

export interface WorkloadData extends DataSpec {
  /** Only for a scenario: how many rows belong to the users of the scenarios before it. */
  rowOffset?: number
  /** Set like `rowOffset`, if the loops of some scenario need several rows for each user. */
  rowsPerUser?: number
}

export interface NamedWorkload {
  /** Of the scenario; empty for a task without scenarios. */
  name: string
  spec: Workload
}

/** For a task that cannot have scenarios, such as that of a run which nodes execute. Throws if it has. */
export function onlyWorkload(task: TaskSpec): Workload {
  if (hasScenarios(task)) throw new TypeError('A task with scenarios is not one workload')
  return task as Workload
}
