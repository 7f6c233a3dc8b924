import type { Task, TaskSpec } from '../task.ts'

type WithSpecs = Pick<Task, 'spec' | 'savedSpec' | 'environment'> & { preparation?: unknown }

/** A task as the user saved it, without what an environment has changed for the current run. */
export function savedTask<T extends WithSpecs>(task: T): T {
  if (task.savedSpec === undefined) return task
  const { savedSpec, environment: _, preparation: __, ...rest } = task
  return { ...rest, spec: savedSpec } as T
}

/** Applies a change to the spec of a task, and to its saved spec if it has one. */
export async function mapSpecs(task: Task, change: (spec: TaskSpec) => Promise<TaskSpec>): Promise<Task> {
  const { spec, savedSpec } = task
  return { ...task, spec: await change(spec), ...(savedSpec && { savedSpec: await change(savedSpec) }) }
}
