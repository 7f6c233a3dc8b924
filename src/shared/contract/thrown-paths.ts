import type { TryStep } from './try-event.ts'
import type { TaskSpec } from '../task/task.ts'

/**
 * Makes the place of an exception refer to all steps of a task, although only some of them were executed.
 * @param all their names.
 */
export function withThrownPath(step: TryStep, executed: Pick<TaskSpec, 'steps'>, all: readonly string[]): TryStep {
  const thrownAt = step.code?.thrownAt
  if (thrownAt === undefined) return step
  const path = thrownAt.path.replace(
    /^steps\[(\d+)\]/,
    (_, index: string) => `steps[${all.indexOf(executed.steps![Number(index)]!.name)}]`,
  )
  return { ...step, code: { ...step.code!, thrownAt: { ...thrownAt, path } } }
}

export function stepNamesOf({ steps = [] }: Pick<TaskSpec, 'steps'>): string[] {
  return steps.map(({ name }) => name)
}
