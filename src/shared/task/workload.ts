import type { ScriptSpec } from './script.ts'
import type { StepSpec, TaskSpec, UploadSpec } from './task.ts'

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
interface CommonFields extends Omit<TaskSpec, 'scenarios' | 'steps' | 'script'> {
  scenarios?: never
  /** The values of the setup, see `iterationSpec`. Null if the setup has not extracted a value. */
  setupValues?: Record<string, string | null>
  /** Only for a scenario: the uploads of the others with code, whose process it shares. */
  otherUploads?: UploadSpec[]
}

export interface NamedWorkload {
  /** Of the scenario; empty for a task without scenarios. */
  name: string
  spec: Workload
}
